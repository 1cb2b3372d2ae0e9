// Command batch_worker is written against the Go client of release 9.
package main

import (
	"bufio"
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
	ctx, stop := context.WithCancel(context.Background())
	client, err := regent.New(url, regent.WithToken(token))
	check(err)

	resumed := make(chan struct{})
	go func() {
		input := bufio.NewScanner(os.Stdin)
		input.Scan()
		close(resumed)
		input.Scan()
		stop()
	}()

	options := regent.Consumer{Group: "app", Lease: 9 * time.Second, Concurrency: 3, Batch: 5, Backoff: 50 * time.Millisecond}
	check(regent.ConsumeBatch(ctx, client, queue, options, func(_ context.Context, messages []regent.Message[string]) error {
		for _, m := range messages {
			if err := failure(m); err != nil {
				if len(messages) == 1 {
					fmt.Println(m.Value)
				}
				return err
			}
		}
		for _, m := range messages {
			fmt.Println(m.Value)
			switch m.Value {
			case "a1":
				<-resumed
			case "a3":
				<-ctx.Done()
			}
		}
		return nil
	}))
}

func failure(m regent.Message[string]) error {
	switch {
	case m.Value == "a2" && m.Attempt == 1:
		return errors.New("fails once")
	case m.Value == "b2":
		return errors.New("fails always")
	case m.Value == "c2":
		return fmt.Errorf("rejected: %w", regent.ErrDead)
	}
	return nil
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
