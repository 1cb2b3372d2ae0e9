package integration

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"regent.local/regent/api/sdk/go"
)

// middlewareOptions returns two layers of each kind. Those for pushes append their name to the header via, and those
// for handlers print when they begin and end.
func (cfg workerConfig) middlewareOptions() (options []regent.Option) {
	for _, name := range []string{"outer", "inner"} {
		options = append(options, regent.WithPushMiddleware(func(ctx context.Context, messages []regent.Outgoing, next func(context.Context) error) error {
			for _, m := range messages {
				m.Headers["via"] += "+" + name
			}
			return next(ctx)
		}), regent.WithHandlerMiddleware(func(ctx context.Context, d regent.Delivery, next func(context.Context) error) error {
			say(name, d.Queue, d.Group, len(d.Messages), d.Attempt)
			for strings.Contains(string(d.Messages[0].Data), "wait in middleware") && second(os.Stat(cfg.Gate)) != nil {
				time.Sleep(10 * time.Millisecond)
			}
			err := next(ctx)
			say(name, outcome(err))
			return err
		}))
	}
	return options
}

// handleAll prints "batch N..." and handles each of the messages.
func (cfg workerConfig) handleAll(ctx context.Context, c *regent.Client, messages []regent.Message[job]) error {
	var numbers []string
	for _, m := range messages {
		numbers = append(numbers, fmt.Sprint(m.Value.N))
	}
	fmt.Println("batch", strings.Join(numbers, " "))
	for _, m := range messages {
		if err := cfg.handle(ctx, c, m); err != nil {
			return err
		}
	}
	return nil
}

// runStream handles batches and adds their job numbers to the state.
func (cfg workerConfig) runStream(ctx context.Context, c *regent.Client, o regent.Consumer) error {
	stream, err := regent.NewStream[job, int](ctx, c, "s", "q", regent.StreamOptions{})
	if err != nil {
		return err
	}
	return stream.Run(ctx, o, func(ctx context.Context, cycle *regent.Cycle[job, int]) error {
		for _, m := range cycle.Messages {
			cycle.Put("sum", cycle.State["sum"]+m.Value.N)
		}
		return cfg.handleAll(ctx, c, cycle.Messages)
	})
}

// delay returns the error for the actions that ask for a later delivery.
func delay(action string) error {
	if action == "postpone" {
		return regent.Postpone(20 * time.Millisecond)
	}
	return regent.RetryAfter(time.Hour, errors.New("busy"))
}
