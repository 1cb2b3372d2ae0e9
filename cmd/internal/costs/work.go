package main

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"

	"regent.local/regent/api/regentserver"
	regent "regent.local/regent/api/sdk/go"
)

// publishFew publishes one event in each queue that is no task.
func (s *site) publishFew(ctx context.Context) error {
	_, err := s.pool.Exec(ctx, `SELECT queen.push_v1('orders', '{}', 'customer-7'), queen.push_v1('accounts', '{}', p_key => 'customer-7'),
		queen.push_v1('clicks', '{}', p_key => 'customer-7')`)
	return err
}

// runFewJobs measures three jobs of a task, each of which runs before the next is enqueued. Their worker has just
// started, or with a target such as "sync_account after 15s", it has been idle for that time.
func (s *site) runFewJobs(ctx context.Context, target string, measure timer) error {
	name, after, _ := strings.Cut(target, " after ")
	idle, err := time.ParseDuration(cmp.Or(after, "0"))
	if err != nil {
		return err
	}
	t := newTasks(10)
	all := t.withWorkers()
	task := all[slices.IndexFunc(all, func(task regent.AnyTask) bool { return task.Name() == name })].(plainTask)
	runThree := func(ctx context.Context) error {
		for n := range 3 {
			enqueued, err := task.Enqueue(ctx, s.client, job{Customer: 1 + n})
			if err == nil {
				_, err = enqueued.Wait(ctx)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
	if idle == 0 {
		return measure(func() error { return t.work(ctx, s.client, []regent.AnyTask{task}, 3, runThree) })
	}
	return t.work(ctx, s.client, all, 3, func(ctx context.Context) error {
		time.Sleep(idle)
		return measure(func() error { return runThree(ctx) })
	})
}

// stayIdle measures a whole server with its maintenance, and a worker that has no jobs to run, after as long a warm-up.
func (s *site) stayIdle(ctx context.Context, length string, measure timer) (err error) {
	idle, err := time.ParseDuration(length)
	if err != nil {
		return err
	}
	var count int
	if err := s.pool.QueryRow(ctx, `SELECT count(*) + 8 FROM queen.queues WHERE name LIKE 'task\_%'`).Scan(&count); err != nil {
		return err
	}
	server, err := regentserver.Start(ctx, regentserver.Options{DSN: s.dsn, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Close()) }()
	t := newTasks(count)
	return t.work(ctx, server.Client(), t.withWorkers(), 0, func(ctx context.Context) error {
		time.Sleep(idle)
		return measure(func() error { time.Sleep(idle); return nil })
	})
}

// reportWorker makes a worker known, as if it were running. A real one would add its own work to every probe.
func (s *site) reportWorker(ctx context.Context) error {
	if time.Since(s.reported) < 10*time.Second {
		return nil
	}
	s.reported = time.Now()
	var report string
	err := s.pool.QueryRow(ctx, `SELECT json_build_object('name', 'idle', 'schedules', '[]'::json,
			'tasks', json_agg(json_build_object('queue', queue, 'definition', definition, 'running', 0)))::text
		FROM queen.queue_definitions WHERE expires_at IS NULL AND queue <> 'export_report'`).Scan(&report)
	if err != nil {
		return err
	}
	return s.request(ctx, http.MethodPut, "/api/v1/workers/00000000-0000-7000-8000-000000000001", report, io.Discard)
}
