package demo

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"time"

	regent "regent.local/regent/api/sdk/go"
)

type order struct {
	ID       string `json:"id"`
	Customer string `json:"customer"`
	Product  string `json:"product"`
	Cents    int    `json:"cents"`
	Country  string `json:"country"`
	Postcode string `json:"postcode"`
}

type stockLevel struct {
	Product   string `json:"product"`
	Available int    `json:"available"`
}

var (
	products  = []string{"kettle", "teapot", "grinder", "mug", "scale", "filter", "thermos", "tray"}
	countries = []string{"DE", "ES", "FI", "FR", "IT", "US"}
)

// shop passes each order through checkout, billing and the warehouse.
type shop struct{ client *regent.Client }

func newOrder() order {
	return order{
		ID: fmt.Sprintf("order-%08d", rand.IntN(1e8)), Customer: fmt.Sprintf("customer-%02d", rand.IntN(40)),
		Product: products[rand.IntN(len(products))], Cents: 500 + rand.IntN(9500),
		Country: countries[rand.IntN(len(countries))], Postcode: fmt.Sprint(10000 + rand.IntN(90000)),
	}
}

// sell pushes about ten orders a second, at a rate that rises and falls. It begins with a shipment that has no
// postcode, which blocks its partition until an operator sets it aside.
func (s shop) sell(ctx context.Context) error {
	invalid := newOrder()
	invalid.Country, invalid.Postcode = "FR", ""
	err := s.push(ctx, shipments, invalid.Country, invalid)
	for start := time.Now(); err == nil; {
		o := newOrder()
		if err = s.push(ctx, orders, o.Customer, o); err == nil {
			perSecond := 10 + 5*math.Sin(time.Since(start).Seconds()/15)
			err = sleep(ctx, time.Duration(float64(time.Second)/perSecond))
		}
	}
	return err
}

func (s shop) push(ctx context.Context, queue, partition string, o order) error {
	_, err := regent.Push(ctx, s.client, queue, regent.Item[order]{Value: o, Partition: partition, ID: o.ID, Headers: &regent.Headers{"channel": "web"}})
	return err
}

// checkOut updates the product's stock level and requests the payment.
func (s shop) checkOut(ctx context.Context, m regent.Message[order]) error {
	level := stockLevel{Product: m.Value.Product, Available: rand.IntN(200)}
	if _, err := regent.Push(ctx, s.client, stock, regent.Item[stockLevel]{Value: level, Key: level.Product}); err != nil {
		return err
	}
	return s.push(ctx, payments, m.Value.Customer, m.Value)
}

// charge fails for 12% of the payments, with three causes. Only a timeout succeeds after a redrive.
func (s shop) charge(ctx context.Context, m regent.Message[order]) error {
	switch n := m.Value.Cents % 100; {
	case n < 6 && !strings.HasPrefix(m.TransactionID, "dlq:"):
		return fmt.Errorf("payment gateway timed out after %d ms", 5000+rand.IntN(200))
	case n >= 96:
		return fmt.Errorf("card ending in %04d was declined", m.Value.Cents)
	case n >= 94:
		return fmt.Errorf("no billing account for %s", m.Value.Customer)
	}
	return s.push(ctx, shipments, m.Value.Country, m.Value)
}

func ship(_ context.Context, m regent.Message[order]) error {
	if m.Value.Postcode == "" {
		return fmt.Errorf("%s has no postcode", m.Value.ID)
	}
	return nil
}

// analyze is slower than the average order rate, so its group lags and delays retention.
func analyze(ctx context.Context, _ regent.Message[order]) error {
	return sleep(ctx, 150*time.Millisecond)
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
