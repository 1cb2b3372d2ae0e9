package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/db/dbtest"
)

var errUndone = errors.New("the order is rolled back")

// Applications enqueue in their transactions through a pooler, and the workers of two servers move and run the jobs, while each
// server, the pooler and PostgreSQL are killed in turn. Exactly the committed orders must have one job, which has completed.
func TestSoakOfArrivals(t *testing.T) {
	dbtest.Long(t)
	lasts := soakTime(t, 5)
	s := newPairSoak(t, soakPlan{}, lasts, min(lasts/10, 10*time.Second))
	config, err := pgxpool.ParseConfig(s.pooler.DSN("postgres"))
	require.NoError(t, err)
	config.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeExec
	application, err := pgxpool.NewWithConfig(t.Context(), config)
	require.NoError(t, err)
	defer application.Close()
	_, err = application.Exec(t.Context(), `CREATE TABLE orders (id integer GENERATED ALWAYS AS IDENTITY, reference text)`)
	require.NoError(t, err)

	var ran sync.Map
	run := func(_ context.Context, m regent.Message[int]) error {
		ran.Store(m.Value, true)
		return nil
	}
	tasks := []*regent.Task[int, regent.NoOutput]{
		regent.NewTask("plain", regent.TaskOptions[int]{Concurrency: 50}, run),
		regent.NewTask("keyed", regent.TaskOptions[int]{Concurrency: 50, PartitionBy: func(order int) string { return fmt.Sprint(order % 40) }}, run),
	}
	var running sync.WaitGroup
	defer running.Wait()
	working, stopWorkers := context.WithCancel(t.Context())
	defer stopWorkers()
	for _, server := range s.pair {
		c, err := regent.New(server.URL)
		require.NoError(t, err)
		running.Go(func() { _ = regent.Work(working, c, tasks[0], tasks[1]) }) // the jobs that it leaves fail the test
	}
	var producers sync.WaitGroup
	ordering, stopOrders := context.WithCancel(t.Context())
	defer stopOrders()
	for i := range 4 {
		producers.Go(func() {
			for client.Sleep(ordering, 5*time.Millisecond) == nil {
				_ = placeOrder(t.Context(), application, tasks[i%2]) // the table tells which have committed
			}
		})
	}
	s.killAll(t.Context(), time.Now())
	stopOrders()
	producers.Wait()

	var orders, jobs, completed int
	require.Eventually(t, func() bool {
		err := application.QueryRow(t.Context(), `SELECT (SELECT count(*) FROM orders), count(*), count(*) FILTER (WHERE state = 'completed') FROM queen.jobs`).
			Scan(&orders, &jobs, &completed)
		return err == nil && completed >= orders
	}, 3*time.Minute, time.Second)
	require.Equal(t, []int{orders, orders}, []int{jobs, completed})
	require.Greater(t, orders, 100)
	rows, _ := application.Query(t.Context(), `SELECT o.id, j.state FROM orders o, queen.get_job_v2(o.reference) j`)
	var order int
	var state string
	_, err = pgx.ForEachRow(rows, []any{&order, &state}, func() error {
		_, hasRun := ran.LoadAndDelete(order)
		require.Equal(t, []any{"completed", true}, []any{state, hasRun}, "order %d", order)
		return nil
	})
	require.NoError(t, err)
	for order := range ran.Range {
		t.Errorf("the job of order %d has run, although it was not committed", order)
	}
	t.Logf("%d orders; kill -9: %v", orders, s.kills)
}

// placeOrder stores an order with its job, and rolls back every tenth.
func placeOrder(ctx context.Context, application *pgxpool.Pool, task *regent.Task[int, regent.NoOutput]) error {
	return pgx.BeginFunc(ctx, application, func(tx pgx.Tx) error {
		var order int
		var row string
		if err := tx.QueryRow(ctx, `INSERT INTO orders DEFAULT VALUES RETURNING id, ctid::text`).Scan(&order, &row); err != nil {
			return err
		}
		job, err := task.Enqueue(ctx, regent.WithinPgx(nil, tx), order)
		if err != nil {
			return err
		} else if order%10 == 0 {
			return errUndone
		}
		_, err = tx.Exec(ctx, `UPDATE orders SET reference = $1 WHERE ctid = $2::tid`, job.Reference(), row)
		return err
	})
}
