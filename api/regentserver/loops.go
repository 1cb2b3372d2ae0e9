package regentserver

import (
	"context"
	"log/slog"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/components"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
	"regent.local/regent/workers"
)

// startLoops starts the maintenance loops. The function that it returns stops
// them and waits for the running steps.
func startLoops(ctx context.Context, conns *pgxpool.Pool, server *api.Server, cfg api.Config, log *slog.Logger) (stop func()) {
	q := db.New(conns)
	loops := []*workers.Loop{
		workers.Settle(q, log), workers.Arrivals(q, log), workers.DeadLetters(q, log), workers.Reclaim(q, log),
		workers.Compaction(q, cfg.CompactEvery, log),
	}
	loops = append(loops, workers.RetentionWalk(q, cfg.RetentionWalk, log), workers.Retention(q, workers.RetentionConfig{
		Every: cfg.RetentionEvery, BatchSize: cfg.RetentionBatch, Parallelism: cfg.RetentionParallelism, DueCap: cfg.RetentionDueCap,
		KeepEmpty: !cfg.PartitionCleanup, CleanupDays: max(cfg.PartitionCleanupDays, 1), MetricsDays: cfg.MetricsRetentionDays,
		TraceDays: cfg.TraceRetentionDays,
	}, log))
	if cfg.Sweeper {
		loops = append(loops, sweeperLoops(conns, server, cfg, log)...)
	}
	if keyring := components.Of(server).Keyring; keyring.HasKey() {
		encrypt := func(tenant uuid.UUID, output string) string { return keyring.For(tenant).Encrypt(output) }
		loops = append(loops, workers.ChildOutputs(q, cfg.TimerEvery, encrypt, log))
	}
	if cfg.BufferDir != "" {
		loops = append(loops, &workers.Loop{
			Name: "spool", Every: cfg.BufferFlush, Jitter: cfg.BufferFlush / 10, Timeout: spoolTimeout, Log: log,
			Step: func(ctx context.Context) (workers.Result, error) {
				worked, done, err := server.DrainSpool(ctx)
				return workers.Result{Worked: worked, Done: done}, err
			},
		})
	}
	loops = append(loops, workers.StreamExpiry(q, log), workers.TimeIndex(q, log), workers.Feeds(q, server.WatchFeed, log))
	loops = append(loops, workers.Stats(pool.Affinity{Pool: conns, Key: statsKey}, cfg.StatsEvery, log),
		workers.RetainedBytes(conns, cfg.RetainedEvery, log), workers.Metrics(q, server, cfg.MetricsFlush, log))
	for _, loop := range loops {
		loop.Unchanged = components.Of(server).Notifier.Unchanged
		loop.Failed = components.Of(server).Pool.NoteFailure
	}
	stopAll := workers.Start(ctx, loops...)
	return func() {
		stopAll()
		flushLast(context.WithoutCancel(ctx), q, server, log)
	}
}

// statsKey marks the connections that have the plans of the statistics refresh.
const statsKey = "regent.stats"

// spoolTimeout bounds one replaying call; the statement timeout comes first.
const spoolTimeout = 2 * time.Minute

// lastFlushTimeout limits the metrics flush at shutdown.
const lastFlushTimeout = 5 * time.Second

// flushLast stores the remaining metrics at shutdown.
func flushLast(ctx context.Context, q db.Querier, server *api.Server, log *slog.Logger) {
	ctx, cancel := context.WithTimeout(ctx, lastFlushTimeout)
	defer cancel()
	for {
		flushed, err := workers.FlushMetrics(ctx, q, server)
		if err != nil {
			log.Warn("the final metrics flush failed", "error", err)
		}
		if err != nil || flushed.Done {
			return
		}
	}
}
