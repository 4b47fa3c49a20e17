package pods

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"

	"github.com/kernel-gossip/kernel-gossip/internal/input"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// This file is a client for the few resource types that the exporter reads from the API
// server. It avoids client-go's full clientset, which supports all resource types. The
// clientset would account for half of the executable, and for most of the executable's resident
// memory on every node. client-go's generic client would add 3 MB, because it imports the fakes for
// tests.

// APIClient is a client for one API server. It is safe for concurrent use.
type APIClient struct{ rest *rest.RESTClient }

// NewAPIClient returns a APIClient. It does not connect to the API server yet.
func NewAPIClient(config *rest.Config) (*APIClient, error) {
	scheme := runtime.NewScheme()
	if err := corev1.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("registering the core API types: %w", err)
	}
	c := rest.CopyConfig(config)
	c.Wrap(input.BoundAPIServer)
	c.GroupVersion, c.APIPath = &corev1.SchemeGroupVersion, "/api"
	c.NegotiatedSerializer = rest.CodecFactoryForGeneratedClient(scheme, serializer.NewCodecFactory(scheme)).WithoutConversion()
	client, err := rest.RESTClientFor(c)
	if err != nil {
		return nil, err
	}
	return &APIClient{client}, nil
}

// REST returns a client for requests to any API path.
func (c *APIClient) REST() rest.Interface { return c.rest }

// Pods returns a client for the pods of all namespaces.
func (c *APIClient) Pods() PodClient { return PodClient{c.rest} }

// Nodes returns a client for the cluster's nodes.
func (c *APIClient) Nodes() NodeClient { return NodeClient{c.rest} }

// PodClient lists and watches pods.
type PodClient struct{ rest *rest.RESTClient }

// List returns the selected pods.
func (p PodClient) List(ctx context.Context, o metav1.ListOptions) (*corev1.PodList, error) {
	pods := &corev1.PodList{}
	return pods, p.request(&o).Do(ctx).Into(pods)
}

// Watch returns the changes of the selected pods.
func (p PodClient) Watch(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
	o.Watch = true
	return p.request(&o).Watch(ctx)
}

func (p PodClient) request(o *metav1.ListOptions) *rest.Request {
	return p.rest.Get().UseProtobufAsDefault().Resource("pods").VersionedParams(o, metav1.ParameterCodec)
}

// NodeClient reads Node objects from the API server.
type NodeClient struct{ rest *rest.RESTClient }

// Get returns a node.
func (n NodeClient) Get(ctx context.Context, name string, o metav1.GetOptions) (*corev1.Node, error) {
	node := &corev1.Node{}
	return node, n.rest.Get().UseProtobufAsDefault().Resource("nodes").Name(name).VersionedParams(&o, metav1.ParameterCodec).Do(ctx).Into(node)
}

// Metadata returns the metadata of a workload, or of a namespace if the reference has no kind. It reads from the API
// server's cache.
func (c *APIClient) Metadata(ctx context.Context, of owner.Ref) (metav1.ObjectMeta, error) {
	request := c.rest.Get().AbsPath("/api/v1").Resource("namespaces").Name(of.Namespace)
	if of.Kind != "" {
		version := owner.APIVersion(owner.CanonicalKind(of.Kind))
		request = c.rest.Get().AbsPath("/apis", version).Namespace(of.Namespace).Resource(of.Kind + "s").Name(of.Name)
	}

	const onlyMetadata = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"
	request = request.SetHeader("Accept", onlyMetadata).Param("resourceVersion", "0")

	// client-go would repeat each response with status 429 ten times. SettingsCache backs off instead.
	body, err := request.MaxRetries(0).DoRaw(ctx)
	if err != nil {
		return metav1.ObjectMeta{}, err
	}

	var object metav1.PartialObjectMetadata
	err = json.Unmarshal(body, &object)
	return object.ObjectMeta, err
}
