package scenario

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/u-root/u-root/pkg/ldd"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/cluster"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

const (
	// LoadImage contains the workload. StressImage contains the workload and Debian's stress-ng.
	LoadImage   = "bed.test/load:1"
	StressImage = "bed.test/stress:1"
	// ShopImage contains a web application that exports a histogram of its response times.
	ShopImage = "bed.test/shop:1"
	// SampleImage contains the server and the client of the tutorial.
	SampleImage = "bed.test/sample:1"
)

// built lists the binaries to build, each with its package, its image and the image's user.
var built = []struct{ name, module, pkg, image, user string }{
	{"kernel-gossip-exporter", "", "./cmd/kernel-gossip-exporter", "kernel-gossip-exporter:dev", "0"},
	{"kernel-gossip-operator", "", "./cmd/kernel-gossip-operator", "kernel-gossip-operator:dev", "65532:65532"},
	{"load", "dev", "./testbed/cmd/load", LoadImage, "65532:65532"},
	{"shop", "dev", "./testbed/cmd/shop", ShopImage, "65532:65532"},
	{"sample", "dev", "./demo/cmd/sample", SampleImage, "65532:65532"},
	{"pause", "dev", "./testbed/cmd/pause", cluster.PauseImage, "65535:65535"},
	// The scenarios run the plugin directly, so it has no image.
	{"kubectl-gossip", "", "./cmd/kubectl-gossip", "", ""},
}

// build writes static binaries of the programs and the workload into dir. It keeps binaries that
// are up to date.
func build(dir string) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, b := range built {
		group.Go(func() error {
			cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-ldflags", "-s -w", "-o", filepath.Join(dir, b.name), b.pkg)
			cmd.Dir = filepath.Join(root, b.module)
			cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
			return program.Run(cmd)
		})
	}
	return group.Wait()
}

// images returns the images of the binaries in dir, under the names that the manifests use. For a
// worker node, it omits the images of the operator, the shop and the sample.
func images(dir string, worker bool) []cluster.Image {
	images := make([]cluster.Image, 0, len(built))
	for _, b := range built {
		onlyOnFirstNode := b.name == "kernel-gossip-operator" || b.image == ShopImage || b.image == SampleImage
		if b.image == "" || worker && onlyOnFirstNode {
			continue
		}
		images = append(images, cluster.Image{
			Reference: b.image, User: b.user,
			Files: map[string]string{b.name: filepath.Join(dir, b.name)}, Entrypoint: []string{"/" + b.name},
		})
	}
	return images
}

// busyboxImage returns the image of deploy/busy-loop.yaml, with this machine's busybox.
func busyboxImage(t T) cluster.Image {
	busybox := must(exec.LookPath("busybox"))(t)
	return cluster.Image{Reference: "docker.io/library/busybox:1.37", Files: map[string]string{"bin/sh": busybox, "bin/sleep": busybox}}
}

// stressImage returns StressImage, with this machine's stress-ng and its libraries.
func stressImage(t T) cluster.Image {
	stress := must(exec.LookPath("stress-ng"))(t)
	files := map[string]string{"load": filepath.Join(programs, "load"), "bin/stress-ng": stress}
	for _, library := range must(ldd.List(stress))(t) {
		files[strings.TrimPrefix(library, "/")] = library
	}
	return cluster.Image{Reference: StressImage, User: "65532:65532", Entrypoint: []string{"/load"}, Files: files}
}

// exporter waits until an exporter is ready on the node. It ignores the pod that has the given UID.
func (e *env) exporter(t T, not types.UID) *corev1.Pod {
	var found *corev1.Pod
	e.until(t, 2*time.Minute, "an exporter ready on node "+e.NodeName, func(t T) {
		pods := e.exporters(t)
		i := slices.IndexFunc(pods, func(p corev1.Pod) bool {
			return p.UID != not && slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
				return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
			})
		})
		require.GreaterOrEqual(t, i, 0, "none of the %d exporters is new and ready", len(pods))
		found = &pods[i]
	})
	return found
}

// exporters returns the node's exporters. There are two during a rollout.
func (e *env) exporters(t T) []corev1.Pod {
	return slices.DeleteFunc(e.pods(t, Nodes, "kernel-gossip-exporter"), func(p corev1.Pod) bool { return p.Spec.NodeName != e.NodeName })
}

// pods returns the running pods of a program.
func (e *env) pods(t T, namespace, program string) []corev1.Pod {
	pods, err := e.Set.CoreV1().Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: "app.kubernetes.io/name=" + program, FieldSelector: "status.phase=Running"})
	require.NoError(t, err, "finding the pods of "+program)
	return pods.Items
}

// sampling waits until the node's exporter has taken a sample.
func (e *env) sampling(t T) {
	e.until(t, 2*time.Minute, "a sample of the exporter on node "+e.NodeName, func(t T) {
		require.Positive(t, e.scrape(t).single("kernel_gossip_exporter_last_sample_timestamp_seconds"))
	})
}

// enable adds a flag to the exporters and waits until the node's new exporter has taken a sample.
func (e *env) enable(t T, flag string) {
	old := e.exporter(t, "")
	e.kubectl(t, "-n", Nodes, "patch", "daemonset", "kernel-gossip-exporter", "--type=json", "-p",
		`[{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": "`+flag+`"}]`)
	e.exporter(t, old.UID)
	e.sampling(t)
}
