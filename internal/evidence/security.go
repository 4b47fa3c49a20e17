package evidence

import "maps"

// Security is the evidence of a security_event finding. See event.SecurityEvent.
type Security struct {
	PeriodSeconds Number `key:"period_seconds"`
	// Counts holds the number of occurrences of each event, by name. It may include events that are
	// unknown to this release.
	Counts map[string]float64
}

// DecodeSecurity reads the values of a security_event finding.
func DecodeSecurity(values map[string]float64) Security {
	s := decodeFields[Security](values)
	s.Counts = maps.Clone(values)
	encodeFields(Security{}, s.Counts) // deletes the keys of the other fields
	return s
}
