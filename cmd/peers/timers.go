package main

import (
	"context"
	"fmt"
	"os/exec"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

const timersTopic, timersCell = "timers", "timers"

var timerGroups = []group{{
	topic: timersTopic, once: true,
	cells: []cell{{timersCell, []string{"--op", "late", "--size", "1000000", "--rate", "200", "--batch", "1", "--producers", "2", "--seconds", "4"}}},
	rows:  []row{{name: "timers, 200/s with 1,000,000 pending: due to received, p99", cell: timersCell, figure: p99, unit: "ms", target: 250, atMost: true}},
}, {
	topic: timersTopic, once: true,
	cells: []cell{{timersCell, []string{"--op", "drain", "--size", "100000", "--batch", "1000", "--seconds", "600"}}},
	rows:  []row{{name: "100,000 timers due at once, against push_many_v1", cell: timersCell, peer: baseline, figure: rate, unit: "msg/s", target: 0.25}},
}}

// timers measures firing. With --op late, a server fires timers that are due when they are scheduled, while --size
// others are pending, and the Go client consumes them. With --op drain, --size timers are due at once, and firing steps
// take turns with push_many_v1 calls of the same size. --ids client gives both sides random transaction ids.
type timers struct {
	application
	options benchkit.Options
}

func newTimersCmd() *cobra.Command {
	t := &timers{}
	cmd := newCellCmd(timersCell, "Measure how late and how fast timers fire", t.start,
		map[string]benchkit.Kind{"late": benchkit.EndToEnd, "drain": benchkit.Comparison})
	cmd.Flags().StringVar(&t.binary, "regent", "bin/regent", "binary to measure")
	return cmd
}

func (t *timers) start(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
	t.options, t.dsn, t.partitions = o, dsn, o.Partitions
	if out, err := exec.CommandContext(ctx, t.binary, "migrate", "up", "--dsn", dsn).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("migrate: %w: %s", err, out)
	}
	if o.Op == "drain" {
		return t, t.insert(ctx, "0", t.payloads())
	}
	if err := t.insert(ctx, "1 day", []string{"{}"}); err != nil {
		return nil, err
	}
	_, err := t.application.start(ctx, dsn, o)
	return t, err
}

func (t *timers) Close() {
	if t.server != nil {
		t.application.Close()
	}
}

func (t *timers) payloads() []string {
	payloads := make([]string, t.options.Batch)
	benchkit.NewGenerator(t.options.Seed, 0, t.options.Payload).Fill(payloads)
	return payloads
}

// insert stores --size timers that are due after delay, in one statement.
func (t *timers) insert(ctx context.Context, delay string, payloads []string) error {
	w, err := t.connect(ctx)
	if err != nil {
		return err
	}
	defer w.Close()
	_, err = w.conn.Exec(ctx, `INSERT INTO queen.log_timers (tenant_id, queue, timer_key, partition, message_id,
			transaction_id, payload, deliver_at, fire_at, created_at, updated_at)
		SELECT (SELECT queen._current_tenant()), $1, id, i % $2, id, CASE WHEN $3 THEN gen_random_uuid() ELSE id END,
			($4::text[])[1 + i % cardinality($4)], at, at, now(), now()
		FROM (SELECT i, at, queen._id_base(at, i) AS id
			FROM generate_series(1, $5) i, (SELECT now() + $6::interval AS at) due OFFSET 0) t`,
		queue, t.partitions, t.options.ClientIDs, payloads, t.options.Size, delay)
	return err
}

func (t *timers) Producer(ctx context.Context, _ int) (benchkit.Producer, error) {
	w, err := t.connect(ctx)
	return scheduler{w}, err
}

func (t *timers) Consumer(ctx context.Context, _ int) (benchkit.Consumer, error) {
	return newSDKConsumer(ctx, &t.application)
}

// scheduler schedules each message for the current time.
type scheduler struct{ *sqlWorker }

func (s scheduler) Push(ctx context.Context, payloads []string) error {
	_, err := s.conn.Exec(ctx, `SELECT queen.schedule_v1($1, p, now(), NULL, $2) FROM unnest($3::json[]) p`,
		queue, s.app.randomPartition(), payloads)
	return err
}

func (t *timers) Sides(ctx context.Context) ([]benchkit.Side, error) {
	conn, err := pgx.Connect(ctx, t.dsn)
	if err != nil {
		return nil, err
	}
	payloads := t.payloads()
	var partitions, ids []string
	return []benchkit.Side{{
		Conn: conn,
		Do: func(ctx context.Context) (fired int, err error) {
			err = conn.QueryRow(ctx, `SELECT coalesce(sum(timers), 0) FROM queen.log_fire_timers_step_v1($1)
				WHERE result = 'fired'`, len(payloads)).Scan(&fired)
			return fired, err
		},
	}, {
		Conn: conn,
		Ready: func(context.Context) error {
			partitions, ids = nil, nil
			for range payloads {
				partitions = append(partitions, t.randomPartition())
				if t.options.ClientIDs {
					ids = append(ids, uuid.NewString())
				}
			}
			return nil
		},
		Do: func(ctx context.Context) (pushed int, err error) {
			err = conn.QueryRow(ctx, `SELECT count(*) FROM queen.push_many_v1('pushed', $1, $2, $3) WHERE status = 'queued'`,
				payloads, partitions, ids).Scan(&pushed)
			return pushed, err
		},
	}}, nil
}
