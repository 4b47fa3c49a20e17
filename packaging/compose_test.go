package packaging

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/service"
)

func TestComposeUsesTheRulesAndLabelsOfTheGuide(t *testing.T) {
	read := func(file string) []string {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		return regexp.MustCompile(`rule_files: \S+|honor_labels: .*|\{source_labels: .*`).FindAllString(string(text), -1)
	}

	guide := read("../docs/install.md")
	require.NotEmpty(t, guide)
	assert.Equal(t, guide, read("compose/prometheus.yml"))
}

func TestCompose(t *testing.T) {
	if testing.Short() || os.Geteuid() != 0 {
		t.Skip("it starts a Docker engine, which needs root")
	}
	for _, program := range []string{"dockerd", "/usr/bin/prometheus"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip("it needs the packages docker.io, docker-compose and prometheus:", err)
		}
	}

	work := t.TempDir()
	t.Setenv("CGO_ENABLED", "0")
	output(t, "go", "build", "-trimpath", "-o", work, "../cmd/kernel-gossip-exporter")

	const shortID = "0123456789ab"
	advice := service.LimitCommand("/docker/"+shortID+strings.Repeat("c", 52), 120)
	t.Setenv("UPDATE", strings.Replace(advice, shortID, "ID", 1))
	t.Setenv("COMMAND", block(t, "Docker")[0])
	t.Setenv("WORK", work)

	cmd := exec.CommandContext(t.Context(), "unshare", "--net", "--mount", "--pid", "--kill-child", "--mount-proc", "bash", "testdata/compose.sh")
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, string(out))
	t.Log(string(out))
}
