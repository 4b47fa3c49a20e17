package browser

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The same picture must produce the same file, even if many colors are equally frequent.
func TestSmallerIsReproducible(t *testing.T) {
	img := image.NewRGBA(image.Rect(0, 0, 32, 32))
	for x := range 32 {
		for y := range 32 {
			img.Set(x, y, color.RGBA{uint8(8 * x), uint8(8 * y), 128, 255})
		}
	}
	var raw bytes.Buffer
	require.NoError(t, png.Encode(&raw, img))
	first, err := Smaller(raw.Bytes())
	require.NoError(t, err)
	second, err := Smaller(raw.Bytes())
	require.NoError(t, err)
	assert.True(t, bytes.Equal(first, second))
}
