// Command go is the Go application of the benchmarks. It pushes and consumes through Regent's client or River's.
// cmd/peers/process.go describes how it is controlled.
//
// It is also built against released versions, so it may import nothing of Regent but the client.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"
)

const queue, consumerGroup = "bench", "workers"

type config struct {
	System, DSN, URL string
	Payloads         []order
	Task             bool
	Returns          bool
	Consume          bool
	Handlers         int // 0: the client's default
	ReportEvery      int
	Callers          int
	Connections      int32
	Rate             int    // pushes per second; 0: no limit
	Partitions       int    // 0: pushes name none
	Via              string // client or transaction
	Keyed            bool   // a task is ordered by the partition as its key
	RetentionSeconds int    // of River's completed jobs; 0: its default
}

// order is the payload. Sent is the time of the push, in microseconds since 1970.
type order struct {
	Sent     int64  `json:"sent"`
	Type     string `json:"type"`
	Customer string `json:"customer"`
	Note     string `json:"note"`
	Key      string `json:"key,omitempty"` // only if Keyed
}

// receipt is what a task returns, if it returns anything.
type receipt struct {
	Customer string `json:"customer"`
}

// client is one queue system.
type client interface {
	// push returns when the message is committed. The partition may be empty.
	push(ctx context.Context, partition string, o order) error
	// consume calls handle for each message until ctx is done, and returns when all of them are acknowledged.
	consume(ctx context.Context, handle func(id string, o order) error) error
}

func main() {
	input := json.NewDecoder(os.Stdin)
	var cfg config
	check(input.Decode(&cfg))
	connect := newRegent
	if strings.HasPrefix(cfg.System, "river") {
		connect = newRiver
	} else if cfg.Task {
		connect = newTask
	}
	c, err := connect(cfg)
	check(err)
	fmt.Println("ready")

	l := newLoad(cfg, c)
	for command := any(nil); input.Decode(&command) == nil; {
		if rate, isRate := command.(float64); isRate {
			l.changeRate(int(rate))
		} else {
			l.start()
		}
	}
	check(json.NewEncoder(os.Stdout).Encode(l.stop()))
}

// newPool returns the pool of the application's transactions, and of River.
func newPool(cfg config) (*pgxpool.Pool, error) {
	options, err := pgxpool.ParseConfig(cfg.DSN)
	if err != nil {
		return nil, err
	}
	if cfg.System != "river-defaults" {
		options.MaxConns = cfg.Connections
	}
	return pgxpool.NewWithConfig(context.Background(), options)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
