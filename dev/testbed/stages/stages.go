// Package stages prints the progress of a long run, and records the duration of each stage.
package stages

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
)

// Stage is a part of a run and how long it took.
type Stage struct {
	Name string
	Took time.Duration
}

// Log writes progress lines, each with the seconds since the run began. It records stages in the
// order in which they began. Stages may overlap.
type Log struct {
	began time.Time
	w     io.Writer

	mu     sync.Mutex
	stages []*Stage
}

// New returns a Log for a run that began at the given time.
func New(w io.Writer, began time.Time) *Log { return &Log{began: began, w: w} }

// Say writes a line.
func (l *Log) Say(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, _ = fmt.Fprintf(l.w, "%7.1fs %s\n", time.Since(l.began).Seconds(), fmt.Sprintf(format, args...))
}

// Begin logs the start of a stage, and returns a function that ends the stage. If a stage never
// ends, for example after a failure, [Log.Stages] omits it.
func (l *Log) Begin(name string) (end func()) {
	l.Say("%s", name)
	s, began := &Stage{Name: name}, time.Now()
	l.mu.Lock()
	l.stages = append(l.stages, s)
	l.mu.Unlock()
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		s.Took = max(time.Since(began), 1)
	}
}

// Text writes all stages for a terminal, including those that have not ended.
func (l *Log) Text(w io.Writer) error {
	l.mu.Lock()
	var b strings.Builder
	for _, s := range l.stages {
		if s.Took == 0 {
			fmt.Fprintf(&b, "    -     %s: not ended\n", s.Name)
			continue
		}
		fmt.Fprintf(&b, "%7.1fs  %s\n", s.Took.Seconds(), s.Name)
	}
	l.mu.Unlock()
	fmt.Fprintf(&b, "%7.1fs  all\n", time.Since(l.began).Seconds())
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("printing the stages: %w", err)
	}
	return nil
}
