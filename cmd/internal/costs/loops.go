package main

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api"
	"regent.local/regent/db"
	"regent.local/regent/workers"
)

// newLoops returns the maintenance loops with their default settings, by the names of their constructors.
func newLoops(pool *pgxpool.Pool, server *api.Server, cfg api.Config) map[string]*workers.Loop {
	q, log := db.New(pool), slog.New(slog.DiscardHandler)
	return map[string]*workers.Loop{
		"Settle":        workers.Settle(q, log),
		"Arrivals":      workers.Arrivals(q, log),
		"DeadLetters":   workers.DeadLetters(q, log),
		"Reclaim":       workers.Reclaim(q, log),
		"Compaction":    workers.Compaction(q, cfg.CompactEvery, log),
		"RetentionWalk": workers.RetentionWalk(q, time.Minute, log), // a short period shortens its pauses
		"Retention":     workers.Retention(q, workers.RetentionConfig{}, log),
		"KVExpiry":      workers.KVExpiry(q, cfg.KV.ExpireEvery, cfg.KV.ExpireBatch, log),
		"KVUsage":       workers.KVUsage(q, time.Millisecond, cfg.KV.Quota.Refresh, cfg.KV.Quota.HotPercent, log), // always due
		"Timers":        workers.Timers(q, workers.TimerConfig{Every: cfg.TimerEvery}, server.TimersFired, log),
		"ChildOutputs":  workers.ChildOutputs(q, cfg.TimerEvery, nil, log), // no job here is encrypted
		"StreamExpiry":  workers.StreamExpiry(q, log),
		"TimeIndex":     workers.TimeIndex(q, log),
		"Stats":         workers.Stats(pool, cfg.StatsEvery, log),
		"RetainedBytes": workers.RetainedBytes(pool, cfg.RetainedEvery, log),
		"Metrics":       workers.Metrics(q, server, cfg.MetricsFlush, log),
		// The step of workers.Feeds never ends, so this one makes the calls of one round.
		"Feeds": {Step: func(ctx context.Context) (workers.Result, error) {
			feeds, err := q.ListFeeds(ctx)
			for i := 0; i < len(feeds) && err == nil; i++ {
				_, err = q.FeedStep(ctx, feeds[i].QueueID)
			}
			return workers.Result{Done: true}, err
		}},
	}
}

// runLoop makes one run of a loop, which lasts until its step has nothing left to do.
func (s *site) runLoop(ctx context.Context, name string) error {
	loop := s.loops[name]
	if loop == nil {
		return fmt.Errorf("add %s to newLoops", name)
	}
	for {
		if result, err := loop.Step(ctx); err != nil || result.Done {
			return err
		}
	}
}

// catchUp does the maintenance that is due, as a running server and autovacuum would have done. It pauses, because the
// loops leave recent writes for later, and look twice at recent changes.
func (s *site) catchUp(ctx context.Context) error {
	for range 3 {
		time.Sleep(3 * time.Second)
		for _, name := range slices.Sorted(maps.Keys(s.loops)) {
			if name == "RetentionWalk" {
				continue
			} else if err := s.runLoop(ctx, name); err != nil {
				return err
			}
		}
	}
	_, err := s.pool.Exec(ctx, `VACUUM ANALYZE`)
	return err
}
