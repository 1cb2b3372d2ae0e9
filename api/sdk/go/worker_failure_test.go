package regent_test

import (
	"context"
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
)

// tracedError prints a stack trace for %+v, as the errors of several popular packages do.
type tracedError struct{}

func (tracedError) Error() string { return "declined" }

func (e tracedError) Format(s fmt.State, _ rune) {
	fmt.Fprint(s, e.Error())
	if s.Flag('+') {
		fmt.Fprint(s, "\nbilling.go:17")
	}
}

func TestGoexitAndTracedErrorsAreFailures(t *testing.T) {
	t.Parallel()
	database := dbtest.Reused(t)
	c := must(regent.New(startServer(t, database, nil)))
	for _, timeout := range []time.Duration{0, time.Hour} {
		queue := fmt.Sprint("q", timeout)
		must(database.Pool.Exec(t.Context(), `SELECT queen.configure_queue_v1($1, '{"retryLimit": 0}')`, queue))
		must(regent.Push(t.Context(), c, queue, regent.Item[string]{Value: "error"}, regent.Item[string]{Value: "exit"}))
		go func() {
			_ = regent.Consume(t.Context(), c, queue, regent.Consumer{Timeout: timeout}, func(_ context.Context, m regent.Message[string]) error {
				if m.Value == "exit" {
					runtime.Goexit()
				}
				return fmt.Errorf("charge: %w", tracedError{})
			})
		}()
		var letters []string
		require.Eventually(t, func() bool {
			err := database.Pool.QueryRow(t.Context(), `SELECT array_agg(concat_ws('|', error, queen.get_dead_letter_stack_v1(id)) ORDER BY "offset")
				FROM queen.list_dead_letters_v1($1)`, queue).Scan(&letters)
			return err == nil && len(letters) == 2
		}, time.Minute, 20*time.Millisecond)
		require.Equal(t, []string{"charge: declined|declined\nbilling.go:17", "the handler called runtime.Goexit"}, letters)
	}
}

func TestPushMiddlewareCannotReportAnUnsentPushAsStored(t *testing.T) {
	t.Parallel()
	for want, layer := range map[string]regent.PushMiddleware{
		"did not call next": func(context.Context, []regent.Outgoing, func(context.Context) error) error { return nil },
		"canceled": func(ctx context.Context, _ []regent.Outgoing, next func(context.Context) error) error {
			ctx, cancel := context.WithCancel(ctx)
			cancel()
			_ = next(ctx)
			return nil
		},
	} {
		c := must(regent.New(startServer(t, dbtest.Reused(t), nil), regent.WithPushMiddleware(layer)))
		_, err := regent.Push(t.Context(), c, "q", regent.Item[int]{Value: 1})
		require.ErrorContains(t, err, want)
	}
}
