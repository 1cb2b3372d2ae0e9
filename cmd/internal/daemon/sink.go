package daemon

import (
	"context"
	"log/slog"
	"os"
	"sync"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api"
	"regent.local/regent/workers/s3sink"
)

// startSink starts the sink if the environment configures one. It fails only for invalid settings.
func startSink(ctx context.Context, pool *pgxpool.Pool, server *api.Server, log *slog.Logger) (stop func(), err error) {
	cfg, err := s3sink.ConfigFromEnv(os.Getenv)
	if err != nil {
		return nil, err
	}
	if cfg == nil {
		if os.Getenv("REGENT_SINK_DIR") != "" || os.Getenv("QUEEN_S3_BUCKET") != "" {
			log.Warn("an archive destination is set, but nothing is archived without QUEEN_S3_QUEUES")
		}
		return func() {}, nil
	}
	sink, err := s3sink.New(*cfg, pool, server.DecryptPayload, log)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { sink.Run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}, nil
}
