// Package benchkit provides what every cell (one workload on one target) shares: the flags, the seeded
// payloads, the private PostgreSQL, the measuring loop and the result. The
// programs that run cells bring a Target each.
//
// It must never touch a database that it did not create: a cell runs in a
// database of its own, which is dropped afterwards.
package benchkit

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/pflag"
)

// Options describe one cell. DefaultOptions has the defaults of the flags.
type Options struct {
	DSN        string        // a server on which a database may be created; empty: start a private one
	Op         string        // what is measured
	Target     string        // the system under test
	Producers  int           // connections; consumers of the same number in take
	Batch      int           // messages per call
	Duration   time.Duration // of the measured part
	Payload    int           // bytes a message
	Partitions int           // partitions a producer
	Dedup      bool          // keep the queue's deduplication window open
	ClientIDs  bool          // send a transaction id with each message
	Rate       int           // messages per second of all producers together; 0: as fast as they can
	Consumers  int           // of an end-to-end workload; 0: one per producer
	TakeBatch  int           // messages, of up to as many partitions, that a consumer of rest-e2e asks for; 0: as many as a push has, of one partition
	Preload    int           // messages that the fixture stores for a take; 0: the target never runs out
	Groups     int           // consumer groups, each of which gets every message
	Fixture    *Fixture      // initial contents of the database; nil: it is empty
}

// DefaultOptions is the cell of an empty command line.
func DefaultOptions() Options {
	return Options{Target: "regent", Producers: 8, Batch: 100, Duration: 3 * time.Second, Payload: 256, Partitions: 1, Dedup: true, Groups: 1}
}

// AddFlags declares the flags that every workload has.
func (o *Options) AddFlags(f *pflag.FlagSet) {
	f.StringVar(&o.DSN, "dsn", o.DSN, "PostgreSQL server, on which a database is created and dropped (default: start a private one)")
	f.IntVar(&o.Producers, "producers", o.Producers, "producers, one connection each")
	f.IntVar(&o.Batch, "batch", o.Batch, "messages per call")
	f.Var((*secondsFlag)(&o.Duration), "seconds", "duration of the measurement in seconds")
	f.IntVar(&o.Payload, "payload", o.Payload, "bytes of a payload")
	f.IntVar(&o.Rate, "rate", o.Rate, "messages per second of an end-to-end workload, 0 for no limit")
}

// AddQueueFlags declares the flags that describe how regent bench uses its queue.
func (o *Options) AddQueueFlags(f *pflag.FlagSet) {
	f.IntVar(&o.Partitions, "partitions-per-producer", o.Partitions, "partitions that each call spreads over")
	f.Var(newChoice(&o.Dedup, "on", "off"), "dedup", "deduplication window: on or off")
	f.Var(newChoice(&o.ClientIDs, "client", "minted"), "ids", "transaction ids: client (time-ordered) or minted by the database")
	f.IntVar(&o.Consumers, "consumers", o.Consumers, "consumers of an end-to-end workload (default: one per producer)")
	f.IntVar(&o.TakeBatch, "take-batch", o.TakeBatch, "messages, of up to as many partitions, that a consumer of rest-e2e asks for (default: those of a push, of one partition)")
	f.IntVar(&o.Groups, "groups", o.Groups, "consumer groups of an end-to-end workload, with --consumers each")
}

// Check refuses a cell that cannot run.
func (o *Options) Check() error {
	for _, n := range []struct {
		name            string
		value, min, max int
	}{
		{"producers", o.Producers, 1, 1000}, {"batch", o.Batch, 1, 100_000}, {"payload", o.Payload, minPayload, 1 << 20},
		{"partitions-per-producer", o.Partitions, 1, 1_000_000}, {"consumers", o.Consumers, 0, 1000}, {"take-batch", o.TakeBatch, 0, 10_000},
		{"rate", o.Rate, 0, 1_000_000}, {"preload", o.Preload, 0, 100_000_000}, {"groups", o.Groups, 1, 100},
	} {
		if n.value < n.min || n.value > n.max {
			return fmt.Errorf("--%s must be between %d and %d", n.name, n.min, n.max)
		}
	}
	if o.Duration <= 0 || o.Duration > time.Hour {
		return fmt.Errorf("--seconds must be above 0 and at most 3600")
	}
	return nil
}

// Target is a system under test, set up in an empty database.
type Target interface {
	// Producer opens producer i with a connection of its own.
	Producer(ctx context.Context, i int) (Producer, error)
	// Consumer opens consumer i with a connection of its own.
	Consumer(ctx context.Context, i int) (Consumer, error)
	Close()
}

// ProcessOwner is a target that knows which processes of this machine do its work, besides PostgreSQL.
type ProcessOwner interface {
	// Processes returns the process ids of the server and the client; 0 where there is none.
	Processes() (server, client int)
}

// Producer stores messages.
type Producer interface {
	// Push returns when the payloads are stored durably.
	Push(ctx context.Context, payloads []string) error
}

// Consumer takes messages and finishes them.
type Consumer interface {
	// Take takes up to n messages and finishes them. seen is called with
	// their payloads before they are finished. None is not an error.
	Take(ctx context.Context, n int, seen func(payloads []string)) (int, error)
}
