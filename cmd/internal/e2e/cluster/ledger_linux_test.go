package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
)

const (
	queue          = "ledger"
	unorderedQueue = "jobs"
	sendEvery      = 100 * time.Millisecond
)

// sequences holds message numbers by partition.
type sequences map[string][]int

// ledger runs the clients of one queue and records what they were told. Each producer numbers the messages of
// a partition of its own.
type ledger struct {
	t                  *testing.T
	queue              string
	producing, reading context.Context
	stopProducers      func()
	producers, readers sync.WaitGroup
	partitions         []string

	mu                             sync.Mutex
	confirmed, delivered, mirrored sequences
}

func newLedger(t *testing.T, queue string) *ledger {
	l := &ledger{t: t, queue: queue, reading: t.Context(), confirmed: sequences{}, delivered: sequences{}, mirrored: sequences{}}
	l.producing, l.stopProducers = context.WithCancel(t.Context())
	t.Cleanup(l.producers.Wait)
	t.Cleanup(l.readers.Wait)
	return l
}

func (l *ledger) record(in sequences, partition string, numbers ...int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	in[partition] = append(in[partition], numbers...)
}

func (l *ledger) snapshot(of sequences) sequences {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(of)
}

// produce calls send with increasing numbers. send reports whether the server confirmed the message.
func (l *ledger) produce(partition string, send func(partition string, n int) bool) {
	l.partitions = append(l.partitions, partition)
	l.producers.Go(func() {
		for n := 0; l.producing.Err() == nil; n++ {
			if send(partition, n) {
				l.record(l.confirmed, partition, n)
			}
			time.Sleep(sendEvery)
		}
	})
}

// startPlainProducer starts a producer without transaction ids, for which deduplication cannot hide a push that the server
// stores twice.
func (l *ledger) startPlainProducer(s *server) {
	l.produce("plain-"+s.name, func(partition string, n int) bool {
		status := s.push(l.queue, partition, n)
		return status == "queued" || status == "buffered"
	})
}

// startClients starts an SDK producer and an SDK consumer, which need a current server.
func (l *ledger) startClients(s *server) {
	client, err := regent.New("http://"+s.address, regent.WithTries(1000))
	require.NoError(l.t, err)
	l.produce("sdk-"+s.name, func(partition string, n int) bool {
		_, err := regent.Push(l.producing, client, l.queue, regent.Item[int]{Partition: partition, Value: n})
		assert.True(l.t, err == nil || l.producing.Err() != nil, "the SDK gave up: %v", err)
		return err == nil
	})
	l.readers.Go(func() {
		options := regent.Consumer{Group: "g", Lease: 5 * time.Second, Logger: slog.New(slog.DiscardHandler)}
		if l.queue == unorderedQueue {
			options.Concurrency = 4
		}
		assert.NoError(l.t, regent.Consume(l.reading, client, l.queue, options, l.handle))
	})
}

// handle records a message. On the unordered queue some messages fail at first and some are slow, so that each fault
// meets messages that are leased or wait for a retry while later ones are finished.
func (l *ledger) handle(_ context.Context, m regent.Message[int]) error {
	if l.queue == unorderedQueue {
		if m.Value%5 == 0 && m.Attempt == 1 {
			return errors.New("the first attempt fails")
		} else if m.Value%10 == 1 {
			time.Sleep(5 * sendEvery)
		}
	}
	l.record(l.delivered, m.Partition, m.Value)
	return nil
}

// startMirror copies the queue by offset through a read-only server. A standby also shows pushes that were never
// confirmed and that a failover discards, so the mirror starts again on each new timeline.
func (l *ledger) startMirror(s *server) {
	l.readers.Go(func() {
		var timeline int64
		for ; l.reading.Err() == nil; time.Sleep(500 * time.Millisecond) {
			switch response := l.fetch(s, l.snapshot(l.mirrored)); response.Timeline {
			case 0: // the request failed, or the standby is disconnected
			case timeline:
				for _, entry := range response.Entries {
					assert.Contains(l.t, []string{"", "REPLICA_LAG"}, entry.Error)
					for _, record := range entry.Records {
						l.record(l.mirrored, entry.Partition, record.Payload)
					}
				}
			default:
				timeline = response.Timeline
				l.mu.Lock()
				clear(l.mirrored)
				l.mu.Unlock()
			}
		}
	})
}

type fetchResponse struct {
	Timeline int64
	Entries  []struct {
		Partition, Error string
		Records          []struct{ Payload int }
	}
}

// fetch returns the messages that follow those in have, or an empty response if the request fails.
func (l *ledger) fetch(s *server, have sequences) (response fetchResponse) {
	var entries []string
	for _, partition := range l.partitions {
		entries = append(entries, fmt.Sprintf(`{"queue":%q,"partition":%q,"offset":%d}`, l.queue, partition, len(have[partition])))
	}
	if status, body := request(s.address, "/api/v1/fetch", `{"entries":[`+strings.Join(entries, ",")+`]}`); status == http.StatusOK {
		assert.NoError(l.t, json.Unmarshal(body, &response))
	}
	return response
}

// awaitProgress waits for a further confirmation to every producer, so that the next fault meets all of them.
func (l *ledger) awaitProgress() {
	before := l.snapshot(l.confirmed)
	for _, p := range l.partitions {
		await(l.t, "producer "+p, func() bool { return len(l.snapshot(l.confirmed)[p]) > len(before[p]) })
	}
}

// readStored reads the queue from the tables, without any of Regent's code.
func (l *ledger) readStored(n *node) (stored sequences) {
	require.True(l.t, n.scan(&stored, `
		SELECT json_object_agg(p.name, ARRAY(
			SELECT m.payload::integer FROM queen.log_segments s, unnest(s.payloads) WITH ORDINALITY m (payload, i)
			WHERE s.partition_id = p.id ORDER BY s.base_offset, m.i))
		FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = $1`, l.queue))
	return stored
}

// filter returns, in order, the first occurrence of each number that is in wanted.
func filter(numbers, wanted []int) (kept []int) {
	left := map[int]bool{}
	for _, n := range wanted {
		left[n] = true
	}
	for _, n := range numbers {
		if left[n] {
			kept, left[n] = append(kept, n), false
		}
	}
	return kept
}

func distinct(numbers []int) []int { return filter(numbers, numbers) }

// check compares the records with the stored messages. A push that failed may be stored, but only once.
func (l *ledger) check(stored sequences) {
	var confirmed, total, deliveries int
	for _, p := range l.partitions {
		require.Equal(l.t, distinct(stored[p]), stored[p], "%s: stored twice", p)
		require.Equal(l.t, l.confirmed[p], filter(stored[p], l.confirmed[p]), "%s: lost or reordered", p)
		poll(func() bool { return len(distinct(l.snapshot(l.delivered)[p])) >= len(stored[p]) })
		delivered := l.snapshot(l.delivered)[p]
		if l.queue == unorderedQueue {
			require.ElementsMatch(l.t, stored[p], distinct(delivered), "%s: handled messages", p)
			require.NotEqual(l.t, stored[p], distinct(delivered), "%s: no message has overtaken a failed one", p)
		} else {
			require.Equal(l.t, stored[p], distinct(delivered), "%s: first deliveries", p)
		}
		confirmed, total, deliveries = confirmed+len(l.confirmed[p]), total+len(stored[p]), deliveries+len(delivered)
	}
	l.t.Logf("%s: %d confirmed messages, none lost, stored twice or reordered; %d stored without confirmation; %d redeliveries",
		l.queue, confirmed, total-confirmed, deliveries-total)
}

// checkMirror waits until the mirror holds exactly the stored messages.
func (l *ledger) checkMirror(stored sequences) {
	for _, p := range l.partitions {
		poll(func() bool { return len(l.snapshot(l.mirrored)[p]) >= len(stored[p]) })
		require.Equal(l.t, stored[p], l.snapshot(l.mirrored)[p], "%s: mirror", p)
	}
}
