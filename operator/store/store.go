// Package store keeps reports about pods as custom resources, either in an API server or in a
// directory of YAML files. It also reconciles the findings about workloads, as package verdict decides.
//
// Each object covers one signal type of one container or pod. Reports that arrive while their
// object is being written are merged into the next write, so a burst of requests needs few writes.
// A request gets its response only after its reports are written.
package store

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"time"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// Limits are the maximum numbers of objects of one kind. 0 means no limit.
type Limits struct {
	PerNamespace int
	Total        int
}

// Options of a store; the zero value works.
type Options struct {
	Limits Limits
	// HostNamespace is the namespace of objects about cgroups outside of pods.
	HostNamespace string
	// TeamLabel is the key of the pods' label that has their team.
	TeamLabel string
	// MemoryFloorBytes is the minimum memory to recommend for a workload's container.
	MemoryFloorBytes float64
	// Recorder is notified of changes. The default Recorder only logs the changes.
	Recorder *Recorder
	Metrics  *Metrics
	Logger   *slog.Logger
	// Now is the clock. The default is time.Now.
	Now func() time.Time
}

// BirthEntry is a PodBirthCertificate in a list.
type BirthEntry struct {
	Namespace, Pod string
	Created        time.Time
}

// maxListed is the maximum number of PodBirthCertificates that Births returns.
const maxListed = 5000

// Birth returns the PodBirthCertificate of a pod, or nil.
func (s *storage) Birth(ctx context.Context, namespace, pod string) (*v1alpha1.PodBirthCertificate, error) {
	defer s.lockBackend()()
	// Try two names, because Births truncates very long pod names, and the caller may pass such a
	// truncated name.
	for _, name := range []string{finding.Key{Subject: event.Subject{Namespace: namespace, Pod: pod}, Signal: event.TypePodCreation}.BirthName(), pod + finding.BirthTail} {
		o, err := s.backend.get(ctx, v1alpha1.PodBirthCertificateKind, namespace, name)
		if b, found := o.(*v1alpha1.PodBirthCertificate); found || err != nil {
			return b, err
		}
	}
	return nil, nil
}

// Births lists at most 5,000 PodBirthCertificates.
func (s *storage) Births(ctx context.Context) ([]BirthEntry, error) {
	list, _, err := s.backend.list(ctx, v1alpha1.PodBirthCertificateKind, "", maxListed)
	if err != nil {
		return nil, fmt.Errorf("listing birth certificates: %w", err)
	}
	all := make([]BirthEntry, len(list))
	for i, e := range list {
		all[i] = BirthEntry{Namespace: e.Namespace, Pod: strings.TrimSuffix(e.Name, finding.BirthTail), Created: e.since}
	}
	return all, nil
}
