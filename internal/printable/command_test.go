package printable

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCommandQuotesOnlyWhereNeeded(t *testing.T) {
	assert.Equal(t, `kubectl patch deployment/web --limits=cpu=200m '{"a":"b c"}' '' 'it'\''s'`,
		Command("kubectl", "patch", "deployment/web", "--limits=cpu=200m", `{"a":"b c"}`, "", "it's"))
}

func FuzzShellReadsTheSameWord(f *testing.F) {
	for _, word := range []string{"", "x;echo ran;#", "$(echo ran)", "`echo ran`", `a\`, `\'; echo ran; '`, "*", "~", "{a,b}", "!!", "a b", "größer", "\n'; echo ran", "\x1b[31m1", "\u202e", "\xff"} {
		f.Add(word)
	}
	f.Fuzz(func(t *testing.T, word string) {
		if strings.Contains(word, "\x00") {
			t.Skip("an argument can't contain a null byte")
		}
		command := Command("printf", "[%s]", word, "end")
		assert.Equal(t, Text(command), command)
		assert.NotContains(t, command, "\n")
		out, err := exec.CommandContext(t.Context(), "bash", "-c", command).CombinedOutput()
		require.NoError(t, err, command)
		assert.Equal(t, "["+word+"][end]", string(out), command)
	})
}

func TestTextCannotEndCode(t *testing.T) {
	assert.Equal(t, "`a  b`", Code("a \nb"))
	assert.Equal(t, "``` `a`` <b> ```", Code("`a`` <b>"))
	assert.Equal(t, "```sh\na\n```\n", CodeBlock("sh", "a\n"))
	assert.Equal(t, "````\n```\n\\u001b\n````\n", CodeBlock("", "```\n\x1b"))
}
