package podtemplate

import (
	"fmt"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// Outcome is the result of a check. The zero value means that the change is accepted.
type Outcome struct {
	// Rejection is the API server's reason against the change.
	Rejection string
	// Unchecked says why the dry run could not be made. The command is printed with this warning.
	Unchecked string
	// Lacks is the permission that the user lacks to run the command, such as "patch deployments".
	Lacks string
	// Referral replaces a command that only a dry run can check. It points to kubectl gossip show.
	Referral string
}

// PermissionWarning returns the warning for a command that the user may not run, or "".
func (o Outcome) PermissionWarning() string {
	if o.Lacks == "" {
		return ""
	}
	return "To run the command, you need the permission to " + o.Lacks + "."
}

// DryRun submits changes to the API server together, and stores nothing.
type DryRun func(...change.Change) Outcome

// Check makes the dry run of a change of the given object. If d is nil, it refers an uncertain change to show.
func (d DryRun) Check(p *change.Planner, c change.Change, object owner.Ref) Outcome {
	if d != nil {
		return d(c)
	}

	why := p.Uncertainty(c)
	if why == "" {
		return Outcome{}
	}

	words := []string{"kubectl", "gossip", "show", object.String(), "-n", object.Namespace}
	if c.Container != "" {
		words = append(words, "-c", c.Container)
	}
	return Outcome{Referral: why + ", so the command must be checked when you need it. To get it, run " + printable.Code(printable.Command(words...)) + "."}
}

// NotChecked returns the warning for a command that could not be checked.
func NotChecked(why any) string {
	return fmt.Sprintf("It was not fully checked whether the cluster accepts the change, because %v.", why)
}

// skipped is the outcome if the user has disabled dry runs.
func skipped() Outcome { return Outcome{Unchecked: NotChecked("--no-dry-run is set")} }

// isDenied reports whether the user lacks a permission. A policy's rejection has the same status code.
func isDenied(err error) bool {
	return apierrors.IsForbidden(err) && deniedByAuthorizer.MatchString(err.Error())
}

var deniedByAuthorizer = regexp.MustCompile(`forbidden: User ".*" cannot \w+ resource "`)

// outcomeOf tells a rejection of the change from a failure of the dry run. permission is what the dry run needs.
func outcomeOf(err error, permission string) Outcome {
	const maxLength = 400 // A policy chooses its own message.
	message := event.Truncate(printable.Line(strings.TrimSuffix(err.Error(), ".")), maxLength)
	isByPolicy := strings.Contains(err.Error(), "denied the request") || strings.Contains(err.Error(), "denied request")
	isRejection := isByPolicy || apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsNotFound(err)

	switch {
	case isDenied(err):
		return Outcome{Unchecked: NotChecked("you may not " + permission)}
	case isRejection:
		return Outcome{Rejection: "The API server rejects the change: " + message + "."}
	}
	return Outcome{Unchecked: NotChecked("the dry run failed: " + message)}
}

// checkLimits rejects changes whose limits a webhook lowers in the admitted pod.
func checkLimits(admitted *corev1.PodSpec, changes []change.Change) Outcome {
	for _, c := range changes {
		resources := admission.ResourcesOf(admitted, c.Container)
		if c.Limit == nil || resources == nil {
			continue
		}

		if limit := admission.Amount(resources.Limits, c.Resource); limit > 0 && limit < *c.Limit {
			return Outcome{Rejection: fmt.Sprintf("An admission webhook or a policy would set the %s limit to %s instead. Change that setting first.",
				admission.Noun(c.Resource), admission.Format(c.Resource, limit))}
		}
	}
	return Outcome{}
}
