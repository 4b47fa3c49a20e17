package sampler

import (
	"cmp"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/setting"
)

// SettingsSource finds what the owners of a workload have stated.
type SettingsSource interface {
	// Of does no I/O. isKnown is false until the settings were read.
	Of(workload owner.Ref) (s pods.Settings, isKnown bool)
	IsForbidden() bool
}

// Settings apply to one container. The methods accept nil, which stands for the defaults.
type Settings struct {
	Team             string
	Budget           string // as setting.ParseBudget returns it
	LatencySensitive bool
}

// AcceptsAnyThrottling reports whether the throttle budget is off.
func (s *Settings) AcceptsAnyThrottling() bool { return s != nil && s.Budget == setting.BudgetOff }

// IsSensitive reports whether somebody waits for the container's rare requests and queued work.
func (s *Settings) IsSensitive() bool { return s != nil && s.LatencySensitive }

// BudgetShare returns the share of periods that the recommended limit may throttle.
func (s *Settings) BudgetShare() float64 {
	if s == nil {
		return limit.Budget
	}
	return setting.BudgetShare(s.Budget)
}

const (
	// keepSettingsFor outlasts every verdict about a container's last throttling.
	keepSettingsFor = delay.Window + time.Minute
	// maxSettingsWait is how long a hanging API server can hold back the metrics about harm.
	maxSettingsWait = 15 * time.Second
)

// settingsState says when a container needs current settings. Times are on Clock.Elapsed.
type settingsState struct {
	neededSince, neededUntil time.Duration
	hasNewThreshold          bool // in this sample
}

func (n *settingsState) need(now time.Duration) {
	if now >= n.neededUntil {
		n.neededSince = now
	}
	n.neededUntil = now + keepSettingsFor
}

// updateSettings sets Container.Settings, Container.Threshold and Container.HasThreshold. It asks only about throttled,
// waiting or harmed containers, because each workload costs requests to the API server.
func (s *Sampler) updateSettings(st *state) {
	out := &st.out
	n := &st.settings
	n.hasNewThreshold = false
	isWaitingServer := out.RequestWait.IsKnown && out.Trailing != nil && out.Trailing.mostlyWaits()
	if out.Trailing.wasThrottled() || st.verdict.isHarmed || isWaitingServer {
		n.need(s.elapsed)
	}
	if s.elapsed >= n.neededUntil {
		out.HasThreshold = false
		return
	}

	stated, isKnown := s.findSettings(out)
	out.HasThreshold = isKnown || s.elapsed-n.neededSince >= maxSettingsWait
	if !out.HasThreshold {
		return
	}

	applied := Settings{Team: cmp.Or(out.Team, stated.Team), Budget: cmp.Or(stated.Budget, s.DefaultBudget)}
	isMarked := stated.IsSensitive(out.Container, st.listContainersOfPod()) || slices.Contains(s.SensitiveCgroups, out.Container)
	applied.LatencySensitive = isMarked && applied.Budget != setting.BudgetOff
	out.Settings = reuseIfEqual(out.Settings, applied)

	if current := cmp.Or(stated.Threshold, s.DefaultThreshold); current != out.Threshold {
		out.Threshold = current
		n.hasNewThreshold = true
		st.restartVerdicts()
	}
}

func (s *Sampler) findSettings(c *Container) (_ pods.Settings, isKnown bool) {
	if s.Settings == nil || c.Workload == nil {
		return pods.Settings{}, true
	}
	return s.Settings.Of(c.Workload.In(c.Namespace))
}

// listContainersOfPod returns the running containers.
func (st *state) listContainersOfPod() setting.Containers {
	names := []string{st.out.Container}
	for _, member := range cmp.Or(st.pod, st).members {
		names = append(names, member.out.Container)
	}
	return setting.OnlyContainers(names)
}

// decideVerdicts completes a Snapshot, and notes which containers need their settings for that.
func (s *Sampler) decideVerdicts(snap *Snapshot) {
	if s.Settings != nil {
		snap.SettingsReadable = new(!s.Settings.IsForbidden())
	}
	if s.Decide == nil {
		return
	}

	s.Decide(snap)
	for i := range snap.Containers {
		c := &snap.Containers[i]
		if v := c.Verdict; v != nil && (len(v.Harms) > 0 || v.NeededCores > 0) {
			s.groups[c.Group.ID].settings.need(s.elapsed)
		}
	}
}

// restartVerdicts forgets the harm under an earlier threshold, so that no hysteresis prolongs that harm.
func (st *state) restartVerdicts() {
	st.verdict.isHarmed = false
	st.explanation.reachesThresholds = false
	st.verdict.delays = recurrence{}
	if st.latency == nil {
		return
	}

	for _, slot := range st.latency.slots {
		if slot.isDelayed(st.out.Threshold) {
			st.verdict.delays.add(slot.began)
		}
	}
}

// HarmlessDelay returns the delay of a server's requests if that delay is no harm, and still occurs.
func (c *Container) HarmlessDelay() delay.Delay {
	if c.RequestsHarmed || c.DelayHasEnded {
		return delay.Delay{}
	}
	return c.Latency.Evidence().Delay()
}

// ToleratedDelay returns the delay of a server's requests if only a threshold above the default makes it harmless.
// Otherwise, it returns the zero value.
func (c *Container) ToleratedDelay() delay.Delay {
	added := c.HarmlessDelay()
	if !c.IsServer() || !c.Threshold.Tolerates(added) {
		return delay.Delay{}
	}
	return added
}

// MaxDelaySeconds returns the threshold that applies to the container, or 0 unless HasThreshold is true.
func (c *Container) MaxDelaySeconds() float64 {
	if !c.HasThreshold {
		return 0
	}
	return c.Threshold.Seconds()
}
