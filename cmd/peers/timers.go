package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"strconv"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

// timers measures how fast --size timers fire when all are due at once. Firing steps alternate with push_many_v1
// calls of the same size. --ids client gives both random transaction ids. --op schedules has periodic schedules
// in place of the timers.
type timers struct {
	benchkit.Target // it has no producers or consumers
	tree, dsn       string
	options         benchkit.Options
}

func newTimersCmd() *cobra.Command {
	t := &timers{}
	m := newMeasurement("timers", "Measure how fast timers and schedules fire", t.start,
		map[string]benchkit.Kind{"drain": benchkit.Comparison, "schedules": benchkit.Comparison})
	m.setDefault("size", "100000")
	m.setDefault("batch", "1000")
	m.addTreeFlag(&t.tree)
	return m.Command
}

func (t *timers) start(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
	t.options, t.dsn = o, dsn
	if err := migrate(ctx, t.tree, dsn); err != nil {
		return nil, err
	}
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return nil, err
	}
	if o.Op == "schedules" {
		err = insertSchedules(ctx, conn, o, payloads(o, o.Batch))
	} else {
		err = insertTimers(ctx, conn, o, "0", payloads(o, o.Batch))
	}
	return t, errors.Join(err, conn.Close(ctx))
}

func (t *timers) Close() {}

// insertTimers stores --size timers that are due after delay, in one statement.
func insertTimers(ctx context.Context, conn *pgx.Conn, o benchkit.Options, delay string, payloads []string) error {
	_, err := conn.Exec(ctx, `INSERT INTO queen.log_timers (tenant_id, queue, timer_key, partition, message_id,
			transaction_id, payload, deliver_at, fire_at, created_at, updated_at)
		SELECT (SELECT queen._current_tenant()), $1, id, i % $2, id, CASE WHEN $3 THEN gen_random_uuid() ELSE id END,
			($4::text[])[1 + i % cardinality($4)], at, at, now(), now()
		FROM (SELECT i, at, queen._id_base(at, i) AS id
			FROM generate_series(1, $5) i, (SELECT now() + $6::interval AS at) due OFFSET 0) t`,
		queue, o.Partitions, o.ClientIDs, payloads, o.Size, delay)
	return err
}

func (t *timers) Sides(ctx context.Context) ([]benchkit.Side, error) {
	conn, err := pgx.Connect(ctx, t.dsn)
	if err != nil {
		return nil, err
	}
	payloads := payloads(t.options, t.options.Batch)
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
				partitions = append(partitions, strconv.Itoa(rand.IntN(t.options.Partitions)))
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
