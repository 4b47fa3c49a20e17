package kernels

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// Mirrors lists the root URLs of Debian's archives (the part before /dists), in order of
// preference. There can be several candidates, because a third-party source looks like Debian's
// until its signature is checked.
type Mirrors struct {
	Main     []string
	Security []string
}

// These errors tell the user what to do.
var (
	errNoMirror   = errors.New("apt has no source of Debian's main archive on this machine: name one with -mirror, or add it to apt's sources")
	errNoSecurity = errors.New("apt has no source of Debian's security archive on this machine: name one with -security-mirror, or add it to apt's sources")
)

// ConfiguredMirrors returns the Debian archives among this machine's apt sources, whichever format
// the sources use. A non-empty field of the overrides replaces the corresponding archives.
// ConfiguredMirrors downloads nothing.
func ConfiguredMirrors(ctx context.Context, overrides Mirrors) (Mirrors, error) {
	if len(overrides.Main) > 0 && len(overrides.Security) > 0 {
		return overrides, nil
	}
	cmd := exec.CommandContext(ctx, "apt-get", "update", "--print-uris")
	cmd.Env = append(os.Environ(), "LC_ALL=C")
	printed, err := program.Output(cmd)
	if err != nil {
		return Mirrors{}, fmt.Errorf("asking apt for its sources: %w", err)
	}
	mirrors := parseSources(printed)
	if len(overrides.Main) > 0 {
		mirrors.Main = overrides.Main
	}
	if len(overrides.Security) > 0 {
		mirrors.Security = overrides.Security
	}
	if len(mirrors.Main) == 0 {
		return Mirrors{}, errNoMirror
	}
	if len(mirrors.Security) == 0 {
		return Mirrors{}, errNoSecurity
	}
	return mirrors, nil
}

// packageList matches the lines of `apt-get update --print-uris` that refer to a package list of
// the component "main". Such a line begins with
// 'scheme:root/dists/suite/main/binary-amd64/Packages.xz'.
var packageList = regexp.MustCompile(`^'(\S+?)/+dists/([a-z]+)(?:(-updates|-backports|-proposed-updates|-backports-sloppy)|(-security|/updates))?/main/binary-[a-z0-9]+/Packages[^']*'`)

// debianSuites lists the names of Debian's releases, so that they can be distinguished from
// Ubuntu's.
var debianSuites = []string{
	"oldoldstable", "oldstable", "stable", "testing", "unstable", "sid",
	"bullseye", "bookworm", "trixie", "forky", "duke",
}

func parseSources(printed string) Mirrors {
	var m Mirrors
	for line := range strings.Lines(printed) {
		f := packageList.FindStringSubmatch(line)
		if f == nil || !slices.Contains(debianSuites, f[2]) {
			continue
		}
		root, security := f[1], f[4] != ""
		switch {
		case security && !slices.Contains(m.Security, root):
			m.Security = append(m.Security, root)
		case !security && !slices.Contains(m.Main, root):
			m.Main = append(m.Main, root)
		}
	}
	return m
}
