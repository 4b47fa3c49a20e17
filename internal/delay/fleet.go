package delay

// Among many replicas, some replica always has a few delayed requests, which can be all of its slowest 1%. These
// thresholds tell such outliers from a replica that is slower than the others.
const (
	// ManyDelayedRequests in a Window are no outliers at any load.
	ManyDelayedRequests = 30
	// SeveralDelayedRequests are no outliers if they are also SlowestShare of the replica's requests.
	SeveralDelayedRequests = 10
	// SlowestShare is the share of the requests that count as the slowest.
	SlowestShare = 1.0 / slowest
)

// MayBeOutliers reports whether so few of a replica's requests were delayed that chance can explain them.
func MayBeOutliers(delayed, all float64) bool {
	return delayed < ManyDelayedRequests && delayed < max(SeveralDelayedRequests, SlowestShare*all)
}
