package source

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"golang.org/x/term"
)

// showProgress keeps a status line up to date until the returned function is called. It does
// nothing unless stderr is a terminal.
func (c *Cluster) showProgress(status func(elapsed time.Duration) string) (stop func()) {
	file, ok := c.Stderr.(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) {
		return func() {}
	}
	width, _, err := term.GetSize(int(file.Fd()))
	if err != nil || width < 2 {
		width = 80
	}
	return drawProgress(file, width-1, status)
}

// drawProgress keeps overwriting one line of the given width, and erases the line at the end. It
// avoids escape sequences, because older Windows consoles print them literally.
func drawProgress(out io.Writer, width int, status func(elapsed time.Duration) string) (stop func()) {
	began := time.Now()
	done := make(chan struct{})
	var drawing sync.WaitGroup
	drawing.Go(func() {
		ticker := time.NewTicker(250 * time.Millisecond)
		defer ticker.Stop()

		last := ""
		for {
			select {
			case <-done:
				if last != "" {
					fmt.Fprintf(out, "\r%*s\r", width, "")
				}
				return
			case <-ticker.C:
				if line := status(time.Since(began)); line != last {
					fmt.Fprintf(out, "\r%-*.*s", width, width, line)
					last = line
				}
			}
		}
	})

	return func() {
		close(done)
		drawing.Wait()
	}
}
