package chart

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/releases"
)

const (
	versionField = "spec.source.targetRevision"
	valuesField  = "spec.source.helm.valuesObject"
)

func TestArgoCD(t *testing.T) {
	a := startArgo(t)
	a.addMonitoringCRDs()

	var documented application
	decode(t, readApplication(t), &documented)
	version := documented.Spec.Source.TargetRevision
	a.publish(root, version)

	t.Log("the example")
	a.install()
	a.checkExample()

	a.addForeignObjects(nodes)
	a.uninstall()
	a.checkForeignObjects(nodes)
	assert.Equal(t, "Active", a.kubectl("", "get", "namespace", Namespace, "-o", "jsonpath={.status.phase}"))

	const earlierVersion = "0.0.1"
	a.publish(checkOut(t, releases.Baseline), earlierVersion)
	for i, syncOption := range []string{"ServerSideApply=true", "ServerSideApply=false"} {
		t.Log("an upgrade in shared namespaces with", syncOption)
		shared := fmt.Sprint("shared-", i)
		sharedNodes := fmt.Sprint("nodes-", i)
		a.install(
			"spec.destination.namespace="+shared,
			"spec.syncPolicy.syncOptions={"+syncOption+"}",
			versionField+"="+earlierVersion,
			valuesField+".exporter.namespace.name="+sharedNodes,
			valuesField+".priorityClass.value=7")
		a.addForeignObjects(shared, sharedNodes)

		a.update(versionField + "=" + version)
		assert.Contains(t, a.readExporters("spec.template.spec.containers[0].image"), ":v"+version)
		a.checkClassesAdmitPods(defaultClass + "-7-never")

		a.update(valuesField + ".priorityClass.value=8")
		a.checkClassesAdmitPods(defaultClass + "-8-never")

		a.update(valuesField+".exporter.enabled=false", valuesField+".namespace.create=false", valuesField+".crds.install=false")
		assert.Empty(t, a.readExporters("metadata.name"))

		a.uninstall()
		a.checkForeignObjects(shared, sharedNodes)
	}
}

// checkExample checks what the production checklist asks for, and what Helm would have detected.
func (a argo) checkExample() {
	t := a.t
	const args = "spec.template.spec.containers[0].args"
	operator := a.kubectl("", "-n", Namespace, "get", "deployment", "-o", "jsonpath={.items[*]."+args+"}")
	selected := a.kubectl("", "get", "-A", "podmonitors,servicemonitors,prometheusrules", "-l", "release=kube-prometheus-stack", "-o", "yaml")

	assert.Contains(t, a.readExporters(args), "--profile=production")
	assert.Contains(t, a.readExporters(args), "--web.require-token")
	assert.Equal(t, "canary", a.readExporters("spec.template.spec.nodeSelector.pool"))
	assert.Contains(t, operator, "--web.require-token")
	assert.Contains(t, operator, "--prometheus.url=http://prometheus-operated.monitoring.svc:9090")
	assert.Contains(t, a.kubectl("", "get", "-A", "networkpolicies", "-o", "yaml"), "kubernetes.io/metadata.name: monitoring")
	for _, want := range []string{"kind: PodMonitor", "kind: ServiceMonitor", "alert: KernelGossipCPULimitHarmful"} {
		assert.Contains(t, selected, want)
	}

	for _, account := range []string{"kube-prometheus-stack-alertmanager", "kube-prometheus-stack-prometheus", "default"} {
		// kubectl fails if the answer is no.
		mayReport, _ := a.Kubectl(t.Context(), nil, "auth", "can-i", "create", "kernelwhispers.kernel-gossip.dev", "--subresource=report", "-A",
			"--as=system:serviceaccount:monitoring:"+account)
		assert.Equal(t, "no", strings.TrimSpace(mayReport), account)
	}
}
