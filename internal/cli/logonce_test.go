package cli

import (
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestOnlyRepeatedFailuresAreLowered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		log := LogOncePerCause(slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelDebug})))

		for _, step := range []struct {
			name    string
			after   time.Duration
			message string
			err     error
			level   string
		}{
			{"first", 0, "Failed to read", fmt.Errorf("pod a: %w", io.EOF), "WARN"},
			{"another object", 0, "Failed to read", fmt.Errorf("pod b: %w", io.EOF), "DEBUG"},
			{"another cause", 0, "Failed to read", os.ErrPermission, "WARN"},
			{"another effect", 0, "Failed to write", io.EOF, "WARN"},
			{"no error", 0, "Killed", nil, "WARN"},
			{"no error again", 0, "Killed", nil, "WARN"},
			{"within the interval", interval - time.Second, "Failed to read", io.EOF, "DEBUG"},
			{"after the interval", time.Second, "Failed to read", io.EOF, "WARN"},
		} {
			time.Sleep(step.after)
			out.Reset()
			log.With("step", step.name).Warn(step.message, "err", step.err)

			assert.Contains(t, out.String(), "level="+step.level)
		}
	})
}
