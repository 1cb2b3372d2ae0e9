package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

// The names of the counts, which are also their units in the table.
const (
	hostWAL          = "WAL B/message"
	hostTransactions = "transaction ids/message"
	hostMultixacts   = "multixacts/message"
	hostStatements   = "statements/s"
	hostConnections  = "connections"
)

// hostCalls are the calls whose buffers are counted.
var hostCalls = []string{"buffers/push", "buffers/pop", "buffers/ack"}

const (
	// hostMessages are counted, after as many that create the pages and plans.
	hostMessages = 500
	// Beside the old snapshot, snapshotRate messages a second pass through the queue, and the last snapshotCounted count.
	snapshotRate, snapshotCounted = 28, 64
	// hostPosition reads what the whole cluster has used. It assigns no transaction id, and needs a checkpoint before it.
	hostPosition = `SELECT (pg_current_wal_insert_lsn() - '0/0')::float8, pg_snapshot_xmax(pg_current_snapshot())::text::float8,
		next_multixact_id::text::float8 FROM pg_control_checkpoint()`
	// buffersRead counts the reads of tables and indexes outside the catalogs. It is exact within a transaction.
	buffersRead = `SELECT sum(pg_stat_get_xact_blocks_fetched(oid))::bigint FROM pg_class WHERE oid >= 16384`
)

// hostTarget counts what a queue costs the application's database. Its counts hardly depend on the machine's speed.
type hostTarget struct {
	benchkit.Target // it has no producers or consumers
	tree, shape     string
	dsn             string
	options         benchkit.Options
	counts          map[string]float64
	began           time.Time
}

func newHostCmd() *cobra.Command {
	t := &hostTarget{counts: map[string]float64{}}
	m := newMeasurement("host", "Count what messages, an old snapshot and idle workers cost the database",
		func(_ context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
			t.dsn, t.options, t.began = dsn, o, time.Now()
			return t, nil
		},
		map[string]benchkit.Kind{"messages": benchkit.External, "snapshot": benchkit.External, "idle": benchkit.External})
	m.addTreeFlag(&t.tree)
	m.Flags().StringVar(&t.shape, "queue", orderedShape, fmt.Sprintf("one of %q", hostShapes))
	m.complete = func(o *benchkit.Options) error {
		if !slices.Contains(hostShapes, t.shape) {
			return fmt.Errorf("--queue must be one of %q", hostShapes)
		}
		if o.Fixture = riverFixture(0, *o); t.shape != riverShape {
			o.Fixture = queueContents{tree: t.tree, unordered: t.shape == unorderedShape}.fixture(*o)
		}
		return nil
	}
	m.amend = func(r *benchkit.Result) { r.Counts = t.counts }
	return m.Command
}

func (t *hostTarget) Close() {}

func (t *hostTarget) WarmUp(context.Context, time.Duration) error { return nil }

func (t *hostTarget) Measure(ctx context.Context, conn *pgx.Conn) error {
	switch t.options.Op {
	case "messages":
		return t.countMessages(ctx, conn)
	case "snapshot":
		return t.countBesideSnapshot(ctx, conn)
	}
	return t.countIdle(ctx)
}

func (t *hostTarget) Finish(context.Context, *pgx.Conn) (benchkit.Measurement, error) {
	return benchkit.Measurement{Elapsed: time.Since(t.began)}, nil
}

// countMessages pushes each message in a transaction that overlaps another, as those of an application do, and then pops
// and acknowledges it by itself. No server runs, so maintenance is not counted.
func (t *hostTarget) countMessages(ctx context.Context, conn *pgx.Conn) error {
	other, err := pgx.Connect(ctx, t.dsn)
	if err != nil {
		return err
	}
	defer other.Close(ctx)
	q, err := newHostQueue(t.shape, payloads(t.options, 1)[0])
	if err != nil {
		return err
	}
	err = inTransaction(ctx, conn, q.push, q.pop, q.ack) // the second of two pushes would wait for the first to create the queue
	var used [2][3]float64
	for round := range used {
		for n := 0; n < hostMessages && err == nil; n += 2 {
			err = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
				return errors.Join(q.push(ctx, tx), inTransaction(ctx, other, q.push))
			})
			err = errors.Join(err, inTransaction(ctx, conn, q.pop, q.ack, q.pop, q.ack))
		}
		if err == nil {
			_, err = conn.Exec(ctx, `CHECKPOINT`)
		}
		if err == nil {
			err = conn.QueryRow(ctx, hostPosition).Scan(&used[round][0], &used[round][1], &used[round][2])
		}
	}
	for i, name := range []string{hostWAL, hostTransactions, hostMultixacts} {
		t.counts[name] = (used[1][i] - used[0][i]) / hostMessages
	}
	return err
}

// countBesideSnapshot passes messages through the queue for --seconds, while a snapshot stays open and a server runs.
func (t *hostTarget) countBesideSnapshot(ctx context.Context, conn *pgx.Conn) error {
	if t.shape != riverShape {
		s, err := startServer(t.tree, t.dsn)
		if err != nil {
			return err
		}
		defer s.Close()
	}
	holder, err := pgx.Connect(ctx, t.dsn)
	if err != nil {
		return err
	}
	defer holder.Close(ctx)
	if _, err := holder.Exec(ctx, `BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM pg_class`); err != nil {
		return err
	}
	q, err := newHostQueue(t.shape, payloads(t.options, 1)[0])
	if err != nil {
		return err
	}
	began, messages := time.Now(), max(int(t.options.Duration.Seconds()*snapshotRate), snapshotCounted)
	for n := range messages {
		time.Sleep(time.Until(began.Add(time.Duration(n) * time.Second / snapshotRate)))
		for i, call := range []hostCall{q.push, q.pop, q.ack} {
			if n >= messages-snapshotCounted {
				call = t.countingBuffers(hostCalls[i], call)
			}
			if err := inTransaction(ctx, conn, call); err != nil {
				return err
			}
		}
	}
	return nil
}

func (t *hostTarget) countingBuffers(name string, call hostCall) hostCall {
	return func(ctx context.Context, tx pgx.Tx) error {
		var before, after float64
		err := errors.Join(tx.QueryRow(ctx, buffersRead).Scan(&before), call(ctx, tx), tx.QueryRow(ctx, buffersRead).Scan(&after))
		t.counts[name] += (after - before) / snapshotCounted
		return err
	}
}

// inTransaction makes each call in a transaction of its own.
func inTransaction(ctx context.Context, conn *pgx.Conn, calls ...hostCall) error {
	for _, call := range calls {
		if err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error { return call(ctx, tx) }); err != nil {
			return err
		}
	}
	return nil
}
