// Command worker is written against the Go client of release 9.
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
	"regent.local/regent/api/sdk/go/rest"
)

func main() {
	url, token, queue := os.Args[1], os.Args[2], os.Args[3]
	ctx, stop := context.WithCancel(context.Background())
	client, err := regent.New(url, regent.WithToken(token))
	check(err)
	var items []regent.Item[string]
	for _, step := range []string{"1", "2", "3", "4"} {
		for _, partition := range []string{"a", "b", "c"} {
			items = append(items, regent.Item[string]{Value: partition + step, Partition: partition})
		}
	}
	_, err = regent.Push(ctx, client, queue, items...)
	check(err)

	resumed, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		input := bufio.NewScanner(os.Stdin)
		input.Scan()
		close(resumed)
		input.Scan()
		stop()
		close(stopped)
	}()

	failed := false
	handle := func(_ context.Context, m regent.Message[string]) error {
		fmt.Println(m.Value)
		switch {
		case m.Value[1] == '1':
			<-resumed
		case m.Value[1] == '3':
			<-stopped
		case m.Value == "a2" && !failed:
			failed = true
			return errors.New("fails once")
		case m.Value == "b2":
			return errors.New("fails always")
		case m.Value == "c2":
			return fmt.Errorf("rejected: %w", regent.ErrDead)
		}
		return nil
	}
	check(regent.Consume(ctx, client, queue, regent.Consumer{
		Group: "app", Lease: 9 * time.Second, Concurrency: 3, Backoff: 50 * time.Millisecond, Grace: time.Minute,
		OnError: regent.ErrorHandlerFunc(printUnexpected),
	}, handle))
}

func printUnexpected(err error, m *rest.PoppedMessage) {
	if m == nil {
		fmt.Println("unexpected:", err)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
