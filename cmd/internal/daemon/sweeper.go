package daemon

import (
	"context"
	"log/slog"
	"time"

	"regent.local/regent/api"
	"regent.local/regent/db"
	"regent.local/regent/workers"
)

// kvLoops returns the loops that delete expired keys and measure usage.
func kvLoops(q db.Querier, server *api.Server, cfg api.KVConfig, log *slog.Logger) []*workers.Loop {
	return []*workers.Loop{
		observed(server, "kv_expire", workers.KVExpiry(q, cfg.ExpireEvery, cfg.ExpireBatch, log)),
		observed(server, "usage", workers.KVUsage(q, cfg.UsageEvery, cfg.Quota.Refresh, cfg.Quota.HotPercent, log)),
	}
}

// observed makes a loop report its steps as a phase of the queen_sweeper series.
func observed(server *api.Server, phase string, loop *workers.Loop) *workers.Loop {
	step := loop.Step
	loop.Step = func(ctx context.Context) (workers.Result, error) {
		began := time.Now()
		result, err := step(ctx)
		server.ObserveSweep(phase, result.Worked, time.Since(began))
		return result, err
	}
	return loop
}
