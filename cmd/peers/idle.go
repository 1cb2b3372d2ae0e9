package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

// scrapeSeconds is the interval at which the idle server is scraped.
const scrapeSeconds = 15

// idleTarget is a server whose only client is Prometheus. One call waits for a second.
type idleTarget struct {
	sqlTarget
	queues, partitionsPerQueue int
	seconds                    int
}

func newIdleCmd() *cobra.Command {
	t := &idleTarget{}
	m := newMeasurement("idle", "Measure the CPU time of an installation without traffic", t.start,
		map[string]benchkit.Kind{"wait": benchkit.Probe})
	m.setDefault("producers", "1")
	m.addTreeFlag(&t.tree)
	m.Flags().IntVar(&t.queues, "queues", 1, "number of queues")
	m.Flags().IntVar(&t.partitionsPerQueue, "partitions", 1, "partitions of each queue")
	m.complete = func(o *benchkit.Options) error {
		if t.queues < 1 || t.partitionsPerQueue < 1 || o.Producers != 1 {
			return errors.New("--queues and --partitions must be at least 1, and --producers must be 1")
		}
		o.Unit, o.Size, o.Fixture = "second", t.queues*t.partitionsPerQueue, &benchkit.Fixture{Fill: t.fill}
		return nil
	}
	return m.Command
}

// fill creates the data and counts it once, as an installation that has been running would have.
func (t *idleTarget) fill(ctx context.Context, dsn string) error {
	script, err := os.ReadFile(filepath.Join(t.tree, "testdata/scale/fill.sql"))
	if err != nil {
		return err
	}
	if err := migrate(ctx, t.tree, dsn); err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, fmt.Sprintf("%s SELECT pg_temp.fill(%d, %d)", script, t.queues, t.partitionsPerQueue))
	if err == nil {
		// A refresh treats what was written in the last seven seconds as still changing.
		time.Sleep(8 * time.Second)
		_, err = conn.Exec(ctx, `ANALYZE; SELECT queen.log_refresh_all_stats_v1(), queen.log_refresh_retained_bytes_v1()`)
	}
	return errors.Join(err, conn.Close(ctx))
}

func (t *idleTarget) start(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
	_, err := t.sqlTarget.start(ctx, dsn, o)
	return t, err
}

func (t *idleTarget) Consumer(context.Context, int) (benchkit.Consumer, error) { return t, nil }

func (t *idleTarget) Take(ctx context.Context, n int, seen func([]string)) (int, error) {
	time.Sleep(time.Second)
	if t.seconds++; t.seconds%scrapeSeconds != 0 {
		return 1, nil
	}
	return routeReader(t.url+"/metrics/prometheus").Take(ctx, n, seen)
}
