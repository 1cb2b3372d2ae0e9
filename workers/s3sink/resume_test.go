package s3sink

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
)

// archiveWindows archives the messages 1 to n of queue q, one per window.
func (f *fixture) archiveWindows(n int) {
	for i := range n {
		f.push("q", time.Duration(i)*time.Hour, fmt.Sprint(i+1))
		_, err := f.step(f.sink(), "q")
		require.NoError(f.t, err)
	}
}

// watchedTarget calls after when it has stored a batch with messages.
type watchedTarget struct {
	Target
	after func(db.RestoreParams) error
}

func (w watchedTarget) Restore(ctx context.Context, batch db.RestoreParams) (int64, error) {
	position, err := w.Target.Restore(ctx, batch)
	if err == nil && len(batch.Payloads) > 0 {
		err = w.after(batch)
	}
	return position, err
}

func TestRestoreInPlaceSkipsItsOwnMessages(t *testing.T) {
	f := setup(t)
	f.archiveWindows(3)
	f.exec(`SELECT queen.delete_queue_v1('q'); SELECT queen.log_reclaim_step_v1() FROM generate_series(1, 3)`)
	options := RestoreOptions{Queue: "q", To: "q"}
	_, err := f.archive().Restore(t.Context(), watchedTarget{db.New(f.db.Pool), func(db.RestoreParams) error { return errInjected }}, options)
	require.ErrorIs(t, err, errInjected)
	f.backdate(5 * time.Hour)
	f.drain(f.sink(), "q")
	require.Equal(t, "1 2 3 1", payloads(f.archived("q")))
	for range 2 {
		result, err := f.restore(options)
		require.NoError(t, err)
		require.Equal(t, past.Add(3*time.Hour), *result.End)
		require.Equal(t, "1 2 3", payloads(f.stored("q")))
	}
}

func TestRepeatedRestoreIntoAnotherDatabaseAddsNewWindows(t *testing.T) {
	f := setup(t)
	other := &fixture{f.Destination, t, dbtest.New(t)}
	f.push("q", 0, "1")
	f.push("q", time.Hour, "2")
	for _, want := range []string{"1", "1 2"} {
		_, err := f.step(f.sink(), "q")
		require.NoError(t, err)
		_, err = other.restore(RestoreOptions{Queue: "q", To: "q"})
		require.NoError(t, err)
		require.Equal(t, want, payloads(other.stored("q")))
	}
}

func TestRepairedWindowIsNotRestoredOutOfOrder(t *testing.T) {
	f := setup(t)
	f.archiveWindows(3)
	name := f.files("q")[1]
	data := f.read(name)
	require.NoError(t, os.Remove(name))
	_, err := f.restore(RestoreOptions{Queue: "q", To: "copy", AllowGaps: true})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(name, data, 0o600))
	for allowGaps, want := range map[bool]error{false: ErrIncomplete, true: nil} {
		result, err := f.restore(RestoreOptions{Queue: "q", To: "copy", AllowGaps: allowGaps})
		require.Equal(t, "1 3", payloads(f.stored("copy")))
		require.Equal(t, want, err)
		require.Equal(t, "skipped", result.Problems[0].Kind)
	}
}

func TestTargetDeletedBetweenWindowsFailsTheRestore(t *testing.T) {
	f := setup(t)
	f.archiveWindows(3)
	options := RestoreOptions{Queue: "q", To: "copy"}
	_, err := f.archive().Restore(t.Context(), watchedTarget{db.New(f.db.Pool), func(batch db.RestoreParams) error {
		if batch.Payloads[0] == "1" {
			f.exec(`SELECT queen.delete_queue_v1('copy'); SELECT queen.log_reclaim_step_v1() FROM generate_series(1, 3)`)
		}
		return nil
	}}, options)
	require.ErrorContains(t, err, "was deleted or rolled back")
	_, err = f.restore(options)
	require.ErrorIs(t, err, ErrIncomplete)
	require.Equal(t, "2", payloads(f.stored("copy")))
}

func TestReplacedFolderStopsTheQueue(t *testing.T) {
	f := setup(t)
	f.Dir = t.TempDir()
	f.Env = map[string]string{"REGENT_SINK_DIR": f.Dir}
	for _, queue := range []string{"idle", "uploading"} {
		f.push(queue, 0, "1")
		f.push(queue, time.Hour, "2")
		_, err := f.step(f.sink(), queue)
		require.NoError(t, err)
		if queue == "uploading" {
			f.leaveIntent(queue)
		}
		_, err = f.step(f.sink("REGENT_SINK_DIR="+t.TempDir()), queue)
		require.ErrorIs(t, err, errConflict)
		require.ErrorContains(t, err, "REGENT_SINK_DIR")
		f.drain(f.sink(), queue)
		require.Equal(t, "1 2", payloads(f.archived(queue)))
	}
}

// empty makes retention delete all messages of a queue.
func (f *fixture) empty(queue string) {
	f.backdate(10 * time.Hour)
	f.exec(`SELECT queen.configure_queue_v1($1, '{"retentionEnabled": true, "retentionSeconds": 1, "retentionSinkHoldMaxSeconds": 60}')`, queue)
	f.retain(queue)
	require.Empty(f.t, f.stored(queue))
}

func TestRestartRestoresAgain(t *testing.T) {
	f := setup(t)
	f.archiveWindows(3)
	check := func(o RestoreOptions, restored int, emptied bool, want string) {
		t.Helper()
		o.Queue, o.To = "q", "copy"
		result, err := f.restore(o)
		require.NoError(t, err)
		require.Equal(t, []any{int64(restored), emptied, want}, []any{result.Restored, result.Emptied, payloads(f.stored("copy"))})
	}
	check(RestoreOptions{}, 3, false, "1 2 3")
	check(RestoreOptions{}, 0, false, "1 2 3")
	f.empty("copy")
	check(RestoreOptions{Restart: true, DryRun: true}, 3, false, "")
	check(RestoreOptions{Append: true}, 0, true, "")

	restart := RestoreOptions{Queue: "q", To: "copy", Restart: true}
	_, err := f.archive().Restore(t.Context(), watchedTarget{db.New(f.db.Pool), func(db.RestoreParams) error { return errInjected }}, restart)
	require.ErrorIs(t, err, errInjected)
	_, err = f.restore(restart)
	require.ErrorContains(t, err, "is not empty")
	check(RestoreOptions{}, 2, false, "1 2 3")
	check(RestoreOptions{Restart: true, Append: true}, 3, false, "1 2 3 1 2 3")
	check(RestoreOptions{}, 0, false, "1 2 3 1 2 3")
}

func TestRestartInPlaceSkipsTheCopiesOfEarlierRuns(t *testing.T) {
	f := setup(t)
	f.archiveWindows(2)
	f.empty("q")
	for range 2 {
		_, err := f.restore(RestoreOptions{Queue: "q", To: "q", Restart: true})
		require.NoError(t, err)
		require.Equal(t, "1 2", payloads(f.stored("q")))
		f.backdate(5 * time.Hour)
		f.drain(f.sink(), "q")
		f.empty("q")
	}
	require.Equal(t, "1 2 1 2", payloads(f.archived("q"))[:7])
}

// The sink has stored a window's manifest and crashed before the commit. Then the object is removed.
func TestObjectOfAStoredManifestIsWrittenAgain(t *testing.T) {
	f := setup(t)
	for _, queue := range []string{"unchanged", "compacted"} {
		f.exec(`SELECT queen.configure_queue_v1($1, '{"cleanupPolicy": "compact", "retentionSinkHoldMaxSeconds": 60}')`, queue)
		f.push(queue, 0, "1", "2")
		s := f.sink("QUEEN_S3_FORMAT=parquet")
		s.queries = uncommitted{s.queries}
		_, err := f.step(s, queue)
		require.ErrorIs(t, err, errInjected)
		require.NoError(t, os.Remove(f.files(queue)[0]))
		want := "1 2"
		if queue == "compacted" {
			f.compact(queue)
			_, err = f.step(f.sink(), queue)
			require.ErrorIs(t, err, errConflict)
			require.ErrorContains(t, err, "remove that manifest")
			require.Empty(t, f.files(queue), "an object that contradicts its manifest")
			require.NoError(t, os.Remove(filepath.Join(f.Dir, layout{"queen", queue}.manifest(1))))
			want = "2"
		}
		f.drain(f.sink(), queue)
		require.Equal(t, want, payloads(f.archived(queue)))
		require.Empty(t, f.problems(queue, Filter{}))
	}
}

// uncommitted fails to commit windows.
type uncommitted struct{ db.Querier }

func (uncommitted) SinkCommit(context.Context, db.SinkCommitParams) error { return errInjected }
