package integration

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
)

// handleInTransaction performs the action "own:BEFORE:INSIDE:AFTER". Its database transaction sets a timer and pushes a
// message in the queue "effects", and acknowledges the job. The three other actions are performed before the
// transaction, just before its commit, and after it.
func (cfg workerConfig) handleInTransaction(ctx context.Context, c *regent.Client, m regent.Message[job]) error {
	actions := strings.Split(m.Value.Do, ":")
	perform := func(i int) error {
		m.Value.Do = actions[i]
		return cfg.handle(ctx, c, m)
	}
	if err := perform(1); err != nil {
		return err
	}
	conn := must(pgx.Connect(ctx, cfg.Database))
	defer conn.Close(ctx)
	err := pgx.BeginFunc(ctx, conn, func(own pgx.Tx) error {
		tx := regent.WithinPgx(c, own)
		must(tx.Schedule(ctx, "effects", regent.Timer{Key: fmt.Sprint(m.Value.N), Delay: time.Hour}))
		must(tx.Push(ctx, "effects", regent.Item[any]{Value: m.Value.N}))
		if err := tx.Ack(ctx, m.PoppedMessage); err != nil {
			return err
		}
		return perform(2)
	})
	if err != nil {
		return err
	}
	return perform(3)
}

// requireEffects checks which jobs have committed their transactions, and how often.
func (f *fixture) requireEffects(jobs ...string) {
	f.Helper()
	require.Equal(f, strings.Join(jobs, " "), strings.Join(f.query(`SELECT payload::text FROM queen.pop_v1('effects', 100)`), " "))
	require.ElementsMatch(f, jobs, f.query(`SELECT timer_key FROM queen.log_timers`))
}

// transactionScenarios are about handlers that commit their effects and their ack in their own database transaction.
var transactionScenarios = []scenario{
	{name: "a handler's push, timer and ack commit or roll back together, and pass through middleware", task: orderedTask, run: func(f *fixture) {
		f.push("a", "own:ok:ok:ok", "own:ok:fail once:ok", "ok", "own:ok:dead:ok", "own:ok:ok:ok")
		f.start(workerConfig{Database: f.databaseURL(), BackoffMs: 1, Middleware: true})
		f.awaitDone(5)
		f.terminate()
		f.requireExit(0)
		f.requireEffects("1", "2", "5")
		require.Regexp(f, `^4 .*never$`, strings.Join(f.deadLetters(), "\n"))
		require.Equal(f, []string{"2", "4"}, f.lines("hook"))
		require.Equal(f, []string{"+outer+inner"}, f.query(`SELECT queen.get_timer_headers_v1('effects', '1')->>'via'`))
		require.Equal(f, []string{"+outer+inner"}, f.query(`SELECT headers->>'via' FROM queen.read_v2('effects', 'Default', 0, 1)`))
	}},
	{name: "an effect happens once if the worker is killed before or after its commit", tier: atLeastOnce, task: orderedTask, run: func(f *fixture) {
		f.push("a", "own:ok:wait:ok")
		f.push("b", "own:ok:ok:ok")
		kill := func() {
			require.NoError(f, f.worker.Process.Kill())
			f.requireExit(-1)
			f.expireLeases()
		}
		f.start(workerConfig{Database: f.databaseURL()})
		f.await(3, "run 1") // the job and two of its actions
		kill()
		f.openGate()
		f.push("a", "own:ok:ok:crash", "own:ok:ok:ok")
		f.start(workerConfig{Database: f.databaseURL()})
		f.requireExit(9)
		f.expireLeases()
		f.start(workerConfig{Database: f.databaseURL()})
		f.awaitDone(4)
		require.ElementsMatch(f, []string{"1", "2", "3", "4"}, f.query(`SELECT payload::text FROM queen.pop_v1('effects', 100)`))
	}},
	{name: "a handler that has lost its lease cannot commit", task: orderedTask, run: func(f *fixture) {
		f.push("a", "own:wait:ok:ok")
		f.start(workerConfig{Database: f.databaseURL()})
		f.await(1, "run 1")
		f.expireLeases()
		require.Equal(f, []string{"1"}, f.available())
		f.openGate()
		f.await(1, "hook 1")
		require.Contains(f, f.output.String(), "invalid or expired lease")
		f.requireEffects()
	}},
	{name: "a failure after the commit releases the batch and spares a later message with the same id", run: func(f *fixture) {
		f.configure(`{"dedupWindowSeconds":0}`)
		for i, action := range []string{"own:ok:ok:dead", "own:ok:ok:ok", "own:ok:ok:dead"} {
			f.query(`SELECT status FROM queen.push_v1('q', $1, 'a', 'same')`, job{i + 1, action})
		}
		f.start(workerConfig{Database: f.databaseURL(), LeaseMs: hourMs})
		f.await(2, "hook same")
		f.terminate()
		f.requireExit(0)
		f.requireEffects("1", "2", "3")
		require.Empty(f, f.deadLetters())
		require.NotContains(f, f.output.String(), "lease lost")
	}},
	{name: "a lease that the handler's own ack has ended is not reported as lost", run: func(f *fixture) {
		f.push("a", "own:ok:ok:wait")
		f.longLeases.Store(true)
		f.start(workerConfig{Database: f.databaseURL(), LeaseMs: 8000})
		f.awaitDone(1)
		f.push("a", "ok")
		f.query(`SELECT transaction_id FROM queen.pop_v1('q', 1, 'g', p_auto_ack => true)`)
		f.await(1, "extend 1")
		f.openGate()
		f.terminate()
		f.requireExit(0)
		require.NotContains(f, f.output.String(), "lease lost")
	}},
}
