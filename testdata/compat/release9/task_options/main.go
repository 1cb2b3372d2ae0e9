// Command task_options is written against the Go client of release 9.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"maps"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	regent "regent.local/regent/api/sdk/go"
)

type order struct {
	Number int     `json:"number"`
	City   string  `json:"city"`
	Price  float64 `json:"price"`
}

type options = regent.TaskOptions[order]

const day = 24 * time.Hour

var (
	ctx       = context.Background()
	client    = must(regent.New(os.Args[1], regent.WithToken(os.Args[2])))
	queue     = os.Args[3]
	schedules = regent.NewSchedules(client, queue+"-periodic")

	convert = regent.NewTask(queue+"-convert",
		options{OnFailure: giveUp, RetryOn: func(error) bool { return false }, MaxBackoff: time.Minute, Rollout: time.Minute},
		func(ctx context.Context, m regent.Message[order]) error {
			regent.SetProgress(ctx, m.Value.Number)
			if m.Value.Number < 0 {
				return errors.New("out of stock")
			}
			return nil
		})
	unique   = regent.NewTaskWithOutput(queue+"-unique", options{Unique: true, Expires: day}, double)
	byCity   = regent.NewTaskWithOutput(queue+"-by-city", options{UniqueBy: func(o order) string { return o.City }}, double)
	periodic = regent.NewTask(queue+"-periodic",
		regent.TaskOptions[regent.NoPayload]{Cron: "0 6 29 2 *", Timezone: "Europe/Berlin", Unique: true},
		func(context.Context, regent.Message[regent.NoPayload]) error { return nil })

	finishing atomic.Bool
	failures  = make(chan regent.Failure[order], 1)
)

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

func store() []string {
	ended := must(convert.EnqueueMany(ctx, client, slices.Values([]order{newOrder(21), newOrder(-1)})))
	stop := work(convert, periodic)
	must(must(periodic.Enqueue(ctx, client, regent.NoPayload{})).Wait(ctx))
	must(ended[0].Wait(ctx))
	if _, err := ended[1].Wait(ctx); !errors.As(err, new(*regent.JobFailedError)) {
		log.Fatal("the job has not failed: ", err)
	}
	stop()
	must(schedules.Pause(ctx, "cron"))
	must(schedules.Fire(ctx, "cron"))
	expired := must(unique.EnqueueWith(ctx, client, newOrder(0), regent.EnqueueOptions{ExpiresAt: time.Date(2001, 2, 3, 0, 0, 0, 0, time.UTC)}))
	first := must(unique.Enqueue(ctx, client, newOrder(1)))
	var second, third *regent.Job[int]
	inTransaction(func(tx *regent.DatabaseTransaction) {
		second = must(unique.Enqueue(ctx, tx, newOrder(2)))
		third = must(unique.EnqueueMany(ctx, tx, slices.Values([]order{newOrder(3)})))[0]
		must(unique.EnqueueManyWith(ctx, tx, maps.All(map[order]regent.EnqueueOptions{newOrder(4): {Delay: day}})))
	})
	keyed := must(unique.EnqueueWith(ctx, client, newOrder(5), regent.EnqueueOptions{UniqueKey: "clé"}))
	must(byCity.Enqueue(ctx, client, newOrder(6)))
	return []string{
		ended[0].Reference(), ended[1].Reference(), expired.Reference(), first.Reference(), second.Reference(), third.Reference(), keyed.Reference(),
	}
}

func finish(references []string) {
	ended, expired, waiting := references[:2], references[2], references[3:]
	for _, reference := range ended {
		if s := status(convert, reference); s.Worker != "" && !s.StartedAt.IsZero() && !s.FinishedAt.IsZero() {
			fmt.Println("ended", s.State, s.Attempts, s.Progress)
		}
	}
	if s := status(unique, expired); s.Expired && !status(unique, waiting[0]).ExpiresAt.IsZero() {
		fmt.Println("expired", s.State)
	}

	line := []any{"duplicates"}
	inTransaction(func(tx *regent.DatabaseTransaction) {
		line = append(line, must(unique.Enqueue(ctx, tx, newOrder(1))).Duplicate())
	})
	for _, job := range must(unique.EnqueueMany(ctx, client, slices.Values([]order{newOrder(2), newOrder(3), newOrder(4), newOrder(7)}))) {
		line = append(line, job.Duplicate())
	}
	keyed := must(unique.EnqueueWith(ctx, client, newOrder(0), regent.EnqueueOptions{UniqueKey: "clé"}))
	ofCity, fired := must(byCity.Enqueue(ctx, client, newOrder(0))), must(periodic.Enqueue(ctx, client, regent.NoPayload{}))
	fmt.Println(append(line, keyed.Duplicate(), ofCity.Duplicate(), fired.Duplicate())...)

	finishing.Store(true)
	stop := work(convert, unique, byCity, periodic)
	line = []any{"outputs"}
	for _, reference := range waiting {
		line = append(line, must(must(unique.Job(client, reference)).Wait(ctx)))
	}
	fmt.Println(append(line, must(ofCity.Wait(ctx)))...)
	must(fired.Wait(ctx))
	failure := <-failures
	stop()
	if *failure.Payload == newOrder(-1) && strings.Contains(failure.Error, "out of stock") && failure.DeadLetterID != "" {
		fmt.Println("failure", status(convert, failure.Reference).State)
	}
	if schedule := must(schedules.Get(ctx, "cron")); schedule.Paused {
		fmt.Println("paused", schedule.Cron, schedule.Timezone)
	}
	// Order 1 was repeated in a transaction, so it can have a second run.
	fmt.Println("duplicate", must(unique.Enqueue(ctx, client, newOrder(2))).Duplicate())
}

func newOrder(number int) order { return order{number, "Köln/Süd <&>", 1.5} }

func double(_ context.Context, m regent.Message[order]) (int, error) { return 2 * m.Value.Number, nil }

func giveUp(_ context.Context, failure regent.Failure[order]) error {
	if !finishing.Load() {
		return regent.Postpone(200 * time.Millisecond)
	}
	failures <- failure
	return nil
}

func status[R any](task *regent.Task[order, R], reference string) regent.JobStatus[R] {
	return must(must(task.Job(client, reference)).Status(ctx))
}

func work(tasks ...regent.AnyTask) (stop func()) {
	running, cancel := context.WithCancel(ctx)
	ended := make(chan error)
	go func() { ended <- regent.Work(running, client, tasks...) }()
	return func() {
		cancel()
		check(<-ended)
	}
}

func inTransaction(use func(*regent.DatabaseTransaction)) {
	conn := must(pgx.Connect(ctx, os.Getenv("DATABASE_URL")))
	defer conn.Close(ctx)
	check(pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		use(regent.WithinPgx(client, tx))
		return nil
	}))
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
