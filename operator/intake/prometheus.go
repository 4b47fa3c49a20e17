package intake

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
)

const (
	// resolveTimeout is how long an alert without endsAt fires. Alertmanager has the same default.
	resolveTimeout = 5 * time.Minute
	// resolvedResendTime is how long Prometheus keeps repeating a resolved alert.
	resolvedResendTime = 15 * time.Minute
	// maxRepeats is the maximum number of alerts that are remembered in order to detect repeats.
	maxRepeats = 20_000
)

// handlePrometheus handles alerts that Prometheus and other rule evaluators send to the Alertmanager API
// (POST /api/v2/alerts). These senders repeat a firing alert every minute, with an endsAt a few
// minutes in the future. If an alert is not repeated, it ends at endsAt.
func (in *Intake) handlePrometheus(ctx context.Context, endpoint string, _ time.Duration, body []byte) (string, error) {
	items, isArray, err := event.Items(body)
	if err == nil && !isArray {
		err = &event.InvalidError{Problem: "want an array of alerts"}
	}
	if err != nil {
		return "", err
	}

	now := in.opts.Now()
	var newKeys []any
	isNew := func(a *alert, sender permission) bool {
		skipRepeatsFor := resolvedResendTime
		if a.Status == "firing" {
			skipRepeatsFor = a.EndsAt.Sub(now) / 2 // Skip repeats until half of the alert's remaining time has passed.
		}

		key := a.repeatKey(sender)
		if _, repeated := in.repeats.Get(key); repeated {
			return false
		}

		in.repeats.Add(key, nil, skipRepeatsFor)
		newKeys = append(newKeys, key)
		return true
	}

	message, err := in.acceptAlerts(ctx, alertRequest{
		endpoint:    endpoint,
		items:       items,
		setDefaults: func(a *alert) { a.setTimesAndStatus(now) },
		isNew:       isNew,
	})
	if err != nil {
		for _, key := range newKeys {
			in.repeats.Remove(key) // Let the next repeat try to store the alert again.
		}
	}

	return message, err
}

// setTimesAndStatus fills in the fields that Prometheus may omit, as Alertmanager does.
func (a *alert) setTimesAndStatus(now time.Time) {
	if a.StartsAt.IsZero() {
		a.StartsAt = now
	}
	if a.EndsAt.IsZero() {
		a.EndsAt = now.Add(resolveTimeout)
	}

	a.Status = "resolved"
	if a.EndsAt.After(now) {
		a.Status = "firing"
		a.expires = a.EndsAt
	}
}

// repeatKey returns a value that is equal for all repeats of an alert with the same status.
func (a *alert) repeatKey(sender permission) any {
	return [3]any{a.labelsHash(), a.Status + a.StartsAt.UTC().String(), sender}
}

// labelsHash returns a comparable hash of the alert's labels.
func (a *alert) labelsHash() any {
	labels, err := json.Marshal(a.Labels)
	if err != nil {
		return nil
	}
	return sha256.Sum256(labels)
}
