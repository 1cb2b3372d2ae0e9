// Command steps is written against the Go client of release 9.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

const day = 24 * time.Hour

var (
	ctx    = context.Background()
	client = must(regent.New(os.Args[1], regent.WithToken(os.Args[2])))
	queue  = os.Args[3]
	db     = must(pgxpool.New(ctx, os.Getenv("DATABASE_URL")))

	order    = regent.NewTaskWithOutput(queue+"-order", regent.TaskOptions[string]{Steps: true, Backoff: day, MaxBackoff: day}, fulfill)
	part     = regent.NewTaskWithOutput(queue+"-part", regent.TaskOptions[int]{Unique: true}, double)
	assemble = regent.NewTaskWithOutput(queue+"-assemble", regent.TaskOptions[[]int]{Steps: true}, spawnParts)

	errNoInsurer = fmt.Errorf("%w: no insurer", regent.ErrDead)
	finishing    atomic.Bool
	recording    sync.Mutex
	runs         []string
)

type receipt struct {
	City  string  `json:"city"`
	Price float64 `json:"price"`
}

func main() {
	switch arguments := os.Args[4:]; {
	case len(arguments) == 0:
		finish(store())
	case arguments[0] == "store":
		fmt.Println(strings.Join(store(), " "))
	default:
		finish(arguments)
	}
}

func record(ctx context.Context, step string) {
	recording.Lock()
	defer recording.Unlock()
	runs = append(runs, step+":"+regent.StepKey(ctx))
}

// step runs a step that has no result, and that returns err.
func step(ctx context.Context, name string, err error) error {
	_, err = regent.Step(ctx, name, func(ctx context.Context) (any, error) {
		record(ctx, name)
		return nil, err
	})
	return err
}

func fulfill(ctx context.Context, m regent.Message[string]) (string, error) {
	paid, err := regent.Step(ctx, "charge", func(ctx context.Context) (receipt, error) {
		record(ctx, "charge")
		return receipt{"Köln", 1.5}, nil
	})
	if err != nil {
		return "", err
	}
	if _, err := regent.StepPgx(ctx, "save", db, func(ctx context.Context, _ pgx.Tx) (any, error) {
		record(ctx, "save")
		return nil, nil
	}); err != nil {
		return "", err
	}
	failure := "unrecorded"
	err = step(ctx, "insure", errNoInsurer)
	if failed, ok := errors.AsType[*regent.StepFailedError](err); ok {
		failure = strings.Replace(failed.Text[max(strings.Index(failed.Text, "no insurer"), 0):], "no insurer", "uninsured", 1)
	} else if !errors.Is(err, errNoInsurer) {
		return "", err
	}

	var duration time.Duration // only that of the first run counts
	var booking error
	if !finishing.Load() {
		duration = map[string]time.Duration{"asleep": day, "napping": 3 * time.Second}[m.Value]
		booking = map[string]error{"retrying": errors.New("no courier")}[m.Value]
	}
	if err := regent.Sleep(ctx, "cool-off", duration); err != nil {
		return "", err
	}
	if err := step(ctx, "book", booking); err != nil {
		return "", err
	}
	manager, err := regent.WaitForSignal[string](ctx, "approved", day)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s %g %s %s", paid.City, paid.Price, failure, manager), step(ctx, "ship", nil)
}

func double(_ context.Context, m regent.Message[int]) (int, error) {
	switch {
	case m.Value < 0 && !finishing.Load():
		return 0, regent.ErrDead
	case m.Value >= 100 && !finishing.Load():
		return 0, regent.Postpone(day)
	}
	return 2 * m.Value, nil
}

func spawnParts(ctx context.Context, m regent.Message[[]int]) ([]int, error) {
	children, err := part.SpawnFrom(ctx, "parts", func(add func(int, regent.EnqueueOptions) error) (err error) {
		for _, number := range m.Value {
			if number == 0 {
				_, err = regent.WaitForSignal[any](ctx, "more", 0)
			} else {
				err = add(number, regent.EnqueueOptions{})
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return children.Results(ctx, 0)
}

func store() (references []string) {
	for _, name := range []string{"asleep", "napping", "retrying", "signaled", "waiting"} {
		job := must(order.EnqueueWith(ctx, client, name, regent.EnqueueOptions{ID: name}))
		if name == "retrying" {
			must(job.SendSignal(ctx, "approved", "Zoë"))
		}
		references = append(references, job.Reference())
	}
	for _, job := range must(assemble.EnqueueMany(ctx, client, slices.Values([][]int{{1, -2, 100, 101}, {100, 3}, {4, -5}, {6, 0, 7}}))) {
		references = append(references, job.Reference())
	}
	stop := work()
	awaitJobs(part, rest.JobCompleted, 4)
	awaitJobs(part, rest.JobDeadLetter, 2)
	awaitJobs(part, regent.JobPostponed, 2)
	awaitJobs(assemble, rest.JobDeadLetter, 1)
	awaitJobs(assemble, regent.JobPostponed, 3)
	awaitJobs(order, rest.JobRetrying, 1)
	awaitJobs(order, regent.JobPostponed, 4)
	stop()
	return append(references, runs...)
}

func finish(stored []string) {
	asleep, orders, parents := must(order.Job(client, stored[0])), handles(order, stored[1:5]), handles(assemble, stored[5:9])
	runs = slices.Clone(stored[9:])
	finishing.Store(true)
	fmt.Println("early signal", must(orders[1].SendSignal(ctx, "approved", "Ben")))
	for _, job := range slices.Concat(orders[:1], orders[2:]) {
		must(job.SendSignal(ctx, "approved", "Ada"))
	}
	must(parents[3].SendSignal(ctx, "more", nil))
	retrying := regent.JobFilter{States: []rest.JobState{rest.JobRetrying}}
	fmt.Println("retried", must(order.Jobs(client, retrying).Retry(ctx)).Changed)
	must(asleep.Retry(ctx))
	must(jobs(part, rest.JobDeadLetter).Redrive(ctx))
	must(jobs(part, regent.JobPostponed).Retry(ctx))
	must(jobs(assemble, rest.JobDeadLetter).Redrive(ctx))

	stop := work()
	for _, job := range orders {
		fmt.Println(must(job.Wait(ctx)))
	}
	for _, parent := range parents {
		fmt.Println(strings.Trim(fmt.Sprint(must(parent.Wait(ctx))), "[]"))
	}
	awaitJobs(order, regent.JobPostponed, 1)
	stop()

	for _, entry := range must(asleep.Journal(ctx)) {
		fmt.Println(entry.Kind, entry.Name, entry.State)
	}
	found := must(order.Find(ctx, client, "asleep"))
	fmt.Println("found", found.Payload, found.State)
	var completed []string
	for job, err := range jobs(order, rest.JobCompleted).All(ctx) {
		completed = append(completed, must(job, err).Payload)
	}
	slices.Sort(completed)
	fmt.Println("completed", must(part.Counts(ctx, client)).Completed, strings.Join(completed, " "))
	fmt.Println("canceled", must(jobs(order, regent.JobPostponed).Cancel(ctx)).Changed)
	slices.Sort(runs)
	for _, step := range []string{"charge", "save", "insure", "book", "ship"} {
		keys := slices.DeleteFunc(slices.Clone(runs), func(run string) bool { return !strings.HasPrefix(run, step) })
		fmt.Println(step, "ran", len(keys), "times with", len(slices.Compact(keys)), "keys")
	}
}

func handles[P, R any](task *regent.Task[P, R], references []string) (jobs []*regent.Job[R]) {
	for _, reference := range references {
		jobs = append(jobs, must(task.Job(client, reference)))
	}
	return jobs
}

func jobs[P, R any](task *regent.Task[P, R], state rest.JobState) *regent.Jobs[P, R] {
	return task.Jobs(client, regent.JobFilter{States: []rest.JobState{state}})
}

func awaitJobs[P, R any](task *regent.Task[P, R], state rest.JobState, count int64) {
	for must(jobs(task, state).Count(ctx)) != count {
		time.Sleep(200 * time.Millisecond)
	}
}

func work() (stop func()) {
	running, cancel := context.WithCancel(ctx)
	ended := make(chan error)
	go func() { ended <- regent.Work(running, client, order, part, assemble) }()
	return func() {
		cancel()
		check(<-ended)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
