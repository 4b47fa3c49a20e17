package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/clientcmd"
	clientapi "k8s.io/client-go/tools/clientcmd/api"
)

const nodeName = "node-1"

// node stands in for the API server and the kubelet, so that the exporter does all the work that it does in a cluster.
type node struct {
	*httptest.Server
	capacity int

	mu      sync.Mutex
	pods    map[int]*corev1.Pod
	version int
	watches map[chan metav1.WatchEvent]bool
}

func startNode(capacity int) *node {
	n := &node{capacity: capacity, pods: map[int]*corev1.Pod{}, watches: map[chan metav1.WatchEvent]bool{}}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /api/v1/nodes/"+nodeName, n.serveNode)
	mux.HandleFunc("GET /api/v1/pods", n.servePods)
	mux.HandleFunc("GET /metrics/resource", n.serveUsage)
	mux.HandleFunc("POST /apis/authentication.k8s.io/v1/tokenreviews", respondWith(`{"status": {"authenticated": true, "user": {"username": "prometheus"}}}`))
	mux.HandleFunc("POST /apis/authorization.k8s.io/v1/subjectaccessreviews", respondWith(`{"status": {"allowed": true}}`))

	n.Server = httptest.NewUnstartedServer(mux)
	n.EnableHTTP2 = true
	n.StartTLS()
	return n
}

func respondWith(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, body)
	}
}

// exporterFlags writes a kubeconfig to the given file, and returns the flags that connect an exporter to the node.
func (n *node) exporterFlags(kubeconfig string) ([]string, error) {
	config := clientapi.Config{
		Clusters:       map[string]*clientapi.Cluster{"bench": {Server: n.URL, InsecureSkipTLSVerify: true}},
		Contexts:       map[string]*clientapi.Context{"bench": {Cluster: "bench"}},
		CurrentContext: "bench",
	}
	flags := []string{"--kubeconfig=" + kubeconfig, "--node-name=" + nodeName, "--kubelet.url=" + n.URL, "--kubelet.insecure-skip-verify"}
	return flags, clientcmd.WriteToFile(config, kubeconfig)
}

func podUID(i int) string      { return fmt.Sprintf("%08x-0000-4000-8000-%012d", os.Getpid(), i) }
func containerID(i int) string { return fmt.Sprintf("%064x", i+1) }

// addPod adds the pod of the i-th container. A limit of 0 means none.
func (n *node) addPod(i int, milliCPULimit int64) {
	const hash = "5d8f7c9b6"
	app := fmt.Sprint("app", i%50)
	now := metav1.Now()

	resources := corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("10m")}}
	if milliCPULimit > 0 {
		resources.Limits = corev1.ResourceList{corev1.ResourceCPU: *resource.NewMilliQuantity(milliCPULimit, resource.DecimalSI)}
	}
	pod := &corev1.Pod{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "shop", Name: fmt.Sprintf("%s-%s-%05d", app, hash, i), UID: types.UID(podUID(i)), CreationTimestamp: now,
			Labels:          map[string]string{"app": app, "pod-template-hash": hash},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: app + "-" + hash, Controller: new(true)}},
		},
		Spec: corev1.PodSpec{NodeName: nodeName, Containers: []corev1.Container{{Name: "app", Image: "app", Resources: resources}}},
		Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{
			Name: "app", ContainerID: "containerd://" + containerID(i), Ready: true, Started: new(true),
			State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: now}},
		}}},
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	n.pods[i] = n.publish(watch.Added, *pod)
}

func (n *node) deletePod(i int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.publish(watch.Deleted, *n.pods[i])
	delete(n.pods, i)
}

// publish sends a new version of a pod to all watches, and returns that version. The caller holds n.mu.
func (n *node) publish(change watch.EventType, pod corev1.Pod) *corev1.Pod {
	n.version++
	pod.ResourceVersion = strconv.Itoa(n.version)
	for events := range n.watches {
		events <- eventOf(change, &pod)
	}
	return &pod
}

func eventOf(change watch.EventType, pod *corev1.Pod) metav1.WatchEvent {
	return metav1.WatchEvent{Type: string(change), Object: runtime.RawExtension{Object: pod}}
}

func (n *node) serveNode(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(corev1.Node{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Node"},
		Status:   corev1.NodeStatus{Capacity: corev1.ResourceList{corev1.ResourcePods: *resource.NewQuantity(int64(n.capacity), resource.DecimalSI)}},
	})
}

// servePods serves only watches that begin with the existing pods. Any other watch gets the status Gone, and the
// client then starts over.
func (n *node) servePods(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Get("sendInitialEvents") != "true" {
		http.Error(w, "the watch must ask for the initial events", http.StatusGone)
		return
	}

	const backlog = 1 << 16
	events := make(chan metav1.WatchEvent, backlog)
	n.mu.Lock()
	for _, pod := range n.pods {
		events <- eventOf(watch.Added, pod)
	}
	events <- eventOf(watch.Bookmark, &corev1.Pod{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{ResourceVersion: strconv.Itoa(n.version), Annotations: map[string]string{metav1.InitialEventsAnnotationKey: "true"}},
	})
	n.watches[events] = true
	n.mu.Unlock()
	defer func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.watches, events)
	}()

	w.Header().Set("Content-Type", "application/json")
	for {
		select {
		case <-r.Context().Done():
			return
		case e := <-events:
			_ = json.NewEncoder(w).Encode(e) // an error also ends the request's context
			_ = http.NewResponseController(w).Flush()
		}
	}
}

// serveUsage reports a constant usage, because only the size of the response matters.
func (n *node) serveUsage(w http.ResponseWriter, _ *http.Request) {
	n.mu.Lock()
	pods := slices.Collect(maps.Values(n.pods))
	n.mu.Unlock()

	now := time.Now()
	for _, pod := range pods {
		started := pod.CreationTimestamp.Time
		cpuSeconds := now.Sub(started).Seconds() / 1000
		labels := fmt.Sprintf("namespace=%q,pod=%q", pod.Namespace, pod.Name)
		for kind, labels := range map[string]string{"pod": labels, "container": `container="app",` + labels} {
			fmt.Fprintf(w, "%s_cpu_usage_seconds_total{%s} %g %d\n", kind, labels, cpuSeconds, now.UnixMilli())
			fmt.Fprintf(w, "%s_memory_working_set_bytes{%s} 1e+06 %d\n", kind, labels, now.UnixMilli())
		}
		fmt.Fprintf(w, "container_start_time_seconds{container=\"app\",%s} %d\n", labels, started.Unix())
	}
}
