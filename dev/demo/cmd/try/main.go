// Command try builds kernel-gossip from this checkout, and installs it in the cluster of kubectl's
// current context. It then starts a slow sample server, sets the recommended limit, and prints the
// latency before and after. With -clean, it removes what it created, except for the chart's
// namespaces, which may hold other objects by then.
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
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/dev/demo/sample"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

const (
	release = "kernel-gossip" // the name of the Helm release and of its namespace
	nodes   = "kernel-gossip-node"
	made    = "kernel-gossip.dev/made" // This annotation on the sample's namespace lists what else this command created.
	crds    = "kernelwhispers.kernel-gossip.dev podbirthcertificates.kernel-gossip.dev workloadwhispers.kernel-gossip.dev"

	allFindings      = "workloadlimits,findings"
	sampleDeployment = "deployment/sample"
	sampleContainer  = "server"
)

func main() {
	t := trial{in: os.Stdin, out: os.Stdout, images: buildImages, patience: 8 * time.Minute, progressEvery: 15 * time.Second}
	flag.StringVar(&t.registry, "registry", "", "`registry` and prefix to push the images to, for clusters other than kind, minikube and k3d")
	flag.StringVar(&t.ldflags, "ldflags", "-s -w", "flags of the linker")
	flag.BoolVar(&t.yes, "yes", false, "don't ask for confirmation")
	flag.BoolVar(&t.installOnly, "install-only", false, "leave the sample slow, as the tutorial needs it")
	clean := flag.Bool("clean", false, "remove what this command created")
	flag.Parse()
	program.Main("try", func(ctx context.Context) error {
		dev, err := program.Module(ctx)
		if err != nil {
			return err
		}
		t.root = filepath.Dir(dev)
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
	yes, installOnly        bool
	patience                time.Duration // how long to wait for a finding
	progressEvery           time.Duration
	in                      io.Reader
	out                     io.Writer
	images                  func(ctx context.Context, t *trial) ([]image, error)

	cluster
}

func (t *trial) run(ctx context.Context) error {
	if err := t.checkLoader(); err != nil {
		return err
	}
	installed, err := t.kubectl(ctx, "get", "daemonsets,deployments", "-A", "-l", "app.kubernetes.io/part-of=kernel-gossip", "-o", "name")
	if err != nil {
		return err
	}
	left, err := t.kubectl(ctx, "get", "namespaces", sample.Namespace, "--ignore-not-found", "-o", "name")
	if err != nil {
		return err
	}
	if found := strings.Fields(installed + left); len(found) > 0 {
		return fmt.Errorf("kernel-gossip is already in the cluster of the context %s (%s), so nothing was changed. Run make try-clean to remove what make try created", t.context, strings.Join(found, ", "))
	}
	if err := t.ask("This installs kernel-gossip and a sample"); err != nil {
		return err
	}

	t.say("Building the images.")
	stop := t.showProgress("building the images")
	images, err := t.images(ctx, t)
	stop()
	if err != nil {
		return err
	}
	t.say("Copying the images to the cluster.")
	if err := t.bring(ctx, images); err != nil {
		return err
	}
	if err := t.install(ctx); err != nil {
		return fmt.Errorf("%w\n%sRun make try-clean to remove what was created", err, t.warnings(ctx))
	}

	defer t.printNextSteps()
	if t.installOnly {
		return nil
	}
	return t.fixSample(ctx)
}

// checkLoader fails unless there is a way to get the images into the cluster.
func (t *trial) checkLoader() error {
	const useRegistry = "set a registry that you can push to and that the cluster can pull from, as in make try REGISTRY=registry.example/team"
	if t.registry != "" {
		return nil
	}
	if t.load == nil {
		return fmt.Errorf("the cluster of the context %s is not kind, minikube or k3d: %s", t.context, useRegistry)
	}

	loader := t.load[0]
	if _, err := exec.LookPath(loader); err != nil {
		return fmt.Errorf("the program %s is not on the PATH, and is needed to load the images into the cluster of the context %s: install it (%s), or %s",
			loader, t.context, loaderPages[loader], useRegistry)
	}
	return nil
}

// install installs the chart and starts the sample. Before that, it records what it is about to
// create, so that -clean can remove those objects.
func (t *trial) install(ctx context.Context) error {
	values := []string{"image.tag=" + tag, "image.registry=" + cmp.Or(t.registry, local)}
	if t.registry != "" {
		values = append(values, "image.pullPolicy=Always") // An earlier run of this command used the same tag.
	}
	there, err := t.kubectl(ctx, "get", "crds", strings.Fields(crds)[0], "--ignore-not-found", "-o", "name")
	if err != nil {
		return err
	}
	makes := []string{"release"}
	if strings.Contains(there, "kernelwhispers") {
		values = append(values, "crds.install=false") // Keep the CRDs and findings of an earlier installation.
	} else {
		makes = append(makes, "crds")
	}
	if _, err := t.kubectl(ctx, "create", "namespace", sample.Namespace); err != nil {
		return err
	}
	if _, err := t.kubectl(ctx, "annotate", "namespace", sample.Namespace, made+"="+strings.Join(makes, ",")); err != nil {
		return err
	}

	chart := filepath.Join(t.root, "deploy", "chart")
	t.say("Installing the chart with " + strings.Join(values, ","))
	if err := t.helm(ctx, "install", release, chart, "--create-namespace", "--wait", "--timeout", "5m", "--set", strings.Join(values, ",")); err != nil {
		return err
	}
	return t.startSample(ctx)
}

func (t *trial) startSample(ctx context.Context) error {
	t.say("Starting the sample: an HTTP server, and a client that sends bursts of requests.")
	apply := t.kubectlCommand(ctx, "apply", "-n", sample.Namespace, "-f", "-")
	apply.Stdin = strings.NewReader(sample.Manifest(t.reference(sampleImage.Name)))
	if err := program.Run(apply); err != nil {
		return err
	}

	defer t.showProgress("starting the sample")()
	_, err := t.kubectl(ctx, "rollout", "status", sampleDeployment, "-n", sample.Namespace, "--timeout=5m")
	return err
}

// warnings returns the warning Events of the installation. They say why an image can't be pulled, or why a pod can't start.
func (t *trial) warnings(ctx context.Context) string {
	var all strings.Builder
	for _, namespace := range []string{release, nodes, sample.Namespace} {
		events, _ := t.kubectl(ctx, "get", "events", "-n", namespace, "--field-selector=type=Warning") // The caller already has an error to report.
		all.WriteString(events)
	}
	return all.String()
}

func (t *trial) printNextSteps() {
	fmt.Fprintf(t.out, `
All findings:  kubectl gossip -A, or without the plugin: kubectl get %s -A
As a page:     kubectl -n %s port-forward svc/kernel-gossip-operator 8080, then http://localhost:8080/whispers/
Remove it:     make try-clean
`, allFindings, release)
}

func (t *trial) clean(ctx context.Context) error {
	text, err := t.kubectl(ctx, "get", "namespace", sample.Namespace, "--ignore-not-found", "-o", "json")
	if err != nil {
		return err
	}
	if text == "" {
		t.say("make try has created nothing in the cluster of the context " + t.context)
		return nil
	}
	var namespace corev1.Namespace
	if err := json.Unmarshal([]byte(text), &namespace); err != nil {
		return fmt.Errorf("reading the namespace %s: %w", sample.Namespace, err)
	}
	makes := strings.Split(namespace.Annotations[made], ",")
	what := "This removes the sample's namespace " + sample.Namespace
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

	// Delete the sample's namespace last, because it records what this command created.
	if _, err := t.kubectl(ctx, "delete", "--ignore-not-found", "namespace", sample.Namespace); err != nil {
		return err
	}

	t.say("Removed. The images stay in the nodes or the registry.")
	t.say("The namespaces " + release + " and " + nodes + " stay too, because they may hold other objects.")
	return nil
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

// showProgress prints a line at intervals, like .ci/progress, until the returned function is called.
func (t *trial) showProgress(step string) (stop func()) {
	began := time.Now()
	ticker := time.NewTicker(t.progressEvery)
	done := make(chan struct{})

	var printer sync.WaitGroup
	printer.Go(func() {
		for {
			select {
			case <-ticker.C:
				fmt.Fprintf(t.out, "  … %s, %.0f s\n", step, time.Since(began).Seconds())
			case <-done:
				return
			}
		}
	})

	return func() {
		ticker.Stop()
		close(done)
		printer.Wait()
	}
}

// helm runs Helm in the release's namespace.
func (t *trial) helm(ctx context.Context, args ...string) error {
	path, err := t.findHelm(ctx)
	if err != nil {
		return err
	}

	defer t.showProgress("helm " + args[0])()
	return program.Run(exec.CommandContext(ctx, path, append(args, "--namespace", release, "--kube-context", t.context)...))
}

// findHelm returns the path of Helm. If Helm is not installed, it is built from source.
func (t *trial) findHelm(ctx context.Context) (string, error) {
	if path, err := exec.LookPath("helm"); err == nil {
		return path, nil
	}

	t.say("Building Helm, which is not installed.")
	defer t.showProgress("building Helm")()
	path := filepath.Join(t.root, "bin", "helm")
	module := filepath.Join(t.root, "dev", "release", "chart")
	return path, program.Run(exec.CommandContext(ctx, "go", "-C", module, "build", "-o", path, "helm.sh/helm/v4/cmd/helm"))
}
