// Package kube is a client for the two resource types that the exporter reads from the API server:
// pods and nodes. It avoids client-go's full clientset, which supports all resource types. The
// clientset would account for half of the executable, and for most of the executable's resident
// memory on every node. client-go's generic client would add 3 MB, because it imports the fakes for
// tests.
package kube

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"

	"github.com/kernel-gossip/kernel-gossip/internal/bounded"
)

// Client is a client for one API server. It is safe for concurrent use.
type Client struct{ rest *rest.RESTClient }

// New returns a Client. It does not connect to the API server yet.
func New(config *rest.Config) (*Client, error) {
	scheme := runtime.NewScheme()
	if err := corev1.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("registering the core API types: %w", err)
	}
	c := rest.CopyConfig(config)
	c.Wrap(bounded.APIServer)
	c.GroupVersion, c.APIPath = &corev1.SchemeGroupVersion, "/api"
	c.NegotiatedSerializer = rest.CodecFactoryForGeneratedClient(scheme, serializer.NewCodecFactory(scheme)).WithoutConversion()
	client, err := rest.RESTClientFor(c)
	if err != nil {
		return nil, err
	}
	return &Client{client}, nil
}

// REST returns a client for requests to any API path.
func (c *Client) REST() rest.Interface { return c.rest }

// Pods returns a client for the pods of all namespaces.
func (c *Client) Pods() Pods { return Pods{c.rest} }

// Nodes returns a client for the cluster's nodes.
func (c *Client) Nodes() Nodes { return Nodes{c.rest} }

// Pods lists and watches pods.
type Pods struct{ rest *rest.RESTClient }

// List returns the selected pods.
func (p Pods) List(ctx context.Context, o metav1.ListOptions) (*corev1.PodList, error) {
	pods := &corev1.PodList{}
	return pods, p.request(&o).Do(ctx).Into(pods)
}

// Watch returns the changes of the selected pods.
func (p Pods) Watch(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
	o.Watch = true
	return p.request(&o).Watch(ctx)
}

func (p Pods) request(o *metav1.ListOptions) *rest.Request {
	return p.rest.Get().UseProtobufAsDefault().Resource("pods").VersionedParams(o, metav1.ParameterCodec)
}

// Nodes reads Node objects from the API server.
type Nodes struct{ rest *rest.RESTClient }

// Get returns a node.
func (n Nodes) Get(ctx context.Context, name string, o metav1.GetOptions) (*corev1.Node, error) {
	node := &corev1.Node{}
	return node, n.rest.Get().UseProtobufAsDefault().Resource("nodes").Name(name).VersionedParams(&o, metav1.ParameterCodec).Do(ctx).Into(node)
}
