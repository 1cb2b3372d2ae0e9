package daemon

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"regent.local/regent/api"
	"regent.local/regent/cmd/internal/demo"
)

// configureDemo shortens the statistics intervals, so that charts and sizes appear within a minute.
func configureDemo(cfg *api.Config) error {
	if cfg.Guarded() || cfg.TLSCert != "" {
		return errors.New("--demo cannot be combined with authentication or TLS")
	}
	cfg.StatsEvery = min(cfg.StatsEvery, 5*time.Second)
	cfg.RetainedEvery = min(cfg.RetainedEvery, 15*time.Second)
	cfg.MetricsFlush = min(cfg.MetricsFlush, 15*time.Second)
	return nil
}

// runDemo runs the demo workload until ctx ends. If it fails, the server keeps running.
func runDemo(ctx context.Context, address string, log *slog.Logger) {
	if err := demo.Run(ctx, address); ctx.Err() == nil {
		log.ErrorContext(ctx, "the demo workload stopped", "error", err)
	}
}
