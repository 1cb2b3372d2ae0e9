package integration

import (
	"bytes"
	"context"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

// Replay is exactly once without a dedup window, also when the response to it is lost.
//
//test:quick
func TestReplayWithLostResponseIsExactlyOnce(t *testing.T) {
	t.Parallel()
	for _, transfer := range []apitest.Transfer{apitest.CallResponse, apitest.CallRequest} {
		t.Run(string(transfer), func(t *testing.T) {
			t.Parallel()
			ts, faults := apitest.NewFaultyServer(t, func(c *api.Config) { c.BufferDir, c.PoolSize = t.TempDir(), 2 })
			require.Equal(t, http.StatusOK, ts.Post("/api/v1/configure", `{"queue":"q","options":{"dedupWindowSeconds":0}}`).Status)
			ts.SetPaused(apitest.PushSwitch, true)
			ts.PushBuffered("q", "p", "1")
			var dropped atomic.Bool
			faults.DropNext(transfer, func() { dropped.Store(true) })
			ts.SetPaused(apitest.PushSwitch, false)
			ts.ReplaySpool()
			require.True(t, dropped.Load())
			require.Equal(t, []string{"1"}, ts.StoredByPartition("q"))
		})
	}
}

// The replay resumes at the position that the database recorded, also without deduplication. New pushes stay behind the
// old records.
func TestReplayResumesAfterARestart(t *testing.T) {
	t.Parallel()
	ts, _ := apitest.NewSpoolServer(t, t.TempDir(), func(c *api.Config) { c.BufferBatch, c.BufferEvents = 1, 3 })
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/configure", `{"queue":"q","options":{"dedupWindowSeconds":0}}`).Status)
	ts.SetPaused(apitest.PushSwitch, true)
	ts.PushBuffered("q", "p", "1", "2", "3", "4", "5")
	ts.SetPaused(apitest.PushSwitch, false)
	for range 2 {
		_, done, err := ts.DrainSpool(context.Background())
		require.NoError(t, err)
		require.False(t, done)
	}
	require.Equal(t, []string{"1", "2"}, ts.StoredByPartition("q"))
	again := ts.Restart()
	require.EqualValues(t, 5, again.Maintenance().BufferedMessages, "not yet known to be less")
	again.Drain() // so that the push does not wait for the replay
	again.PushBuffered("q", "p", "6")
	again.ReplaySpool()
	require.Equal(t, []string{"1", "2", "3", "4", "5", "6"}, again.StoredByPartition("q"))
}

// Lengths of the first line of a spool file and of the head of a record.
const preambleLen, headLen = 52, 39

// Each case corrupts a file with three buffered messages, as a crash or a disk failure would.
func TestReplayRecoversIntactRecordsOfACorruptedFile(t *testing.T) {
	t.Parallel()
	record := func(at int, text []byte) (from, to int) { // of the at-th record
		from = preambleLen
		for ; ; at-- {
			to = from + headLen + bytes.IndexByte(text[from+headLen:], '\n') + 1
			if at == 0 {
				return from, to
			}
			from = to
		}
	}
	flip := func(at, offset int) func([]byte) []byte {
		return func(text []byte) []byte {
			from, _ := record(at, text)
			text[from+offset] ^= 0x20
			return text
		}
	}
	tail := func(n int) func([]byte) []byte { // some of a fourth record
		return func(text []byte) []byte {
			from, to := record(2, text)
			return append(text, text[from:min(from+n, to)]...)
		}
	}
	const inBody, inHead = headLen + 20, 8
	writer, _ := apitest.NewSpoolServer(t, t.TempDir())
	writer.SetPaused(apitest.PushSwitch, true)
	writer.PushBuffered("q", "p", "1", "2", "3")
	path := apitest.Glob(t, writer.Config.BufferDir, "*.spool")[0]
	writer.Shutdown()
	for name, c := range map[string]struct {
		damage func([]byte) []byte
		stored []string
		kept   int
	}{
		"none":                             {func(b []byte) []byte { return b }, []string{"1", "2", "3"}, 0},
		"truncated in the header":          {tail(10), []string{"1", "2", "3"}, 0},
		"truncated in the body":            {tail(headLen + 30), []string{"1", "2", "3"}, 0},
		"truncated before the newline":     {func(b []byte) []byte { return tail(1 << 20)(b)[:len(tail(1<<20)(b))-1] }, []string{"1", "2", "3"}, 0},
		"zeros at the end":                 {func(b []byte) []byte { return append(b, make([]byte, 70_000)...) }, []string{"1", "2", "3"}, 0},
		"flipped bit in the first body":    {flip(0, inBody), []string{"2", "3"}, 1},
		"flipped bit in the middle header": {flip(1, inHead), []string{"1", "3"}, 1},
		"flipped bit in the last body":     {flip(2, inBody), []string{"1", "2"}, 1},
		"flipped bit in the last header":   {flip(2, inHead), []string{"1", "2"}, 1},
		"garbage at the end":               {func(b []byte) []byte { return append(b, strings.Repeat("Q1 ", 100)...) }, []string{"1", "2", "3"}, 1},
		"wrong preamble":                   {func(b []byte) []byte { b[0] = 'X'; return b }, nil, 1},
		"empty":                            {func([]byte) []byte { return nil }, nil, 0},
		"only zeros":                       {func(b []byte) []byte { return make([]byte, len(b)) }, nil, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			text, err := os.ReadFile(path)
			require.NoError(t, err)
			require.NoError(t, os.WriteFile(filepath.Join(dir, filepath.Base(path)), c.damage(text), 0o600))
			ts, _ := apitest.NewSpoolServer(t, dir)
			ts.ReplaySpool()
			require.Equal(t, c.stored, ts.StoredByPartition("q"))
			require.Len(t, apitest.Glob(t, dir, "failed/*"), c.kept)
			require.EqualValues(t, c.kept, ts.Maintenance().BufferStats.FailedFiles.Count)
			ts.PushOne("q", "p", "4")
		})
	}
}

// A file in the failed directory is the only copy, so no later file may replace it.
func TestCorruptedFilesOfTwoRunsAreBothKept(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "a[b") // the name must not be read as a glob pattern
	require.NoError(t, os.Mkdir(dir, 0o700))
	ts, _ := apitest.NewSpoolServer(t, dir)
	for range 2 {
		ts.SetPaused(apitest.PushSwitch, true)
		ts.PushBuffered("q", "p", "1", "2")
		found, err := os.ReadDir(dir)
		require.NoError(t, err)
		for _, entry := range found {
			if filepath.Ext(entry.Name()) == ".spool" {
				text, err := os.ReadFile(filepath.Join(dir, entry.Name()))
				require.NoError(t, err)
				text[preambleLen+headLen+20] ^= 0x20
				require.NoError(t, os.WriteFile(filepath.Join(dir, entry.Name()), text, 0o600))
			}
		}
		ts = ts.Restart()
		ts.SetPaused(apitest.PushSwitch, false)
		replayUntil(ts, func() bool { return ts.Maintenance().BufferedMessages == 0 && nextChunk(ts) == nil })
	}
	kept, err := os.ReadDir(filepath.Join(dir, "failed"))
	require.NoError(t, err)
	require.Len(t, kept, 2)
	require.Equal(t, []string{"2", "2"}, ts.StoredByPartition("q"))
	// A file error is reported separately from database errors, and replay continues once it is fixed.
	ts.SetPaused(apitest.PushSwitch, true)
	ts.PushBuffered("q", "p", "3")
	ts.SetPaused(apitest.PushSwitch, false)
	path := nextChunk(ts).Path()
	require.NoError(t, os.Rename(path, path+".away"))
	_, _, err = ts.DrainSpool(context.Background())
	require.ErrorIs(t, err, os.ErrNotExist)
	require.NoError(t, os.Rename(path+".away", path))
	replayUntil(ts, func() bool { return len(ts.StoredByPartition("q")) == 3 })
}

// A record that the database rejects permanently is kept and counted as failed. The other records are stored in order.
func TestRejectedRecordMovesToTheFailedDirectory(t *testing.T) {
	t.Parallel()
	log := &apitest.LogBuffer{}
	ts := apitest.NewLoggingServer(t, log, slog.LevelInfo, func(c *api.Config) { c.BufferDir = t.TempDir() })
	ts.Exec(`ALTER TABLE queen.queues ADD CONSTRAINT never CHECK (name <> 'never')`)
	ts.SetPaused(apitest.PushSwitch, true)
	ts.PushBuffered("q", "p", "1")
	results := ts.Push(`{"items":[{"queue":"never","payload":{"s": "plain"},"transactionId":"a","headers":{"h":"v"}},{"queue":"never","payload":8}]}`)
	require.Equal(t, "buffered", results[0].Status)
	ts.PushBuffered("q", "p", "2")
	ts.SetPaused(apitest.PushSwitch, false)
	ts.ReplaySpool()
	require.Equal(t, []string{"1", "2"}, ts.StoredByPartition("q"))
	stats := ts.Maintenance().BufferStats
	require.EqualValues(t, 2, stats.FailedCount)
	require.EqualValues(t, 1, stats.FailedFiles.Count)
	require.Positive(t, stats.FailedFiles.TotalBytes)
	text, err := os.ReadFile(apitest.Glob(t, ts.Config.BufferDir, "failed/*")[0])
	require.NoError(t, err)
	require.Contains(t, string(text), `"code":"23514"`)
	require.Contains(t, string(text), `"payload":"{\"s\": \"plain\"}"`)
	require.Contains(t, string(text), `"transactionId":"a","headers":"{\"h\":\"v\"}"`)
	require.Contains(t, log.String(), "moved to the failed directory")
	require.NotContains(t, log.String(), "plain")
	require.EqualValues(t, 2, ts.Restart().Maintenance().BufferStats.FailedCount, "counted after a restart, too")
}
