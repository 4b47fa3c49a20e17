package replicas_test

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
)

// This file is the oracle. It sees only the model's history and what kubectl gossip prints.

// lag is how long an answer may trail a change, because of averages and periodic checks.
const lag = 10 * time.Minute

// answer has the text of show, and the fields of -o json. It is empty if there is no finding.
type answer struct {
	text string

	Impact struct {
		Type         string
		DelaySeconds float64
		LastSeen     time.Time
	}
	SetCPULimitTo resource.Quantity
	CPULimitCores float64
	measurements
	PeakReplica  measurements
	WorstReplica struct{ Replicas, AffectedReplicas int }
	Changes      []struct {
		FromCores, LimitCores                float64
		BeforePercentage, MeasuredPercentage float64
		Before, After                        struct{ SlowestRequestsSeconds, CPUUsageCores float64 }
	}
}

type measurements struct{ CPUUsageCores, ThrottlePercentage float64 }

func (a answer) String() string  { return "show: " + a.text }
func (a answer) showsHarm() bool { return a.Impact.Type == "DelayedRequests" }
func (a answer) saysEnough() bool {
	return strings.HasPrefix(a.text, "The CPU limit of container app is enough")
}

// truth is what has happened to a workload.
type truth struct {
	scenes []scene
	now    time.Time
	warns  bool // whether KernelGossipCPULimitHarmful fires
}

func (t truth) String() string {
	var lines []string
	for _, s := range t.scenes {
		lines = append(lines, s.String())
	}
	return strings.Join(lines, "\n")
}

func (t truth) present() scene { return t.scenes[len(t.scenes)-1] }

func (t truth) isSettled() bool { return t.now.Sub(t.present().start) > lag }

func (t truth) within(d time.Duration) []scene {
	return slices.DeleteFunc(slices.Clone(t.scenes), func(s scene) bool { return t.now.Sub(s.end()) > d })
}

// stillCounts reports whether any replica still has a limit as low as the limit that did harm.
func (t truth) stillCounts(harmed state) bool { return t.present().limits()[0] <= harmed.limit }

// unfixedDelay returns the worst recent delay that still counts. A replica that was not the worst of its time
// counts while its own limit is the same. If that replica was scaled away, the template's limit counts.
func (t truth) unfixedDelay(d time.Duration) (seconds float64) {
	recent := t.within(d)
	for age, s := range recent {
		if t.stillCounts(s.worst()) {
			seconds = max(seconds, s.worst().delaySeconds())
		}

		for i, r := range s.replicas {
			changesLimit := func(later scene) bool {
				if i < len(later.replicas) {
					return later.replicas[i].limit != r.limit
				}
				return later.templateLimit != r.limit || !slices.Equal(later.limits(), []float64{r.limit})
			}
			if !slices.ContainsFunc(recent[age:], changesLimit) {
				seconds = max(seconds, r.delaySeconds())
			}
		}
	}
	return seconds
}

// splitAtChange returns the truth just before the lowest limit last changed, and the scenes since then.
func (t truth) splitAtChange() (before truth, since []scene) {
	first := len(t.scenes) - 1
	for first > 0 && t.scenes[first-1].limits()[0] == t.present().limits()[0] {
		first--
	}
	return truth{scenes: t.scenes[:first], now: t.scenes[first].start}, t.scenes[first:]
}

// followsFix reports whether all replicas got a new limit in this scene, after recent harm at one old limit.
func (t truth) followsFix() bool {
	before, since := t.splitAtChange()
	isComplete := slices.Equal(t.present().limits(), []float64{t.present().templateLimit})
	return len(since) == 1 && isComplete && before.unfixedDelay(surelyRemembered) > 0 && len(before.present().limits()) == 1
}

func highestNeed(scenes []scene) (cores float64) {
	for _, s := range scenes {
		for _, r := range s.replicas {
			cores = max(cores, r.need)
		}
	}
	return cores
}

// A finding remembers its harm for about a day.
const (
	surelyRemembered = day - 90*time.Minute
	surelyForgotten  = day + 90*time.Minute
)

type rule struct {
	name    string
	applies func(truth, answer) bool
	check   func(truth, answer) error
}

var rulesAtAnyTime = []rule{
	{
		"show agrees with a firing warning",
		func(t truth, _ answer) bool { return t.warns && t.isSettled() && t.unfixedDelay(30*time.Minute) > 0 },
		func(_ truth, a answer) error { return expect(a.showsHarm(), "the answer shows no harm") },
	},
	{
		"enough needs proof",
		func(t truth, a answer) bool { return a.saysEnough() && t.isSettled() },
		checkProof,
	},
	{
		"a capped load proves nothing",
		func(t truth, a answer) bool { return a.saysEnough() && t.isSettled() },
		checkProofAfterSaturation,
	},
}

var rulesAfterAScene = []rule{
	{
		"the worst replica speaks",
		func(t truth, _ answer) bool { return t.present().worst().isHarmed() },
		checkRow,
	},
	{
		"the recommended limit covers the last day",
		func(t truth, a answer) bool {
			return t.present().worst().isHarmed() || a.showsHarm() || !a.SetCPULimitTo.IsZero()
		},
		checkRecommendation,
	},
	{
		"current values are current",
		func(t truth, a answer) bool { return !t.present().worst().isHarmed() && a.showsHarm() },
		checkCurrentValues,
	},
	{
		"harm is remembered",
		func(t truth, _ answer) bool {
			return !t.present().worst().isHarmed() && t.unfixedDelay(surelyRemembered) > 0
		},
		func(t truth, a answer) error {
			want := t.unfixedDelay(surelyRemembered)
			return expect(a.showsHarm() && a.Impact.DelaySeconds >= (1-tolerance)*want, "the last day had a delay of %.3f s", want)
		},
	},
	{
		"remembered harm is real",
		func(t truth, a answer) bool { return !t.present().worst().isHarmed() && a.showsHarm() },
		checkPastHarm,
	},
	{
		"a result compares the worst replicas",
		func(t truth, _ answer) bool { return t.followsFix() },
		checkResult,
	},
	{
		"a proven limit is called enough",
		func(t truth, _ answer) bool {
			worst := t.present().worst()
			return t.followsFix() && t.present().isMeasured() && worst.need >= highestNeed(t.scenes) && worst.limit > 1.3*worst.need
		},
		func(_ truth, a answer) error { return expect(a.saysEnough(), "the limit has passed the highest load") },
	},
}

func checkRow(t truth, a answer) error {
	now := t.present()
	worst := now.worst()

	return errors.Join(
		expect(a.showsHarm() && a.Impact.LastSeen.IsZero(), "the harm continues"),
		compareReplica(worst, a.Impact.DelaySeconds, a.measurements),
		expect(a.CPULimitCores == worst.limit, "the limit is shown as %g", a.CPULimitCores),
		expect(a.WorstReplica.AffectedReplicas == len(now.harmed()) && a.WorstReplica.Replicas == len(now.replicas),
			"the counts are %+v", a.WorstReplica),
	)
}

func compareReplica(r state, delaySeconds float64, shown measurements) error {
	return errors.Join(
		compare("the delay", delaySeconds, r.delaySeconds()),
		compare("the usage", shown.CPUUsageCores, r.usage()),
		compare("the throttling", shown.ThrottlePercentage, 100*r.throttledShare()),
	)
}

func checkRecommendation(t truth, a answer) error {
	var need float64
	for _, s := range t.within(surelyRemembered) {
		for _, r := range s.harmed() {
			need = max(need, r.visibleNeed())
		}
	}

	const roundingError = 1e-9
	return expect(a.SetCPULimitTo.AsApproximateFloat64() >= need-roundingError, "a harmed replica needed %.2f", need)
}

// checkCurrentValues applies after a peak. Only Prometheus has current values then, which are averages of an hour.
func checkCurrentValues(t truth, a answer) error {
	var highest measurements
	for _, s := range t.within(time.Hour) {
		for _, r := range s.replicas {
			highest.CPUUsageCores = max(highest.CPUUsageCores, r.usage())
			highest.ThrottlePercentage = max(highest.ThrottlePercentage, 100*r.throttledShare())
		}
	}

	return errors.Join(
		expect(slices.Contains(t.present().limits(), a.CPULimitCores), "the limit is shown as %g", a.CPULimitCores),
		expect(a.ThrottlePercentage <= (1+tolerance)*highest.ThrottlePercentage, "the throttling is shown as %.0f%%", a.ThrottlePercentage),
		expect(a.CPUUsageCores <= (1+tolerance)*highest.CPUUsageCores, "the usage is shown as %.3f", a.CPUUsageCores),
	)
}

// checkPastHarm looks for a replica that had the peak's values at the stated time, at a limit that still counts.
func checkPastHarm(t truth, a answer) error {
	at := a.Impact.LastSeen
	for _, s := range t.within(surelyForgotten) {
		if at.Before(s.start) || at.After(s.end().Add(lag)) {
			continue
		}
		for _, r := range s.harmed() {
			// While a peak leaves the last day, only the end of its average delay remains in Prometheus.
			isFading := t.now.Sub(at) > day-time.Hour && a.Impact.DelaySeconds <= (1+tolerance)*r.delaySeconds()
			if t.stillCounts(r) && (isFading || compareReplica(r, a.Impact.DelaySeconds, a.PeakReplica) == nil) {
				return nil
			}
		}
	}

	return fmt.Errorf("at %s, no replica had +%.3f s with a usage of %.3f and %.0f%% of periods throttled",
		at.Format(clock), a.Impact.DelaySeconds, a.PeakReplica.CPUUsageCores, a.PeakReplica.ThrottlePercentage)
}

func checkProof(t truth, a answer) error {
	before, since := t.splitAtChange()

	// If several peaks did harm, the mildest one is the least that the new limit must have passed.
	harmfulNeed := math.Inf(1)
	for _, s := range before.scenes {
		if s.worst().isHarmed() {
			harmfulNeed = min(harmfulNeed, s.worst().need)
		}
	}
	harmedSince := slices.ContainsFunc(since, func(s scene) bool { return s.worst().isHarmed() })

	return errors.Join(
		compare("the lowest limit", a.CPULimitCores, t.present().limits()[0]),
		expect(t.present().isMeasured(), "a replica was not measured"),
		expect(!harmedSince, "a replica was harmed after the change"),
		expect(1.5*highestNeed(since) >= harmfulNeed, "the load has not been comparable to any harmful load"),
	)
}

// checkProofAfterSaturation requires a load that no saturated limit of the day before the change could carry.
func checkProofAfterSaturation(t truth, _ answer) error {
	before, since := t.splitAtChange()

	var usage, saturatedLimit float64
	for _, s := range since {
		usage = max(usage, s.worst().usage())
	}
	for _, s := range before.within(surelyRemembered) {
		if s.worst().isSaturated() {
			saturatedLimit = max(saturatedLimit, s.worst().limit)
		}
	}

	return expect(usage > saturatedLimit, "a usage of %.2f fits into the saturated limit of %g", usage, saturatedLimit)
}

func checkResult(t truth, a answer) error {
	if len(a.Changes) == 0 {
		return errors.New("the change is missing")
	}
	c := a.Changes[len(a.Changes)-1]
	before, _ := t.splitAtChange()
	after := t.present().worst()

	hasEarlierValues := func(s scene) bool {
		return slices.ContainsFunc(s.harmed(), func(r state) bool {
			return isNear(c.Before.SlowestRequestsSeconds, baseSeconds+r.delaySeconds()) &&
				isNear(c.Before.CPUUsageCores, r.usage()) && isNear(c.BeforePercentage, 100*r.throttledShare())
		})
	}

	return errors.Join(
		compare("the old limit", c.FromCores, before.present().limits()[0]),
		compare("the new limit", c.LimitCores, after.limit),
		expect(slices.ContainsFunc(before.within(surelyForgotten), hasEarlierValues), "no harmed replica had the earlier values"),
		compare("the later throttling", c.MeasuredPercentage, 100*after.throttledShare()),
		compare("the later usage", c.After.CPUUsageCores, after.usage()),
		compare("the later latency", c.After.SlowestRequestsSeconds, baseSeconds+after.delaySeconds()),
	)
}

// tolerance allows for rounding, and for the edges of averages.
const tolerance = 0.15

func isNear(got, want float64) bool { return math.Abs(got-want) <= tolerance*want }

func compare(what string, got, want float64) error {
	return expect(isNear(got, want), "%s is shown as %.3f, but is %.3f", what, got, want)
}

func expect(holds bool, otherwise string, values ...any) error {
	if holds {
		return nil
	}
	return fmt.Errorf(otherwise, values...)
}
