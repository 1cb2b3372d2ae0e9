package regent_test

import (
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

const insertEffect = `INSERT INTO effects VALUES ($1, $2)`

func (f stepFixture) effects(t *testing.T) string {
	return f.query(t, `SELECT coalesce(string_agg(name, ' ' ORDER BY name), '') FROM effects WHERE test = $1`, t.Name())
}

func (f stepFixture) openSQL(t *testing.T) *sql.DB {
	db := must(sql.Open("pgx", f.DSN))
	t.Cleanup(func() { require.NoError(t, db.Close()) })
	return db
}

// Each step fails once and panics once after its write, and the job fails once after both.
func (f stepFixture) stepTransactions(t *testing.T) {
	db := f.openSQL(t)
	followUp, followUps := recordCalls(t.Name()+" follow-up", orderOptions{})
	var calls atomic.Int32
	fault := func(call int) error {
		if call%3 == 2 {
			panic("in a transaction")
		}
		return map[int]error{1: errDeclined}[call%3]
	}
	task := stepTask(t, intOptions{RetryLimit: new(2)}, func(ctx context.Context, _ regent.Message[int]) ([]int, error) {
		a, err := regent.StepPgx(ctx, "pgx", f.Pool, func(ctx context.Context, tx pgx.Tx) (int, error) {
			call := int(calls.Add(1))
			must(tx.Exec(ctx, insertEffect, t.Name(), "pgx"))
			must(followUp.Enqueue(ctx, regent.WithinPgx(nil, tx), order{Number: call}))
			return call, fault(call)
		})
		if err != nil {
			return nil, err
		}
		b, err := regent.StepSQL(ctx, "sql", db, func(ctx context.Context, tx *sql.Tx) (int, error) {
			call := int(calls.Add(1))
			must(tx.ExecContext(ctx, insertEffect, t.Name(), "sql"))
			return call, fault(call)
		})
		if err == nil && calls.Add(1) == 7 {
			err = errDeclined
		}
		return []int{a, b}, err
	})
	require.Equal(t, []int{3, 6}, must(wait(t, start(t, f.c, task, followUp))))
	require.Equal(t, "pgx sql", f.effects(t))
	require.EventuallyWithT(t, func(t *assert.CollectT) { require.Equal(t, []int{3}, followUps()) }, time.Minute, 20*time.Millisecond)
	require.Zero(t, db.Stats().InUse)

	require.Equal(t, 7, must(regent.StepSQL(directCall(t), "direct", db, func(ctx context.Context, tx *sql.Tx) (int, error) {
		return 7, errorOf(tx.ExecContext(ctx, insertEffect, t.Name(), "direct"))
	})))
	require.Equal(t, "direct pgx sql", f.effects(t), "outside a job, a step commits")
}

// forgetfulPool reports an error for each commit, although it has succeeded.
type forgetfulPool struct{ *pgxpool.Pool }

type forgetfulTx struct{ pgx.Tx }

func (p forgetfulPool) Begin(ctx context.Context) (pgx.Tx, error) {
	tx, err := p.Pool.Begin(ctx)
	return forgetfulTx{tx}, err
}

func (tx forgetfulTx) Commit(ctx context.Context) error {
	return fmt.Errorf("the connection was lost (%v)", tx.Tx.Commit(ctx))
}

func (f stepFixture) lostCommit(t *testing.T) {
	task := stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, _ regent.Message[int]) (int, error) {
		return regent.StepPgx(ctx, "pay", forgetfulPool{f.Pool}, func(ctx context.Context, tx pgx.Tx) (int, error) {
			return 7, errorOf(tx.Exec(ctx, insertEffect, t.Name(), "paid"))
		})
	})
	require.Equal(t, 7, must(wait(t, start(t, f.c, task))))
	require.Equal(t, "paid", f.effects(t))
}

// An entry for each step commits after the run has read its journal, as that of a frozen worker would.
func (f stepFixture) earlierRecord(t *testing.T) {
	task := stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, m regent.Message[int]) ([]string, error) {
		overtake := func(name string) error {
			return errorOf(f.Pool.Exec(ctx, `SELECT queen.record_result_v1($1, $2, $3, $4, '"earlier"')`, m.PartitionID, m.Offset, m.LeaseID, name))
		}
		plain := must(regent.Step(ctx, "plain", func(context.Context) (string, error) { return "later", overtake("plain") }))
		require.NoError(t, overtake("pay"))
		paid, err := regent.StepSQL(ctx, "pay", f.openSQL(t), func(ctx context.Context, tx *sql.Tx) (string, error) {
			must(tx.ExecContext(ctx, insertEffect, t.Name(), "paid twice"))
			return "later", nil
		})
		return []string{plain, paid}, err
	})
	require.Equal(t, []string{"earlier", "earlier"}, must(wait(t, start(t, f.c, task))))
	require.Empty(t, f.effects(t))
}

func (f stepFixture) misusedTransactions(t *testing.T) {
	db := f.openSQL(t)
	var calls atomic.Int32
	task := stepTask(t, intOptions{}, func(ctx context.Context, m regent.Message[int]) (any, error) {
		calls.Add(1)
		if m.Value == 0 {
			regent.StepSQL(ctx, "a", db, func(_ context.Context, tx *sql.Tx) (any, error) { return nil, tx.Commit() })
			return nil, nil
		}
		regent.StepPgx(ctx, "a", f.Pool, func(ctx context.Context, tx pgx.Tx) (any, error) {
			if m.Value == 1 {
				return nil, tx.Commit(ctx)
			}
			must(tx.Exec(ctx, insertEffect, t.Name(), "written"))
			return []any{make(chan int), strings.Repeat("x", 1<<20)}[m.Value-2], nil
		})
		return nil, nil
	})
	startWorker(t, f.c, quiet, task)
	const ended = `step "a" must not commit or roll back its transaction`
	for i, want := range []string{ended, ended, "cannot be encoded", "QN413"} {
		requireFailure(t, must(task.Enqueue(t.Context(), f.c, i)), rest.JobDeadLetter, want)
	}
	require.EqualValues(t, 4, calls.Load())
	require.Empty(t, f.effects(t))
}

func (f stepFixture) encryptedSteps(t *testing.T) {
	answer := func(_ context.Context, m regent.Message[string]) (string, error) { return m.Value + " output", nil }
	child := regent.NewTaskWithOutput(t.Name()+" child", regent.TaskOptions[string]{}, answer)
	task := stepTask(t, intOptions{}, func(ctx context.Context, m regent.Message[int]) ([]string, error) {
		var ran trail
		value, _ := ran.step(ctx, "a", nil)
		hidden, _ := regent.Step(ctx, "b", func(context.Context) (string, error) { return "secret result", nil })
		regent.StepPgx(ctx, "c", f.Pool, func(ctx context.Context, tx pgx.Tx) (any, error) {
			return []any{nil, "secret"}[m.Value], errorOf(tx.Exec(ctx, insertEffect, t.Name(), fmt.Sprint(m.Value)))
		})
		signal, _ := regent.WaitForSignal[string](ctx, "go", 0)
		c, err := child.Spawn(ctx, "child", "secret")
		if err != nil {
			return nil, err
		}
		output, err := c.Result(ctx, 0)
		return []string{value, hidden, signal, output}, err
	})
	must(must(child.EnqueueWith(t.Context(), f.c, "", regent.EnqueueOptions{Delay: time.Hour})).Cancel(t.Context()))
	must(must(task.EnqueueWith(t.Context(), f.c, 0, regent.EnqueueOptions{Delay: time.Hour})).Cancel(t.Context()))
	for _, queue := range []string{task.Name(), child.Name()} {
		must(regent.NewQueue(f.c, queue).Configure(t.Context(), rest.ConfigureOptions{EncryptionEnabled: new(true)}))
	}
	job := start(t, f.c, task, child)
	awaitEntry(t, job, "go")
	must(job.SendSignal(t.Context(), "go", "secret signal"))
	require.Equal(t, []string{"a", "secret result", "secret signal", "secret output"}, must(wait(t, job)))
	require.NotContains(t, f.query(t, `SELECT queen.get_journal_v1($1)::text`, job.Reference()), "secret")
	require.Equal(t, "0", f.query(t, `SELECT count(*)::text FROM queen.job_children WHERE output LIKE '%secret%'`))

	requireFailure(t, must(task.Enqueue(t.Context(), f.c, 1)), rest.JobDeadLetter, "QN400")
	require.Equal(t, "0", f.effects(t))
}

// recordingTx notes the arguments of each statement.
type recordingTx struct {
	pgx.Tx
	sent *[]string
}

func (r recordingTx) QueryRow(ctx context.Context, query string, args ...any) pgx.Row {
	*r.sent = append(*r.sent, fmt.Sprint(args...))
	return r.Tx.QueryRow(ctx, query, args...)
}

func (f stepFixture) encryptedTransactions(t *testing.T) {
	ctx, queue := t.Context(), t.Name()+rand.Text()
	task := regent.NewTask(queue, regent.TaskOptions[string]{}, func(context.Context, regent.Message[string]) error { return nil })
	run := func(call func(*regent.DatabaseTransaction) error) (sent []string, _ error) {
		tx := must(f.Pool.Begin(ctx))
		defer tx.Rollback(ctx)
		err := call(regent.WithinPgx(nil, recordingTx{tx, &sent}))
		return sent, err
	}
	push := func(tx *regent.DatabaseTransaction) error {
		return errorOf(tx.Push(ctx, queue, regent.Item[any]{Value: "secret"}))
	}
	require.Len(t, must(run(push)), 2)
	require.Len(t, must(run(push)), 1, "the answer is remembered")

	reference := must(task.Enqueue(ctx, f.c, "")).Reference()
	must(regent.NewQueue(f.c, queue).Configure(ctx, rest.ConfigureOptions{EncryptionEnabled: new(true)}))
	require.ErrorContains(t, errorOf(run(push)), "QN409")
	for name, call := range map[string]func(*regent.DatabaseTransaction) error{
		"push":    push,
		"enqueue": func(tx *regent.DatabaseTransaction) error { return errorOf(task.Enqueue(ctx, tx, "secret")) },
		"signal": func(tx *regent.DatabaseTransaction) error {
			return errorOf(tx.SendSignal(ctx, reference, "go", "secret"))
		},
		"timer": func(tx *regent.DatabaseTransaction) error {
			return errorOf(tx.Schedule(ctx, queue, regent.Timer{Key: "k", Value: "secret", Delay: time.Hour}))
		},
	} {
		sent, err := run(call)
		require.ErrorContains(t, err, "QN409", name)
		require.NotContains(t, fmt.Sprint(sent), "secret", name)
	}
}

// What a function sets on its transaction applies, or PostgreSQL refuses it.
func (f stepFixture) transactionSettings(t *testing.T) {
	db := f.openSQL(t)
	statements := []string{`SET LOCAL search_path = customer; SET LOCAL lock_timeout = '7s'`, `SET TRANSACTION ISOLATION LEVEL SERIALIZABLE`}
	task := stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, m regent.Message[int]) (string, error) {
		return regent.StepSQL(ctx, "a", db, func(ctx context.Context, tx *sql.Tx) (settings string, err error) {
			if _, err = tx.ExecContext(ctx, statements[m.Value]); err == nil {
				err = tx.QueryRowContext(ctx, `SELECT current_setting('search_path') || ' ' || current_setting('lock_timeout')`).Scan(&settings)
			}
			return settings, err
		})
	})
	require.Equal(t, "customer 7s", must(wait(t, start(t, f.c, task))))
	requireFailure(t, must(task.Enqueue(t.Context(), f.c, 1)), rest.JobDeadLetter, "must be called before any query")
}
