package demo

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	regent "regent.local/regent/api/sdk/go"
)

type orderJob struct {
	Order    string `json:"order"`
	Customer string `json:"customer"`
}

var (
	// renderInvoice takes long enough for some jobs to be running at any time.
	renderInvoice = regent.NewTask("demo.render_invoice", regent.TaskOptions[orderJob]{Concurrency: 8},
		func(ctx context.Context, _ regent.Message[orderJob]) error {
			return sleep(ctx, time.Second+rand.N(4*time.Second))
		})

	// callWebhook fails for half of its attempts, so some jobs are in a back-off and a few become dead letters.
	callWebhook = regent.NewTask("demo.call_webhook", regent.TaskOptions[orderJob]{RetryLimit: new(2), Backoff: 10 * time.Second},
		func(ctx context.Context, _ regent.Message[orderJob]) error {
			if err := sleep(ctx, rand.N(300*time.Millisecond)); err != nil || rand.IntN(2) == 0 {
				return err
			}
			return errors.New("the partner answered 503 Service Unavailable")
		})

	// sendCoupon is enqueued with a delay.
	sendCoupon = regent.NewTask("demo.send_coupon", regent.TaskOptions[orderJob]{},
		func(ctx context.Context, _ regent.Message[orderJob]) error { return sleep(ctx, 50*time.Millisecond) })
)

// enqueueJobs enqueues a job for about one order in seven.
func (s shop) enqueueJobs(ctx context.Context, m regent.Message[order]) (err error) {
	job := orderJob{m.Value.ID, m.Value.Customer}
	switch n := rand.IntN(100); {
	case n < 8:
		_, err = renderInvoice.Enqueue(ctx, s.client, job)
	case n < 13:
		_, err = callWebhook.Enqueue(ctx, s.client, job)
	case n < 14:
		_, err = sendCoupon.EnqueueWith(ctx, s.client, job, regent.EnqueueOptions{Delay: 30 * time.Second})
	}
	return err
}

// work runs the tasks. Their failures are deliberate, so they are not logged.
func (s shop) work(ctx context.Context) error {
	worker := regent.NewWorker(s.client)
	worker.NoSignals, worker.Grace, worker.Logger = true, -1, slog.New(slog.DiscardHandler)
	for _, task := range []regent.AnyTask{renderInvoice, callWebhook, sendCoupon, wholesaleOrder, packParcel} {
		worker.Add(task, regent.Consumer{})
	}
	if err := worker.Run(ctx); err != nil {
		return fmt.Errorf("run the tasks: %w", err)
	}
	return nil
}
