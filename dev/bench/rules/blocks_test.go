package rules_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	promrules "github.com/prometheus/prometheus/rules"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/tsdb"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/tsdb/chunks"
	"github.com/prometheus/prometheus/tsdb/index"
	"github.com/stretchr/testify/require"
)

// These are the spans of Prometheus's blocks with a retention of ten days. No chunk is longer than
// headSpan.
const (
	headSpan  = 2 * hour
	blockSpan = 9 * headSpan
)

func open(b *testing.B, dir string) *tsdb.DB {
	b.Helper()
	options := tsdb.DefaultOptions()
	options.RetentionDuration, options.WALSegmentSize = 0, -1
	options.MinBlockDuration, options.MaxBlockDuration = 30*day, 30*day // The model is not written in the order of time.
	db, err := tsdb.Open(dir, slog.New(slog.DiscardHandler), nil, options, nil)
	require.NoError(b, err)
	b.Cleanup(func() { require.NoError(b, db.Close()) })
	db.DisableCompactions()
	return db
}

// original is the model, with the results of the rules.
type original struct {
	db   *tsdb.DB
	read history // the part that is copied
}

func newOriginal(b *testing.B, groups []*promrules.Group, otherReads history) original {
	b.Helper()
	read, needed := histories(groups, otherReads)
	db := open(b, b.TempDir())
	storeScrapes(b, db, needed)
	storeResults(b, db, groups, needed)
	return original{db, read}
}

// cluster returns a TSDB with copies of the model, each in its own namespace and on its own nodes.
func (o original) cluster(b *testing.B, copies int) *tsdb.DB {
	b.Helper()
	dir := b.TempDir()
	for from, until := start, start; from < end; from = until {
		switch left := end - from; {
		case left > blockSpan:
			until += blockSpan
		case left > 3*headSpan:
			until += 3 * headSpan
		default:
			until += headSpan
		}
		// A block excludes its end, so the shift by one includes the last sample.
		writeBlock(b, dir, from+1, until+1, copied(chunksOf(b, o.db, from+1, until+1, o.read), copies))
	}
	return open(b, dir)
}

type chunked struct {
	labels labels.Labels
	chunks []chunks.Meta
}

// chunksOf returns the chunks of a block.
func chunksOf(b *testing.B, db *tsdb.DB, from, until int64, read history) map[string]chunked {
	b.Helper()
	all := map[string]chunked{}
	for ; from < until; from += headSpan {
		querier, err := db.ChunkQuerier(from, from+headSpan-1)
		require.NoError(b, err)
		set := querier.Select(b.Context(), false, nil, labels.MustNewMatcher(labels.MatchNotEqual, model.MetricNameLabel, ""))
		for set.Next() {
			series := set.At().Labels()
			if from+headSpan <= read.since(series.Get(model.MetricNameLabel)) {
				continue
			}
			metas, err := storage.ExpandChunks(set.At().Iterator(nil))
			require.NoError(b, err)
			for _, m := range metas {
				m.Chunk, err = chunkenc.FromData(m.Chunk.Encoding(), bytes.Clone(m.Chunk.Bytes()))
				require.NoError(b, err)
				all[series.String()] = chunked{series, append(all[series.String()].chunks, m)}
			}
		}
		require.NoError(b, set.Err())
		require.NoError(b, querier.Close())
	}
	return all
}

// copied returns the copies of the series, in the order of a block's index.
func copied(original map[string]chunked, copies int) (all []chunked) {
	for _, s := range original {
		for i := range copies {
			series := labels.NewBuilder(s.labels)
			for _, name := range []string{"namespace", "instance", "workload"} {
				if s.labels.Has(name) {
					series.Set(name, fmt.Sprint(s.labels.Get(name), "-", i))
				}
			}
			all = append(all, chunked{series.Labels(), s.chunks})
			if !s.labels.Has("namespace") && !s.labels.Has("instance") {
				break
			}
		}
	}
	slices.SortFunc(all, func(a, b chunked) int { return labels.Compare(a.labels, b.labels) })
	return all
}

// writeBlock writes the chunks as they are, which is much faster than appending their samples.
func writeBlock(b *testing.B, dir string, from, until int64, all []chunked) {
	b.Helper()
	id := fmt.Sprintf("%026d", from)
	chunkWriter, err := chunks.NewWriter(filepath.Join(dir, id, "chunks"))
	require.NoError(b, err)
	indexWriter, err := index.NewWriter(b.Context(), filepath.Join(dir, id, "index"))
	require.NoError(b, err)
	symbols := map[string]bool{}
	for _, s := range all {
		s.labels.Range(func(l labels.Label) { symbols[l.Name], symbols[l.Value] = true, true })
	}
	for _, symbol := range slices.Sorted(maps.Keys(symbols)) {
		require.NoError(b, indexWriter.AddSymbol(symbol))
	}
	for i, s := range all {
		require.NoError(b, chunkWriter.WriteChunks(s.chunks...))
		require.NoError(b, indexWriter.AddSeries(storage.SeriesRef(i), s.labels, s.chunks...))
	}
	require.NoError(b, chunkWriter.Close())
	require.NoError(b, indexWriter.Close())
	meta := fmt.Appendf(nil, `{"ulid":%q,"minTime":%d,"maxTime":%d,"version":1,"compaction":{"level":1}}`, id, from, until)
	require.NoError(b, os.WriteFile(filepath.Join(dir, id, "meta.json"), meta, 0o600))
}
