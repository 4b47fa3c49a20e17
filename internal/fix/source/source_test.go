package source

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// enterRepository changes to a new Git repository with the given untracked files.
func enterRepository(t *testing.T, files map[string]string) {
	t.Helper()
	all := fstest.MapFS{}
	for name, text := range files {
		all[name] = &fstest.MapFile{Data: []byte(text)}
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.CopyFS(".", all))
	require.NoError(t, exec.CommandContext(t.Context(), "git", "init", "-q").Run())
}

func TestValuesFileOfTheEnvironment(t *testing.T) {
	for names, want := range map[string]string{
		"common.yaml":                          "common.yaml",
		"common.yaml prod.yaml":                "prod.yaml",
		"prod.yaml common.yaml":                "",
		"prod.yaml prod/common.yaml":           "prod/common.yaml",
		"prod.yaml values-secrets.yaml":        "prod.yaml",
		"prod.yaml build/secrets.yaml":         "prod.yaml",
		"values.yaml secrets.dec.yaml":         "values.yaml",
		"eu/values.yaml secrets/eu.dec.yaml":   "eu/values.yaml",
		"values.yaml eu/secrets.yaml":          "",
		"values.yaml secrets-eu.yaml":          "",
		"values.yaml prod/secrets.yaml":        "",
		"common.yaml secrets.yaml":             "",
		"values.yaml eu.yaml secrets-eu.yaml":  "eu.yaml",
		"values.yaml secrets.yaml extras.yaml": "extras.yaml",
	} {
		t.Run(names, func(t *testing.T) {
			files := map[string]string{}
			for name := range strings.FieldsSeq(names) {
				files[name] = "replicas: 1\n"
			}
			enterRepository(t, files)
			s := &Source{byPath: map[string]*File{}}
			for name := range strings.FieldsSeq(names) {
				path, err := realPath(name)
				require.NoError(t, err)
				_, err = s.addFile(path, Shared)
				require.NoError(t, err)
			}
			s.protectFiles(t.Context())
			got := ""
			if f := (&Helm{source: s, valuesFiles: s.Files}).lastPlainFile(t.Context()); f != nil && f.Protected == "" {
				got = f.Name
			}
			assert.Equal(t, want, got)
		})
	}
}

func TestNamespaceComesFromTheDeployingObject(t *testing.T) {
	flux := func(namespace string) string {
		return "---\n{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, spec: {path: ./web, targetNamespace: '" + namespace + "'}}\n"
	}
	for name, c := range map[string]struct{ users, want string }{
		"no user":        {"", "context"},
		"Flux":           {flux("prod"), "prod"},
		"two clusters":   {flux("prod") + flux("prod"), "prod"},
		"two namespaces": {flux("prod") + flux("staging"), "context"},
		"no namespace":   {flux(""), "context"},
		"a variable":     {flux("${NAMESPACE}"), "context"},
		"Argo CD":        {"{apiVersion: argoproj.io/v1alpha1, kind: Application, spec: {source: {path: web}, destination: {namespace: prod}}}", "prod"},
	} {
		t.Run(name, func(t *testing.T) {
			enterRepository(t, map[string]string{"users.yaml": c.users, "web/web.yaml": "kind: Deployment\n"})
			t.Setenv("PATH", "") // Kustomize would put the namespace into the rendered objects instead.
			s, err := Open(t.Context(), Spec{Path: "web", Namespace: "context"})
			require.NoError(t, err)
			defer s.Close()
			assert.Equal(t, c.want, s.Namespace)
			assert.Equal(t, c.want != "context", s.HasNamespace)
		})
	}
}
