package source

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

	"github.com/kernel-gossip/kernel-gossip/internal/fix/yamledit"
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

// installedKustomize returns the command that renders a directory if the user gives no command.
func installedKustomize() command {
	if _, err := exec.LookPath("kubectl"); err != nil {
		if _, err := exec.LookPath("kustomize"); err == nil {
			return command{program: "kustomize", words: []string{"build"}}
		}
	}
	return command{program: "kubectl", words: []string{"kustomize"}}
}

// NameInPatches returns the name that an object has for the patches of the rendered directory.
// Kustomize applies these patches before it adds the directory's prefix and suffix.
func (s *Source) NameInPatches(name string) string {
	if s.Kustomization == nil {
		return name
	}
	root := s.Node(Location{File: s.Kustomization}, nil)
	return strings.TrimSuffix(strings.TrimPrefix(name, yamledit.Text(root, "namePrefix")), yamledit.Text(root, "nameSuffix"))
}

func (s *Source) openKustomizeCommand(ctx context.Context, args []string, subcommand string) error {
	c, err := parseCommand(args,
		strings.Fields("--env --helm-api-versions --helm-command --helm-kube-version --load-restrictor --mount --network-name --output --reorder"),
		map[string]string{"-e": "--env", "-o": "--output"})
	switch {
	case err != nil:
		return err
	case len(c.words) == 0 || c.words[0] != subcommand:
		return errUnsafeCommand(strings.Join(args[:min(2, len(args))], " "))
	case c.values("--output") != nil:
		return errors.New("remove --output from the command, because it must print the manifests")
	case len(c.words) > 2:
		return fmt.Errorf("%s %s takes one directory, not %q", c.program, subcommand, c.words[1:])
	}
	given := filepath.Join(append([]string{""}, c.words[1:]...)...)
	s.noteRepository(given)
	dir, err := realPath(given)
	if err != nil {
		return fmt.Errorf("the Kustomize directory must be local: %w", err)
	}
	if kustomizationIn(dir) == "" {
		return fmt.Errorf("%s has no kustomization.yaml", displayName(dir))
	}
	c.words = c.words[:1]
	return s.openKustomize(ctx, c, dir)
}

func (s *Source) openKustomize(ctx context.Context, c command, dir string) (err error) {
	k := kustomizeReader{Source: s, top: dir, visited: map[string]bool{}}
	if s.Kustomization, err = k.readDirectory(ctx, dir); err != nil {
		return err
	}
	c.words = append(c.words, s.copy.path(dir))
	s.render = func(ctx context.Context, in Input) ([]*yaml.Node, error) {
		documents, err := s.runRenderer(ctx, in, c)
		if err != nil && len(c.flags) == 0 && (strings.Contains(err.Error(), "--enable-") || strings.Contains(err.Error(), "security; file")) {
			err = fmt.Errorf("%w\nTo render with flags, pass the whole command: -- kubectl kustomize FLAGS %s", err, displayName(dir))
		}
		return documents, err
	}
	return nil
}

// kustomizeReader copies the files that a kustomization refers to. It does not depend on
// Kustomize's schema. Instead, any string counts as a reference if it is the relative path of a
// file or of another kustomization.
type kustomizeReader struct {
	*Source
	top     string
	visited map[string]bool
}

func (k kustomizeReader) readDirectory(ctx context.Context, dir string) (*File, error) {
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
		if yamledit.Get(root, "helmCharts") != nil {
			if err := k.readCharts(ctx, filepath.Join(dir, cmp.Or(yamledit.Text(root, "helmGlobals", "chartHome"), "charts")), root); err != nil {
				return nil, err
			}
		}
		if err := k.readReferences(ctx, dir, root, false); err != nil {
			return nil, err
		}
	}
	return f, nil
}

// readCharts copies the local charts that a kustomization inflates.
func (k kustomizeReader) readCharts(ctx context.Context, home string, kustomization *yaml.Node) error {
	for _, chart := range yamledit.Items(yamledit.Get(kustomization, "helmCharts")) {
		name := yamledit.Text(chart, "name")
		for _, dir := range []string{name, name + "-" + yamledit.Text(chart, "version")} {
			if _, err := k.copy.add(ctx, filepath.Join(home, dir), nil); err != nil && !errors.Is(err, os.ErrNotExist) {
				return err
			}
		}
	}
	return nil
}

func (k kustomizeReader) readFile(ctx context.Context, path string) (*File, error) {
	resolved, err := filepath.EvalSymlinks(path)
	if err != nil {
		return nil, err
	}
	scope := Shared
	if isInside(resolved, k.top) {
		scope = Own
	}
	f, err := k.addFile(resolved, scope)
	if err == nil {
		_, err = k.copy.add(ctx, path, nil)
	}
	return f, err
}

// readReferences copies the files that a kustomization or the configuration of a plugin refers to.
func (k kustomizeReader) readReferences(ctx context.Context, dir string, root *yaml.Node, inPlugin bool) error {
	var errs []error
	yamledit.Walk(root, nil, func(at yamledit.Path, n *yaml.Node) {
		isPlugin := len(at) > 0 && slices.Contains([]string{"generators", "transformers", "validators"}, at[0].Key)
		if at.Last() == functionAnnotation { // It may name an executable and its arguments.
			errs = append(errs, k.readReferences(ctx, dir, yamledit.Structure(n.Value), true))
		}
		_, afterKey, _ := strings.Cut(n.Value, "=") // Generators accept key=path.
		for _, name := range []string{n.Value, afterKey} {
			if name == "" || filepath.IsAbs(name) {
				continue
			}
			path := filepath.Join(dir, name)
			errs = append(errs, k.readReference(ctx, dir, path, isPlugin))
			if inPlugin && !isInside(dir, path) { // A plugin may also read directories and patterns.
				matches, _ := filepath.Glob(path)
				for _, match := range matches {
					if kustomizationIn(match) == "" && (isFile(match) || !isInside(dir, match)) && strings.ContainsAny(name, "/.") {
						_, err := k.copy.add(ctx, match, nil)
						errs = append(errs, err)
					}
				}
			}
		}
	})
	return errors.Join(errs...)
}

const functionAnnotation = "config.kubernetes.io/function"

func (k kustomizeReader) readReference(ctx context.Context, dir, path string, isPlugin bool) error {
	if kustomizationIn(path) != "" {
		path, err := k.copy.link(path)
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
	if err != nil || !isPlugin && !strings.Contains(f.Text, "builtin") && !strings.Contains(f.Text, functionAnnotation) {
		return err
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
