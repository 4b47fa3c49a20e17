package fix

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestValuesRead(t *testing.T) {
	for template, want := range map[string][]string{
		`{{ (.Values.a).b }} {{ .Release.Name }}`:                                           {".a.b"},
		`{{- with .Values.a -}}{{ toYaml .b | nindent 2 }}{{ end }}{{ .c }}`:                {".a", ".a.b"},
		`{{ with $.Values.a }}{{ with .b }}{{ if .c }}{{ end }}{{ .d }}{{ end }}{{ end }}`:  {".a", ".a.b", ".a.b.c", ".a.b.d"},
		`{{ with .Values.a }}{{ range .b }}{{ .c }}{{ end }}{{ else }}{{ .d }}{{ end }}`:    {".a", ".a.b"},
		`{{ with include "a" . }}{{ .b }}{{ end }}{{ end }}{{ else }}{{ with .c }}{{ .d }}`: nil,
	} {
		assert.Equal(t, want, valuesRead(template), template)
	}
}
