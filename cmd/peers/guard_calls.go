package main

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/cmd/benchkit"
	"regent.local/regent/db"
)

// guardSetUp creates the queues, and a function that does the same kinds of work as Regent's but never changes.
const guardSetUp = `
SELECT queen.define_job_queue_v1('task', '{}'), queen.configure_queue_v1('ordered', '{}');
SELECT queen.define_job_queue_v1('batches', '{}'), queen.define_job_queue_v1('listed', '{}');
SELECT count(*) FROM queen.enqueue_many_v2('listed', array_fill('1'::json, '{50}'));
SELECT queen.pop_v1(q, 1, '` + consumerGroup + `') FROM unnest('{task,ordered}'::text[]) q;
CREATE TABLE public.reference (id integer PRIMARY KEY, n bigint NOT NULL, note text) WITH (fillfactor = 20);
INSERT INTO public.reference SELECT i, 0, md5(i::text) FROM generate_series(1, 20) i;
CREATE TABLE public.notes AS SELECT 'note ' || md5(i::text) AS note FROM generate_series(1, 2500) i;
CREATE FUNCTION public.reference(p_id integer) RETURNS void LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET enable_bitmapscan = off AS $$
DECLARE
    r public.reference;
BEGIN
    FOR i IN p_id..p_id + 3 LOOP
        SELECT * INTO r FROM public.reference x
        WHERE x.id = i AND x.n >= (SELECT y.n - 1000 FROM public.reference y WHERE y.id = x.id + 1) FOR UPDATE;
        r.note := substr(r.note, 2) || left(r.note, 1);
        UPDATE public.reference x SET n = greatest(x.n, r.n) + 1, note = r.note WHERE x.id = i;
    END LOOP;
END $$`

// guardedStatements have many jobs or large ones. The names are those of their counts.
var guardedStatements = [][2]string{
	{"task: page of 50 jobs", `SELECT queen.log_query_jobs_v1('{"queue": "listed"}', 50)`},
	{"task: 50 delayed jobs with ids", `
		SELECT count(*) FROM queen.enqueue_many_v2('batches', array_fill('1'::json, '{50}'), (
			SELECT jsonb_agg(jsonb_build_object('delayMs', 3600000, 'transactionId', 'order-' || gen_random_uuid()))
			FROM generate_series(1, 50)))`},
	{"task: delayed job of 100 KB", `
		SELECT queen.enqueue_v2('batches', (SELECT json_agg(x.note) FROM public.notes x), '{"delayMs": 3600000}')`},
}

// counter runs a call, and may count its instructions.
type counter func(name string, call func() error) error

func uncounted(_ string, call func() error) error { return call() }

// guardedQueue makes its calls with the statements of the server and of the Go client.
type guardedQueue struct {
	conn            *pgx.Conn
	count           counter
	name, partition string
	payload         string
	enqueue         func(pgx.Tx, json.RawMessage) error
}

func newGuardedTask() *regent.Task[json.RawMessage, regent.NoOutput] {
	return regent.NewTask("task", regent.TaskOptions[json.RawMessage]{},
		func(context.Context, regent.Message[json.RawMessage]) error { return nil })
}

func enqueueInTransaction(ctx context.Context, conn *pgx.Conn, task *regent.Task[json.RawMessage, regent.NoOutput], o regent.EnqueueOptions) error {
	payload := json.RawMessage(payloads(benchkit.DefaultOptions(), 1)[0])
	return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		_, err := task.EnqueueWith(ctx, regent.WithinPgx(nil, tx), payload, o)
		return err
	})
}

// runGuardedCalls pushes a message in each way to each queue in every round, and consumes it at once.
func runGuardedCalls(ctx context.Context, conn *pgx.Conn, rounds int, count counter) error {
	task := newGuardedTask()
	payload := payloads(benchkit.DefaultOptions(), 1)[0]
	queues := []guardedQueue{
		{conn, count, "task", defaultPartition, payload, func(tx pgx.Tx, value json.RawMessage) error {
			_, err := task.Enqueue(ctx, regent.WithinPgx(nil, tx), value)
			return err
		}},
		{conn, count, "ordered", "p", payload, func(tx pgx.Tx, value json.RawMessage) error {
			_, err := regent.WithinPgx(nil, tx).Push(ctx, "ordered", regent.Item[any]{Value: value, Partition: "p"})
			return err
		}},
	}
	for range rounds {
		if err := count(referenceCall, func() error {
			_, err := conn.Exec(ctx, `SELECT public.reference($1)`, 1)
			return err
		}); err != nil {
			return err
		}
		if err := count("task: delayed job in a transaction", func() error {
			return enqueueInTransaction(ctx, conn, task, regent.EnqueueOptions{Delay: time.Hour})
		}); err != nil {
			return err
		}
		if err := count("task: job with an id in a transaction", func() error {
			return enqueueInTransaction(ctx, conn, task, regent.EnqueueOptions{ID: "order-" + uuid.Must(uuid.NewV7()).String()})
		}); err != nil {
			return err
		}
		if err := queues[0].consume(ctx); err != nil {
			return err
		}
		for _, statement := range guardedStatements {
			if err := count(statement[0], func() error {
				_, err := conn.Exec(ctx, statement[1])
				return err
			}); err != nil {
				return err
			}
		}
		for _, q := range queues {
			steps := []func(context.Context) error{q.pushAsServer("push", nil), q.consume, q.pushInTransaction, q.consume}
			if q.name == "task" { // a client library has applied the task's rules, which a plain push must look up
				steps = append(steps[:3], q.consumeArrivals("an arrival", 1), q.pushAsServer("enqueue", []bool{true}), q.consume,
					q.enqueueArrivals, q.consumeArrivals("30 arrivals", 30))
			}
			for _, step := range steps {
				if err := step(ctx); err != nil {
					return fmt.Errorf("queue %s: %w", q.name, err)
				}
			}
		}
	}
	return nil
}

func (q guardedQueue) pushAsServer(verb string, ownOptions []bool) func(context.Context) error {
	return func(ctx context.Context) error {
		id := uuid.Must(uuid.NewV7()).String()
		if q.name == "task" {
			id = generatedID(q.name)
		}
		return q.count(q.name+": "+verb+" over HTTP", func() error {
			_, err := db.New(q.conn).Push(ctx, db.PushParams{
				Queues: []string{q.name}, Partitions: []string{q.partition}, Counts: []int32{1}, Payloads: []string{q.payload},
				TransactionIds: []*string{&id}, Nonces: []int64{1}, Sealed: []bool{false}, OwnOptions: ownOptions,
				SkipLocked: true, TenantID: uuid.MustParse(defaultTenant), CallID: new(int64(1)),
			})
			return err
		})
	}
}

func (q guardedQueue) pushInTransaction(ctx context.Context) error {
	return q.count(q.name+": push in a transaction", func() error {
		return pgx.BeginFunc(ctx, q.conn, func(tx pgx.Tx) error { return q.enqueue(tx, json.RawMessage(q.payload)) })
	})
}

func (q guardedQueue) enqueueArrivals(ctx context.Context) error {
	_, err := q.conn.Exec(ctx, `SELECT queen.enqueue_v2($1, $2) FROM generate_series(1, 30)`, q.name, q.payload)
	return err
}

// consume claims and completes the queue's only pending message.
func (q guardedQueue) consume(ctx context.Context) error {
	var partition uuid.UUID
	if err := q.conn.QueryRow(ctx, `SELECT id FROM queen._partition_states($2)
		WHERE queue_id = (SELECT id FROM queen.queues WHERE name = $1) AND head_offset > coalesce(committed, -1)`,
		q.name, consumerGroup).Scan(&partition); err != nil {
		return fmt.Errorf("find the pushed message: %w", err)
	}
	slice, err := q.claim(ctx, "claim", partition, 1)
	if err != nil {
		return err
	}
	return q.count(q.name+": completion", func() error {
		rows, err := db.New(q.conn).Complete(ctx, db.CompleteParams{
			PartitionIds: []uuid.UUID{partition}, ConsumerGroups: []string{consumerGroup}, LeaseIds: []string{slice.LeaseID},
			Offsets: []int64{slice.LastOffset}, SkipLocked: true, TenantID: uuid.MustParse(defaultTenant),
		})
		if err == nil && (len(rows) != 1 || rows[0].Completed != 1) {
			err = fmt.Errorf("the completion has returned %+v", rows)
		}
		return err
	})
}

// consumeArrivals claims the queue's arrivals, for which a server offers the queue's id, and completes them.
func (q guardedQueue) consumeArrivals(name string, jobs int) func(context.Context) error {
	return func(ctx context.Context) error {
		var queueID uuid.UUID
		if err := q.conn.QueryRow(ctx, `SELECT id FROM queen.queues WHERE name = $1`, q.name).Scan(&queueID); err != nil {
			return err
		}
		slice, err := q.claim(ctx, "claim of "+name, queueID, jobs)
		if err == nil {
			_, err = q.conn.Exec(ctx, `SELECT queen.ack_lease_v1(lease_id, consumer_group) FROM queen.log_open_messages WHERE partition_id = $1`,
				slice.PartitionID)
		}
		return err
	}
}

// claim offers one partition, and expects one slice with that many messages.
func (q guardedQueue) claim(ctx context.Context, name string, partition uuid.UUID, messages int) (slice db.SliceRow, err error) {
	err = q.count(q.name+": "+name, func() error {
		slices, err := db.New(q.conn).Claim(ctx, db.ClaimParams{
			Queue: q.name, ConsumerGroup: consumerGroup, PartitionIds: []uuid.UUID{partition}, ReadySeconds: []float64{0},
			Batch: 100, MaxPartitions: 100, LeaseMode: "separate", TenantID: uuid.MustParse(defaultTenant), Workers: []string{"worker"},
			UnorderedBatch: 1,
		})
		if err != nil {
			return err
		} else if len(slices) != 1 || len(slices[0].Payloads) != messages {
			return fmt.Errorf("the claim has returned %+v", slices)
		}
		slice = slices[0]
		return nil
	})
	return slice, err
}
