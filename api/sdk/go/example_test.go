package regent_test

import (
	"context"
	"fmt"
	"log"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/sdk/go"
)

func ExamplePush() {
	server := startExampleServer()
	defer server.Close()
	c, err := regent.New(server.URL)
	if err != nil {
		log.Fatal(err)
	}

	// An ID makes the push idempotent.
	for range 2 {
		results, err := regent.Push(context.Background(), c, "emails", regent.Item[string]{Value: "welcome", ID: "signup-4"})
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(results[0].Status)
	}
	// Output:
	// queued
	// duplicate
}

func ExampleConsume() {
	server := startExampleServer()
	defer server.Close()
	c, err := regent.New(server.URL)
	if err != nil {
		log.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background()) // in a service, signal.NotifyContext
	defer stop()
	if _, err := regent.Push(ctx, c, "orders", regent.Item[int]{Value: 17, Partition: "customer-4"}); err != nil {
		log.Fatal(err)
	}

	err = regent.Consume(ctx, c, "orders", regent.Consumer{Group: "billing", Concurrency: 4},
		func(_ context.Context, m regent.Message[int]) error {
			fmt.Println("order", m.Value, "of", m.Partition)
			stop()
			return nil
		})
	if err != nil {
		log.Fatal(err)
	}
	// Output: order 17 of customer-4
}

func ExampleWithinPgx() {
	server := startExampleServer()
	defer server.Close()
	ctx := context.Background()

	err := pgx.BeginFunc(ctx, server.Pool, func(tx pgx.Tx) error {
		// The application's own statements go here.
		pushed, err := regent.WithinPgx(nil, tx).Push(ctx, "orders", regent.Item[any]{Value: 17, Partition: "customer-4"})
		if err != nil {
			return err
		}
		fmt.Println(pushed[0].Status, "at offset", pushed[0].Offset)
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
	// Output: queued at offset 0
}
