// Command embedded is written against the Go client and server of release 9.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http/httptest"
	"os"
	"time"

	"regent.local/regent/api"
	"regent.local/regent/api/regentserver"
	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

func main() {
	queue := os.Args[3]
	topic, reports := queue+"-topic", queue+"-reports"
	ctx := context.Background()
	server := must(regentserver.Start(ctx, regentserver.Options{
		DSN: os.Getenv("DATABASE_URL"), Migrate: true, Configure: func(c *api.Config) { c.PoolSize = 4 },
	}))
	mounted := httptest.NewServer(server.Handler("/regent"))
	admin := must(regent.New(mounted.URL + "/regent"))
	must(regent.NewQueue(admin, topic).Configure(ctx, rest.ConfigureOptions{NumberedPartitions: new(int32(12))}))
	must(regent.NewQueue(admin, queue).Configure(ctx, rest.ConfigureOptions{FeedQueue: &topic}))
	mounted.Close()

	client := server.Client()
	must(regent.Push(ctx, client, queue, regent.EncodeBytes(regent.Item[[]byte]{Value: []byte{0, 0xff}, Partition: "customer-17"})))

	running, stop := context.WithCancel(ctx)
	defer stop()
	worker := regent.NewWorker(client)
	worker.NoSignals = true
	worker.Schedule(reports, regent.Schedule{Name: "leap", Cron: "0 6 29 2 *", Value: 7})
	options := regent.Consumer{Group: "app", Name: "shop", Timeout: time.Minute, ReleaseAbandoned: true, MaxAbandoned: 2}
	regent.Handle(worker, topic, options, func(ctx context.Context, m regent.Message[json.RawMessage]) error {
		fmt.Printf("copied %x %s %s\n", must(regent.ValueBytes(m)), must(regent.KeyBytes(m)), m.Partition)
		_, err := regent.NewSchedules(client, reports).Fire(ctx, "leap")
		return err
	})
	regent.HandleBatch(worker, reports, options, func(_ context.Context, messages []regent.Message[int]) error {
		fmt.Println("fired", messages[0].Value)
		stop()
		return nil
	})
	check(worker.Run(running))
	check(server.Close())
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
