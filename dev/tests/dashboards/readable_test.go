package dashboards_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
)

// These are the sizes of Grafana's elements in pixels, on a page that is 1400 pixels wide. They
// were measured with `make dashboards-pictures`.
const (
	gridColumn = 58.7 // including the gap
	gridRow    = 38.0
	legendRow  = 24.5
	titleChar  = 7.6
)

// unreadable returns the problems of a panel that can be detected without drawing it. `make
// dashboards-pictures` checks the drawn panels.
func unreadable(p panel, answers map[string][]play.Answer) []string {
	var faults []string
	if most := (float64(p.GridPos.W)*gridColumn - 32) / titleChar; float64(len(p.Title)) > most {
		faults = append(faults, "the title is cut")
	}
	drawn, largest := lines(answers), 0.0
	for _, line := range drawn {
		for _, at := range line.Points {
			if at[1] != nil {
				largest = max(largest, *at[1])
			}
		}
	}
	if len(drawn) == 0 && !p.mayBeEmpty() {
		faults = append(faults, "the panel is empty and does not say why")
	}
	if p.Type == "timeseries" {
		if rows := int((float64(p.GridPos.H)*gridRow-72)/legendRow) - 1; len(drawn) > rows {
			faults = append(faults, fmt.Sprintf("the legend has %d rows and room for %d", len(drawn), rows))
		}
	}
	if p.FieldConfig.Defaults.Unit == "percentunit" && p.Type != "trend" && largest > 1.005 {
		faults = append(faults, fmt.Sprintf("a ratio is %.0f%%", 100*largest))
	}
	return faults
}

func TestPanelsAreReadable(t *testing.T) {
	player := open(t, recorded(t))
	for _, d := range all(t) {
		views, err := player.Views(t.Context(), d.UID, d.file)
		require.NoError(t, err)
		for _, v := range views {
			for _, p := range d.content() {
				assert.Empty(t, unreadable(p, v.Answers[p.ID]), "%s %s", v.Name, p)
			}
		}
	}
}

func TestUnreadableFindsFaults(t *testing.T) {
	of := func(values ...float64) (out []play.Answer) {
		for _, v := range values {
			at := 0.0
			out = append(out, play.Answer{Points: [][2]*float64{{&at, &v}}})
		}
		return out
	}
	p := panel{Type: "timeseries", Title: "Throttled periods"}
	p.GridPos.W, p.GridPos.H, p.FieldConfig.Defaults.Unit = 12, 8, "percentunit"
	assert.Empty(t, unreadable(p, map[string][]play.Answer{"A": of(0.1, 1)}))
	assert.Equal(t, []string{"a ratio is 267%"}, unreadable(p, map[string][]play.Answer{"A": of(2.67)}))
	assert.Equal(t, []string{"the panel is empty and does not say why"}, unreadable(p, nil))
	assert.Len(t, unreadable(p, map[string][]play.Answer{"A": of(make([]float64, 12)...)}), 1)
	p.GridPos.W = 2
	assert.Equal(t, []string{"the title is cut"}, unreadable(p, map[string][]play.Answer{"A": of(1)}))
}
