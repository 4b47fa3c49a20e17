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

	"github.com/kernel-gossip/kernel-gossip/operator/markdown"
)

// Absent is the cell without a value.
const Absent = "-"

// Cells has some cells of a workload's row in ANSWERS.md, by the column's heading.
type Cells map[string]string

func headings() []string {
	return []string{"workload", "harm", "impact", "severity", "limit", "set to", "need", "its client saw", "does not fit", "warning", "Prometheus's limit"}
}

// pageLock guards ANSWERS.md, because the tapes are replayed in parallel.
var pageLock sync.Mutex

// CheckAnswers compares cells with a tape's table in dir/ANSWERS.md, or writes them. The rows' keys are Workload.String.
// Two tests share each table, so the columns without a new cell stay as they are.
func CheckAnswers(t *testing.T, dir, tapeName string, rows map[string]Cells, update bool) {
	pageLock.Lock()
	defer pageLock.Unlock()

	page := filepath.Join(dir, "ANSWERS.md")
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
