package owner

import (
	"io/fs"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/rules"
)

func TestProgramsAndRulesAgreeOnKinds(t *testing.T) {
	for kind, want := range map[string]traits{
		"Deployment":    {service: true, recurring: true},
		"StaticPod":     {service: true},
		"CronJob":       {batch: true, recurring: true},
		"TaskRun":       {batch: true},
		"Pod":           {},
		"StrimziPodSet": {},
	} {
		ref := NewRef("shop", kind, "web")
		assert.Equal(t, want, traits{ref.IsService(), ref.IsBatch(), ref.IsRecurring()}, kind)

		matches := func(pattern string) bool { return regexp.MustCompile("^(" + pattern + ")$").MatchString(kind) }
		assert.Equal(t, want.recurring, matches(RecurringKindsPattern()), kind)
	}
}

func TestRulesHaveTheSameKinds(t *testing.T) {
	newNameForEachRun := joinKinds(func(t traits) bool { return t.batch && !t.recurring })
	known := []string{newNameForEachRun, RecurringKindsPattern(), "|Pod|StaticPod"}

	files, err := fs.Glob(rules.Files(), rules.Pattern)
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range append(files, rules.NativeHistograms) {
		text, err := fs.ReadFile(rules.Files(), file)
		require.NoError(t, err)
		for _, match := range regexp.MustCompile(`workload_kind[=!]~"(.*?)"`).FindAllStringSubmatch(string(text), -1) {
			assert.Contains(t, known, match[1], file)
		}
	}
}
