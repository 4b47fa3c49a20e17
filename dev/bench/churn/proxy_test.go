package churn

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// startProxy returns a kubeconfig for a proxy that counts the pods in the API server's responses. The
// server's own metrics can't tell the operator's lists from the server's.
func (c *cluster) startProxy(b *testing.B) string {
	b.Helper()
	target, err := url.Parse(c.server.Config().Host)
	require.NoError(b, err)
	transport, err := rest.TransportFor(c.server.Config())
	require.NoError(b, err)

	proxy := httptest.NewServer(&httputil.ReverseProxy{
		Transport:      transport,
		ModifyResponse: c.countPods,
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target)
			r.Out.Header.Del("Accept-Encoding") // The transport then decompresses the response.
		},
	})
	b.Cleanup(proxy.Close)

	file := filepath.Join(b.TempDir(), "kubeconfig")
	require.NoError(b, clientcmd.WriteToFile(clientcmdapi.Config{
		CurrentContext: "proxy",
		Contexts:       map[string]*clientcmdapi.Context{"proxy": {Cluster: "proxy"}},
		Clusters:       map[string]*clientcmdapi.Cluster{"proxy": {Server: proxy.URL}},
	}, file))

	return file
}

func (c *cluster) countPods(r *http.Response) error {
	if r.Request.Method != http.MethodGet || r.StatusCode != http.StatusOK {
		return nil
	}

	parent, name := path.Split(r.Request.URL.Path)
	if path.Base(parent) == "pods" {
		c.downloadedPods.Add(1)
	}
	if name != "pods" {
		return nil
	}

	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	r.Body = io.NopCloser(bytes.NewReader(body))

	var list corev1.PodList
	err = runtime.DecodeInto(scheme.Codecs.UniversalDeserializer(), body, &list)
	c.downloadedPods.Add(int64(len(list.Items)))

	return err
}
