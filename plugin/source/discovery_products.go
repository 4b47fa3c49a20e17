package source

import (
	"maps"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
)

const (
	nameLabel      = "app.kubernetes.io/name"
	componentLabel = "app.kubernetes.io/component"
)

// product describes the Services that the usual charts and operators create for one kind of store.
type product struct {
	name string
	// A Service must have one of these sets among its labels and its selector.
	labels []labels.Set
	// ports holds the names and numbers of the HTTP API's port, the most likely first.
	ports []string
	path  string
	// hasDataPerPod reports that the replicas do not share their data.
	hasDataPerPod bool
}

func knownProducts() []product {
	return []product{
		{
			name: "Prometheus",
			labels: []labels.Set{
				{nameLabel: "prometheus"},       // the pods of the Prometheus Operator and the community chart
				{"operated-prometheus": "true"}, // the Prometheus Operator's own Service
				{"app": "kube-prometheus-stack-prometheus"},
				{"app": "prometheus"},
				{"app": "prometheus-server"},
			},
			ports:         []string{"9090", "web", "http-web", "80"}, // "http" would also match the Thanos sidecar
			hasDataPerPod: true,
		},
		{
			name: "Thanos",
			labels: []labels.Set{
				{nameLabel: "thanos", componentLabel: "query"},
				{nameLabel: "thanos-query"},
				{"app": "thanos-query"},
				{"app": "thanos-querier"},
			},
			ports: []string{"http", "web", "9090", "10902"},
		},
		{
			name:   "VictoriaMetrics",
			labels: []labels.Set{{nameLabel: "vmsingle"}, {nameLabel: "victoria-metrics-single"}},
			ports:  []string{"http", "8428", "8429"},
		},
		{
			name:   "VictoriaMetrics cluster",
			labels: []labels.Set{{nameLabel: "vmselect"}, {componentLabel: "vmselect"}, {"app": "vmselect"}},
			ports:  []string{"http", "8481"},
			path:   "/select/0/prometheus",
		},
	}
}

// candidate is a Service that looks like a store.
type candidate struct {
	Service
	product       string
	selector      labels.Set
	headless      bool
	port          corev1.ServicePort
	hasDataPerPod bool
}

// recognize returns false if the Service belongs to no known product.
func recognize(service *corev1.Service) (candidate, bool) {
	all := labels.Merge(service.Labels, service.Spec.Selector)
	matches := func(set labels.Set) bool { return set.AsSelectorPreValidated().Matches(all) }

	for _, p := range knownProducts() {
		if !slices.ContainsFunc(p.labels, matches) {
			continue
		}
		if port, ok := p.findPort(service.Spec.Ports); ok {
			tls := port.Name == "https" || ptr.Deref(port.AppProtocol, "") == "https"
			return candidate{
				Service: Service{
					Namespace: service.Namespace,
					Name:      service.Name,
					Port:      strconv.Itoa(int(port.Port)),
					Path:      p.path,
					TLS:       tls,
				},
				product:       p.name,
				selector:      service.Spec.Selector,
				headless:      service.Spec.ClusterIP == corev1.ClusterIPNone,
				port:          port,
				hasDataPerPod: p.hasDataPerPod,
			}, true
		}
	}

	return candidate{}, false
}

// findPort returns the best port of a Service. p.ports has port names and numbers, in order of preference.
func (p *product) findPort(ports []corev1.ServicePort) (corev1.ServicePort, bool) {
	for _, wanted := range p.ports {
		for _, port := range ports {
			if wanted == port.Name || wanted == strconv.Itoa(int(port.Port)) || wanted == port.TargetPort.String() {
				return port, true
			}
		}
	}
	return corev1.ServicePort{}, false
}

// duplicates reports whether c leads to the store of another Service, which is the better choice.
// The headless Service prometheus-operated, for example, selects every Prometheus of its namespace.
func (c candidate) duplicates(other candidate) bool {
	if c.Namespace != other.Namespace || c.product != other.product || len(c.selector) == 0 {
		return false
	}
	if c.headless == other.headless && maps.Equal(c.selector, other.selector) {
		return c.Name > other.Name // of equivalent Services, keep the first by name
	}
	return c.headless && c.selector.AsSelectorPreValidated().Matches(other.selector)
}
