package bench

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api"
	"regent.local/regent/cmd/benchkit"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/db"
	"regent.local/regent/workers/s3sink"
)

// archiveTarget is a queue whose backlog a sink copies to a temporary folder.
type archiveTarget struct {
	benchkit.Target
	pool   *pgxpool.Pool
	format string
}

func newArchiveTarget(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
	queue, err := newSQLTarget(ctx, dsn, o)
	if err != nil {
		return nil, err
	}
	cfg := api.DefaultConfig()
	cfg.DatabaseURL = dsn
	pool, err := api.OpenPool(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return &archiveTarget{queue, pool, strings.TrimPrefix(o.Op, "archive-")}, nil
}

func (t *archiveTarget) Close() { t.pool.Close() }

// AwaitBacklog waits for the safe time, which is five seconds behind the clock. It also opens the sink's connections,
// so that their CPU time is counted.
func (t *archiveTarget) AwaitBacklog(ctx context.Context) error {
	for range 3 {
		conn, err := t.pool.Acquire(ctx)
		if err != nil {
			return err
		}
		defer conn.Release()
	}
	return client.Sleep(ctx, 5*time.Second)
}

func (t *archiveTarget) Drain(ctx context.Context, messages int64) error {
	dir, err := os.MkdirTemp("", "regent-archive-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	// Default settings, except that the last window does not wait for more messages.
	env := map[string]string{"QUEEN_S3_QUEUES": benchQueue, "REGENT_SINK_DIR": dir, "QUEEN_S3_FORMAT": t.format, "QUEEN_S3_MAX_WINDOW_MS": "1"}
	cfg, err := s3sink.ConfigFromEnv(func(name string) string { return env[name] })
	if err != nil {
		return err
	}
	sink, err := s3sink.New(*cfg, t.pool, nil, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	running.Go(func() { sink.Run(ctx) })
	for client.Sleep(ctx, 50*time.Millisecond) == nil {
		switch rows, err := db.New(t.pool).ListSinkStatus(ctx, nil); {
		case err != nil || len(rows) > 0 && rows[0].Records >= messages:
			return err
		case len(rows) > 0 && rows[0].LastError != nil:
			return errors.New(*rows[0].LastError)
		}
	}
	return ctx.Err()
}
