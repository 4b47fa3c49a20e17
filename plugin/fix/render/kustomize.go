package render

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

func kustomizationNames() []string {
	return []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}
}

// kustomizationIn returns the path of a directory's kustomization file, or "".
func kustomizationIn(dir string) string {
	for _, name := range kustomizationNames() {
		if path := filepath.Join(dir, name); isFile(path) {
			return path
		}
	}
	return ""
}

// installedKustomize returns the command that renders a directory if the user gives no command. Like
// Flux, the command loads files from other directories.
func installedKustomize(inflatesCharts bool) command {
	isInstalled := func(program string) bool {
		_, err := exec.LookPath(program)
		return err == nil
	}

	c := command{program: "kubectl", words: []string{"kustomize"}}
	avoidsKubectl := inflatesCharts || !isInstalled("kubectl") // The Kustomize in kubectl is often too old for Helm 4.
	if avoidsKubectl && isInstalled("kustomize") {
		c = command{program: "kustomize", words: []string{"build"}}
	}
	if inflatesCharts {
		c = c.with("--enable-helm", "true")
	}
	return c.with("--load-restrictor", "LoadRestrictionsNone")
}

// openKustomizeCommand checks the user's Kustomize command, and copies the files of its directory.
func (s *Source) openKustomizeCommand(ctx context.Context, args []string, subcommand string) (*layer, error) {
	c, err := parseCommand(args,
		strings.Fields("--env --helm-api-versions --helm-command --helm-kube-version --load-restrictor --mount --network-name --output --reorder"),
		map[string]string{"-e": "--env", "-o": "--output"})
	switch {
	case err != nil:
		return nil, err
	case len(c.words) == 0 || c.words[0] != subcommand:
		return nil, errUnsafeCommand(strings.Join(args[:min(2, len(args))], " "))
	case c.flagValues("--output") != nil:
		return nil, errors.New("remove --output from the command, because it must print the manifests")
	case len(c.words) > 2:
		return nil, fmt.Errorf("%s %s takes one directory, not %q", c.program, subcommand, c.words[1:])
	}

	given := filepath.Join(c.words[1:]...) // The empty path stands for the working directory.
	s.noteRepository(given)
	dir, err := realPath(given)
	if err != nil {
		return nil, fmt.Errorf("the Kustomize directory must be local: %w", err)
	}
	if kustomizationIn(dir) == "" {
		return nil, fmt.Errorf("%s has no kustomization.yaml", displayName(dir))
	}
	c.words = c.words[:1]
	return s.openKustomize(ctx, &c, dir)
}

// openKustomize copies the files of a Kustomize directory. The user's command may be nil.
func (s *Source) openKustomize(ctx context.Context, given *command, dir string) (_ *layer, err error) {
	l := &layer{path: dir}
	reader := s.newKustomizeReader(l)
	l.kustomization, err = reader.readDirectory(ctx, dir)
	if err != nil {
		return nil, err
	}

	// readDirectory has set hasCharts if any kustomization lists helmCharts.
	c := ptr.Deref(given, installedKustomize(reader.hasCharts))
	l.build = func(ctx context.Context, in Input, _ manifest.Rendering) ([]*yaml.Node, error) {
		documents, err := s.runRenderer(ctx, in, c.withWord(s.workspace.path(dir)))
		if err != nil {
			return nil, adviseOnFlags(err, c, dir)
		}
		return documents, nil
	}
	return l, nil
}

// adviseOnFlags adds a next step to an error if Kustomize lacks a flag.
func adviseOnFlags(err error, c command, dir string) error {
	switch message := err.Error(); {
	case strings.Contains(message, "security; file"):
		return fmt.Errorf("%w\nAdd --load-restrictor=LoadRestrictionsNone to the Kustomize command", err)
	case strings.Contains(message, "plugins") && c.flagValues("--enable-alpha-plugins") == nil:
		withPlugins := []string{"--", "kustomize", "build", "--enable-alpha-plugins", "--enable-exec"}
		words := slices.Concat(withPlugins, c.args()[1:], []string{displayName(dir)})
		return fmt.Errorf("%w\nIf you trust the plugins, pass the whole command: %s", err, printable.Command(words...))
	}
	return err
}

// kustomizeReader copies the files that a kustomization refers to. It does not depend on
// Kustomize's schema. Instead, any string counts as a reference if it is the relative path of a
// file or of another kustomization.
type kustomizeReader struct {
	*Source
	into      *layer
	visited   map[string]bool
	hasCharts bool
}

func (s *Source) newKustomizeReader(l *layer) *kustomizeReader {
	return &kustomizeReader{Source: s, into: l, visited: map[string]bool{}}
}

// readDirectory copies a directory's kustomization and all that it refers to. It returns the kustomization.
func (k *kustomizeReader) readDirectory(ctx context.Context, dir string) (*File, error) {
	k.visited[dir] = true
	f, err := k.readFile(ctx, kustomizationIn(dir))
	if err != nil {
		return nil, err
	}

	documents, err := yamledit.Parse(f.Text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name, err)
	}

	for _, root := range documents {
		if err := k.readCharts(ctx, dir, root); err != nil {
			return nil, err
		}
		if err := k.readReferences(ctx, dir, root, false); err != nil {
			return nil, err
		}
	}
	return f, nil
}

// readCharts copies the local charts that a kustomization inflates.
func (k *kustomizeReader) readCharts(ctx context.Context, dir string, kustomization *yaml.Node) error {
	for _, chart := range yamledit.Items(yamledit.Get(kustomization, "helmCharts")) {
		k.hasCharts = true
		for _, path := range chartDirectories(dir, kustomization, chart) {
			if _, err := k.workspace.add(ctx, path, nil); err != nil && !errors.Is(err, os.ErrNotExist) {
				return err
			}
		}
	}
	return nil
}

// chartDirectories returns the directories in which Kustomize looks for an item of helmCharts.
func chartDirectories(dir string, kustomization, chart *yaml.Node) []string {
	home := filepath.Join(dir, cmp.Or(yamledit.Text(kustomization, "helmGlobals", "chartHome"), "charts"))
	name := yamledit.Text(chart, "name")
	return []string{filepath.Join(home, name), filepath.Join(home, name+"-"+yamledit.Text(chart, "version"), name)}
}

// readFile adds a file to the source and to the layer, and copies it to the workspace.
func (k *kustomizeReader) readFile(ctx context.Context, path string) (*File, error) {
	resolved, err := filepath.EvalSymlinks(path)
	if err != nil {
		return nil, err
	}
	f, err := k.addFile(resolved, Shared)
	if err == nil {
		k.into.files = append(k.into.files, f)
		_, err = k.workspace.add(ctx, path, nil)
	}
	return f, err
}

// readReferences copies the files that a kustomization or the configuration of a plugin refers to. Any
// string may be a path relative to dir. inPlugin reports that root configures a plugin that is not built in.
func (k *kustomizeReader) readReferences(ctx context.Context, dir string, root *yaml.Node, inPlugin bool) error {
	var errs []error
	yamledit.Walk(root, nil, func(at yamledit.Path, n *yaml.Node) {
		if !inPlugin && slices.Contains([]string{"name", "namespace"}, at.Last()) { // A directory often has the same name.
			return
		}

		listsPlugin := len(at) > 0 && slices.Contains([]string{"generators", "transformers", "validators"}, at[0].Key)
		if at.Last() == functionAnnotation { // It may name an executable and its arguments.
			errs = append(errs, k.readReferences(ctx, dir, yamledit.Structure(n.Value), true))
		}

		_, afterKey, _ := strings.Cut(n.Value, "=") // Generators accept key=path.
		for _, name := range []string{n.Value, afterKey} {
			if name == "" || filepath.IsAbs(name) {
				continue
			}
			path := filepath.Join(dir, name)
			errs = append(errs, k.readReference(ctx, dir, path, listsPlugin))
			if inPlugin && !isInside(dir, path) { // A plugin may also read directories and patterns.
				errs = append(errs, k.copyPluginInputs(ctx, dir, name)...)
			}
		}
	})
	return errors.Join(errs...)
}

// copyPluginInputs copies the files and directories that match a pattern in a plugin's configuration.
// The pattern is relative to dir. Kustomize directories and the parents of dir are left out.
func (k *kustomizeReader) copyPluginInputs(ctx context.Context, dir, pattern string) []error {
	if looksLikePath := strings.ContainsAny(pattern, "/."); !looksLikePath {
		return nil
	}

	var errs []error
	matches, _ := filepath.Glob(filepath.Join(dir, pattern))
	for _, match := range matches {
		isParent := !isFile(match) && isInside(dir, match)
		if kustomizationIn(match) == "" && !isParent {
			_, err := k.workspace.add(ctx, match, nil)
			errs = append(errs, err)
		}
	}
	return errs
}

const functionAnnotation = "config.kubernetes.io/function"

// readReference copies a file or a Kustomize directory that the kustomization in dir refers to. It
// ignores other paths. If isPlugin is set, the path is listed as a generator, transformer or validator.
func (k *kustomizeReader) readReference(ctx context.Context, dir, path string, isPlugin bool) error {
	if kustomizationIn(path) != "" {
		path, err := k.workspace.copyLinks(path)
		if err == nil && !k.visited[path] {
			_, err = k.readDirectory(ctx, path)
		}
		return err
	}
	if k.visited[path] || !isFile(path) {
		return nil
	}

	k.visited[path] = true
	f, err := k.readFile(ctx, path)
	if err != nil {
		return err
	}

	mayConfigurePlugin := isPlugin || strings.Contains(f.Text, "builtin") || strings.Contains(f.Text, functionAnnotation)
	if !mayConfigurePlugin {
		return nil
	}

	// The configuration of a transformer or a generator refers to more files.
	for _, root := range k.Documents(f, nil) {
		isBuiltin := yamledit.Text(root, "apiVersion") == "builtin"
		if isPlugin || isBuiltin || yamledit.Get(root, "metadata", "annotations", functionAnnotation) != nil {
			for _, base := range slices.Compact([]string{dir, filepath.Dir(path)}) {
				err = errors.Join(err, k.readReferences(ctx, base, root, !isBuiltin))
			}
		}
	}
	return err
}
