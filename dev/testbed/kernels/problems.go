package kernels

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

// problems returns the reasons why a boot failed. The tests must report on every probe in every
// boot. A kernel with BTF must attach each probe and report its agreement, because a probe that is
// never attached or compared is not tested. If the argument all is false, only some tests were run,
// and these requirements don't apply.
func problems(r Result, all bool) []string {
	last := r.Last()
	if last.Fault != "" {
		if slices.ContainsFunc(r.Attempts, func(a Attempt) bool { return a.Bare && a.Fault == "" }) {
			return []string{last.Fault + "; without the exporter the load passes"}
		}
		return []string{fmt.Sprintf("%s in the last of %d attempts", last.Fault, len(r.Attempts))}
	}
	var found []string
	if last.Console.Code != 0 {
		what := "the test binary ended with code " + fmt.Sprint(last.Console.Code)
		if failed := last.Console.Failed; len(failed) > 0 {
			what = "failed: " + strings.Join(failed, ", ")
		}
		found = append(found, what)
	}
	if last.Console.Passed == 0 {
		found = append(found, "no test passed")
	}
	if !all {
		return found
	}
	const silent, missing, unmeasured = "the tests said nothing of ", "not attached: ", "attached, but compared with nothing: "
	lacking := map[string][]string{}
	for _, probe := range bpf.AllProbes() {
		reported, attached, compared := false, true, false
		for _, p := range last.Console.Probes {
			if p.Name == string(probe) {
				reported, attached, compared = true, attached && p.Attached, compared || p.Agreement != ""
			}
		}
		switch {
		case !reported:
			lacking[silent] = append(lacking[silent], string(probe))
		case !attached && !r.Boot.NoBTF && probe != r.Boot.Lacks:
			lacking[missing] = append(lacking[missing], string(probe))
		case attached && !compared:
			lacking[unmeasured] = append(lacking[unmeasured], string(probe))
		}
	}
	for _, what := range []string{silent, missing, unmeasured} {
		if probes := lacking[what]; len(probes) > 0 {
			found = append(found, what+strings.Join(probes, ", "))
		}
	}
	return found
}

// Repeat returns the variables, one per line, with which `make` reruns the failed boots. If only
// individual tests failed, the variables also select those tests.
func Repeat(results []Result) string {
	var boots, tests []string
	whole := false
	for _, r := range results {
		if len(r.Problems) == 0 {
			continue
		}
		boots = append(boots, r.Boot.Name)
		console := r.Last().Console
		// Exit code 2 means a panic, after which the remaining tests have not run.
		whole = whole || len(r.Problems) > 1 || console.Code != 1 || len(console.Failed) == 0 || r.Last().Fault != ""
		for _, name := range console.Failed {
			test, _, _ := strings.Cut(name, "/")
			tests = append(tests, test)
		}
	}
	variables := "KERNELS=" + strings.Join(boots, " ") + "\n"
	if whole {
		return variables
	}
	slices.Sort(tests)
	return variables + "RUN=" + strings.Join(slices.Compact(tests), "|") + "\n"
}
