package regenttest_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/sdk/internal/program"
	"regent.local/regent/db/dbtest"
)

func TestMain(m *testing.M) { program.Main(m) }

type order struct {
	Number int64  `json:"number"`
	Note   string `json:"note,omitempty"`
}

// recorder is a test that only records why it was ended.
type recorder struct {
	testing.TB
	message string
}

func (r *recorder) Fatalf(format string, args ...any) {
	r.message = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

// failure returns the message with which check ends its test, or "".
func failure(t *testing.T, check func(testing.TB)) string {
	r, done := &recorder{TB: t}, make(chan struct{})
	go func() {
		defer close(done)
		check(r)
	}()
	<-done
	return r.message
}

func TestHelpers(t *testing.T) {
	t.Parallel()
	server := regenttest.Start(t)
	c := server.Client
	push := func(t *testing.T, queue, partition string, numbers ...int64) {
		items := make([]regent.Item[order], len(numbers))
		for i, n := range numbers {
			items[i] = regent.Item[order]{Value: order{Number: n}, Partition: partition, Headers: &regent.Headers{"n": fmt.Sprint(n)}}
		}
		_, err := regent.Push(t.Context(), c, queue, items...)
		require.NoError(t, err)
	}
	accept := func(context.Context, regent.Message[order]) error { return nil }

	t.Run("a job counts while it is being moved into the log", func(t *testing.T) {
		conn, err := pgx.Connect(t.Context(), server.DSN)
		require.NoError(t, err)
		defer conn.Close(t.Context())
		_, err = conn.Exec(t.Context(), `SELECT queen.define_job_queue_v1('moved', '{}')`)
		require.NoError(t, err)
		duringMove := func(check func()) {
			_, err := conn.Exec(t.Context(), `BEGIN; SELECT queen.enqueue_v2('moved', '{"number": 1}'); COMMIT;
				BEGIN; SELECT queen.log_move_arrivals_step_v1()`)
			require.NoError(t, err)
			committed := make(chan error)
			go func() {
				_, err := conn.Exec(t.Context(), `SELECT pg_sleep(0.3); COMMIT`)
				committed <- err
			}()
			defer func() { require.NoError(t, <-committed) }()
			check()
		}
		duringMove(func() {
			require.Equal(t, 1, regenttest.Drain(t, c, "moved", regenttest.DrainOptions{Group: "g"}, accept))
		})
		duringMove(func() { require.Len(t, regenttest.Pushed[order](t, c, "moved"), 2) })
	})

	t.Run("Pushed reads everything and consumes nothing", func(t *testing.T) {
		require.Empty(t, regenttest.Pushed[order](t, c, "read"))
		push(t, "read", "b", 3)
		push(t, "read", "a", 1, 2)
		large := order{Number: 4, Note: strings.Repeat("x", 900_000)} // several pages
		for range 3 {
			_, err := regent.Push(t.Context(), c, "read", regent.Item[order]{Value: large, Partition: "c"})
			require.NoError(t, err)
		}
		list := func() (found []string) {
			for _, m := range regenttest.Pushed[order](t, c, "read") {
				found = append(found, fmt.Sprint(m.Partition, m.Value.Number, m.Headers["n"]))
			}
			return found
		}
		want := []string{"a11", "a22", "b33", "c4", "c4", "c4"}
		require.Equal(t, want, list())
		require.Equal(t, 6, regenttest.Drain(t, c, "read", regenttest.DrainOptions{}, accept))
		require.Equal(t, want, list())
	})

	t.Run("assertions show what was pushed instead", func(t *testing.T) {
		regenttest.RequireNotPushed(t, c, "assert")
		push(t, "assert", "a", 1<<53)
		require.Equal(t, "a", regenttest.RequirePushed(t, c, "assert", order{Number: 1 << 53}, "").Partition)
		regenttest.RequirePushed(t, c, "assert", map[string]int64{"number": 1 << 53}, "a")
		const has = `1:` + "\n" + `  {"number":9007199254740992} in partition "a"`
		require.Equal(t, `queue "assert" has no message {"number":9007199254740993}; it has `+has,
			failure(t, func(t testing.TB) { regenttest.RequirePushed(t, c, "assert", order{Number: 1<<53 + 1}, "") }))
		require.Contains(t, failure(t, func(t testing.TB) { regenttest.RequirePushed(t, c, "assert", order{Number: 1 << 53}, "b") }), `in partition "b"; it has`)
		require.Contains(t, failure(t, func(t testing.TB) { regenttest.RequireNotPushed(t, c, "assert") }), has)
	})

	t.Run("Drain includes what handlers push, also after their own ack", func(t *testing.T) {
		require.Zero(t, regenttest.Drain(t, c, "chain", regenttest.DrainOptions{}, accept))
		push(t, "chain", "a", 3)
		o := regenttest.DrainOptions{Group: "g"}
		require.Equal(t, 4, regenttest.Drain(t, c, "chain", o, func(ctx context.Context, m regent.Message[order]) error {
			var tx regent.Transaction
			tx.Ack(m.PoppedMessage)
			_, err := c.Commit(ctx, &tx)
			if time.Sleep(dbtest.Scaled(50 * time.Millisecond)); m.Value.Number > 0 {
				push(t, "chain", "a", m.Value.Number-1)
			}
			return err
		}))
		require.Equal(t, 4, regenttest.DrainBatch(t, c, "chain", regenttest.DrainOptions{}, func(context.Context, []regent.Message[order]) error { return nil }))
	})

	t.Run("a handler's error ends the test unless OnError takes it", func(t *testing.T) {
		push(t, "fail", "a", 1, 2)
		handle := func(_ context.Context, m regent.Message[order]) error {
			if m.Value.Number == 1 {
				return errors.New("out of stock")
			}
			return nil
		}
		require.Equal(t, `drain queue "fail": the handler failed for message {"number":1} in partition "a": out of stock`,
			failure(t, func(t testing.TB) { regenttest.Drain(t, c, "fail", regenttest.DrainOptions{}, handle) }))
		failures := 0
		o := regenttest.DrainOptions{Group: "g", OnError: regent.ErrorHandlerFunc(func(error, *rest.PoppedMessage) { failures++ })}
		require.Equal(t, 1, regenttest.Drain(t, c, "fail", o, handle))
		require.Equal(t, 13, failures)
	})

	t.Run("Drain gives up and says what is left", func(t *testing.T) {
		push(t, "stuck", "a", 1)
		require.Contains(t, failure(t, func(t testing.TB) {
			regenttest.Drain(t, c, "stuck", regenttest.DrainOptions{GiveUpAfter: 200 * time.Millisecond},
				func(context.Context, regent.Message[order]) error { return regent.Postpone(time.Hour) })
		}), `partition "a": 1 pending`)
	})

	t.Run("Close stops the database", func(t *testing.T) {
		conn, err := pgx.Connect(t.Context(), server.DSN)
		require.NoError(t, err)
		defer conn.Close(t.Context())
		require.NoError(t, server.Close())
		require.Error(t, conn.Ping(t.Context()))
	})
}

func TestStartFailuresAreExplained(t *testing.T) {
	_, err := regenttest.NewServer(t.Context(), "/missing/regent")
	require.ErrorContains(t, err, "REGENT_BIN")
	t.Setenv("PG_BINDIR", "/missing/postgresql")
	_, err = regenttest.NewServer(t.Context(), "")
	require.ErrorContains(t, err, "/missing/postgresql")
}

func TestMessageLooksDelivered(t *testing.T) {
	t.Parallel()
	m := regenttest.Message(order{Number: 17})
	require.Equal(t, []any{int64(17), `{"number":17}`, 1, "Default"}, []any{m.Value.Number, string(m.Data), m.Attempt, m.Partition})
	require.NotEqual(t, m.TransactionID, regenttest.Message(order{}).TransactionID)
}
