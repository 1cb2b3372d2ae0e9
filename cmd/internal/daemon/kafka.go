package daemon

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"

	"regent.local/regent/api"
	"regent.local/regent/api/regentserver"
	"regent.local/regent/cmd/internal/term"
)

// serveKafka listens for Kafka clients until the server is closed, if the settings ask for that. It returns the address.
func serveKafka(ctx context.Context, cfg api.Config, server *regentserver.Server) (string, error) {
	if !cfg.Kafka || cfg.ReadOnly {
		return "", nil
	}
	listener, err := listenForKafka(ctx, cfg)
	if err != nil {
		return "", term.WithCode(term.ExitUser, err)
	}
	// The settings have been checked, and nothing else closes the listener, so this cannot fail.
	go func() { _ = server.ServeKafka(listener) }()
	return strings.TrimPrefix(apiAddress(listener.Addr()), "http://"), nil
}

// kafkaPortIsFree warns if it is not. A development machine often runs Kafka, or another Regent, on that port.
func kafkaPortIsFree(ctx context.Context, cfg api.Config, log *slog.Logger) bool {
	probe, err := listenForKafka(ctx, cfg)
	if err != nil {
		log.WarnContext(ctx, "continuing without the Kafka listener", "error", err)
		return false
	}
	return probe.Close() == nil
}

func listenForKafka(ctx context.Context, cfg api.Config) (net.Listener, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", cfg.KafkaAddr())
	if err != nil {
		return nil, fmt.Errorf("listen for Kafka clients on %s (REGENT_KAFKA_PORT): %w", cfg.KafkaAddr(), err)
	}
	return listener, nil
}
