package yamledit

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

var limit = Keys("resources", "limits", "cpu")

// edits lists the test cases. Each case sets resources.limits.cpu to 750m unless it has its own
// path or value.
var edits = []struct {
	name, text, want, refusal string
	document                  int
	path                      Path
	value                     *yaml.Node
}{
	{name: "plain value with a comment", text: "resources:\n  limits:\n    cpu:   200m  # tuned\n", want: "resources:\n  limits:\n    cpu:   750m  # tuned\n"},
	{name: "double quotes", text: `resources: {limits: {cpu: "0.2"}}`, want: `resources: {limits: {cpu: "750m"}}`},
	{name: "single quotes", text: `resources: {limits: {'cpu': '1'}}`, value: String("2"), want: `resources: {limits: {'cpu': '2'}}`},
	{name: "whole cores are a string", text: "resources: {}\n", value: String("1"), want: "resources:\n  limits:\n    cpu: \"1\"\n"},
	{name: "anchor and tag", text: "resources: {limits: {cpu: &c !!str 1}}\nb: *c\n", want: "resources: {limits: {cpu: &c !!str 750m}}\nb: *c\n"},
	{name: "alias as the value", text: "a: &c 1\nresources: {limits: {cpu: *c}}\n", want: "a: &c 1\nresources: {limits: {cpu: 750m}}\n"},
	{name: "multibyte characters before the value", text: "resources: {ä→: ü, limits: {cpu: 1}}", want: "resources: {ä→: ü, limits: {cpu: 750m}}"},
	{name: "line separator in a string", text: "a: \"x\u2028y\"\nresources:\n  limits: {cpu: 1}\n", want: "a: \"x\u2028y\"\nresources:\n  limits: {cpu: 750m}\n"},
	{name: "byte-order mark", text: "\ufeffresources: {limits: {cpu: 1}}\n", want: "\ufeffresources: {limits: {cpu: 750m}}\n"},
	{name: "CRLF", text: "resources:\r\n  requests:\r\n    cpu: 1\r\nb: 1\r\n", want: "resources:\r\n  requests:\r\n    cpu: 1\r\n  limits:\r\n    cpu: 750m\r\nb: 1\r\n"},
	{name: "no final line break", text: "a: 1", want: "a: 1\nresources:\n  limits:\n    cpu: 750m"},
	{name: "four spaces", text: "a:\n    b: 1\n", want: "a:\n    b: 1\nresources:\n    limits:\n        cpu: 750m\n"},
	{name: "empty file", text: "", want: "resources:\n  limits:\n    cpu: 750m\n"},
	{name: "only comments", text: "---\n# none\n", want: "---\n# none\nresources:\n  limits:\n    cpu: 750m\n"},
	{name: "empty root", text: "{}\n", want: "\nresources:\n  limits:\n    cpu: 750m\n"},
	{name: "empty mapping with comments", text: "resources: {} # ours\n  # limits:\nb: 1\n", want: "resources: # ours\n  limits:\n    cpu: 750m\n  # limits:\nb: 1\n"},
	{name: "null", text: "resources: ~\nb: 1\n", want: "resources:\n  limits:\n    cpu: 750m\nb: 1\n"},
	{name: "key without a value", text: "resources:\n  limits:\n    cpu:\nb: 1\n", want: "resources:\n  limits:\n    cpu: 750m\nb: 1\n"},
	{name: "comment of the next key", text: "resources:\n  limits:\n    memory: 1Gi\n\n# next\nb: 1\n", want: "resources:\n  limits:\n    memory: 1Gi\n    cpu: 750m\n\n# next\nb: 1\n"},
	{name: "after a list without indentation", text: "a:\n- 1\n- 2\n", want: "a:\n- 1\n- 2\nresources:\n  limits:\n    cpu: 750m\n"},
	{name: "after a literal block", text: "a: |+\n  x\n\n  # y\n\n", want: "a: |+\n  x\n\n  # y\n\nresources:\n  limits:\n    cpu: 750m\n"},
	{name: "second document", text: "a: 1\n---\nb: 2\n...\n---\nc: 3\n", document: 1, want: "a: 1\n---\nb: 2\nresources:\n  limits:\n    cpu: 750m\n...\n---\nc: 3\n"},
	{name: "flow mapping", text: "resources: { requests: { cpu: 1 } } # }\n", want: "resources: { requests: { cpu: 1 }, limits: {cpu: 750m} } # }\n"},
	{name: "flow mapping with a final comma", text: "resources: {\n  a: 1,\n}\n", want: "resources: {\n  a: 1,\n  limits: {cpu: 750m},\n}\n"},
	{name: "JSON", text: "{\n\t\"a\": 1\n}\n", want: "{\n\t\"a\": 1,\n\t\"resources\": {\"limits\": {\"cpu\": \"750m\"}}\n}\n"},
	{name: "number in JSON", text: `{"resources":{"limits":{"cpu":1}}}`, want: `{"resources":{"limits":{"cpu":"750m"}}}`},
	{name: "merge key that has the value", text: "x: &x {cpu: 1}\nresources:\n  limits:\n    <<: *x\n", want: "x: &x {cpu: 1}\nresources:\n  limits:\n    <<: *x\n    cpu: 750m\n"},
	{name: "item of a list", text: "- name: a\n- name: b\n", path: Path{}.Index(0).Key("cpu"), want: "- name: a\n  cpu: 750m\n- name: b\n"},
	{name: "new item", text: "a: &l\n  - x: 1\nb: 1\n", path: Keys("a").Index(1).Key("patch"), value: String("p: 1\nq: 2\n"), want: "a: &l\n  - x: 1\n  - patch: |\n      p: 1\n      q: 2\nb: 1\n"},
	{name: "new item in flow style", text: "a: [[x]]\n", path: Keys("a").Index(1), want: "a: [[x], 750m]\n"},
	{name: "new list at the end of the file", text: "r:\n- x", path: Keys("a").Index(0), value: String("p: 1\n"), want: "r:\n- x\na:\n- |\n  p: 1\n"},
	{name: "YAML in a literal block", text: "a: |\r\n    - name: x # c\r\n\r\n    - name: z\r\nb: 1\r\n", path: Keys("a").Embedded().Index(0).Key("cpu"), want: "a: |\r\n    - name: x # c\r\n      cpu: 750m\r\n\r\n    - name: z\r\nb: 1\r\n"},

	{name: "below an alias", text: "x: &x {a: 1}\nresources: *x\n", refusal: "line 2: resources is an alias (*x)"},
	{name: "below a merge key", text: "x: &x\n  resources: {a: 1}\n<<: *x\n", refusal: "gets resources from a merge key"},
	{name: "duplicate key", text: "resources: {}\nresources: {}\n", refusal: "has the key resources twice"},
	{name: "string instead of a mapping", text: "resources: small\n", refusal: "line 1: resources has no place for limits.cpu"},
	{name: "folded value", text: "resources:\n  limits:\n    cpu: >-\n      1\n", refusal: "several lines"},
	{name: "tag", text: "resources: {limits: {cpu: !!int 1}}", refusal: "has the tag !!int"},
	{name: "UTF-16", text: "\xff\xfea\x00:\x00", refusal: "not encoded in UTF-8"},
	{name: "alias that contains itself", text: "a: &a [*a]\n", refusal: "contains itself"},
	{name: "invalid YAML", text: "a: [\n", refusal: "yaml: line"},
}

func TestSet(t *testing.T) {
	for _, c := range edits {
		t.Run(c.name, func(t *testing.T) {
			if c.path == nil {
				c.path = limit
			}
			if c.value == nil {
				c.value = String("750m")
			}
			got, err := Set(c.text, c.document, c.path, c.value)
			if c.refusal != "" {
				require.ErrorContains(t, err, c.refusal)
				return
			}
			require.NoError(t, err)
			assert.Equal(t, c.want, got)
		})
	}
}

// scalars returns the values of each document by path, with aliases and merge keys resolved.
func scalars(roots []*yaml.Node) map[string]string {
	all := map[string]string{}
	for i, root := range roots {
		Walk(root, Path{}.Index(i), func(path Path, n *yaml.Node) {
			if n.Kind == yaml.ScalarNode && !IsNull(n) {
				key, _ := json.Marshal(path)
				all[string(key)] = n.ShortTag() + " " + n.Value
			}
		})
	}
	return all
}

// FuzzSet checks that the output parses, that only the intended value differs, and that comments remain.
func FuzzSet(f *testing.F) {
	for _, c := range edits {
		f.Add(c.text, uint8(c.document), "resources.limits.cpu")
		f.Add(c.text, uint8(0), "a.#.cpu")
	}
	f.Fuzz(func(t *testing.T, text string, document uint8, keys string) {
		var path Path
		for key := range strings.SplitSeq(keys, ".") {
			if key == "#" {
				path = path.Index(0)
			} else {
				path = path.Key(key)
			}
		}
		edited, err := Set(text, int(document), path, String("750m"))
		if err != nil {
			return
		}
		before, err := Parse(text)
		require.NoError(t, err)
		after, err := Parse(edited)
		require.NoError(t, err)
		want, got := scalars(before), scalars(after)
		key, _ := json.Marshal(append(Path{}.Index(int(document)), path...))
		require.Equal(t, "!!str 750m", got[string(key)])
		// Skip this check for aliases and literal blocks. An edit below an anchor also changes its
		// aliases, and an edit inside a literal block also changes the block's own value.
		if !strings.Contains(text, "*") && !strings.Contains(text, "|") {
			want[string(key)] = "!!str 750m"
			require.Equal(t, want, got)
		}
		if !strings.Contains(want[string(key)]+scalars(before)[string(key)], "#") {
			require.GreaterOrEqual(t, strings.Count(edited, "#"), strings.Count(text, "#"))
		}
		require.Equal(t, strings.HasPrefix(text, byteOrderMark), strings.HasPrefix(edited, byteOrderMark))
	})
}
