package view

import (
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/sys/unix"
)

// These are control sequences of ECMA-48. enterScreen switches to xterm's alternate screen and hides
// the cursor, and leaveScreen undoes both.
const (
	home        = "\x1b[H"
	clearLine   = "\x1b[K"
	clearBelow  = "\x1b[J"
	enterScreen = "\x1b[?1049h\x1b[?25l"
	leaveScreen = "\x1b[?25h\x1b[?1049l"
)

// key is a pressed key. Its value is a character or one of the constants below.
type key rune

const (
	keyUp key = -1 - iota
	keyDown
	keyLeft
	keyRight
	keyPageUp
	keyPageDown
	keyHome
	keyEnd
)

// screen is a terminal that the top command controls.
type screen struct {
	tty              *os.File
	dumb             bool // the terminal supports no control sequences
	color            bool
	keys             <-chan key
	resized          <-chan os.Signal
	originalSettings *unix.Termios
}

// terminalOf returns the terminal behind the given writer. It returns nil unless both the writer
// and standard input are terminals.
func terminalOf(out io.Writer) *os.File {
	file, ok := out.(*os.File)
	if !ok {
		return nil
	}

	for _, f := range []*os.File{file, os.Stdin} {
		if _, err := unix.IoctlGetTermios(int(f.Fd()), unix.TCGETS); err != nil {
			return nil
		}
	}

	return file
}

// openScreen takes control of the terminal. The caller must call close, or the terminal will not
// echo typed text afterward.
func openScreen(ctx context.Context, tty *os.File) (*screen, error) {
	s := &screen{tty: tty, dumb: os.Getenv("TERM") == "dumb", color: os.Getenv("NO_COLOR") == ""} // https://no-color.org
	original, err := unix.IoctlGetTermios(int(os.Stdin.Fd()), unix.TCGETS)
	if err != nil {
		return nil, fmt.Errorf("reading the terminal settings: %w", err)
	}

	// Read keys at once and without echo; ^C still sends a signal.
	raw := *original
	raw.Lflag &^= unix.ICANON | unix.ECHO
	raw.Cc[unix.VMIN] = 1
	raw.Cc[unix.VTIME] = 0
	if err := unix.IoctlSetTermios(int(os.Stdin.Fd()), unix.TCSETS, &raw); err != nil {
		return nil, fmt.Errorf("switching the terminal to raw mode: %w", err)
	}
	s.originalSettings = original

	resized := make(chan os.Signal, 1)
	signal.Notify(resized, unix.SIGWINCH)
	s.resized = resized

	keys := make(chan key)
	s.keys = keys
	go readKeys(ctx, keys)

	if !s.dumb {
		_, err = io.WriteString(tty, enterScreen)
	}

	return s, err
}

// readKeys sends each pressed key to the channel. A read from a terminal can't be canceled, so
// readKeys may run until the process exits.
func readKeys(ctx context.Context, keys chan<- key) {
	var buf [64]byte
	for {
		n, err := os.Stdin.Read(buf[:])
		if n == 0 || err != nil {
			return
		}

		for _, k := range decodeKeys(buf[:n]) {
			select {
			case keys <- k:
			case <-ctx.Done():
				return
			}
		}
	}
}

func (s *screen) close() {
	// Errors are ignored, because there is nothing to restore if the terminal was closed.
	if !s.dumb {
		_, _ = io.WriteString(s.tty, leaveScreen)
	}
	_ = unix.IoctlSetTermios(int(os.Stdin.Fd()), unix.TCSETS, s.originalSettings)
}

// sequence matches the control sequence of any key.
var sequence = regexp.MustCompile(`^\x1b(O.|\[[0-9;]*[A-Za-z~])`)

// decodeKeys parses the bytes that a terminal sends for keys. It recognizes characters, and the
// sequences that xterm and VT220 send for cursor keys. It ignores other keys.
func decodeKeys(b []byte) []key {
	const escape = 0x1b

	sequences := map[string]key{
		"[A":  keyUp,
		"[B":  keyDown,
		"[C":  keyRight,
		"[D":  keyLeft,
		"OA":  keyUp,
		"OB":  keyDown,
		"OC":  keyRight,
		"OD":  keyLeft,
		"[5~": keyPageUp,
		"[6~": keyPageDown,
		"[H":  keyHome,
		"[F":  keyEnd,
		"OH":  keyHome,
		"OF":  keyEnd,
		"[1~": keyHome,
		"[4~": keyEnd,
	}

	var keys []key
	for rest := string(b); rest != ""; {
		if found := sequence.FindString(rest); found != "" {
			if k, ok := sequences[found[1:]]; ok { // without the leading escape
				keys = append(keys, k)
			}
			rest = rest[len(found):]
			continue
		}

		r, n := utf8.DecodeRuneInString(rest)
		rest = rest[n:]
		if r != escape {
			keys = append(keys, key(r))
		}
	}

	return keys
}

// show replaces the screen's content. On a dumb terminal it prints below the earlier output.
func (s *screen) show(v *view) error {
	// These defaults apply if the terminal does not report its size.
	columns := 80
	rows := 24
	if size, err := unix.IoctlGetWinsize(int(s.tty.Fd()), unix.TIOCGWINSZ); err == nil && size.Col > 0 && size.Row > 0 {
		columns = int(size.Col)
		rows = int(size.Row)
	}

	render := line.plainText
	if s.color && !s.dumb {
		render = line.styledText
	}

	var lines []string
	for _, l := range v.drawLines(columns, rows) {
		lines = append(lines, render(l))
	}

	frame := home + strings.Join(lines, clearLine+"\r\n") + clearLine + clearBelow
	if s.dumb {
		frame = strings.Join(lines, "\n") + "\n\n"
	}

	_, err := io.WriteString(s.tty, frame)
	return err
}

// view holds the content of the interactive screen and its scroll position.
type view struct {
	order    sorting
	ranking  *Ranking
	fetchErr error // why the ranking is outdated
	paused   bool
	topRow   int // index of the top row
	pageSize int // number of rows shown
}

// handleKey handles a key. It returns false if the key quits the program.
func (v *view) handleKey(k key) bool {
	switch k {
	case 'q', 'Q', 3, 4: // 3 and 4 are ^C and ^D
		return false
	case 'r', 'R':
		v.order.ascending = !v.order.ascending
	case '>', '.', keyRight:
		v.order.moveColumn(1)
	case '<', ',', keyLeft:
		v.order.moveColumn(-1)
	case ' ', 'p', 'P':
		v.paused = !v.paused
	case keyUp, 'k':
		v.topRow--
	case keyDown, 'j':
		v.topRow++
	case keyPageUp:
		v.topRow -= v.pageSize
	case keyPageDown:
		v.topRow += v.pageSize
	case keyHome, 'g':
		v.topRow = 0
	case keyEnd, 'G':
		v.topRow = math.MaxInt32 // drawLines limits this to the last page
	}

	return true
}

// drawLines returns the lines for a screen of the given size: the status, the rows, notes about missing data,
// and the key bindings. It also fits v.pageSize and v.topRow to the screen.
func (v *view) drawLines(width, height int) []line {
	if v.ranking == nil {
		return []line{{{"Nothing has been sampled yet.", plain}}}
	}

	rows := v.order.sortRows(v.ranking)
	head, body := layOutTable(rows, v.order, content{bars: true, optionalColumns: true}, width)

	notes := listNotes(v.ranking)
	if v.fetchErr != nil {
		notes = append([]string{"The values are stale: " + v.fetchErr.Error() + "."}, notes...)
	}
	maxNotes := height / 4
	notes = notes[:min(len(notes), maxNotes)]

	const fixedLines = 5 // lines other than rows and notes: status, caption, titles, a blank line, keys
	v.pageSize = max(1, height-fixedLines-len(notes))
	lastPageTop := len(body) - v.pageSize
	v.topRow = min(v.topRow, lastPageTop)
	v.topRow = max(v.topRow, 0)
	shown := body[v.topRow:min(len(body), v.topRow+v.pageSize)]

	caption := describeWindow(rows) + "; " + v.order.String()
	if len(shown) < len(body) {
		caption += fmt.Sprintf("; rows %d to %d", v.topRow+1, v.topRow+len(shown))
	}
	if v.paused {
		caption += "; paused"
	}

	title := fmt.Sprintf("%-*s", width, head.plainText())
	lines := []line{statusLine(v.ranking), {{caption, faint}}, {{title, inverse}}}
	lines = append(lines, shown...)
	lines = append(lines, line{})
	for _, n := range notes {
		lines = append(lines, line{{n, faint}})
	}
	lines = append(lines, keyBindingsLine())

	for i := range lines {
		lines[i] = lines[i].truncate(width)
	}

	overflow := max(0, len(lines)-height) // a tiny screen loses the top lines
	return lines[overflow:]
}

func statusLine(ranking *Ranking) line {
	summaryStyle := plain
	if Count(ranking.Containers, IsHarmed) > 0 {
		summaryStyle = alarm
	}

	return line{
		{"kernel-gossip", strong},
		{"  " + ranking.At.Format(time.TimeOnly) + "  ", plain},
		{Summarize(ranking), summaryStyle},
	}
}

func keyBindingsLine() line {
	var l line
	for _, binding := range []struct{ key, action string }{
		{"q", "quit"},
		{"← →", "sort by another column"},
		{"r", "reverse"},
		{"↑ ↓", "scroll"},
		{"space", "pause"},
	} {
		l = append(l, span{" " + binding.key + " ", inverse}, span{" " + binding.action + "  ", plain})
	}
	return l
}
