package main

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	regent "regent.local/regent/api/sdk/go"
)

// job is the payload of every task.
type job struct {
	Customer int    `json:"customer"`
	Number   int    `json:"number"`
	Outcome  string `json:"outcome,omitempty"` // one of the constants below; without one, the job completes
	Text     string `json:"text"`
}

const (
	retries   = "retries"
	fails     = "fails"
	postpones = "postpones"
)

type receipt struct {
	Number int    `json:"number"`
	Status string `json:"status"`
}

type plainTask = *regent.Task[job, regent.NoOutput]

// tasks are those of an application with many customers. The comments give each one's share of the jobs.
type tasks struct {
	syncAccount    plainTask                  // 15%, in order for each customer; a tenth of the customers are retrying
	callWebhook    plainTask                  // 15%, limited for each customer; a tenth of the customers are retrying
	sendEmail      *regent.Task[job, receipt] // 20%, stored one at a time in transactions, and completed with results
	importRow      plainTask                  // 10%, dead letters
	pollStatus     plainTask                  // 2%, postponed
	sendReminder   plainTask                  // 5%, scheduled
	exportReport   plainTask                  // 10%, without a worker: pending, but for some that run or are canceled
	renderDocument plainTask                  // the large payloads
	others         []plainTask                // 23%, stored in bulk and completed; every fifth task is also periodic

	attempts atomic.Int64
}

func newTasks(count int) *tasks {
	t := &tasks{}
	plain := func(name string, o regent.TaskOptions[job]) plainTask {
		o.Concurrency = 100
		return regent.NewTask(name, o, t.handle)
	}
	byCustomer := func(j job) string { return customerKey(j.Customer) }
	t.syncAccount = plain("sync_account", regent.TaskOptions[job]{OrderBy: byCustomer})
	t.callWebhook = plain("call_webhook", regent.TaskOptions[job]{
		PartitionBy: byCustomer, PartitionConcurrency: 2, PartitionRate: regent.Rate{Messages: 100, PerSeconds: 1}})
	t.sendEmail = regent.NewTaskWithOutput("send_email", regent.TaskOptions[job]{Concurrency: 100},
		func(ctx context.Context, m regent.Message[job]) (receipt, error) {
			return receipt{m.Value.Number, "accepted"}, t.handle(ctx, m)
		})
	for name, task := range map[string]*plainTask{"import_row": &t.importRow, "poll_status": &t.pollStatus,
		"send_reminder": &t.sendReminder, "export_report": &t.exportReport, "render_document": &t.renderDocument} {
		*task = plain(name, regent.TaskOptions[job]{})
	}
	for n := range count - 8 {
		var o regent.TaskOptions[job]
		if n%5 == 4 {
			o.Cron = monthly()
		}
		t.others = append(t.others, plain(fmt.Sprintf("task_%03d", n), o))
	}
	return t
}

func customerKey(n int) string { return fmt.Sprintf("customer-%d", n) }

// monthly returns a cron expression that is not due within the shelf life.
func monthly() string {
	return fmt.Sprintf("0 9 %d * *", min(time.Now().UTC().AddDate(0, 0, -1).Day(), 28))
}

func (t *tasks) handle(_ context.Context, m regent.Message[job]) error {
	t.attempts.Add(1)
	switch j := m.Value; j.Outcome {
	case retries:
		return regent.RetryAfter(shelfLife, fmt.Errorf("the server of customer %d answered 503", j.Customer))
	case fails:
		return fmt.Errorf("row %d has no valid %s: %w", j.Number, []string{"date", "amount", "address"}[j.Number%3], regent.ErrDead)
	case postpones:
		return regent.Postpone(shelfLife)
	}
	return nil
}

// withWorkers returns the tasks that have a worker.
func (t *tasks) withWorkers() []regent.AnyTask {
	all := []regent.AnyTask{t.syncAccount, t.callWebhook, t.sendEmail, t.importRow, t.pollStatus, t.sendReminder, t.renderDocument}
	for _, task := range t.others {
		all = append(all, task)
	}
	return all
}

// work runs a worker for some tasks while meanwhile runs, and then until it has made a number of attempts.
func (t *tasks) work(ctx context.Context, client *regent.Client, tasks []regent.AnyTask, attempts int, meanwhile func(context.Context) error) error {
	goal := t.attempts.Load() + int64(attempts)
	worker := regent.NewWorker(client)
	worker.NoSignals, worker.Logger = true, slog.New(slog.DiscardHandler)
	for _, task := range tasks {
		worker.Add(task, regent.Consumer{})
	}
	group, ctx := errgroup.WithContext(ctx)
	working, stop := context.WithCancel(ctx)
	group.Go(func() error { return worker.Run(working) })
	group.Go(func() error {
		defer stop()
		return errors.Join(meanwhile(ctx), t.await(ctx, goal))
	})
	return group.Wait()
}

// await waits until the handlers have made a total number of attempts, and fails if they stop short of it.
func (t *tasks) await(ctx context.Context, goal int64) error {
	last, changed := t.attempts.Load(), time.Now()
	for ; last < goal && ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
		if now := t.attempts.Load(); now > last {
			last, changed = now, time.Now()
		} else if time.Since(changed) > 5*time.Minute {
			return fmt.Errorf("%d jobs did not start", goal-last)
		}
	}
	return ctx.Err()
}

// jobs returns n jobs with one outcome, which go to the customers in turn.
func (b *builder) jobs(n int, outcome string) iter.Seq[job] {
	return func(yield func(job) bool) {
		for i := 0; i < n && yield(b.job(i, outcome)); i++ {
		}
	}
}

func (b *builder) job(number int, outcome string) job {
	return job{Customer: number % b.customers(), Number: number, Outcome: outcome, Text: strings.Repeat("A line of the job's text. ", 7)}
}

// keyedJobs returns three jobs for each customer. The second job of every tenth customer is retrying.
func (b *builder) keyedJobs(yield func(job) bool) {
	for j := range b.jobs(3*b.customers(), "") {
		if j.Number/b.customers() == 1 && j.Customer%10 == 0 {
			j.Outcome = retries
		}
		if !yield(j) {
			return
		}
	}
}

func (b *builder) runJobs(ctx context.Context) error {
	t := b.tasks
	blocked := b.customers() / 10 // in sync_account, the third job waits for the second
	return t.work(ctx, b.client, t.withWorkers(), b.percent(85)-blocked, func(ctx context.Context) error {
		enqueue := func(task plainTask, jobs iter.Seq[job]) error {
			_, err := task.EnqueueMany(ctx, b.client, jobs)
			return err
		}
		for n, task := range t.others {
			if err := enqueue(task, b.jobs((b.percent(23)+n)/len(t.others), "")); err != nil {
				return err
			}
		}
		return errors.Join(enqueue(t.importRow, b.jobs(b.percent(10), fails)), enqueue(t.pollStatus, b.jobs(b.percent(2), postpones)),
			b.enqueueSingly(ctx), enqueue(t.syncAccount, b.keyedJobs), enqueue(t.callWebhook, b.keyedJobs))
	})
}

func (b *builder) enqueueSingly(ctx context.Context) error {
	for j := range b.jobs(b.percent(20), "") {
		err := pgx.BeginFunc(ctx, b.pool, func(tx pgx.Tx) error {
			_, err := b.tasks.sendEmail.Enqueue(ctx, regent.WithinPgx(b.client, tx), j)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func withOptions(jobs iter.Seq[job], o regent.EnqueueOptions) iter.Seq2[job, regent.EnqueueOptions] {
	return func(yield func(job, regent.EnqueueOptions) bool) {
		for j := range jobs {
			if !yield(j, o) {
				return
			}
		}
	}
}

func (b *builder) enqueueWaiting(ctx context.Context) error {
	_, err := b.tasks.sendReminder.EnqueueManyWith(ctx, b.client, withOptions(b.jobs(b.percent(5), ""), regent.EnqueueOptions{Delay: shelfLife}))
	if err != nil {
		return err
	}
	reports, err := b.tasks.exportReport.EnqueueMany(ctx, b.client, b.jobs(b.percent(10), ""))
	if err != nil {
		return err
	}
	for n := 0; n < len(reports); n += 20 {
		if _, err := reports[n].Cancel(ctx); err != nil {
			return err
		}
	}
	return b.exec(ctx, []any{shelfLife.Seconds()}, `SELECT FROM queen.pop_v1('export_report', 20, p_lease_seconds => $1::integer)`)
}

// startParent leaves a job of poll_status that has recorded some steps, and waits for a further 2% of jobs of export_report.
func (b *builder) startParent(ctx context.Context) error {
	task := regent.NewTask("poll_status", regent.TaskOptions[job]{Steps: true, Concurrency: 100}, func(ctx context.Context, _ regent.Message[job]) error {
		defer b.tasks.attempts.Add(1)
		for n := range 20 {
			if _, err := regent.Step(ctx, fmt.Sprint("page-", n), func(context.Context) (int, error) { return n, nil }); err != nil {
				return err
			}
		}
		reports, err := b.tasks.exportReport.SpawnMany(ctx, "reports", slices.Collect(b.jobs(b.percent(2), "")))
		if err != nil {
			return err
		}
		return reports.Wait(ctx, 0)
	})
	return b.tasks.work(ctx, b.client, []regent.AnyTask{task}, 1, func(ctx context.Context) error {
		_, err := task.EnqueueWith(ctx, b.client, b.job(0, ""), regent.EnqueueOptions{ID: "parent"})
		return err
	})
}

func (b *builder) setSchedules(ctx context.Context) error {
	for j := range b.jobs(b.customers(), "") {
		if _, err := b.tasks.syncAccount.SetSchedule(ctx, b.client, customerKey(j.Customer), monthly(), j, regent.TaskScheduleOptions{}); err != nil {
			return err
		}
	}
	return nil
}

// storeDocuments stores payloads of 1 MB as completed, scheduled and failed jobs, and in schedules. They come last, so that
// every list of the newest shows them.
func (b *builder) storeDocuments(ctx context.Context) error {
	task, text := b.tasks.renderDocument, strings.Repeat("A line of the document's text. ", 32_000)
	return b.tasks.work(ctx, b.client, []regent.AnyTask{task}, 2*b.Documents, func(ctx context.Context) error {
		for n := range b.Documents {
			document := job{Customer: n, Number: n, Text: text}
			_, scheduleErr := task.SetSchedule(ctx, b.client, fmt.Sprintf("document-%d", n), monthly(), document, regent.TaskScheduleOptions{})
			_, delayErr := task.EnqueueWith(ctx, b.client, document, regent.EnqueueOptions{Delay: shelfLife})
			_, enqueueErr := task.Enqueue(ctx, b.client, document)
			document.Outcome = fails
			_, failErr := task.Enqueue(ctx, b.client, document)
			if err := errors.Join(scheduleErr, delayErr, enqueueErr, failErr); err != nil {
				return err
			}
		}
		return nil
	})
}
