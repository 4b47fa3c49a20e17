package evidence

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestMissingValuesAreUnknown(t *testing.T) {
	r := DecodeRestart(map[string]float64{"stopped_percent": 0, "probe_killed": 0, "out_of_memory": 1})
	assert.Equal(t, []Truth{No, Yes, Unknown}, []Truth{r.Probe.Killed, r.OutOfMemory, r.SandboxChanged})
	assert.Equal(t, No, r.Failing.ThrottledPercent.AtLeast(50))
	assert.Equal(t, Unknown, r.Failing.CPUWaitPercent.AtLeast(50))
	assert.False(t, r.ExitCode.Is(0))
}

func TestUpdateKeepsOtherValuesWhileThereIsRoom(t *testing.T) {
	stored := map[string]float64{"exit_code": 1, "signal": 9, "custom": 7}
	r := DecodeRestart(stored)
	r.Signal, r.Probe.Killed = Number{}, No
	assert.Equal(t, map[string]float64{"exit_code": 1, "probe_killed": 0, "custom": 7}, r.Update(stored))
	assert.Len(t, stored, 3, "the argument is not changed")

	for i := range event.MaxValues {
		stored[fmt.Sprint("custom_", i)] = 1
	}
	updated := r.Update(stored)
	assert.Len(t, updated, event.MaxValues)
	assert.Equal(t, r, DecodeRestart(updated))
}

// The structs in package event and in this package must use the same keys, which the compiler can't
// check.
func TestEveryNumberOfARestartIsDecoded(t *testing.T) {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[event.ContainerRestart]()) {
		if f.Type == reflect.TypeFor[*float64]() || f.Type == reflect.TypeFor[*uint64]() {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			assert.NotZero(t, DecodeRestart(map[string]float64{name: 1}), name)
		}
	}
}

func TestCPUWaitIsRelativeToTheTimeThatAContainerRan(t *testing.T) {
	values := map[string]float64{"covered_seconds": 300, "runqueue_wait_seconds": 24}
	assert.Equal(t, Measured(0.08), DecodeWindow(values).CPUWaitPerSecond(), "a user's own finding")
	values["running_seconds"] = 30
	assert.Equal(t, Measured(0.8), DecodeWindow(values).CPUWaitPerSecond())
	assert.Equal(t, values, DecodeWindow(values).Values())
}
