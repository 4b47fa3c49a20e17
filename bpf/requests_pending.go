package bpf

import (
	"errors"
	"time"

	"github.com/cilium/ebpf"
)

// maxPending is how long a TLS connection must be idle before its first data counts as a response, not as a
// session ticket. The sampler ignores requests for longer than that after a resize, so a pending request never
// counts for the new limit.
const maxPending = 3 * time.Second

// settlePending counts the requests that have been pending for maxPending; see headers/requests/tls.h.
func (f *tracedGroups) settlePending() error {
	now := monotonic()
	due := make(map[uint64]requestsPendingRequest)
	err := readMap(f.probe.coll, requestsMapPending, func(answered uint64, v []requestsPendingRequest) {
		if now-time.Duration(answered) >= maxPending {
			due[answered] = v[0]
		}
	})
	if err != nil {
		return err
	}

	for answered, request := range due {
		err := f.probe.coll.Maps[requestsMapPending].Delete(answered)
		if errors.Is(err, ebpf.ErrKeyNotExist) { // A program has taken the request first.
			continue
		}
		if err != nil {
			return err
		}
		f.addSettled(request)
	}
	return nil
}

func (f *tracedGroups) addSettled(request requestsPendingRequest) {
	r := f.settled[request.Group]
	if r == nil {
		r = new(Requests)
		f.settled[request.Group] = r
	}

	m := request.Measurement
	r.addAnswers(int(request.Bucket), 1, m.Duration, m.Throttled, m.Waited)
	if m.Throttled > 0 {
		r.Throttled++
	}
	if m.Origin == requestsOriginSAME_CONTAINER {
		r.Internal++
	}
	if m.Origin == requestsOriginSAME_POD {
		r.FromPod++
	}
}

func (f *tracedGroups) forgetSettled(id uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.settled, id)
}
