// Package sentrytest tests the Go client with Sentry's SDK. It is a module of its own, so that no user depends on that.
//
//test:slow
package sentrytest

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/getsentry/sentry-go"
	sentryslog "github.com/getsentry/sentry-go/slog"
	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/sdk/internal/program"
)

func TestMain(m *testing.M) { program.Main(m) }

func TestSentryReceivesOnlyTheLastFailure(t *testing.T) {
	server, transport := regenttest.Start(t), &sentry.MockTransport{}
	require.NoError(t, sentry.Init(sentry.ClientOptions{Dsn: "http://key@127.0.0.1/1", Transport: transport}))
	task := regent.NewTask("t", regent.TaskOptions[int]{RetryLimit: new(2)}, func(_ context.Context, m regent.Message[int]) error {
		return fmt.Errorf("attempt %d", m.Attempt)
	})
	_, err := task.Enqueue(t.Context(), server.Client, 1)
	require.NoError(t, err)
	regenttest.DrainTask(t, server.Client, task, regenttest.DrainOptions{Consumer: regent.Consumer{
		Logger:  slog.New(sentryslog.Option{LogLevel: []slog.Level{slog.LevelError}}.NewSentryHandler(t.Context())),
		OnError: regent.ErrorHandlerFunc(func(error, *rest.PoppedMessage) {}),
	}})
	require.True(t, sentry.Flush(time.Minute))
	var received []string
	for _, event := range transport.Events() {
		for _, log := range event.Logs {
			received = append(received, log.Body+": "+log.Attributes["error"].AsString())
		}
	}
	require.Equal(t, []string{"regent: job has failed for good: attempt 3"}, received)
}
