package program

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// standIns replaces the network and the compiler. Each place provides another version of actionlint.
const standIns = `#!/usr/bin/env bash
provide() { mkdir -p "$1" && printf '#!/bin/sh\necho %s\n' "$2" >"$1/actionlint" && chmod +x "$1/actionlint"; }
case "${0##*/} ${*: -1}" in
"actionlint "*) echo "$INSTALLED" ;;
"curl "*checksums.txt)
	[ "$RELEASE" != unreachable ] || exit 6
	provide "$XDG_CACHE_HOME/release" 1.8.1
	tar -czf "$XDG_CACHE_HOME/release.tgz" -C "$XDG_CACHE_HOME/release" actionlint
	sha256sum "$XDG_CACHE_HOME/release.tgz"
	[ "$RELEASE" != corrupt ] || echo more >>"$XDG_CACHE_HOME/release.tgz" ;;
"curl "*) cp "$XDG_CACHE_HOME/release.tgz" "${@: -2:1}" ;;
"micromamba "*) [ "$CONDA" = yes ] && provide "$5/bin" 1.8.2 ;;
"go GOHOSTARCH") echo amd64 ;;
"go "*) provide "$GOBIN" 1.8.3 ;;
esac
`

func TestFindTakesTheFirstPlaceThatHasATool(t *testing.T) {
	stubs := t.TempDir()
	for _, name := range []string{"actionlint", "curl", "micromamba", "go"} {
		require.NoError(t, os.WriteFile(filepath.Join(stubs, name), []byte(standIns), 0o700))
	}
	for _, c := range []struct{ name, installed, release, conda, want string }{
		{"installed", "1.10.0", "intact", "yes", "1.10.0"},
		{"too old", "1.6.0", "intact", "yes", "1.8.1"},
		{"another major version", "2.0.0", "intact", "yes", "1.8.1"},
		{"wrong checksum", "", "corrupt", "yes", "1.8.2"},
		{"no release", "", "unreachable", "yes", "1.8.2"},
		{"only the source", "", "unreachable", "no", "1.8.3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			env := append(os.Environ(), "PATH="+stubs+":"+os.Getenv("PATH"), "XDG_CACHE_HOME="+t.TempDir(), "INSTALLED="+c.installed)
			for _, places := range [][]string{{"RELEASE=" + c.release, "CONDA=" + c.conda}, {"RELEASE=unreachable", "CONDA=no"}} { // The second call uses the cache.
				var said strings.Builder
				find := exec.Command("../../servers/find", "actionlint")
				find.Env, find.Stderr = slices.Concat(env, places), &said
				dir, err := find.Output()
				require.NoError(t, err, said.String())
				assert.Contains(t, said.String(), "actionlint "+c.want)

				found := exec.Command(filepath.Join(strings.TrimSpace(string(dir)), "actionlint"))
				found.Env = env
				version, err := Output(found)
				require.NoError(t, err)
				assert.Equal(t, c.want+"\n", version)
			}
		})
	}
}
