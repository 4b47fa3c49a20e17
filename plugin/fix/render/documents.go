package render

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

const (
	// maxTextSize limits one input file, and the output of a renderer.
	maxTextSize = 32 << 20
	// maxTotalSize limits all input files that are held in memory.
	maxTotalSize = 64 << 20
)

var errTooLarge = errors.New("the file is too large")

// readText returns the content of a file, unless the file is larger than a limit.
func readText(path string, limit int64) (string, error) {
	in, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer in.Close()
	if info, err := in.Stat(); err == nil && info.Size() > limit {
		return "", fmt.Errorf("%s: %w; the limit is %d MiB", displayName(path), errTooLarge, limit>>20)
	}
	text, err := io.ReadAll(in)
	return string(text), err
}

// Documents returns the documents of a file after the changes, or nil if the file is not YAML. The
// caller must not modify them.
func (s *Source) Documents(f *File, changes Changes) []*yaml.Node {
	documents, _ := s.parseFile(f, changes) // Not every input is YAML.
	return documents
}

// parseFile returns the documents of a file after the changes. Only unchanged files are cached.
func (s *Source) parseFile(f *File, changes Changes) ([]*yaml.Node, error) {
	if text, changed := changes[f]; changed {
		return s.parseDocuments(text, false)
	}
	if !f.isParsed {
		f.documents, f.invalid = s.parseDocuments(f.Text, true)
		f.isParsed = true
	}
	return f.documents, f.invalid
}

// parseDocuments returns the documents of a text. An edit leaves most documents as they are, so the
// documents of unchanged texts are kept, and later texts share their trees.
func (s *Source) parseDocuments(text string, addToCache bool) ([]*yaml.Node, error) {
	var all []*yaml.Node
	for _, part := range yamledit.Split(text) {
		partText := part.In(text)
		if roots, known := s.parsed[partText]; known {
			all = append(all, roots...)
			continue
		}

		roots, err := part.Parse(text)
		if err != nil {
			return nil, err
		}
		for _, root := range roots {
			abridgeCRD(root, partText)
		}

		if addToCache && len(roots) > 0 {
			s.parsed[strings.Clone(partText)] = roots
		}
		all = append(all, roots...)
	}
	return all, nil
}

// abridgeCRD replaces the spec of a CustomResourceDefinition with a checksum. Schemas are most of a
// large manifest, and never set a limit.
func abridgeCRD(root *yaml.Node, text string) {
	if yamledit.Text(root, "kind") != "CustomResourceDefinition" {
		return
	}
	for pair := range slices.Chunk(root.Content, 2) {
		if pair[0].Value == "spec" {
			pair[1] = yamledit.String(fmt.Sprintf("%x", sha256.Sum256([]byte(text))))
		}
	}
}

// objectsIn returns the objects of files, as they are written.
func (s *Source) objectsIn(files ...*File) manifest.Rendering {
	var all manifest.Rendering
	for _, f := range files {
		all = append(all, manifest.Read(s.Documents(f, nil))...)
	}
	return all
}

// definitionsIn yields the objects of files with their locations, including list items and inline patches.
func (s *Source) definitionsIn(files []*File) iter.Seq2[Location, *yaml.Node] {
	return func(yield func(Location, *yaml.Node) bool) {
		continues := true
		for _, f := range files {
			for i, root := range s.Documents(f, nil) {
				visit := func(path yamledit.Path, n *yaml.Node) {
					if continues && yamledit.Get(n, "metadata") != nil && yamledit.Get(n, "kind") != nil {
						continues = yield(Location{File: f, Document: i, Path: path}, n)
					}
				}

				isList := strings.HasSuffix(yamledit.Text(root, "kind"), "List")
				// Only lists and kustomizations have objects below their root.
				if isList || typeOf(root) == fluxKustomization || s.references.isKustomization(f.Path) {
					yamledit.Walk(root, nil, visit)
				} else {
					visit(nil, root)
				}
			}
		}
	}
}
