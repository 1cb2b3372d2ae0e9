package regentserver

import (
	"context"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/components"
	"regent.local/regent/db"
	"regent.local/regent/workers"
)

// sweeper reports the steps of its loops, and skips some while the server is overloaded.
type sweeper struct {
	observe    func(api.Sweep)
	overloaded func() bool
}

// sweeperLoops returns the loops that delete expired keys, measure usage and fire timers.
func sweeperLoops(pool *pgxpool.Pool, server *api.Server, cfg api.Config, log *slog.Logger) []*workers.Loop {
	q, kv := db.New(pool), cfg.KV
	s := sweeper{observe: server.ObserveSweep, overloaded: func() bool {
		stat := pool.Stat()
		return stat.AcquiredConns() >= stat.MaxConns()
	}}
	return []*workers.Loop{
		s.phase("kv_expire", 10, workers.KVExpiry(q, kv.ExpireEvery, kv.ExpireBatch, log)),
		s.phase("usage", 1, workers.KVUsage(q, kv.UsageEvery, kv.Quota.Refresh, kv.Quota.HotPercent, log)),
		s.phase("fire", 0, workers.Timers(q, workers.TimerConfig{
			Every: cfg.TimerEvery, BatchSize: cfg.TimerBatch, MaxAttempts: cfg.TimerMaxAttempts,
			BackoffMin: cfg.TimerBackoffMin, BackoffMax: cfg.TimerBackoffMax, ChecksDue: components.Of(server).Waiting.ChecksDue(),
		}, server.TimersFired, log)),
	}
}

// phase makes a loop a phase of the sweeper. It skips at most maxSkips consecutive runs and always completes a run,
// so that lasting overload cannot stop the work.
func (s sweeper) phase(name string, maxSkips int, loop *workers.Loop) *workers.Loop {
	step, skipsLeft := loop.Step, maxSkips
	loop.Step = func(ctx context.Context) (workers.Result, error) {
		if skipsLeft > 0 && s.overloaded() {
			skipsLeft--
			s.observe(api.Sweep{Phase: name, Skipped: true})
			return workers.Result{Done: true}, nil
		}
		began := time.Now()
		result, err := step(ctx)
		sweep := api.Sweep{Phase: name, Rows: result.Worked, Took: time.Since(began), Failed: err != nil}
		skipsLeft = 0
		if result.Done {
			skipsLeft, sweep.Pause = maxSkips, loop.Every
		}
		s.observe(sweep)
		return result, err
	}
	return loop
}
