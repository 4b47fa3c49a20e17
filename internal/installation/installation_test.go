package installation

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestLabels(t *testing.T) {
	assert.Equal(t, &Maximum{PerNamespace: 500}, MaximumOf(Maximum{PerNamespace: 500, Total: -1}.Labels()))
	assert.Nil(t, MaximumOf(nil))
}

func TestIsNear(t *testing.T) {
	for name, c := range map[string]struct {
		maximum Maximum
		counts  map[string]int
		want    bool
	}{
		"room everywhere":   {Maximum{500, 1000}, map[string]int{"a": 400, "b": 400}, false},
		"after an eviction": {Maximum{500, 10_000}, map[string]int{"a": 475}, true},
		"the total":         {Maximum{500, 800}, map[string]int{"a": 400, "b": 400}, true},
		"no maximum":        {Maximum{}, map[string]int{"a": 50_000}, false},
	} {
		assert.Equal(t, c.want, c.maximum.IsNear(c.counts), name)
	}
}
