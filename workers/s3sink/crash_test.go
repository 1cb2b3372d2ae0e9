package s3sink

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

var errInjected = errors.New("injected failure")

// faults calls hook before each query that starts a transaction, and before, during and after each upload. An error
// fails that operation.
type faults struct {
	store
	mu   sync.Mutex
	hook func() error
}

func (f *faults) event() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.hook()
}

func (f *faults) TraceQueryStart(ctx context.Context, conn *pgx.Conn, query pgx.TraceQueryStartData) context.Context {
	if conn.PgConn().TxStatus() == 'I' && !strings.Contains(query.SQL, "RenewTask") && f.event() != nil {
		ctx, cancel := context.WithCancel(ctx)
		cancel()
		return ctx
	}
	return ctx
}

func (*faults) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func (f *faults) put(ctx context.Context, key string, c content) error {
	if err := f.event(); err != nil {
		return err
	}
	if f.event() != nil {
		c.SectionReader = io.NewSectionReader(halfReader{c.SectionReader}, 0, c.Size())
	}
	return errors.Join(f.store.put(ctx, key, c), f.event())
}

// halfReader fails in the middle of its content.
type halfReader struct{ *io.SectionReader }

func (r halfReader) ReadAt(p []byte, offset int64) (int, error) {
	n, _ := io.NewSectionReader(r.SectionReader, 0, r.Size()/2).ReadAt(p, offset)
	return n, errInjected
}

// faultySink returns a sink whose queries and uploads pass through faults.
func (f *fixture) faultySink() (*Sink, *faults) {
	s, config := f.sink(), f.db.Pool.Config()
	injector := &faults{store: s.store}
	config.ConnConfig.Tracer = injector
	pool, err := pgxpool.NewWithConfig(context.Background(), config)
	require.NoError(f.t, err)
	f.t.Cleanup(pool.Close)
	s.pool, s.queries, s.store = pool, db.New(pool), injector
	s.probed.Store(true)
	return s, injector
}

// leaveIntent opens a queue's next window and fails to upload it.
func (f *fixture) leaveIntent(queue string) {
	s := f.sink()
	s.store = &faults{store: s.store, hook: func() error { return errInjected }}
	s.probed.Store(true)
	_, err := f.step(s, queue)
	require.ErrorIs(f.t, err, errInjected)
}

// A window is interrupted at each event in turn. Then compaction changes it, and it is finished by another server with
// other settings, or by the same server under its unexpired lease. A frozen owner continues after the takeover.
func TestEveryInterruptionArchivesOnce(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{"killed", "disconnected", "frozen"} {
		t.Run(mode, func(t *testing.T) {
			f := setup(t)
			s, injector := f.faultySink()
			n := 1
			for f.interrupt(s, injector, mode, n) {
				n++
			}
			require.Greater(t, n, 15, "events of a window")
		})
	}
}

// interrupt reports whether a window has an nth event.
func (f *fixture) interrupt(s *Sink, injector *faults, mode string, n int) bool {
	queue := fmt.Sprint("q", n)
	f.exec(`SELECT queen.configure_queue_v1($1, '{"cleanupPolicy": "compact", "retentionSinkHoldMaxSeconds": 60}')`, queue)
	f.push(queue, 0, "1", "2")
	f.exec(`SELECT queen.push_v1($1, '3', 'p')`, queue)
	f.backdate(time.Hour)
	other, want := f.sink("QUEEN_S3_FORMAT=parquet"), "2 3"
	finish := func(next *Sink) {
		if len(f.files(queue)) > 0 {
			want = "1 2 3" // the first upload is kept
		}
		f.compact(queue)
		for next != s && f.status(queue).Windows < 2 { // repeated if a frozen owner renews its lease in between
			f.exec(`UPDATE queen.maintenance_leases SET lease_until = now() WHERE lease_until IS NOT NULL`)
			f.drain(next, queue)
		}
		f.drain(next, queue)
	}
	events := 0
	injector.hook = func() error {
		if events++; mode == "frozen" && events == n {
			finish(other)
		} else if mode != "frozen" && events >= n {
			return errInjected
		}
		return nil
	}
	_, err := f.step(s, queue)
	if events < n {
		require.NoError(f.t, err)
		return false
	}
	injector.hook = func() error { return nil }
	switch mode {
	case "killed":
		finish(other)
	case "disconnected":
		finish(s)
	}
	require.Equal(f.t, want, payloads(f.archived(queue)), "event %d", n)
	require.Empty(f.t, f.problems(queue, Filter{}), "event %d", n)
	status := f.status(queue)
	require.Equal(f.t, []any{"ok", int64(2), int64(len(strings.Fields(want))), int64(0)},
		[]any{status.State, status.Windows, status.Records, status.RecordsLost}, "event %d", n)
	return true
}

func TestStaleOwnerChangesNothing(t *testing.T) {
	f := setup(t)
	f.push("q", 0, "1")
	f.leaveIntent("q")
	q, ctx := db.New(f.db.Pool), t.Context()
	claims, err := q.SinkClaim(ctx, db.SinkClaimParams{Sink: "default", Queue: "q", Holder: "a"})
	require.NoError(t, err)
	f.exec(`UPDATE queen.maintenance_leases SET lease_until = 'infinity'`)
	require.Empty(t, f.column(`SELECT fence::text FROM queen.log_sink_claim_v1('default', 'q', 'b', '')`))
	plan, err := q.SinkPlan(ctx, db.SinkPlanParams{Sink: "default", Queue: "q", Fence: claims[0].Fence, TargetBytes: 1, MaxWindowMs: 1, PollMs: 1})
	require.NoError(t, err)
	commit := func(fence, version int64) error {
		return q.SinkCommit(ctx, db.SinkCommitParams{Sink: "default", Queue: "q", Fence: fence, Version: version, K: 1, Records: 1})
	}
	require.ErrorContains(t, commit(claims[0].Fence-1, plan.Version), "no longer owns")
	require.ErrorContains(t, commit(claims[0].Fence, plan.Version+1), "pointer has changed")
	for range 2 {
		require.NoError(t, commit(claims[0].Fence, plan.Version))
		require.EqualValues(t, 1, f.status("q").Records)
	}
}

func TestOnlyDatabaseOutagesAreRetriedQuickly(t *testing.T) {
	failures := backoffs{}
	for range 100 {
		before := time.Now()
		failures.record(outcome{queue: "bucket", err: io.ErrUnexpectedEOF})
		failures.record(outcome{queue: "database", err: databaseError(io.ErrUnexpectedEOF)})
		require.WithinRange(t, failures["bucket"].until, before.Add(time.Second), time.Now().Add(time.Minute))
		require.WithinRange(t, failures["database"].until, before, time.Now().Add(databaseRetry))
	}
	require.Greater(t, time.Until(failures["bucket"].until), 30*time.Second, "the pause grows")
}
