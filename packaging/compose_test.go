package packaging

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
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
