// Package browser starts Debian's chromium, headless, for tests and pictures.
package browser

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"os/exec"
	"slices"

	"github.com/chromedp/chromedp"
)

// Start starts a browser and returns the context of an open page. Call the returned function to
// close the browser.
func Start(ctx context.Context) (page context.Context, stop func(), err error) {
	path, err := exec.LookPath("chromium")
	if err != nil {
		return nil, nil, fmt.Errorf("%w: install Debian's package chromium", err)
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(path), chromedp.NoSandbox, // The sandbox does not work as root, and CI runs as root. All pages are our own.
		chromedp.DisableGPU, chromedp.Flag("disable-dev-shm-usage", true),
		// The browser starts faster with fewer processes. Crash reports are off because a busy
		// machine could trigger them.
		chromedp.Flag("no-zygote", true), chromedp.Flag("in-process-gpu", true), chromedp.Flag("disable-breakpad", true), chromedp.Flag("disable-crash-reporter", true))
	ctx, stopAllocator := chromedp.NewExecAllocator(ctx, options...)
	page, stopPage := chromedp.NewContext(ctx)
	return page, func() { stopPage(); stopAllocator() }, nil
}

// near reports whether two colors look nearly the same.
func near(a, b color.RGBA) bool {
	const step = 10
	apart := func(x, y uint8) bool { return max(x, y)-min(x, y) > step }
	return !apart(a.R, b.R) && !apart(a.G, b.G) && !apart(a.B, b.B)
}

// Smaller reduces a PNG to 256 colors. It keeps the most frequent colors that differ visibly, and
// replaces every other color with the nearest one.
func Smaller(raw []byte) ([]byte, error) {
	img, err := png.Decode(bytes.NewReader(raw))
	if err != nil {
		return nil, err
	}
	count := map[color.RGBA]int{}
	box := img.Bounds()
	for y := box.Min.Y; y < box.Max.Y; y++ {
		for x := box.Min.X; x < box.Max.X; x++ {
			count[color.RGBAModel.Convert(img.At(x, y)).(color.RGBA)]++
		}
	}
	colours := slices.SortedFunc(maps.Keys(count), func(a, b color.RGBA) int {
		return cmp.Or(cmp.Compare(count[b], count[a]), bytes.Compare([]byte{a.R, a.G, a.B, a.A}, []byte{b.R, b.G, b.B, b.A}))
	})
	var palette color.Palette
	var similar []color.RGBA // Colors close to a palette color come last, so that a thin line keeps its rare color.
	for _, c := range colours {
		if len(palette) > 0 && near(c, palette.Convert(c).(color.RGBA)) {
			similar = append(similar, c)
		} else if len(palette) < 256 {
			palette = append(palette, c)
		}
	}
	for _, c := range similar[:min(256-len(palette), len(similar))] {
		palette = append(palette, c)
	}
	out := image.NewPaletted(box, palette)
	draw.Draw(out, box, img, box.Min, draw.Src)
	var b bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.BestCompression}
	if err := encoder.Encode(&b, out); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}
