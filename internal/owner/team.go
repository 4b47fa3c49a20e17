package owner

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// TeamLabel is the label of findings and alerts that says who owns a workload. By default, it is also the key of the
// label from which the value comes.
const TeamLabel = "team"

// CheckTeamLabel returns an error unless the value of the flag --team-label can be the key of a label.
func CheckTeamLabel(key string) error {
	if problems := validation.IsQualifiedName(key); len(problems) > 0 {
		return fmt.Errorf("--team-label=%q: must be the key of a label, such as example.com/owner: %s", key, strings.Join(problems, "; "))
	}
	return nil
}
