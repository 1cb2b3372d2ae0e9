package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"regent.local/regent/cmd/benchkit"
)

const queue, consumerGroup = "bench", "workers"

// application is a Regent binary of any version, used only through the calls that the manual teaches.
// Its server runs during SQL workloads too, so that maintenance is part of the measurement.
type application struct {
	binary     string
	partitions int
	path       string // the route that a read workload requests

	op, dsn, url string
	server       *exec.Cmd
}

func (a *application) start(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
	a.op, a.dsn = o.Op, dsn
	a.server = exec.Command(a.binary, "serve", "--dsn", dsn, "--migrate", "--port", "0")
	a.server.Stderr, a.server.Env = os.Stderr, append(os.Environ(), "LOG_LEVEL=error", "QUEEN_STMT_TIMEOUT_MS=300000")
	out, err := a.server.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := a.server.Start(); err != nil {
		return nil, err
	}
	if a.url, err = benchkit.ReadAddress(out); err == nil {
		err = a.createPartitions(ctx)
	}
	if err != nil {
		a.Close()
		return nil, err
	}
	return a, nil
}

// createPartitions pushes one message to each partition and subscribes the group after it, as on a queue in use.
func (a *application) createPartitions(ctx context.Context) error {
	w, err := a.connect(ctx)
	if err != nil {
		return err
	}
	defer w.Close()
	const step = 500
	for first := 0; first < a.partitions; first += step {
		_, err := w.conn.Exec(ctx, `SELECT queen.push_many_v1($1, array_agg('0'::json), array_agg(i::text))
			FROM generate_series($2::int, $3::int - 1) i`, queue, first, min(first+step, a.partitions))
		if err != nil {
			return err
		}
	}
	_, err = w.conn.Exec(ctx, `SELECT queen.pop_v1($1, 1, $2, p_subscription_mode => 'new')`, queue, consumerGroup)
	return err
}

func (a *application) Close() {
	_ = a.server.Process.Signal(os.Interrupt)
	_ = a.server.Wait()
}

func (a *application) Producer(ctx context.Context, _ int) (benchkit.Producer, error) {
	if a.op == "sdk" {
		return newSDKProducer(a)
	}
	return a.connect(ctx)
}

func (a *application) Consumer(ctx context.Context, _ int) (benchkit.Consumer, error) {
	switch a.op {
	case "sdk":
		return newSDKConsumer(ctx, a)
	case "read":
		return routeReader(a.url + a.path), nil
	}
	return a.connect(ctx)
}

func (a *application) randomPartition() string { return strconv.Itoa(rand.IntN(a.partitions)) }

// sqlWorker calls the SQL functions on its own connection.
type sqlWorker struct {
	app  *application
	conn *pgx.Conn
}

func (a *application) connect(ctx context.Context) (*sqlWorker, error) {
	conn, err := pgx.Connect(ctx, a.dsn)
	return &sqlWorker{a, conn}, err
}

func (w *sqlWorker) Close() error { return w.conn.Close(context.Background()) }

// Push gives each message a random id. A batch goes to one random partition, unless the queue has more partitions
// than the batch has messages; then each message goes to a random one.
func (w *sqlWorker) Push(ctx context.Context, payloads []string) error {
	partitions, ids := make([]string, len(payloads)), make([]string, len(payloads))
	for i := range payloads {
		partitions[i], ids[i] = partitions[0], uuid.NewString()
		if i == 0 || w.app.partitions > len(payloads) {
			partitions[i] = w.app.randomPartition()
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

// Take pops a batch, and acknowledges it in a second transaction with one ack_v1 call per partition.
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
