// Command tasks is written against the Go client of release 9.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	regent "regent.local/regent/api/sdk/go"
)

type order struct {
	Number int       `json:"number"`
	City   string    `json:"city"`
	Placed time.Time `json:"placed"`
	Lines  []byte    `json:"lines"`
}

type (
	options = regent.TaskOptions[order]
	message = regent.Message[order]
)

var (
	ctx     = context.Background()
	client  = must(regent.New(os.Args[1], regent.WithToken(os.Args[2])))
	queue   = os.Args[3]
	longAgo = time.Date(2001, 2, 3, 4, 5, 6, 789e6, time.UTC)
	rate    = regent.Rate{Messages: 100, PerSeconds: 1}

	early = regent.NewTaskWithOutput(queue+"-early", options{RetryLimit: new(1), Backoff: -1, Timeout: time.Minute},
		func(_ context.Context, m message) (order, error) {
			if m.Value.Number < 0 {
				return order{}, errors.New("out of stock")
			}
			return newOrder(2 * m.Value.Number), nil
		})
	urgent = regent.NewTaskWithOutput(queue+"-urgent",
		options{Concurrency: 1, MaxConcurrency: 1, RateLimit: rate, Priority: regent.PriorityLow},
		func(ctx context.Context, m message) (order, error) {
			output := must(recorder("urgent")(ctx, m))
			inTransaction(func(tx *regent.DatabaseTransaction) {
				check(tx.SetOutput(ctx, m.PoppedMessage, output, 0))
				check(tx.Ack(ctx, m.PoppedMessage))
			})
			return output, nil
		})
	ordered = regent.NewTaskWithOutput(queue+"-ordered", options{OrderBy: city}, recorder("ordered"))
	latest  = regent.NewTask(queue+"-latest", options{OneRunPer: city}, func(ctx context.Context, m message) error {
		_, err := recorder("latest")(ctx, m)
		return err
	})
	fair = regent.NewTaskWithOutput(queue+"-fair", options{PartitionBy: city, PartitionConcurrency: 1, PartitionRate: rate}, recorder("fair"))

	mu    sync.Mutex
	calls = map[string][]int{}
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
	completed, dead := must(early.Enqueue(ctx, client, newOrder(21))), must(early.Enqueue(ctx, client, newOrder(-1)))
	stop := work(early)
	must(completed.Wait(ctx))
	if _, err := dead.Wait(ctx); !errors.As(err, new(*regent.JobFailedError)) {
		log.Fatal("the job has not failed: ", err)
	}
	stop()
	low := must(urgent.EnqueueWith(ctx, client, newOrder(1), regent.EnqueueOptions{ID: "order-1"}))
	canceled := must(urgent.Enqueue(ctx, client, newOrder(0)))
	var high, scheduled *regent.Job[order]
	inTransaction(func(tx *regent.DatabaseTransaction) {
		high = must(urgent.EnqueueWith(ctx, tx, newOrder(2), regent.EnqueueOptions{Priority: regent.PriorityHigh}))
		scheduled = must(fair.EnqueueWith(ctx, tx, newOrder(0), regent.EnqueueOptions{ID: "order-7", Delay: 24 * time.Hour}))
		must(tx.CancelJob(ctx, canceled.Reference(), ""))
	})
	return []string{
		completed.Reference(), dead.Reference(), canceled.Reference(), scheduled.Reference(), low.Reference(), high.Reference(),
		must(ordered.Enqueue(ctx, client, newOrder(3))).Reference(), must(ordered.Enqueue(ctx, client, newOrder(4))).Reference(),
		must(latest.Enqueue(ctx, client, newOrder(5))).Reference(), must(latest.Enqueue(ctx, client, newOrder(6))).Reference(),
		must(fair.EnqueueWith(ctx, client, newOrder(8), regent.EnqueueOptions{At: longAgo})).Reference(),
	}
}

func finish(r []string) {
	completed, dead, canceled, scheduled, low, high := r[0], r[1], r[2], r[3], r[4], r[5]
	first, second, replaced, newest, due := r[6], r[7], r[8], r[9], r[10]
	line := []any{"states"}
	for _, reference := range []string{completed, dead, canceled, scheduled, low, first} {
		line = append(line, must(must(client.Job(reference)).Status(ctx)).State)
	}
	fmt.Println(line...)
	for _, reference := range []string{low, high} {
		fmt.Println("priority", strings.Split(must(client.GetJobWithResponse(ctx, reference, nil)).JSON200.Partition, "-")[1])
	}
	if status := must(must(early.Job(client, dead)).Retry(ctx)); strings.Contains(status.LastError, "out of stock") {
		fmt.Println("failed", status.Attempts, "times")
	}
	fmt.Println("canceled", must(must(urgent.Job(client, canceled)).Cancel(ctx)).State)
	must(urgent.EnqueueWith(ctx, client, newOrder(0), regent.EnqueueOptions{ID: "order-1"}))
	replacement := must(fair.EnqueueWith(ctx, client, newOrder(7), regent.EnqueueOptions{ID: "order-7", Delay: time.Millisecond}))

	stop := work(urgent, ordered, latest, fair)
	fmt.Println("outputs", output(early, completed), output(urgent, low), output(urgent, high), output(ordered, first),
		output(ordered, second), output(fair, replacement.Reference()), output(fair, due))
	must(must(latest.Job(client, newest)).Wait(ctx))
	must(must(latest.Job(client, replaced)).Wait(ctx))
	stop()
	slices.Sort(calls["urgent"])
	slices.Sort(calls["fair"])
	for _, task := range []string{"urgent", "ordered", "latest", "fair"} {
		fmt.Println(task, strings.Trim(fmt.Sprint(calls[task]), "[]"))
	}
}

func newOrder(number int) order { return order{number, "Köln/Süd", longAgo, []byte{0, 0xff}} }

func city(o order) string { return o.City }

func numberOf(o order) int {
	if !reflect.DeepEqual(o, newOrder(o.Number)) {
		log.Fatal("the order has changed: ", o)
	}
	return o.Number
}

func recorder(task string) func(context.Context, message) (order, error) {
	return func(_ context.Context, m message) (order, error) {
		mu.Lock()
		defer mu.Unlock()
		calls[task] = append(calls[task], numberOf(m.Value))
		return newOrder(2 * m.Value.Number), nil
	}
}

func output(task *regent.Task[order, order], reference string) int {
	return numberOf(must(must(task.Job(client, reference)).Wait(ctx)))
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
