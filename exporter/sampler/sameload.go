package sampler

// This file finds the reported CPU usage that may stand beside a container's throttle ratio. A report covers
// about 15 seconds, and the ratio covers a minute, so a report can come from a pause or from before the load began.

// ReportedCores returns the preferred source's latest report if it includes the load of the throttling's window.
// Otherwise it returns an earlier report that does, or nil. The earlier report may be nil.
func ReportedCores(c *Container, earlier *float64) *float64 {
	if len(c.Reported) == 0 {
		return nil
	}

	for _, cores := range []*float64{&c.Reported[0].Cores, earlier} {
		if cores != nil && !missesLoad(*cores, c.Throttling) {
			return cores
		}
	}
	return nil
}

func missesLoad(reportedCores float64, t *Throttling) bool {
	return t != nil && reportedCores*t.Window.Seconds() < t.Used.Seconds()/2
}
