package pxl

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func read(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(content)
}

// Every script uses only what Pixie provides, and the operator accepts the data that the script
// exports.
func TestScripts(t *testing.T) {
	folders, _ := filepath.Glob("scripts/*")
	require.NotEmpty(t, folders)
	for _, folder := range folders {
		name := filepath.Base(folder)
		t.Run(name, func(t *testing.T) {
			pixie, err := NewPixie()
			require.NoError(t, err)
			output := func(path string) Result {
				got, err := pixie.Check(read(t, path))
				require.NoError(t, err, path)
				return got
			}
			if _, err := os.Stat(folder + "/tracepoint.pxl"); err == nil {
				output(folder + "/tracepoint.pxl")
			}
			got, script := output(folder+"/data.pxl"), read(t, folder+"/data.pxl")
			assert.NotContains(t, script, "pxtrace", "a scheduled script can't deploy tracepoints (pixie-io/pixie#646)")
			assert.LessOrEqual(t, strings.Count(script, "\n"), 70, "a screenful")
			assert.Equal(t, Result{Displayed: got.Displayed}, output("run/"+name+".pxl"))
			require.Len(t, got.Displayed, 1)
			require.NotEmpty(t, got.Exported)
			for _, exported := range got.Exported {
				signal, value, _ := strings.Cut(strings.TrimPrefix(exported, "kernel_gossip."), ".")
				assert.Subset(t, got.Displayed[signal], []string{"time_", "pod", value}, "px run shows %s", exported)
			}

			sent := regexp.MustCompile(`kernel_gossip\.[\w.]+`).FindAllString(read(t, "testdata/otlp/"+name+".json"), -1)
			assert.Equal(t, slices.Repeat(got.Exported, max(1, len(sent)/len(got.Exported))), sent, "the rows with which the operator is tested")

			var manifest struct{ Short, Long string }
			require.NoError(t, yaml.UnmarshalStrict([]byte(read(t, folder+"/manifest.yaml")), &manifest))
			assert.NotEmpty(t, manifest.Short)
			assert.NotEmpty(t, manifest.Long)
		})
	}
}

// This test checks the list of files and one ConfigMap. make check-generated compares the contents
// of all files.
func TestGenerate(t *testing.T) {
	files, err := Generate("scripts")
	require.NoError(t, err)
	configMaps, _ := filepath.Glob("configmaps/*")
	runs, _ := filepath.Glob("run/*")
	assert.Equal(t, slices.Sorted(maps.Keys(files)), append(configMaps, runs...))

	var m corev1.ConfigMap
	require.NoError(t, yaml.UnmarshalStrict(files["configmaps/tcp_drops.yaml"], &m))
	assert.Equal(t, "kernel-gossip-tcp-drops", m.Name)
	assert.Equal(t, "cron-script", m.Labels["purpose"])
	assert.Equal(t, read(t, "scripts/tcp_drops/data.pxl"), m.Data["script.pxl"])
	// These are the formats that Pixie reads in src/shared/scripts/config.go and script_runner.
	assert.YAMLEq(t, "otelEndpointConfig: {url: '"+Endpoint+"', insecure: true}", m.Data["configs.yaml"])
	assert.YAMLEq(t, "frequency_s: 30", m.Data["cron.yaml"])

	_, err = forRun("import px\n")
	assert.ErrorContains(t, err, "want the lines")
}
