package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

// sqlTarget is Regent of any version, used through the SQL functions that the manual teaches. A server runs too, so
// that maintenance is part of the measurement.
type sqlTarget struct {
	*server
	tree       string
	partitions int
	dsn        string
}

func newSQLCmd() *cobra.Command {
	t := &sqlTarget{}
	m := newMeasurement("sql", "Measure Regent's documented SQL functions", t.start,
		map[string]benchkit.Kind{"push": benchkit.Push, "take": benchkit.Take, "e2e": benchkit.EndToEnd})
	m.addTreeFlag(&t.tree)
	m.Flags().IntVar(&t.partitions, "partitions", 16, "partitions of the queue")
	m.complete = func(o *benchkit.Options) error {
		if t.partitions < 1 {
			return errors.New("--partitions must be at least 1")
		}
		if (o.Op == "take") != (o.Preload > 0) {
			return errors.New("--op take and --preload need each other")
		}
		o.Fixture = queueContents{tree: t.tree, partitions: t.partitions, backlog: o.Preload, randomIDs: true}.fixture(*o)
		return nil
	}
	return m.Command
}

func (t *sqlTarget) start(_ context.Context, dsn string, _ benchkit.Options) (_ benchkit.Target, err error) {
	t.dsn = dsn
	t.server, err = startServer(t.tree, dsn)
	return t, err
}

func (t *sqlTarget) Processes() (server, client int) { return t.cmd.Process.Pid, os.Getpid() }

func (t *sqlTarget) Producer(ctx context.Context, _ int) (benchkit.Producer, error) {
	return t.connect(ctx)
}

func (t *sqlTarget) Consumer(ctx context.Context, _ int) (benchkit.Consumer, error) {
	return t.connect(ctx)
}

// sqlWorker calls the SQL functions on its own connection.
type sqlWorker struct {
	target *sqlTarget
	conn   *pgx.Conn
}

func (t *sqlTarget) connect(ctx context.Context) (*sqlWorker, error) {
	conn, err := pgx.Connect(ctx, t.dsn)
	return &sqlWorker{t, conn}, err
}

func (w *sqlWorker) Close() error { return w.conn.Close(context.Background()) }

// Push sends a batch to one random partition, unless the queue has more partitions than the batch has messages; then
// each message goes to a random one.
func (w *sqlWorker) Push(ctx context.Context, payloads []string) error {
	partitions := make([]string, len(payloads))
	for i := range payloads {
		partitions[i] = partitions[0]
		if i == 0 || w.target.partitions > len(payloads) {
			partitions[i] = strconv.Itoa(rand.IntN(w.target.partitions))
		}
	}
	return pushWithRandomIDs(ctx, w.conn, payloads, partitions)
}

// Take pops a batch and acknowledges it in a second transaction.
func (w *sqlWorker) Take(ctx context.Context, n int, seen func([]string)) (int, error) {
	batch, err := popBatch(ctx, w.conn, n)
	if err != nil || len(batch.payloads) == 0 {
		return 0, err
	}
	seen(batch.payloads)
	return len(batch.payloads), batch.ackLease(ctx, w.conn)
}

func pushWithRandomIDs(ctx context.Context, conn *pgx.Conn, payloads, partitions []string) error {
	ids := make([]string, len(payloads))
	for i := range ids {
		ids[i] = uuid.NewString()
	}
	call, args := `push_many_v1($1, $2, $3, $4)`, []any{queue, payloads, partitions, ids}
	if len(payloads) == 1 {
		call, args = `push_v1($1, $2, $3, $4)`, []any{queue, payloads[0], partitions[0], ids[0]}
	}
	var stored int
	err := conn.QueryRow(ctx, `SELECT count(*) FROM queen.`+call+` WHERE status = 'queued'`, args...).Scan(&stored)
	if err == nil && stored != len(payloads) {
		return fmt.Errorf("stored %d of %d messages", stored, len(payloads))
	}
	return err
}

// leasedBatch is the result of one pop_v1 call.
type leasedBatch struct {
	lease    string
	payloads []string
	ids      map[uuid.UUID][]string // by partition
}

func popBatch(ctx context.Context, conn *pgx.Conn, n int) (leasedBatch, error) {
	rows, _ := conn.Query(ctx, `SELECT partition_id, transaction_id, lease_id, payload
		FROM queen.pop_v1($1, $2, $3, p_max_partitions => $2)`, queue, n, consumerGroup)
	b := leasedBatch{ids: map[uuid.UUID][]string{}}
	var partition [16]byte
	var id, payload string
	_, err := pgx.ForEachRow(rows, []any{&partition, &id, &b.lease, &payload}, func() error {
		b.ids[partition], b.payloads = append(b.ids[partition], id), append(b.payloads, payload)
		return nil
	})
	return b, err
}

func (b leasedBatch) ackLease(ctx context.Context, conn *pgx.Conn) error {
	return checkAck(conn.QueryRow(ctx, `SELECT count(*) FILTER (WHERE success) = $3 FROM queen.ack_lease_v1($1, $2)`, b.lease, consumerGroup, len(b.ids)))
}

func checkAck(row pgx.Row) error {
	var success bool
	if err := row.Scan(&success); err != nil || success {
		return err
	}
	return errors.New("an ack was rejected")
}
