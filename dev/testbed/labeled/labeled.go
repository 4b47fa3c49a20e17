// Package labeled models a store that adds a label to the result of each rule, as Google's managed Prometheus does.
package labeled

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

const (
	// Name is the added label. On a record, its value is the record's name, so that no two records match by chance.
	Name = "origin"
	// OfAlerts is the label's value on all alerts.
	OfAlerts = "alert"
)

type ruleFile struct {
	Groups []struct {
		Name     string  `json:"name"`
		Interval string  `json:"interval,omitempty"`
		Rules    []*rule `json:"rules"`
	} `json:"groups"`
}

type rule struct {
	Record      string            `json:"record,omitempty"`
	Alert       string            `json:"alert,omitempty"`
	Expr        string            `json:"expr"`
	For         string            `json:"for,omitempty"`
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

// CopyRules returns the paths of copies of the rule files, in which every rule adds the label.
func CopyRules(t *testing.T, paths []string) []string {
	t.Helper()
	dir := t.TempDir()

	var copies []string
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(t, err)

		// The copies keep their directories, because the paths determine the order of evaluation.
		absolute, err := filepath.Abs(path)
		require.NoError(t, err)
		copied := filepath.Join(dir, absolute)
		require.NoError(t, os.MkdirAll(filepath.Dir(copied), 0o700))
		require.NoError(t, os.WriteFile(copied, addLabel(t, text), 0o600))
		copies = append(copies, copied)
	}

	return copies
}

func addLabel(t *testing.T, text []byte) []byte {
	t.Helper()
	var file ruleFile
	require.NoError(t, yaml.Unmarshal(text, &file))

	for _, group := range file.Groups {
		for _, r := range group.Rules {
			labels := map[string]string{Name: cmp.Or(r.Record, OfAlerts)}
			maps.Copy(labels, r.Labels)
			r.Labels = labels
		}
	}

	text, err := yaml.Marshal(file)
	require.NoError(t, err)

	return text
}
