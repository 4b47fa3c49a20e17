package plugin

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// chooseRequests adds each selected container whose finding recommends a CPU request to s.targets or to
// s.refused. It fails if both stay empty.
func (s *fixSelection) chooseRequests(ctx context.Context, selected []*manifest.Container) error {
	s.namespaces = map[manifest.ObjectID]string{}
	byNamespace := map[string][]*source.Workload{}
	for _, c := range selected {
		namespace := s.namespaceToSearch(c)
		if _, known := byNamespace[namespace]; !known {
			all, err := source.Findings(ctx, s.api, namespace)
			if err != nil {
				return fmt.Errorf("%w\nTo choose the request yourself, give --request a value", err)
			}
			byNamespace[namespace] = all
		}

		found := s.findingsAbout(ctx, c, byNamespace[namespace])
		found = slices.DeleteFunc(found, func(w *source.Workload) bool {
			step, _ := w.RequestStep()
			return step == nil && w.Problem(summary.Waiting) == nil
		})
		if len(found) == 0 {
			continue
		}

		s.namespaces[c.ObjectID] = found[0].Namespace
		if err := s.addRequest(ctx, c, found); err != nil {
			s.refused = append(s.refused, fix.Result{ID: c.ID, Outcome: fix.Refused, Reason: err})
		}
	}

	if len(s.targets)+len(s.refused) == 0 {
		id := selected[0].ObjectID
		return fmt.Errorf("no finding in namespace %s recommends a CPU request for %s; check --namespace, or choose the request yourself, such as --request 200m", s.namespaceOf(id), id)
	}
	return ctx.Err()
}

// addRequest adds the next CPU request to try, called a step, to s.targets. If the container waits for a CPU but
// has no step, the error says why.
func (s *fixSelection) addRequest(ctx context.Context, c *manifest.Container, found []*source.Workload) error {
	if len(found) > 1 {
		return errSeveralNamespaces(found)
	}

	w := found[0]
	step, problem := w.RequestStep()
	if step == nil {
		if p := w.Problem(summary.Waiting); p != nil && len(p.Recommendations) > 0 {
			return errors.New("the finding recommends no CPU request. " + p.Recommendations[0].Reason)
		}
		return nil
	}

	request := manifest.Quantity(step.SuggestedValue)
	if request == nil || request.Sign() <= 0 {
		return fmt.Errorf("the finding recommends %q, which is not a CPU request", step.SuggestedValue)
	}

	target := fix.Target{ID: c.ID, Request: resource.NewMilliQuantity(request.MilliValue(), resource.DecimalSI)}
	rendered := c.CPU(manifest.Requests)
	if rendered != nil && rendered.Cmp(*request) > 0 {
		return fmt.Errorf("the finding recommends %s and does not reflect the present request of %s yet", request, rendered)
	}

	if !manifest.Same(rendered, request) { // Otherwise, the plan reports that nothing needs to change.
		live, err := s.liveObject(ctx, c.Object)
		if err != nil {
			return err
		}
		if live == nil {
			return errors.New("the workload does not exist in the cluster")
		}
		target.MatchesCluster, err = s.checkDrift(c, liveContainer(live, c.Container))
		if err != nil {
			return err
		}
	}

	s.targets = append(s.targets, target)
	s.evidence[c.ID] = append(problem.Describe(), cause.RequestStepCaveat)
	return nil
}
