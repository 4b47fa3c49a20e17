// Command try builds kernel-gossip from this checkout, and installs it in the cluster of kubectl's
// current context. It then starts a throttled sample container, and prints the finding about it.
// With -clean, it removes only what it created.
package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/e2e/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

const (
	release = "kernel-gossip" // the name of the Helm release and of its namespace
	nodes   = "kernel-gossip-node"
	sample  = "kernel-gossip-try"
	made    = "kernel-gossip.dev/made" // This annotation on the sample's namespace lists what else this command created.
	crds    = "kernelwhispers.kernel-gossip.dev podbirthcertificates.kernel-gossip.dev workloadwhispers.kernel-gossip.dev"
)

func main() {
	t := trial{in: os.Stdin, out: os.Stdout, images: productImages, patience: 5 * time.Minute}
	flag.StringVar(&t.registry, "registry", "", "`registry` and prefix to push the images to, for clusters other than kind, minikube and k3d")
	flag.StringVar(&t.ldflags, "ldflags", "-s -w", "flags of the linker")
	flag.BoolVar(&t.yes, "yes", false, "don't ask for confirmation")
	clean := flag.Bool("clean", false, "remove what this command created")
	flag.Parse()
	program.Main("try", func(ctx context.Context) error {
		e2e, err := program.Module(ctx)
		if err != nil {
			return err
		}
		t.root = filepath.Dir(e2e)
		if t.cluster, err = current(ctx); err != nil {
			return err
		}
		if *clean {
			return t.clean(ctx)
		}
		return t.run(ctx)
	})
}

type trial struct {
	root, registry, ldflags string
	yes                     bool
	patience                time.Duration // how long to wait for a finding
	in                      io.Reader
	out                     io.Writer
	images                  func(ctx context.Context, t *trial) ([]image, error)

	cluster
}

func (t *trial) run(ctx context.Context) error {
	if t.load == nil && t.registry == "" {
		return fmt.Errorf("the cluster of the context %s is not kind, minikube or k3d: set a registry that you can push to and that the cluster can pull from, as in make try REGISTRY=registry.example/team", t.context)
	}
	installed, err := t.kubectl(ctx, "get", "daemonsets,deployments", "-A", "-l", "app.kubernetes.io/part-of=kernel-gossip", "-o", "name")
	if err != nil {
		return err
	}
	left, err := t.kubectl(ctx, "get", "namespaces", nodes, sample, "--ignore-not-found", "-o", "name")
	if err != nil {
		return err
	}
	if found := strings.Fields(installed + left); len(found) > 0 {
		return fmt.Errorf("kernel-gossip is already in the cluster of the context %s (%s), so nothing was changed. Run make try-clean to remove what make try created", t.context, strings.Join(found, ", "))
	}
	if err := t.ask("This installs kernel-gossip and a sample"); err != nil {
		return err
	}

	t.say("building the images")
	images, err := t.images(ctx, t)
	if err != nil {
		return err
	}
	t.say("copying the images to the cluster")
	if err := t.bring(ctx, images); err != nil {
		return err
	}
	if err := t.install(ctx); err != nil {
		return fmt.Errorf("%w\nRun make try-clean to remove what was created", err)
	}
	return t.show(ctx)
}

// install installs the chart and starts the sample. Before that, it records what it is about to
// create, so that -clean can remove those objects.
func (t *trial) install(ctx context.Context) error {
	values := []string{"image.tag=" + tag, "image.registry=" + cmp.Or(t.registry, local)}
	if t.registry != "" {
		values = append(values, "image.pullPolicy=Always") // An earlier run of this command used the same tag.
	}
	if t.selfSigned {
		values = append(values, "exporter.kubelet.insecureSkipVerify=true")
	}
	there, err := t.kubectl(ctx, "get", "crds", "podmonitors.monitoring.coreos.com", strings.Fields(crds)[0], "--ignore-not-found", "-o", "name")
	if err != nil {
		return err
	}
	if !strings.Contains(there, "podmonitors") {
		values = append(values, "monitoring.enabled=false")
	}
	makes := []string{"release"}
	if strings.Contains(there, "kernelwhispers") {
		values = append(values, "crds.install=false") // Keep the CRDs and findings of an earlier installation.
	} else {
		makes = append(makes, "crds")
	}
	namespace, err := t.kubectl(ctx, "get", "namespace", release, "--ignore-not-found", "-o", "name")
	if err != nil {
		return err
	}
	if namespace == "" {
		makes = append(makes, "namespace")
	}
	if _, err := t.kubectl(ctx, "create", "namespace", sample); err != nil {
		return err
	}
	if _, err := t.kubectl(ctx, "annotate", "namespace", sample, made+"="+strings.Join(makes, ",")); err != nil {
		return err
	}

	chart := filepath.Join(t.root, "deploy", "chart")
	recommended := filepath.Join(chart, "values-recommended.yaml")
	t.say("installing the chart with its recommended values and " + strings.Join(values, ","))
	if err := t.helm(ctx, "install", release, chart, "--create-namespace", "--wait", "--timeout", "5m", "-f", recommended, "--set", strings.Join(values, ",")); err != nil {
		return err
	}
	_, err = t.kubectl(ctx, "apply", "-n", sample, "-f", filepath.Join(t.root, "deploy", "sample.yaml"))
	return err
}

// show waits for a finding about the sample and prints it.
func (t *trial) show(ctx context.Context) error {
	t.say("waiting for the finding about the sample, whose CPU limit is 200m")
	limit, err := t.limit(ctx)
	if err != nil {
		return err
	}
	table, err := t.kubectl(ctx, "get", "findings", "-n", sample)
	if err != nil {
		return err
	}
	fmt.Fprintf(t.out, `
$ kubectl get findings -n %s
%s
The recommended CPU limit is %s: %s
  %s

All findings:  kubectl get findings -A
As a page:     kubectl -n %s port-forward svc/kernel-gossip-operator 8080, then http://localhost:8080/whispers/
Remove it:     make try-clean
`, sample, table, limit.SuggestedValue, limit.Reason, limit.Command, release)
	return nil
}

// limit returns the CPU limit that the finding recommends. The first recommendation may be based on
// only a few seconds of data. If its confidence is low, this method waits for a better
// recommendation. That wait lasts at most t.patience/5.
func (t *trial) limit(ctx context.Context) (v1alpha1.Recommendation, error) {
	var limit v1alpha1.Recommendation
	var known time.Time
	for began := time.Now(); ; time.Sleep(t.patience / 150) {
		text, err := t.kubectl(ctx, "get", "kernelwhispers", "-n", sample, "-o", "json")
		if err != nil {
			return limit, err
		}
		var found v1alpha1.KernelWhisperList
		if err := json.Unmarshal([]byte(text), &found); err != nil {
			return limit, fmt.Errorf("reading the findings: %w", err)
		}
		for _, w := range found.Items {
			for _, r := range w.Status.Recommendations {
				if r.Action == advice.IncreaseCPULimits || r.Action == advice.RaiseAndRemeasure {
					limit = r
				}
			}
		}
		switch {
		case limit.SuggestedValue == "" && time.Since(began) > t.patience:
			said, err := t.kubectl(ctx, "-n", nodes, "exec", "daemonset/kernel-gossip-exporter", "--", "/kernel-gossip-exporter", "doctor")
			return limit, errors.Join(fmt.Errorf("no finding after %s. The output of an exporter's doctor is:\n%s", t.patience, said), err)
		case limit.SuggestedValue == "":
		case known.IsZero():
			known = time.Now()
		case limit.Confidence != advice.Low || time.Since(known) > t.patience/5:
			return limit, nil
		}
	}
}

func (t *trial) clean(ctx context.Context) error {
	text, err := t.kubectl(ctx, "get", "namespace", sample, "--ignore-not-found", "-o", "json")
	if err != nil {
		return err
	}
	if text == "" {
		t.say("make try has created nothing in the cluster of the context " + t.context)
		return nil
	}
	var namespace corev1.Namespace
	if err := json.Unmarshal([]byte(text), &namespace); err != nil {
		return fmt.Errorf("reading the namespace %s: %w", sample, err)
	}
	makes := strings.Split(namespace.Annotations[made], ",")
	what := "This removes the sample"
	if slices.Contains(makes, "release") {
		what += ", kernel-gossip"
	}
	if slices.Contains(makes, "crds") {
		what += " and all its findings"
	}
	if err := t.ask(what); err != nil {
		return err
	}
	if slices.Contains(makes, "release") {
		if err := t.helm(ctx, "uninstall", release, "--ignore-not-found", "--wait"); err != nil {
			return err
		}
	}
	if slices.Contains(makes, "crds") {
		if _, err := t.kubectl(ctx, append([]string{"delete", "--ignore-not-found", "crds"}, strings.Fields(crds)...)...); err != nil {
			return err
		}
	}
	namespaces := []string{"delete", "--ignore-not-found", "namespace"}
	if slices.Contains(makes, "namespace") {
		namespaces = append(namespaces, release)
	}
	// Delete the sample's namespace last, because it records what this command created.
	_, err = t.kubectl(ctx, append(namespaces, sample)...)
	if err == nil {
		t.say("removed; the images stay in the nodes or the registry")
	}
	return err
}

// ask asks for confirmation, and returns an error unless the answer is yes. It skips the question
// if the cluster is local or -yes is set.
func (t *trial) ask(what string) error {
	question := fmt.Sprintf("%s: cluster of the context %s", what, t.context)
	if t.yes || t.load != nil {
		t.say(question)
		return nil
	}
	fmt.Fprintf(t.out, "%s. Continue? [y/N] ", question)
	answer, err := bufio.NewReader(t.in).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if a := strings.ToLower(strings.TrimSpace(answer)); a != "y" && a != "yes" {
		return errors.New("nothing was changed")
	}
	return nil
}

func (t *trial) say(what string) { fmt.Fprintln(t.out, what) }

// helm runs Helm in the release's namespace. If Helm is not installed, it is built from source.
func (t *trial) helm(ctx context.Context, args ...string) error {
	args = append(args, "--namespace", release, "--kube-context", t.context)
	if path, err := exec.LookPath("helm"); err == nil {
		return program.Run(exec.CommandContext(ctx, path, args...))
	}
	t.say("building Helm, which is not installed")
	return program.Run(exec.CommandContext(ctx, "go", append([]string{"-C", filepath.Join(t.root, "e2e", "chart"), "run", "helm.sh/helm/v4/cmd/helm"}, args...)...))
}
