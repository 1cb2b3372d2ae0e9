package workers

import (
	"log/slog"
	"time"

	"regent.local/regent/db"
)

// RetentionConfig configures the retention loop. A zero field selects its default.
type RetentionConfig struct {
	Every       time.Duration // interval between sweeps across all servers; default 5 s
	BatchSize   int           // maximum segments per step, 1 to 10000; default 1000
	Parallelism int           // partitions processed concurrently, 1 to 16; default 1
	DueCap      int           // maximum partitions of each kind listed per sweep; default BatchSize * Parallelism * 5
	KeepEmpty   bool          // never delete empty partitions
	CleanupDays int           // days without use before an empty partition is deleted; default 30
	MetricsDays int           // days before metrics and audit rows are deleted; default 90
	TraceDays   int           // days before traces are deleted; by default they are kept
}

// Retention returns the loop that applies the queues' retention rules and deletes expired deduplication rows, unused
// partitions and old metrics. It runs on one server at a time. A partition that fails or is locked is retried by
// the next sweep, and does not affect the others.
func Retention(q db.Querier, cfg RetentionConfig, log *slog.Logger) *Loop {
	s := &sweeper{q: q, cfg: cfg.withDefaults(), log: log}
	s.cleanup = Lease{Task: "partition_cleanup", Period: cleanupEvery, Queries: q}
	loop := Singleton(q, "retention", s.cfg.Every, &Loop{Name: "retention", Log: log, Step: s.step})
	loop.Lease.subtask = &s.cleanup
	return loop
}

func (c RetentionConfig) withDefaults() RetentionConfig {
	if c.Every <= 0 {
		c.Every = 5 * time.Second
	}
	if c.BatchSize <= 0 {
		c.BatchSize = 1000
	}
	c.BatchSize = min(c.BatchSize, 10_000)
	c.Parallelism = min(max(c.Parallelism, 1), 16)
	if c.DueCap <= 0 {
		c.DueCap = c.BatchSize * c.Parallelism * 5
	}
	if c.CleanupDays <= 0 {
		c.CleanupDays = 30
	}
	if c.MetricsDays <= 0 {
		c.MetricsDays = 90
	}
	return c
}
