package main

import (
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDependencyThatNeedsLinux(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.CopyFS(".", fstest.MapFS{
		"go.mod":           {Data: []byte("module example\ngo 1.26")},
		"example.go":       {Data: []byte(`package example; import _ "example/dep"`)},
		"dep/dep.go":       {Data: []byte("package dep; func F() { onLinux() }")},
		"dep/dep_linux.go": {Data: []byte("package dep; func onLinux() {}")},
	}))
	assert.NoError(t, check(".", "linux/arm64"))
	assert.ErrorContains(t, check(".", "windows/amd64"), "undefined: onLinux")
}
