package main

import (
	"context"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/cmd/benchkit"
)

// insertSchedules declares --size daily schedules in several time zones, and makes them all due now.
func insertSchedules(ctx context.Context, conn *pgx.Conn, o benchkit.Options, payloads []string) error {
	_, err := conn.Exec(ctx, `SELECT count(*) FROM generate_series(1, $4) i,
		queen.set_schedule_v1($1, 'schedule-' || i, '0 6 * * mon-fri', ($3::text[])[1 + i % cardinality($3)]::json,
			(ARRAY['UTC', 'Europe/Berlin', 'America/New_York'])[1 + i % 3], (i % $2)::text)`,
		queue, o.Partitions, payloads, o.Size)
	if err == nil {
		_, err = conn.Exec(ctx, `UPDATE queen.schedules SET next_at = date_trunc('second', now()), fire_at = now()`)
	}
	return err
}
