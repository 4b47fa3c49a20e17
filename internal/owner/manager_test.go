package owner

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

func metadata(t *testing.T, text string) *metav1.ObjectMeta {
	t.Helper()
	m := &metav1.ObjectMeta{}
	require.NoError(t, yaml.UnmarshalStrict([]byte(text), m))
	return m
}

func TestManagerOf(t *testing.T) {
	const release = "annotations: {meta.helm.sh/release-name: store, meta.helm.sh/release-namespace: shop}\n"
	for text, want := range map[string]string{
		"labels: {app: web}": "",
		"labels: {app.kubernetes.io/instance: store, app.kubernetes.io/managed-by: kustomize}": "",
		"managedFields: [{manager: kubectl-client-side-apply, operation: Update}]":             "",
		"managedFields: [{manager: argocd-server, operation: Update, subresource: scale}]":     "",
		"ownerReferences: [{kind: ConfigMap, name: anchor}]":                                   "",
		"labels: {addonmanager.kubernetes.io/mode: EnsureExists}":                              "",

		release: "Helm release shop/store",
		"labels: {app.kubernetes.io/managed-by: Helm, app.kubernetes.io/instance: store}":                   "Helm release store",
		"labels: {app.kubernetes.io/managed-by: Helm}":                                                      "Helm",
		release + "labels: {helm.toolkit.fluxcd.io/name: store, helm.toolkit.fluxcd.io/namespace: flux}":    "Flux HelmRelease flux/store",
		"labels: {kustomize.toolkit.fluxcd.io/name: apps, kustomize.toolkit.fluxcd.io/namespace: flux}":     "Flux Kustomization flux/apps",
		"annotations: {argocd.argoproj.io/tracking-id: 'store:apps/Deployment:shop/web'}":                   "Argo CD Application store",
		"annotations: {argocd.argoproj.io/tracking-id: 'team_store:apps/Deployment:shop/web'}":              "Argo CD Application team/store",
		"labels: {argocd.argoproj.io/instance: store, app.kubernetes.io/managed-by: Helm}":                  "Argo CD Application store",
		"labels: {app.kubernetes.io/instance: store}\nmanagedFields: [{manager: argocd-controller}]":        "Argo CD Application store",
		release + "labels: {fleet.cattle.io/bundle-name: store, fleet.cattle.io/bundle-namespace: default}": "Fleet bundle default/store",
		"labels: {kapp.k14s.io/app: '1700000000'}":                                                          "kapp",
		"managedFields: [{manager: HashiCorp, operation: Update}]":                                          "Terraform",

		release + "ownerReferences: [{kind: Prometheus, name: k8s, controller: true}]":                                 "Prometheus k8s",
		"labels: {serving.knative.dev/service: hello}\nownerReferences: [{kind: Revision, name: r, controller: true}]": "Knative Service hello",
		"labels: {strimzi.io/cluster: events, strimzi.io/kind: Kafka}":                                                 "Kafka events",

		"ownerReferences: [{apiVersion: flink.apache.org/v1beta1, kind: FlinkDeployment, name: etl}]": "FlinkDeployment etl",
		"ownerReferences: [{apiVersion: app.k8s.io/v1beta1, kind: Application, name: shop}]":          "",
		"labels: {app.kubernetes.io/managed-by: redis-operator}":                                      "a resource of redis-operator",

		"labels: {olm.owner: etcd.v1}": "ClusterServiceVersion etcd.v1",
	} {
		assert.Equal(t, want, ManagerOf(metadata(t, text)).String(), text)
	}
}

func TestApplierOf(t *testing.T) {
	entries := metadata(t, `
managedFields:
- {manager: kubectl-set, operation: Update, fieldsV1: {"f:containers": {'k:{"name":"app"}': {"f:requests": {"f:cpu": {}}}}}}
- {manager: empty, operation: Apply}
- {manager: deployer, operation: Apply, fieldsV1: {"f:containers": {'k:{"name":"app"}': {".": {}, "f:limits": {"f:cpu": {}}}}}}
`).ManagedFields
	assert.Equal(t, "field manager deployer", ApplierOf(entries, "containers", Named("app"), "limits", "cpu").String())
	assert.Zero(t, ApplierOf(entries, "containers", Named("app"), "limits", "memory"))
	assert.Zero(t, ApplierOf(entries, "containers", Named("log"), "limits", "cpu"))
	assert.Zero(t, ApplierOf(entries, "containers", Named("app"), "requests", "cpu"), "an update causes no conflict later")
}

func TestProvidersAddOnsHaveNoSource(t *testing.T) {
	for text, want := range map[string]bool{
		"labels: {addonmanager.kubernetes.io/mode: Reconcile}":                                                 true,
		"labels: {kubernetes.azure.com/managedby: aks, app.kubernetes.io/managed-by: Helm}":                    true,
		"labels: {helm.toolkit.fluxcd.io/name: a}\nannotations: {meta.helm.sh/release-name: aks-managed-keda}": true,
		"annotations: {meta.helm.sh/release-name: aks-store}":                                                  false,
		"labels: {addonmanager.kubernetes.io/mode: Reconcile, kustomize.toolkit.fluxcd.io/name: dns}":          false,
	} {
		m := ManagerOf(metadata(t, text))
		assert.Equal(t, want, m.IsProvider(), text)
		assert.Equal(t, !want, m.HasSource(), text)
	}
}
