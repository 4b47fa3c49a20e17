package recorded

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

// Absent is the cell without a value.
const Absent = "-"

// Cells has some cells of a workload's row in ANSWERS.md, by the column's heading.
type Cells map[string]string

func headings() []string {
	return []string{"workload", "harm", "impact", "severity", "limit", "set to", "need", "its client saw", "does not fit", "warning", "Prometheus's limit"}
}

// CheckAnswers compares the cells that answer returns for each tape with ANSWERS.md, or writes them. The rows' keys are
// Workload.String, and dir is this package's directory.
func CheckAnswers(t *testing.T, dir string, update bool, answer func(*testing.T, *Tape) map[string]Cells) {
	files, err := filepath.Glob(filepath.Join(dir, "testdata", "*"+Suffix))
	require.NoError(t, err)
	require.NotEmpty(t, files, "the recordings are missing; run make record-answers")

	var pageLock sync.Mutex
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), Suffix)
		t.Run(name, func(t *testing.T) {
			if testing.Short() && name == HealthyTape {
				t.Skip("this tape is the longest")
			}
			t.Parallel()

			tape, err := Read(file)
			require.NoError(t, err)
			rows := answer(t, tape)

			pageLock.Lock()
			defer pageLock.Unlock()
			checkTable(t, filepath.Join(dir, "ANSWERS.md"), name, rows, update)
		})
	}
}

// checkTable keeps the columns without a new cell, because two tests share each table.
func checkTable(t *testing.T, page, tapeName string, rows map[string]Cells, update bool) {
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	stored, err := markdown.Section(string(text), tapeName)
	require.NoError(t, err)

	table := mergeCells(parseTable(stored), rows)
	if update {
		require.NoError(t, markdown.Update(page, tapeName, table))
		return
	}
	assert.Equal(t, stored, table, "If the new answers fit what the clients saw, run: make update-answers")
}

func parseTable(table string) map[string]Cells {
	var header []string
	rows := map[string]Cells{}
	for line := range strings.Lines(table) {
		texts := strings.Split(strings.TrimSuffix(strings.TrimPrefix(line, "| "), " |\n"), " | ")
		if header == nil {
			header = texts
			continue
		}

		cells := Cells{}
		for i := range min(len(header), len(texts)) {
			cells[header[i]] = texts[i]
		}
		rows[texts[0]] = cells
	}
	return rows
}

func mergeCells(stored, changed map[string]Cells) string {
	var rows [][]string
	for _, workload := range slices.Sorted(maps.Keys(changed)) {
		cells := Cells{"workload": workload}
		maps.Copy(cells, stored[workload])
		maps.Copy(cells, changed[workload])

		var row []string
		for _, heading := range headings() {
			row = append(row, cells[heading])
		}
		rows = append(rows, row)
	}
	return markdown.Table(headings(), rows)
}
