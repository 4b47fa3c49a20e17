// Package terminal runs a program in a Linux pseudoterminal (pty(7)), which a test can resize and
// type into.
package terminal

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"

	"github.com/creack/pty"
	"golang.org/x/sys/unix"
)

// Terminal is a pseudoterminal with a program running in it.
type Terminal struct {
	cmd    *exec.Cmd
	master *os.File
	read   chan struct{} // closed when the program's side of the terminal is closed

	mu  sync.Mutex
	out strings.Builder
}

// Start runs cmd in a terminal of the given size. Call Wait to wait for the program to exit.
func Start(cmd *exec.Cmd, columns, rows uint16) (*Terminal, error) {
	master, err := pty.StartWithSize(cmd, &pty.Winsize{Cols: columns, Rows: rows})
	if err != nil {
		return nil, fmt.Errorf("starting in a terminal: %w", err)
	}
	t := &Terminal{cmd: cmd, master: master, read: make(chan struct{})}
	go t.listen()
	return t, nil
}

func (t *Terminal) listen() {
	defer close(t.read)
	buf := make([]byte, 32<<10)
	for {
		n, err := t.master.Read(buf)
		t.mu.Lock()
		t.out.Write(buf[:n])
		t.mu.Unlock()
		if err != nil {
			return // EIO means that the program's side is closed.
		}
	}
}

// Resize changes the terminal's size, which sends SIGWINCH to the program.
func (t *Terminal) Resize(columns, rows uint16) error {
	return pty.Setsize(t.master, &pty.Winsize{Cols: columns, Rows: rows})
}

// Press sends keys as a terminal does.
func (t *Terminal) Press(keys string) error {
	_, err := t.master.WriteString(keys)
	return err
}

// Output returns everything that the program has written.
func (t *Terminal) Output() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.out.String()
}

// Screen returns the last complete frame. A frame begins when the program moves the cursor to the
// top left corner (CUP in ECMA-48), and ends when the program erases the rest of the screen.
func (t *Terminal) Screen() string {
	frames := strings.Split(t.Output(), "\x1b[H")
	for i := len(frames) - 1; i > 0; i-- {
		if drawn, _, whole := strings.Cut(frames[i], "\x1b[J"); whole {
			return drawn
		}
	}
	return ""
}

// Echoes reports whether the terminal echoes input and buffers whole lines. It does both unless a
// program has put it into raw mode.
func (t *Terminal) Echoes() (bool, error) {
	settings, err := unix.IoctlGetTermios(int(t.master.Fd()), unix.TCGETS)
	if err != nil {
		return false, fmt.Errorf("reading the terminal's settings: %w", err)
	}
	const usual = unix.ECHO | unix.ICANON
	return settings.Lflag&usual == usual, nil
}

// Wait waits for the program to exit. It kills the program if ctx ends first.
func (t *Terminal) Wait(ctx context.Context) error {
	awaited := context.AfterFunc(ctx, func() { _ = t.cmd.Process.Kill() })
	err := t.cmd.Wait()
	if !awaited() {
		err = errors.Join(ctx.Err(), err)
	}
	<-t.read
	return err
}

// Close closes the terminal. The program gets SIGHUP.
func (t *Terminal) Close() error { return t.master.Close() }
