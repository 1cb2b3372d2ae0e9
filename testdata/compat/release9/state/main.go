// Command state is written against the Go client of release 9.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	regent "regent.local/regent/api/sdk/go"
)

func main() {
	url, token, queue := os.Args[1], os.Args[2], os.Args[3]
	ctx := context.Background()
	client := must(regent.New(url, regent.WithToken(token)))

	keys := regent.NewKV[int](client, queue)
	must(keys.Put(ctx, "count", 40, regent.TTL(time.Hour)))
	fmt.Println("count", must(keys.Increment(ctx, "count", 2)).Value)
	fmt.Println("conflict", must(keys.Put(ctx, "count", 0, regent.Expect(0))).Reason)

	timers := regent.NewTimers(client, queue)
	must(timers.Schedule(ctx, regent.Timer{Key: "later", Value: 100, Delay: time.Hour}))
	for timer, err := range timers.List(ctx, "") {
		fmt.Println("timers", must(timer, err).TimerKey)
	}

	var transaction regent.Transaction
	transaction.Put(queue, "once", true, regent.Expect(0))
	transaction.Push(queue, regent.Item[any]{Value: 5})
	transaction.Cancel(queue, "later")
	must(client.Commit(ctx, &transaction))
	var rollback *regent.RollbackError
	if _, err := client.Commit(ctx, &transaction); errors.As(err, &rollback) {
		fmt.Println("repeated", rollback.Reason)
	}

	stream := must(regent.NewStream[int, int](ctx, client, queue, queue, regent.StreamOptions{Batch: 1}))
	for range 2 {
		cycle := must(stream.Next(ctx))
		cycle.Put("total", cycle.State["total"]+cycle.Messages[0].Value)
		must(cycle, stream.Commit(ctx, cycle))
		fmt.Println("total", cycle.State["total"])
		must(timers.Schedule(ctx, regent.Timer{Key: "now", Value: 7}))
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
