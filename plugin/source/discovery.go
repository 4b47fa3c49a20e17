package source

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

const (
	// usualNamespace is searched if the user may not list the Services of all namespaces.
	usualNamespace = "monitoring"
	pageSize       = 500
	parallelChecks = 8

	setFlags = "set --prometheus-service NAMESPACE/NAME:PORT or --prometheus-url"
)

// FindPrometheus returns the only store that passes the check. Otherwise, the error lists the Services that
// were found. The user's namespace may be empty.
func FindPrometheus(ctx context.Context, api client.Reader, namespace string, check func(context.Context, Service) error) (Service, error) {
	all, err := listVisible(ctx, api, namespace)
	if err != nil {
		return Service{}, err
	}
	if len(all) == 0 {
		return Service{}, errors.New("found no Service of Prometheus, Thanos or VictoriaMetrics; " + setFlags)
	}

	problems := make([]error, len(all))
	var group errgroup.Group
	group.SetLimit(parallelChecks)
	for i, c := range all {
		group.Go(func() error {
			if pods, _ := listReplicas(ctx, api, c.Service); areShards(pods) {
				problems[i] = errSharded
			} else {
				problems[i] = check(ctx, c.Service)
			}
			return ctx.Err()
		})
	}

	if err := group.Wait(); err != nil {
		return Service{}, err
	}

	// Duplicates are removed only now, because the user may be allowed to reach just one of them.
	var usable []candidate
	for i, c := range all {
		if problems[i] == nil {
			usable = append(usable, c)
		}
	}

	distinct := slices.DeleteFunc(slices.Clone(usable), func(c candidate) bool {
		return slices.ContainsFunc(usable, c.duplicates)
	})

	switch len(distinct) {
	case 0:
		return Service{}, explainProblems(all, problems)
	case 1:
		return distinct[0].Service, nil
	}
	return Service{}, offerChoices(distinct)
}

// listVisible returns the candidates in the namespaces whose Services the user may list.
func listVisible(ctx context.Context, api client.Reader, namespace string) ([]candidate, error) {
	all, err := listCandidates(ctx, api, "")
	if !apierrors.IsForbidden(err) {
		return all, err
	}

	for _, name := range slices.Compact([]string{usualNamespace, namespace}) {
		if name == "" {
			continue
		}
		found, err := listCandidates(ctx, api, name)
		if err != nil && !apierrors.IsForbidden(err) {
			return nil, err
		}
		all = append(all, found...)
	}

	if len(all) == 0 {
		return nil, &survey.PermissionError{
			Permission:  "list services",
			Purpose:     "search all namespaces for Prometheus",
			Alternative: setFlags,
		}
	}
	return all, nil
}

func listCandidates(ctx context.Context, api client.Reader, namespace string) ([]candidate, error) {
	var all []candidate
	next := ""
	for {
		page := &corev1.ServiceList{}
		if err := api.List(ctx, page, &client.ListOptions{Namespace: namespace, Limit: pageSize, Continue: next}); err != nil {
			return nil, fmt.Errorf("listing Services to find Prometheus: %w", err)
		}

		for i := range page.Items {
			if c, ok := recognize(&page.Items[i]); ok {
				all = append(all, c)
			}
		}

		next = page.Continue
		if next == "" {
			return all, nil
		}
	}
}

// explainProblems lists why each candidate is unusable. problems[i] belongs to all[i].
func explainProblems(all []candidate, problems []error) error {
	lines := []string{"found no store that can be used through the API server:"}
	for i, c := range all {
		if !slices.ContainsFunc(all, c.duplicates) {
			lines = append(lines, fmt.Sprintf("  %s: %v", c, problems[i]))
		}
	}
	lines = append(lines, "To connect in another way, such as with kubectl port-forward, set --prometheus-url")
	return errors.New(strings.Join(lines, "\n"))
}

func offerChoices(all []candidate) error {
	lines := []string{"several stores have cAdvisor's series; add one of these flags:"}
	for _, c := range all {
		lines = append(lines, "  --prometheus-service "+c.String())
	}
	return errors.New(strings.Join(lines, "\n"))
}
