package demo

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	regent "regent.local/regent/api/sdk/go"
)

type parcel struct {
	Order   string `json:"order"`
	Number  int    `json:"number"`
	Product string `json:"product"`
}

const (
	parcelsPerOrder = 12
	damagedParcel   = 4
)

var (
	// wholesaleOrder is a job with steps, children and a signal, which an operator can send from its page.
	wholesaleOrder = regent.NewTask("demo.wholesale_order", regent.TaskOptions[orderJob]{Steps: true}, fulfillWholesale)

	// packParcel fails for one parcel of each order.
	packParcel = regent.NewTask("demo.pack_parcel", regent.TaskOptions[parcel]{Concurrency: 2, RetryLimit: new(0)},
		func(ctx context.Context, m regent.Message[parcel]) error {
			if m.Value.Number == damagedParcel {
				return fmt.Errorf("the %s in parcel %d is damaged", m.Value.Product, m.Value.Number)
			}
			return sleep(ctx, time.Second+rand.N(2*time.Second))
		})
)

// sellWholesale enqueues a wholesale order at once, and then every two minutes.
func (s shop) sellWholesale(ctx context.Context) (err error) {
	for err == nil {
		o := newOrder()
		if _, err = wholesaleOrder.Enqueue(ctx, s.client, orderJob{o.ID, o.Customer}); err == nil {
			err = sleep(ctx, 2*time.Minute)
		}
	}
	return err
}

func fulfillWholesale(ctx context.Context, m regent.Message[orderJob]) error {
	reserved, err := regent.Step(ctx, "reserve", func(context.Context) (stockLevel, error) {
		return stockLevel{Product: products[rand.IntN(len(products))], Available: rand.IntN(200)}, nil
	})
	if err != nil {
		return err
	}
	if err := regent.Sleep(ctx, "cancellation-period", 3*time.Second); err != nil {
		return err
	}
	parcels := make([]parcel, parcelsPerOrder)
	for i := range parcels {
		parcels[i] = parcel{m.Value.Order, i, reserved.Product}
	}
	packing, err := packParcel.SpawnMany(ctx, "pack", parcels)
	if err == nil {
		err = packing.Wait(ctx, 0)
	}
	if failure, ok := errors.AsType[*regent.ChildFailedError](err); ok {
		return shipPartly(ctx, m.Value, failure.Completed)
	}
	return err
}

// shipPartly ships the packed parcels if the customer agrees in time.
func shipPartly(ctx context.Context, o orderJob, packed int) error {
	_, err := regent.Step(ctx, "ask-customer", func(context.Context) (email, error) { return email{"partial-delivery", o.Customer}, nil })
	if err == nil {
		_, err = regent.WaitForSignal[any](ctx, "approved", 30*time.Minute)
	}
	switch {
	case errors.Is(err, regent.ErrSignalTimeout):
		_, err = regent.Step(ctx, "restock", func(context.Context) (int, error) { return packed, nil })
	case err == nil:
		_, err = regent.Step(ctx, "ship", func(context.Context) (string, error) { return fmt.Sprint(packed, " parcels to ", o.Customer), nil })
	}
	return err
}
