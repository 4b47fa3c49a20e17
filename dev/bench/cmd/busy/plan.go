package main

import (
	"cmp"
	"fmt"
	"regexp"
	"time"
)

const (
	recommendedFlags = "--profile=production"
	allCallsFlags    = recommendedFlags + " --collector.syscalls"

	ordinaryLoad = "go/ordinary"

	// minLength gives the first half of a trial enough rounds, because the second half may have none.
	minLength = 2 * minRounds * roundLength
)

// variant is one way to run the exporter.
type variant struct {
	flags    string
	baseline string // the path of another commit's build of this command, if its exporter runs
	control  bool   // the programs are detached in both samples of a pair
}

// trial is one row of the results.
type trial struct {
	load    string
	variant variant
	length  time.Duration
}

// publishedTrials begins with the control, so that a run on a noisy machine ends early.
func publishedTrials() []trial {
	control := variant{flags: recommendedFlags, control: true}
	recommended := variant{flags: recommendedFlags}

	return []trial{
		{"redis/throttled", control, 2 * time.Minute},
		{ordinaryLoad, recommended, 6 * time.Minute},
		{"redis/throttled", recommended, 4 * time.Minute},
		{"nginx/throttled", recommended, 4 * time.Minute},
		{"postgresql/throttled", recommended, 6 * time.Minute},
		{"redis/persistent", recommended, time.Minute},
		{"nginx/persistent", recommended, time.Minute},
		{"postgresql/persistent", recommended, time.Minute},
		{"redis/short", recommended, time.Minute},
		{"nginx/short", recommended, time.Minute},
		{"redis/throttled", variant{flags: allCallsFlags}, 2 * time.Minute},
	}
}

// changesTrials reports whether the options ask for anything but the published trials.
func (o *options) changesTrials() bool {
	return o.loads != "" || len(o.variants) > 0 || o.length != 0 || o.baseline != ""
}

// listTrials returns the published trials, or else each selected load with each variant.
func (o *options) listTrials() ([]trial, error) {
	if !o.changesTrials() {
		return publishedTrials(), nil
	}

	selected, err := regexp.Compile(o.loads)
	if err != nil {
		return nil, fmt.Errorf("-run: %w", err)
	}
	length := cmp.Or(o.length, 6*time.Minute)
	if length < minLength {
		return nil, fmt.Errorf("-length: must be at least %s", minLength)
	}

	var trials []trial
	for _, load := range loadNames() {
		if !selected.MatchString(load) {
			continue
		}
		for _, v := range o.listVariants() {
			trials = append(trials, trial{load, v, length})
		}
	}
	if len(trials) == 0 {
		return nil, fmt.Errorf("-run: %q matches none of the loads %v", o.loads, loadNames())
	}
	return trials, nil
}

func (o *options) listVariants() []variant {
	flagSets := o.variants
	if len(flagSets) == 0 {
		flagSets = []string{recommendedFlags}
	}

	var variants []variant
	for _, flags := range flagSets {
		variants = append(variants, variant{flags: flags})
		if o.baseline != "" {
			variants = append(variants, variant{flags: flags, baseline: o.baseline})
		}
	}
	return variants
}
