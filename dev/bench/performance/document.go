// Package performance writes the results of benchmarks into the documentation.
package performance

import (
	"fmt"
	"os"
	"runtime"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

// Page is the path of the published results in the repository.
const Page = "docs/development/results.md"

// Update replaces a section of the page. The working directory must be dev/.
func Update(section, text string) error {
	return markdown.Update("../"+Page, section, text)
}

// Machine describes the number and model of the CPUs, and the kernel version.
func Machine() string {
	model := runtime.GOARCH
	if info, err := os.ReadFile("/proc/cpuinfo"); err == nil {
		for line := range strings.Lines(string(info)) {
			if key, value, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(key) == "model name" {
				model = strings.TrimSpace(value)
				break
			}
		}
	}
	release := "unknown"
	var uts unix.Utsname
	if unix.Uname(&uts) == nil {
		release, _, _ = strings.Cut(unix.ByteSliceToString(uts.Release[:]), "-") // Drop the distribution's suffix.
	}
	return fmt.Sprintf("%d CPUs (%s), Linux %s", runtime.NumCPU(), model, release)
}
