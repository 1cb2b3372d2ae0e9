package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"github.com/google/uuid"

	regent "regent.local/regent/api/sdk/go"
)

// sdkProducer pushes through the Go client with its default settings.
type sdkProducer struct {
	app    *application
	client *regent.Client
}

func newSDKProducer(a *application) (*sdkProducer, error) {
	client, err := regent.New(a.url)
	return &sdkProducer{a, client}, err
}

func (p *sdkProducer) Push(ctx context.Context, payloads []string) error {
	items := make([]regent.Item[json.RawMessage], len(payloads))
	for i, payload := range payloads {
		items[i] = regent.Item[json.RawMessage]{Value: json.RawMessage(payload), Partition: p.app.randomPartition(), ID: uuid.NewString()}
	}
	_, err := regent.Push(ctx, p.client, queue, items...)
	return err
}

// sdkConsumer runs the Go client's consume loop with its default settings.
type sdkConsumer struct {
	handledMessages
	stop context.CancelFunc
	done chan error
}

func newSDKConsumer(ctx context.Context, a *application) (*sdkConsumer, error) {
	client, err := regent.New(a.url)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(ctx)
	handled := make(chan string, 1<<16)
	c := &sdkConsumer{handledMessages{worked: handled}, stop, make(chan error, 1)}
	go func() {
		c.done <- regent.Consume(ctx, client, queue, regent.Consumer{Group: consumerGroup},
			func(_ context.Context, m regent.Message[json.RawMessage]) error {
				handled <- string(m.Value)
				return nil
			})
	}()
	return c, nil
}

func (c *sdkConsumer) Close() error {
	c.stop()
	return <-c.done
}

// routeReader requests a URL. Each response counts as one message.
type routeReader string

func (url routeReader) Take(ctx context.Context, _ int, _ func([]string)) (int, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, string(url), nil)
	if err != nil {
		return 0, err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("GET %s: %s", url, res.Status)
	}
	_, err = io.Copy(io.Discard, res.Body)
	return 1, err
}
