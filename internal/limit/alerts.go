package limit

// These are the thresholds of the alerts. The rules' templates, the dashboards and the programs' views all read them.
const (
	// ThrottledRatio is the share of throttled periods above which a container
	// counts as throttled. It is the threshold of kubernetes-mixin's
	// CPUThrottlingHigh.
	ThrottledRatio = NotablePercent / 100.0
	// ReportedRatio is the share of the limit below which a container's reported usage looks
	// healthy.
	ReportedRatio = HealthyUsagePercent / 100.0
	// ActivePeriods is a minimum rate of CPU periods per second. If a container runs in fewer
	// periods, its throttle ratio is not meaningful.
	ActivePeriods = 1
	// ReportedAge is the maximum age of a reported usage, in seconds. An older value does not
	// describe the last five minutes.
	ReportedAge = 120
	// StarvedRatio is the threshold for starvation, as the share of their runnable time that
	// threads wait for a CPU.
	StarvedRatio = 0.5
	// StarvedThreads is a minimum for the average number of waiting threads. Below it, starvation
	// is ignored.
	StarvedThreads = 0.1
	// WaitByRatio applies to throttled containers. Such a container also counts as starved if other
	// containers cause this share of its waiting time.
	WaitByRatio = 0.5
	// StillStarvedFactor is the ratio of recent waiting to running above which starvation continues.
	StillStarvedFactor = 0.5
	// StalledRatio is the threshold for memory stalls. A container counts as stalled if it waits
	// for memory for more than this share of the time.
	StalledRatio = 0.1
	// DirectReclaimRatio is the share of the reclaim time above which the node, and not a limit, causes the stalls.
	DirectReclaimRatio = 0.5
	// NetworkRatio is the share of failed traffic above which the failures count as harm.
	NetworkRatio = 0.05
	// NetworkEvents is a minimum rate of network failures per second. Below it, the share of failed
	// traffic is not meaningful.
	NetworkEvents = 0.05
	// MapFullRatio is the share of a BPF map's capacity above which the map counts as full.
	MapFullRatio = 0.9
	// MinScrapes is the number of scrapes in 15 minutes below which some rules lack samples.
	MinScrapes = 12
	// StaleSeconds is the age of Prometheus's last response at which the findings are stale.
	StaleSeconds = 600
	// MinKnownPeriods is the number of periods in an hour below which the hour shows no demand.
	MinKnownPeriods = 600
)
