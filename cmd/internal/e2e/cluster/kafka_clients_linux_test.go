package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The topics. Producers write to all but the two outputs, which are copies of input.
const (
	input, output, newOutput, compacted, trimmed = "input", "output", "new-output", "compacted", "trimmed"

	partitions = 3
)

// The groups. Readers consume every topic, and copiers fill an output. A group with newProtocol in its name has
// group.protocol=consumer.
const (
	newProtocol            = "new-"
	readers, copiers       = "readers", "copiers"
	newReaders, newCopiers = newProtocol + readers, newProtocol + copiers
)

var topicsOf = map[string][]string{
	readers: {input, output, compacted, trimmed}, newReaders: {input, newOutput, trimmed}, copiers: {input}, newCopiers: {input},
}

// kafkaClients runs clients of franz-go and of other libraries, which tell the ledger what they send, are told and receive.
type kafkaClients struct {
	t                    *testing.T
	address              string
	admin                *kadm.Client
	ledger               *kafkaLedger
	progress             *counts
	libraries            map[string]*library
	activities           []string // the counts of progress that must keep rising
	producing            context.Context
	stopProducers        func()
	producers, consumers sync.WaitGroup
}

func startKafkaClients(t *testing.T, address string, ledger *kafkaLedger, seeds *rand.Rand) *kafkaClients {
	c := &kafkaClients{t: t, address: address, ledger: ledger, progress: newCounts()}
	c.producing, c.stopProducers = context.WithCancel(t.Context())
	c.admin = kadm.NewClient(c.newClient())
	t.Cleanup(c.admin.Close)
	t.Cleanup(c.producers.Wait)
	t.Cleanup(c.consumers.Wait)
	for group, topics := range topicsOf {
		c.commitStart(group, topics...)
	}
	c.libraries = c.startLibraries(seeds)
	start := func(in *sync.WaitGroup, kind string, n int, run func(name string, random *rand.Rand)) {
		for i := range n {
			name, random := fmt.Sprint(kind, "-", i), fork(seeds)
			c.activities = append(c.activities, name)
			in.Go(func() { run(name, random) })
		}
	}
	start(&c.producers, "idempotent", 2, c.produce)
	start(&c.producers, "transactional", 1, c.transact())
	start(&c.producers, "impatient", 1, c.transact(kgo.RequestRetries(0)))
	start(&c.consumers, "reader", 2, c.read(readers))
	start(&c.consumers, "new-reader", 2, c.read(newReaders))
	start(&c.consumers, "copier", 2, c.copy(copiers, output))
	start(&c.consumers, "new-copier", 2, c.copy(newCopiers, newOutput))
	start(&c.consumers, "follower", 1, c.follow)
	start(&c.consumers, "compaction", 1, c.readCompacted)
	start(&c.consumers, "retention", 1, c.watchRetention)
	start(&c.consumers, "offsets", 1, c.watchOffsets)
	c.activities = append(c.activities, string(aborted))
	return c
}

func (c *kafkaClients) commitStart(group string, topics ...string) {
	var start kadm.Offsets
	for _, p := range partitionsOf(topics...) {
		start.AddOffset(p.topic, p.partition, 0, -1)
	}
	await(c.t, "the first commit of "+group, func() bool { return c.admin.CommitAllOffsets(c.t.Context(), group, start) == nil })
}

// options shortens the clients' pauses. Without AlwaysRetryEOF, a client takes a connection that ends before its first
// response for a mistake in its own settings.
func (c *kafkaClients) options(more ...kgo.Opt) []kgo.Opt {
	return append([]kgo.Opt{
		kgo.WithContext(c.t.Context()), kgo.SeedBrokers(c.address), kgo.AlwaysRetryEOF(), kgo.MetadataMinAge(200 * time.Millisecond),
		kgo.RetryBackoffFn(func(tries int) time.Duration { return time.Duration(min(tries, 10)) * 50 * time.Millisecond }),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0), kgo.FetchMaxWait(500 * time.Millisecond),
		kgo.SessionTimeout(10 * time.Second), kgo.HeartbeatInterval(500 * time.Millisecond),
	}, more...)
}

func (c *kafkaClients) newClient(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(c.options(options...)...)
	if err != nil {
		panic(err) // the options are wrong
	}
	return client
}

// pause reports whether a client should go on.
func pause(ctx context.Context, d time.Duration) bool {
	time.Sleep(d)
	return ctx.Err() == nil
}

// produce sends without waiting for responses, so that several batches of a partition are under way.
func (c *kafkaClients) produce(name string, random *rand.Rand) {
	client := c.newClient(kgo.StopProducerOnDataLossDetected(), kgo.MaxBufferedRecords(200))
	defer client.Close()
	for pause(c.producing, sendEvery) {
		for range 1 + random.IntN(8) {
			w := c.ledger.newWrite(name, random, 1, input, compacted, trimmed)
			client.Produce(c.t.Context(), w.records[0], func(_ *kgo.Record, err error) {
				if c.t.Context().Err() == nil && assert.NoError(c.t, err, "%s gave up", name) {
					c.ledger.settle(w, confirmed)
					c.progress.add(name, 1)
				}
			})
		}
	}
	_ = client.Flush(c.t.Context())
}

// transact returns a producer that commits most transactions, aborts some, and leaves some to its successor to abort.
func (c *kafkaClients) transact(options ...kgo.Opt) func(string, *rand.Rand) {
	return func(name string, random *rand.Rand) {
		for pause(c.producing, sendEvery) {
			client := c.newClient(append(options, kgo.TransactionalID(name))...)
			for usable := true; usable && pause(c.producing, sendEvery) && client.BeginTransaction() == nil; {
				w := c.ledger.newWrite(name, random, 2+random.IntN(10), input, trimmed)
				var result outcome
				result, usable = c.runTransaction(client, w.records, random.IntN(10))
				c.ledger.settle(w, result)
				if c.progress.add(string(result), 1); result == committed {
					c.progress.add(name, 1)
				}
			}
			client.Close()
		}
	}
}

// send reports whether all records were accepted. Unlike ProduceSync, it returns when the test ends.
func (c *kafkaClients) send(client *kgo.Client, records []*kgo.Record) bool {
	sent := make(chan bool, 1)
	go func() { sent <- client.ProduceSync(c.t.Context(), records...).FirstErr() == nil }()
	select {
	case ok := <-sent:
		return ok
	case <-c.t.Context().Done():
		return false
	}
}

// runTransaction sends the records in two steps, so that a partition can have several batches.
func (c *kafkaClients) runTransaction(client *kgo.Client, records []*kgo.Record, choice int) (result outcome, usable bool) {
	ctx, half := c.t.Context(), len(records)/2
	result = aborted
	switch sent := c.send(client, records[:half]) && c.send(client, records[half:]); {
	case !sent || choice == 0:
		return abandoned, false
	case choice > 2:
		err := client.EndTransaction(ctx, kgo.TryCommit)
		if err == nil {
			return committed, true
		} else if result = unknown; errors.Is(err, kerr.UnknownProducerID) {
			result = refused
		}
	}
	return result, client.EndTransaction(ctx, kgo.TryAbort) == nil
}

// finish stops the producers, and waits until the groups have committed the end of every partition.
func (c *kafkaClients) finish() {
	c.stopProducers()
	stopped := make(chan struct{})
	go func() { c.producers.Wait(); close(stopped) }()
	await(c.t, "the producers' last records", func() bool {
		select {
		case <-stopped:
			return true
		default:
			return false
		}
	})
	for _, group := range []string{copiers, newCopiers, readers, newReaders} {
		await(c.t, group+" to reach the end", func() bool {
			ends, err := c.admin.ListEndOffsets(c.t.Context(), topicsOf[group]...)
			reached, offsets := err == nil && ends.Error() == nil, c.ledger.committedOffsets(group)
			for _, p := range partitionsOf(topicsOf[group]...) {
				reached = reached && offsets[p] == ends[p.topic][p.partition].Offset
			}
			return reached
		})
	}
	for _, group := range []string{java, librdkafka, newProtocol + java, newProtocol + librdkafka} {
		await(c.t, group+" to reach the end", func() bool { return c.ledger.hasReceived(group, c.ledger.committedOffsets(readers)) })
	}
}
