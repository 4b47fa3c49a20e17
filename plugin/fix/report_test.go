package fix

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMarkdownMentionsNobody(t *testing.T) {
	plan := &Plan{Results: []Result{{Outcome: Refused, Reason: errors.New("@team/values.yaml is shared"), Notes: []string{"See @octocat."}}}}
	text := plan.Markdown(nil)
	assert.Contains(t, text, "@&#8203;team/values.yaml")
	assert.Contains(t, text, "@&#8203;octocat")
}
