package limit

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestSharing(t *testing.T) {
	for name, c := range map[string]struct {
		all     []Sharer
		busiest string
		victims []string
	}{
		"rare bursts beside steady work": {[]Sharer{{"log", 30, 0.15}, {"app", 25, 0.8}}, "app", []string{"log"}},
		"two busy containers":            {[]Sharer{{"b", 100, 1}, {"a", 100, 1}}, "a", nil},
		"no throttling":                  {[]Sharer{{"log", 1, 0}, {"app", 100, 0}}, "app", nil},
		"no usage":                       {[]Sharer{{"app", 0, 0}}, "", nil},
	} {
		busiest, victims := Sharing(c.all)
		assert.Equal(t, c.busiest, busiest, name)
		assert.Equal(t, c.victims, victims, name)
	}
}
