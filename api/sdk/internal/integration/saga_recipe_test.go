package integration

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"regent.local/regent/api/sdk/go"
)

// The rest of this file is the code of docs/recipes/saga.md.

var items = []string{"hotel", "flight", "car"}

func undo(ctx context.Context, order string, items []string) error {
	for _, item := range slices.Backward(items) {
		if _, err := regent.Step(ctx, "undo-"+item, func(ctx context.Context) (any, error) {
			return nil, cancelBooking(ctx, item, order)
		}); err != nil {
			return err
		}
	}
	return nil
}

func release(ctx context.Context, canceled regent.Cancellation[int]) error {
	entries, err := canceled.Job.Journal(ctx)
	for _, entry := range entries {
		if entry.Name == "order" && entry.State == "completed" {
			var order string
			if err := json.Unmarshal(entry.Value, &order); err != nil {
				return err
			}
			return undo(ctx, order, items)
		}
	}
	return err
}

var BookTrip = regent.NewTask("trips", regent.TaskOptions[int]{Steps: true, OnCancel: release},
	func(ctx context.Context, m regent.Message[int]) error {
		order, err := regent.Step(ctx, "order", func(ctx context.Context) (string, error) { return regent.StepKey(ctx), nil })
		if err != nil {
			return err
		}
		for _, item := range items {
			_, err := regent.Step(ctx, item, func(ctx context.Context) (any, error) {
				return nil, book(ctx, item, m.Value, order)
			}, regent.StepRetryLimit(2), regent.StepTimeout(20*time.Second))
			if _, failed := errors.AsType[*regent.StepFailedError](err); failed {
				return cmp.Or(undo(ctx, order, items), err)
			} else if err != nil {
				return err
			}
		}
		return nil
	})
