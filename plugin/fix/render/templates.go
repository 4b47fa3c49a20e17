package render

import (
	"archive/tar"
	"compress/gzip"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Templates returns the text of all templates of the chart and its subcharts, including packaged
// subcharts. Unreadable files are skipped, because the templates are used only to guess keys.
func (h *Helm) Templates() []string {
	var all []string
	for _, f := range h.source.Files {
		if f.InChart && filepath.Base(f.Path) != "values.yaml" {
			all = append(all, f.Text)
		}
	}

	_ = filepath.WalkDir(h.source.workspace.root, func(path string, entry fs.DirEntry, err error) error {
		isPackagedSubchart := filepath.Ext(path) == ".tgz" && filepath.Base(filepath.Dir(path)) == "charts"
		if err == nil && entry.Type().IsRegular() && isPackagedSubchart {
			all = append(all, packagedTemplates(path)...)
		}
		return nil
	})
	return all
}

// packagedTemplates returns the texts of the templates in a chart's .tgz archive. It omits what it can't
// read.
func packagedTemplates(archive string) []string {
	const maxSize = 100 << 20 // Helm rejects larger charts.
	in, err := os.Open(archive)
	if err != nil {
		return nil
	}
	defer in.Close()

	unzipped, err := gzip.NewReader(in)
	if err != nil {
		return nil
	}

	var all []string
	entries := tar.NewReader(io.LimitReader(unzipped, maxSize))
	for {
		header, err := entries.Next()
		if err != nil {
			return all
		}
		if header.Typeflag == tar.TypeReg && strings.Contains(header.Name, "/templates/") {
			if text, err := io.ReadAll(entries); err == nil {
				all = append(all, string(text))
			}
		}
	}
}
