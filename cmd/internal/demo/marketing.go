package demo

import (
	"context"
	"fmt"
	"time"

	regent "regent.local/regent/api/sdk/go"
)

type email struct {
	Template string `json:"template"`
	To       string `json:"to"`
}

type revenue struct {
	Orders int `json:"orders"`
	Cents  int `json:"cents"`
}

func (s shop) scheduleReports(ctx context.Context) error {
	for _, schedule := range []regent.Schedule{
		{Name: "stock-report", Cron: "@every 1m", Value: email{"stock-report", "warehouse"}},
		{Name: "sales-report", Cron: "0 6 * * mon-fri", Timezone: "Europe/Berlin", Value: email{"sales-report", "sales"}},
	} {
		if _, err := regent.NewSchedules(s.client, emails).Set(ctx, schedule); err != nil {
			return fmt.Errorf("schedule %s: %w", schedule.Name, err)
		}
	}
	return nil
}

// reward keeps each customer's last order in a key. After a large order, a timer asks for a review.
func (s shop) reward(ctx context.Context, m regent.Message[order]) error {
	o := m.Value
	_, err := regent.NewKV[order](s.client, "demo.last-orders").Put(ctx, o.Customer, o, regent.TTL(time.Hour))
	if err == nil && o.Cents > 9000 {
		timer := regent.Timer{Key: "review/" + o.ID, Delay: 2 * time.Minute, Value: email{"review", o.Customer}}
		_, err = regent.NewTimers(s.client, emails).Schedule(ctx, timer)
	}
	return err
}

// sumRevenue runs a stream query with a running total for each customer and product.
func (s shop) sumRevenue(ctx context.Context) error {
	stream, err := regent.NewStream[order, revenue](ctx, s.client, "demo.revenue", orders, regent.StreamOptions{StateTTL: time.Hour})
	if err != nil {
		return fmt.Errorf("register the stream query: %w", err)
	}
	return stream.Run(ctx, consumer(""), func(_ context.Context, cycle *regent.Cycle[order, revenue]) error {
		for _, m := range cycle.Messages {
			sum := cycle.State[m.Value.Product]
			cycle.Put(m.Value.Product, revenue{sum.Orders + 1, sum.Cents + m.Value.Cents})
		}
		return nil
	})
}
