package printable

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestUntrustedText(t *testing.T) {
	const hostile = "A\x1b[31mRED\x1b]0;title\x07 \u202eback\n| fake | <b>row</b> | [link](http://a) `x`"
	assert.Equal(t, "A\\u001b[31mRED\\u001b]0;title\\u0007 \\u202eback\n| fake | <b>row</b> | [link](http://a) `x`", Text(hostile))
	assert.Equal(t, "A\\u001b[31mRED\\u001b]0;title\\u0007 \\u202eback | fake | <b>row</b> | [link](http://a) `x`", Line(hostile))
	assert.Equal(t, "A\\\\u001b\\[31mRED\\\\u001b\\]0;title\\\\u0007 \\\\u202eback \\| fake \\| &lt;b&gt;row&lt;/b&gt; \\| \\[link\\](http://a) \\`x\\`", Markdown(hostile))
	assert.Equal(t, `\~\~a\~\~ &amp;rlm;`, Markdown("~~a~~ &rlm;"))
	const plain = "CPU throttling detected: 92.3% throttled – größer"
	assert.Equal(t, plain, Text(plain))
}
