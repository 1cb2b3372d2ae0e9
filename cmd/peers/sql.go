package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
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
	path       string // the route that --op read requests

	dsn     string
	options benchkit.Options
}

func newSQLCmd() *cobra.Command {
	t := &sqlTarget{}
	m := newMeasurement("sql", "Measure Regent's documented SQL functions, or one route with --op read", t.start,
		map[string]benchkit.Kind{"push": benchkit.Push, "take": benchkit.Take, "e2e": benchkit.EndToEnd, "read": benchkit.Probe})
	m.addTreeFlag(&t.tree)
	m.Flags().IntVar(&t.partitions, "partitions", 16, "partitions of the queue")
	m.Flags().StringVar(&t.path, "path", "", "route that --op read requests")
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

func (t *sqlTarget) start(_ context.Context, dsn string, o benchkit.Options) (_ benchkit.Target, err error) {
	t.dsn, t.options = dsn, o
	t.server, err = startServer(t.tree, dsn)
	return t, err
}

func (t *sqlTarget) Processes() (server, client int) { return t.cmd.Process.Pid, os.Getpid() }

func (t *sqlTarget) Producer(ctx context.Context, _ int) (benchkit.Producer, error) {
	return t.connect(ctx)
}

func (t *sqlTarget) Consumer(ctx context.Context, _ int) (benchkit.Consumer, error) {
	if t.options.Op == "read" {
		return routeReader(t.url + t.path), nil
	}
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

// Push gives each message a random id. A batch goes to one random partition, unless the queue has more partitions
// than the batch has messages; then each message goes to a random one.
func (w *sqlWorker) Push(ctx context.Context, payloads []string) error {
	partitions, ids := make([]string, len(payloads)), make([]string, len(payloads))
	for i := range payloads {
		partitions[i], ids[i] = partitions[0], uuid.NewString()
		if i == 0 || w.target.partitions > len(payloads) {
			partitions[i] = strconv.Itoa(rand.IntN(w.target.partitions))
		}
	}
	call, args := `push_many_v1($1, $2, $3, $4)`, []any{queue, payloads, partitions, ids}
	if len(payloads) == 1 {
		call, args = `push_v1($1, $2, $3, $4)`, []any{queue, payloads[0], partitions[0], ids[0]}
	}
	var stored int
	err := w.conn.QueryRow(ctx, `SELECT count(*) FROM queen.`+call+` WHERE status = 'queued'`, args...).Scan(&stored)
	if err == nil && stored != len(payloads) {
		return fmt.Errorf("stored %d of %d messages", stored, len(payloads))
	}
	return err
}

// Take pops a batch and acknowledges it in a second transaction: with one ack_lease_v1 call, or under --ack id with
// one ack_v1 call per partition.
func (w *sqlWorker) Take(ctx context.Context, n int, seen func([]string)) (int, error) {
	rows, _ := w.conn.Query(ctx, `SELECT partition_id, transaction_id, lease_id, payload
		FROM queen.pop_v1($1, $2, $3, p_max_partitions => $2)`, queue, n, consumerGroup)
	var partition [16]byte
	var id, lease, payload string
	var payloads []string
	ids := map[[16]byte][]string{}
	_, err := pgx.ForEachRow(rows, []any{&partition, &id, &lease, &payload}, func() error {
		ids[partition], payloads = append(ids[partition], id), append(payloads, payload)
		return nil
	})
	if err != nil || len(payloads) == 0 {
		return 0, err
	}
	seen(payloads)
	if !w.target.options.AckByID {
		row := w.conn.QueryRow(ctx, `SELECT count(*) FILTER (WHERE success) = $3 FROM queen.ack_lease_v1($1, $2)`, lease, consumerGroup, len(ids))
		return len(payloads), checkAck(row)
	}
	var acks pgx.Batch
	for partition, ids := range ids {
		acks.Queue(`SELECT bool_and(success) FROM queen.ack_v1($1, $2, $3, $4)`, partition, ids, lease, consumerGroup).QueryRow(checkAck)
	}
	return len(payloads), w.conn.SendBatch(ctx, &acks).Close()
}

func checkAck(row pgx.Row) error {
	var success bool
	if err := row.Scan(&success); err != nil || success {
		return err
	}
	return errors.New("an ack was rejected")
}

// routeReader requests a URL. Each response counts as one message.
type routeReader string

func (url routeReader) Take(ctx context.Context, _ int, _ func([]string)) (int, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, string(url), nil)
	if err != nil {
		return 0, err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("GET %s: %s", url, res.Status)
	}
	_, err = io.Copy(io.Discard, res.Body)
	return 1, err
}
