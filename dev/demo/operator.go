package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// finding is the server's KernelWhisper. It is zero until the operator has created that object.
type finding struct {
	v1alpha1.KernelWhisper
	stored []byte
}

// hasAlert reports whether an alert has reached the operator. This operator does not query
// Prometheus, so the alert can only have come from Alertmanager.
func (f *finding) hasAlert() bool {
	return slices.ContainsFunc(f.Status.Sources, func(s v1alpha1.SourceStatus) bool {
		return s.Active && s.Name == v1alpha1.Source(event.SourceAlertmanager)
	})
}

// recommendedCores returns the recommended CPU limit, or 0 if there is none yet.
func (f *finding) recommendedCores() float64 {
	if f.Spec.Evidence.RecommendedCPULimitCores == nil {
		return 0 // Any advice is still a rough estimate.
	}

	for _, r := range f.Status.Recommendations {
		raisesLimit := r.Action == advice.IncreaseCPULimits || r.Action == advice.RaiseAndRemeasure
		if cores, err := resource.ParseQuantity(r.SuggestedValue); raisesLimit && err == nil {
			return float64(cores.MilliValue()) / 1000
		}
	}
	return 0
}

// storedPath returns the file in which the operator stores an object.
func (s *servers) storedPath(plural, name string) string {
	return filepath.Join(s.dir, "whispers", "kernel-gossip", plural, name+".yaml")
}

func (s *servers) readFinding(pod string) (f finding, err error) {
	f.stored, err = os.ReadFile(s.storedPath("kernelwhispers", pod+"-kw"))
	if errors.Is(err, os.ErrNotExist) {
		return f, nil
	}
	if err := errors.Join(err, yaml.Unmarshal(f.stored, &f.KernelWhisper)); err != nil {
		return f, fmt.Errorf("read the KernelWhisper: %w", err)
	}
	return f, nil
}

// deliveredAlert returns the name of an alert about the cgroup that Alertmanager sends to the operator, or "".
func (s *servers) deliveredAlert(ctx context.Context, cgroup string) (string, error) {
	query := url.Values{"receiver": {"kernel-gossip-operator"}, "inhibited": {"false"}, "filter": {fmt.Sprintf("container=%q", cgroup)}}
	body, err := program.Get(ctx, "http://"+s.alertmanager+"/api/v2/alerts?"+query.Encode())
	if err != nil {
		return "", fmt.Errorf("list the alerts in Alertmanager: %w", err)
	}

	var alerts []struct{ Labels struct{ AlertName string } }
	if err := json.Unmarshal(body, &alerts); err != nil || len(alerts) == 0 {
		return "", err
	}
	return alerts[0].Labels.AlertName, nil
}

// sendEvents sends events to the operator, as the exporter does.
func (s *servers) sendEvents(ctx context.Context, events []json.RawMessage) error {
	body, err := json.Marshal(events)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+s.operator+"/webhook/ebpf", bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("send events to the operator: %w", err)
	}
	defer response.Body.Close()

	if response.StatusCode >= http.StatusBadRequest {
		reason, _ := io.ReadAll(response.Body)
		return fmt.Errorf("the operator rejected an event: %s: %s", response.Status, reason)
	}
	return nil
}
