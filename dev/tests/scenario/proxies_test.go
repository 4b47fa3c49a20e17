package scenario

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// proxyValues holds the part of a recipe that adds containers.
type proxyValues struct {
	Operator struct {
		ExtraContainers []corev1.Container `json:"extraContainers"`
	} `json:"operator"`
}

// testExtraContainers adds the containers of the manual's recipes to the operator. Their stand-in only sleeps.
// Like the image of Amazon's proxy, its image has no user.
func testExtraContainers(t *testing.T, e *env) {
	standIn := serveImage(t)
	var values proxyValues
	for _, block := range regexp.MustCompile("(?s)```yaml\n(operator:.*?)```").FindAllStringSubmatch(read(t, "docs/stores.md"), -1) {
		var recipe proxyValues
		require.NoError(t, yaml.Unmarshal([]byte(block[1]), &recipe))

		for _, proxy := range recipe.Operator.ExtraContainers {
			proxy.Image = standIn
			proxy.Args = []string{"sh", "-c", "trap exit TERM; while /bin/busybox sleep 1; do :; done"}
			values.Operator.ExtraContainers = append(values.Operator.ExtraContainers, proxy)
		}
	}
	require.NotEmpty(t, values.Operator.ExtraContainers)
	file := must(e.WriteFile("proxies.yaml", string(must(yaml.Marshal(values))(t))))(t)

	upgrade := strings.Replace(e.Installation.command(t, e.chartDir()), "helm install", "helm upgrade", 1)
	defer func() {
		must(e.Shell(ctx, root, upgrade))(t)
		e.awaitRollout(t)
	}()
	must(e.Shell(ctx, root, upgrade+" -f "+file))(t)

	e.until(t, 3*time.Minute, "the operator with its proxies", func(t T) {
		pods := e.pods(t, System, "kernel-gossip-operator")
		require.NotEmpty(t, pods)

		for _, p := range pods {
			for _, status := range p.Status.ContainerStatuses {
				require.True(t, status.Ready, "%s: %v", status.Name, status.State.Waiting)
			}
			require.Len(t, p.Status.ContainerStatuses, 1+len(values.Operator.ExtraContainers))
		}
	})
}
