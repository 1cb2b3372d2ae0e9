// Package demo simulates a small shop through the public API, so that the console has traffic and problems to show.
// It uses only queues, key-value namespaces and stream queries whose names start with "demo.".
package demo

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	regent "regent.local/regent/api/sdk/go"
)

const (
	orders    = "demo.orders"
	payments  = "demo.payments"
	shipments = "demo.shipments"
	stock     = "demo.stock"
	emails    = "demo.emails"
)

// queueOptions give every queue a limit, so that a demo left running does not fill the disk.
var queueOptions = map[string]string{
	orders: `{"retentionEnabled": true, "completedRetentionSeconds": 60, "retentionSeconds": 3600}`,
	payments: `{"retentionEnabled": true, "retentionSeconds": 600, "retryLimit": 1, "retryBackoffMs": 100,
		"deadLetterRetentionSeconds": 3600}`,
	shipments: `{"retentionEnabled": true, "completedRetentionSeconds": 60, "retentionSeconds": 3600,
		"retryLimit": 10000, "retryBackoffMs": 100, "retryBackoffMaxMs": 5000}`,
	emails: `{"retentionEnabled": true, "retentionSeconds": 3600}`,
	stock:  `{"cleanupPolicy": "compact,delete", "retentionEnabled": true, "retentionSeconds": 3600, "dedupWindowSeconds": 10}`,
}

// Run creates the queues on the server at url, and produces and consumes until ctx ends.
func Run(ctx context.Context, url string) error {
	client, err := regent.New(url, regent.WithTries(math.MaxInt))
	if err != nil {
		return err
	}
	for queue, options := range queueOptions {
		body := fmt.Sprintf(`{"queue": %q, "namespace": "demo", "options": %s}`, queue, options)
		r, err := client.ConfigureQueueWithBodyWithResponse(ctx, "application/json", strings.NewReader(body))
		if err == nil {
			err = regent.Check(r.HTTPResponse, r.Body)
		}
		if err != nil {
			return fmt.Errorf("configure %s: %w", queue, err)
		}
	}
	s := shop{client}
	if err := s.scheduleReports(ctx); err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.sell(ctx) })
	group.Go(func() error { return consume(ctx, client, orders, "checkout", s.checkOut) })
	group.Go(func() error { return consume(ctx, client, orders, "analytics", analyze) })
	group.Go(func() error { return consume(ctx, client, payments, "billing", s.charge) })
	group.Go(func() error { return consume(ctx, client, shipments, "warehouse", ship) })
	group.Go(func() error {
		return consume(ctx, client, stock, "storefront", func(context.Context, regent.Message[stockLevel]) error { return nil })
	})
	group.Go(func() error { return consume(ctx, client, orders, "loyalty", s.reward) })
	group.Go(func() error {
		return consume(ctx, client, emails, "mailer", func(context.Context, regent.Message[email]) error { return nil })
	})
	group.Go(func() error { return s.sumRevenue(ctx) })
	group.Go(func() error { return consume(ctx, client, orders, "back-office", s.enqueueJobs) })
	group.Go(func() error { return s.sellWholesale(ctx) })
	group.Go(func() error { return s.work(ctx) })
	return group.Wait()
}

// consumer returns the options of every consumer. Their failures are deliberate, so they are not logged.
func consumer(group string) regent.Consumer {
	return regent.Consumer{Group: group, Batch: 10, Lease: 10 * time.Second, Grace: -1, Logger: slog.New(slog.DiscardHandler)}
}

func consume[T any](ctx context.Context, c *regent.Client, queue, group string, handle func(context.Context, regent.Message[T]) error) error {
	return regent.Consume(ctx, c, queue, consumer(group), handle)
}
