package plugin

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

const (
	maxCores = 256
	// maxCoresWithoutUnit is the largest number that is more likely to mean cores than millicores.
	maxCoresWithoutUnit = 32
	// minLimitMillicores is the kernel's smallest quota, which is 1 ms in a period of 100 ms.
	minLimitMillicores = 10
)

var (
	// cpuQuantity matches whole millicores, and cores with at most three decimals.
	cpuQuantity = regexp.MustCompile(`^(\d+m|\d+|\d*\.\d{1,3})$`)
	// mistypedQuantity matches a number with other text around it, as in cpu=400m, 0,4 or 250Mi.
	mistypedQuantity = regexp.MustCompile(`^(?i:cpu[=:] ?)?\+?(\d*[.,]?\d+)([^/]*)$`)
	// mistypedUnit matches the text after a complete number. In 5OOm or 1e3, the number itself is mistyped.
	mistypedUnit = regexp.MustCompile(`^(?i) ?([mcv][a-z]*)?\W*$`)
)

// takeRequest moves the value of "--request 400m" from the arguments to f.requestText. The flag's value is
// optional, so pflag only accepts it after an equals sign. dash is the index of the first argument after "--",
// or -1.
func (f *fixOptions) takeRequest(args []string, dash int) (_ []string, newDash int) {
	flagLacksValue := f.requestText == recommendedRequest
	if !flagLacksValue {
		return args, dash
	}

	followsKind := false
	for i, arg := range args {
		if i == dash {
			break
		}

		// Take a mistyped value too, so that parseCPU can explain the mistake. An existing path is not such a
		// value, and neither is the name in "deploy 2048-game".
		_, err := os.Stat(arg)
		isPath := err == nil
		isMistyped := mistypedQuantity.MatchString(arg) && !isPath && !followsKind
		if cpuQuantity.MatchString(arg) || isMistyped {
			f.requestText = arg
			return slices.Delete(slices.Clone(args), i, i+1), max(dash-1, -1)
		}
		_, followsKind = source.BuiltinKind(arg)
	}

	return args, dash
}

// rejectEmptyCPU catches an unset shell variable, which would otherwise select the recommended limit.
func rejectEmptyCPU(flags *pflag.FlagSet) error {
	for _, name := range []string{"limit", "request"} {
		if flag := flags.Lookup(name); flag.Changed && flag.Value.String() == "" {
			return fmt.Errorf("--%s is empty; give it a value such as 750m", name)
		}
	}
	return nil
}

// parseCPU reads the value of --limit or --request. It returns nil for an empty text.
func parseCPU(flag, text string) (*resource.Quantity, error) {
	if text == "" {
		return nil, nil
	}

	text = strings.TrimSpace(text)
	if isPlausibleCPU(flag, text) {
		return resource.NewMilliQuantity(manifest.Quantity(text).MilliValue(), resource.DecimalSI), nil
	}

	unitIsAmbiguous := !strings.HasPrefix(text, "0") && isPlausibleCPU(flag, text+"m") && isPlausibleCPU(flag, text+"000m")
	if unitIsAmbiguous {
		return nil, fmt.Errorf("--%s %s means %[2]s cores; write --%[1]s %[2]sm for millicores, or --%[1]s %[2]s000m for cores", flag, text)
	}
	if likely := guessSpelling(flag, text); likely != "" {
		return nil, fmt.Errorf("--%s %.80q is not a CPU %[1]s; you probably mean --%[1]s %[3]s", flag, text, likely)
	}
	return nil, fmt.Errorf("--%s %.80q is not a CPU %[1]s; write millicores or cores, such as 750m or 2, up to %[3]d000m", flag, text, maxCores)
}

// isPlausibleCPU reports whether a text is a CPU quantity that is unlikely to be a typing mistake.
func isPlausibleCPU(flag, text string) bool {
	q := manifest.Quantity(text)
	if !cpuQuantity.MatchString(text) || q == nil || q.IsZero() || q.CmpInt64(maxCores) > 0 {
		return false
	}
	if flag == "limit" && q.MilliValue() < minLimitMillicores {
		return false
	}
	if strings.HasSuffix(text, "m") {
		return true
	}

	lacksPoint := text[0] == '0' && !strings.Contains(text, ".") // as in 05
	isUsualInMillicores := flag == "request" && slices.Contains([]string{"10", "15", "20", "25", "30"}, text)
	return q.CmpInt64(maxCoresWithoutUnit) <= 0 && !lacksPoint && !isUsualInMillicores
}

// guessSpelling returns the quantity that a mistyped text probably stands for, or "". For example, 0,4 becomes
// 0.4, 05 becomes 0.5, and 250Mi becomes 250m.
func guessSpelling(flag, text string) string {
	match := mistypedQuantity.FindStringSubmatch(text)
	if match == nil || !mistypedUnit.MatchString(match[2]) {
		return ""
	}

	number := strings.Replace(match[1], ",", ".", 1)
	if number[0] == '0' && !strings.Contains(number, ".") {
		number = "0." + number[1:]
	}

	spellings := []string{number, number + "m"}
	hasMilliUnit := strings.ContainsAny(text, "mM")
	if hasMilliUnit {
		slices.Reverse(spellings)
	}

	for _, spelling := range spellings {
		if isPlausibleCPU(flag, spelling) {
			return spelling
		}
	}
	return ""
}
