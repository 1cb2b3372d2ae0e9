// Command features is written against the Go client of release 9.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

func main() {
	url, token, queue := os.Args[1], os.Args[2], os.Args[3]
	ctx := context.Background()
	client := must(regent.New(url, regent.WithToken(token), regent.WithTimeout(time.Minute),
		regent.WithPushMiddleware(addTenant), regent.WithHandlerMiddleware(printCall)))
	administer(ctx, regent.NewQueue(client, queue))
	retryAndCommit(ctx, client, queue, queue+"-second")
	timeOut(ctx, client, queue+"-second")
	redrive(ctx, client, queue+"-second")
	fireSchedule(ctx, regent.NewSchedules(client, queue+"-third"))
	runStream(ctx, client, queue+"-third")
}

func addTenant(ctx context.Context, messages []regent.Outgoing, next func(context.Context) error) error {
	for _, m := range messages {
		m.Headers["tenant"] = "acme"
	}
	return next(ctx)
}

func printCall(ctx context.Context, d regent.Delivery, next func(context.Context) error) error {
	line := []any{"attempt", d.Attempt}
	for _, m := range d.Messages {
		line = append(line, (*m.Headers)["tenant"])
	}
	fmt.Println(line...)
	return next(ctx)
}

func administer(ctx context.Context, queue *regent.Queue) {
	must(queue.Configure(ctx, rest.ConfigureOptions{SpreadPartitions: new(int32(4))}))
	group := queue.Group("app")
	must(group.SetControls(ctx, regent.Paused(true), regent.MaxConcurrency(2), regent.RateLimit(100, 1)))
	must(queue.Pause(ctx))
	if controls := must(group.Controls(ctx)); controls.Paused && controls.QueuePaused {
		fmt.Println("paused", *controls.MaxConcurrency, controls.RateLimit.Messages)
	}
	must(queue.Resume(ctx))
	must(group.SetControls(ctx, regent.Paused(false), regent.NoRateLimit()))
}

func retryAndCommit(ctx context.Context, client *regent.Client, queue, second string) {
	batcher := regent.NewBatcher[string](client, queue, 10, time.Millisecond)
	check(batcher.Push(ctx, regent.Item[string]{Value: "first", Key: "k", Headers: &regent.Headers{"color": "grün"}}))
	batcher.Close()

	conn := must(pgx.Connect(ctx, os.Getenv("DATABASE_URL")))
	defer conn.Close(ctx)
	running, stop := context.WithCancel(ctx)
	defer stop()
	calls := 0
	check(regent.Consume(running, client, queue, regent.Consumer{Group: "app", Backoff: time.Hour},
		func(ctx context.Context, m regent.Message[string]) error {
			switch calls++; calls {
			case 1:
				return regent.Postpone(10 * time.Millisecond)
			case 2:
				return regent.RetryAfter(10*time.Millisecond, errors.New("busy"))
			}
			fmt.Println(m.Value, m.Partition, m.Headers["color"])
			tx := must(conn.Begin(ctx))
			transaction := regent.WithinPgx(client, tx)
			fmt.Println("pushed", must(transaction.Push(ctx, second, regent.Item[any]{Value: "slow"}))[0].Status)
			must(transaction.Schedule(ctx, second, regent.Timer{Key: "later", Value: 0, Delay: time.Hour}))
			if must(transaction.Cancel(ctx, second, "later")) {
				check(transaction.Ack(ctx, m.PoppedMessage))
			}
			check(tx.Commit(ctx))
			stop()
			return nil
		}))
}

func timeOut(ctx context.Context, client *regent.Client, queue string) {
	running, stop := context.WithCancel(ctx)
	defer stop()
	onError := regent.ErrorHandlerFunc(func(err error, _ *rest.PoppedMessage) {
		if errors.Is(err, regent.ErrTimeout) {
			fmt.Println("timeout")
			stop()
		}
	})
	options := regent.Consumer{Group: "app", Timeout: 50 * time.Millisecond, Backoff: time.Hour, OnError: onError}
	check(regent.Consume(running, client, queue, options, func(ctx context.Context, _ regent.Message[string]) error {
		<-ctx.Done()
		return nil
	}))
}

func redrive(ctx context.Context, client *regent.Client, name string) {
	queue := regent.NewQueue(client, name)
	check(queue.Group("app").DeadLetter(ctx, "Default", 0, "set aside"))
	fmt.Println("redriven", must(queue.Redrive(ctx, regent.RedriveOptions{Error: "set aside"})).Moved)
	must(regent.Push(ctx, client, name, regent.Item[string]{Value: "next"}))
	running, stop := context.WithCancel(ctx)
	defer stop()
	check(regent.ConsumeBatch(running, client, name, regent.Consumer{Group: "app", From: "earliest"},
		func(_ context.Context, messages []regent.Message[string]) error {
			for _, m := range messages {
				fmt.Print(m.Value, " ")
			}
			fmt.Println(messages[0].Headers["regent-only-group"])
			stop()
			return nil
		}))
}

func fireSchedule(ctx context.Context, schedules *regent.Schedules) {
	must(schedules.Set(ctx, regent.Schedule{
		Name: "leap", Cron: "0 6 29 2 *", Value: 7, Timezone: "Europe/Berlin",
		Headers: map[string]string{"tenant": "cron"}, Paused: new(true),
	}))
	must(schedules.Resume(ctx, "leap"))
	must(schedules.Pause(ctx, "leap"))
	for schedule, err := range schedules.List(ctx) {
		if must(schedule, err).Paused {
			fmt.Println("schedules", schedule.Name, schedule.Timezone)
		}
	}
	must(schedules.Fire(ctx, "leap"))
	if must(schedules.Delete(ctx, "leap")) && must(schedules.Get(ctx, "leap")) == nil {
		fmt.Println("deleted")
	}
}

func runStream(ctx context.Context, client *regent.Client, queue string) {
	running, stop := context.WithCancel(ctx)
	defer stop()
	stream := must(regent.NewStream[int, int](ctx, client, queue, queue, regent.StreamOptions{}))
	check(stream.Run(running, regent.Consumer{}, func(_ context.Context, cycle *regent.Cycle[int, int]) error {
		cycle.Put(cycle.Messages[0].Headers["regent-schedule"], cycle.Messages[0].Value)
		stop()
		return nil
	}))
	for partition, err := range stream.Partitions(ctx) {
		fmt.Println("state", must(stream.Open(ctx, must(partition, err).PartitionID)).State["leap"])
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
