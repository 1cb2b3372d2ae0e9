package metrics

import (
	"encoding/json"
	"os"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// idleFlushes is the number of flushes without a change after which a queue's counters are removed.
const idleFlushes = 5

// retiredQueue holds removed counters. A request may still be updating them, so the next flush
// reads them once more.
type retiredQueue struct {
	key      Key
	counters *QueueCounters
}

// Take returns what was counted since the previous flush. Until Stored is called, it returns the
// same flush id and data with again set, so a flush with an unknown outcome can be retried and
// counts once. Calls must not overlap.
func (c *Collector) Take() (flush db.FlushMetricsParams, again bool) {
	c.sampleOnce()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pending != nil {
		return *c.pending, true
	}
	c.pending = &db.FlushMetricsParams{
		FlushID: uuid.New(), Hostname: wire.Clip(c.hostname, ident.MaxName), Port: c.port.Load(), Pid: int32(os.Getpid()),
		Queues: toJSON(c.takeQueues(c.samples.n)), Worker: toJSON(c.takeWorker()), System: toJSON(c.samples.document()),
	}
	c.samples = samples{last: c.samples.last, seen: c.samples.seen}
	return *c.pending, false
}

// Stored records that the last flush is in the database.
func (c *Collector) Stored() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pending = nil
}

// toJSON encodes a value that consists of numbers and valid text, which cannot fail.
func toJSON(value any) json.RawMessage {
	out, err := json.Marshal(value)
	if err != nil {
		panic("metrics document: " + err.Error())
	}
	return out
}

// systemDocument is the format of queen.system_metrics.
type systemDocument struct {
	Samples int                  `json:"samples"`
	CPU     map[string]aggregate `json:"cpu"`
	Memory  map[string]aggregate `json:"memory"`
	Pool    map[string]aggregate `json:"database"`
	Uptime  aggregate            `json:"uptime_seconds"`
}

func (m *samples) document() systemDocument {
	return systemDocument{
		Samples: m.n,
		CPU:     map[string]aggregate{"user_us": m.user, "system_us": m.system},
		Memory:  map[string]aggregate{"rss_bytes": m.rss},
		Pool:    map[string]aggregate{"pool_size": m.size, "pool_idle": m.free, "pool_active": m.active},
		Uptime:  m.uptime,
	}
}

// workerDocument is the input of log_flush_metrics_v1 for the whole server.
type workerDocument struct {
	PushRequests int64   `json:"push_requests"`
	PopRequests  int64   `json:"pop_requests"`
	AckRequests  int64   `json:"ack_requests"`
	PushMessages int64   `json:"push_messages"`
	PopMessages  int64   `json:"pop_messages"`
	AckMessages  int64   `json:"ack_messages"`
	AckSuccess   int64   `json:"ack_success"`
	AckFailed    int64   `json:"ack_failed"`
	Transactions int64   `json:"transactions"`
	Conflated    int64   `json:"conflated"`
	DBErrors     int64   `json:"db_errors"`
	DLQ          int64   `json:"dlq"`
	Jobs         int64   `json:"jobs"`
	LagMs        float64 `json:"lag_ms"`
	LagCount     int64   `json:"lag_count"`
	MaxLagMs     int64   `json:"max_lag_ms"`
	AvgLateMs    float64 `json:"avg_event_loop_lag_ms"`
	MaxLateMs    int64   `json:"max_event_loop_lag_ms"`
	AvgFree      float64 `json:"avg_free_slots"`
	MinFree      int64   `json:"min_free_slots"`
	Connections  int64   `json:"db_connections"`
}

// takeWorker returns the increments of the process totals. The caller holds the lock.
func (c *Collector) takeWorker() workerDocument {
	var d [numCounters]int64
	for t := range d {
		now := c.counters.Get(Counter(t))
		d[t], c.stored[t] = now-c.stored[t], now
	}
	return workerDocument{
		PushRequests: d[PushRequests], PopRequests: d[PopRequests], AckRequests: d[AckRequests],
		PushMessages: d[PushMessages], PopMessages: d[PopMessages], AckMessages: d[AckMessages],
		AckSuccess: d[AckSuccess], AckFailed: d[AckFailed], Transactions: d[Transactions], Conflated: d[Conflated],
		DBErrors: d[DBErrors], DLQ: d[DeadLetters], Jobs: d[DBCalls],
		LagMs: float64(d[lagMicros]) / 1000, LagCount: d[lagCount], MaxLagMs: c.counters.maxLag.Swap(0) / 1000,
		AvgLateMs: c.samples.delay.Avg, MaxLateMs: int64(c.samples.delay.Max),
		AvgFree: c.samples.free.Avg, MinFree: int64(c.samples.free.Min), Connections: int64(c.samples.size.Last),
	}
}

// queueDocument is the input of log_flush_metrics_v1 for one queue.
type queueDocument struct {
	TenantID     uuid.UUID  `json:"tenant_id"`
	Queue        string     `json:"queue,omitempty"`
	PartitionID  *uuid.UUID `json:"partition_id,omitempty"`
	PushRequests int64      `json:"push_requests,omitempty"`
	PushMessages int64      `json:"push_messages,omitempty"`
	PopMessages  int64      `json:"pop_messages,omitempty"`
	PopEmpty     int64      `json:"pop_empty,omitempty"`
	Transactions int64      `json:"transactions,omitempty"`
	AckRequests  int64      `json:"ack_requests,omitempty"`
	AckSuccess   int64      `json:"ack_success,omitempty"`
	AckFailed    int64      `json:"ack_failed,omitempty"`
	Conflated    int64      `json:"conflated,omitempty"`
	LagMs        float64    `json:"lag_ms,omitempty"`
	LagCount     int64      `json:"lag_count,omitempty"`
	MaxLagMs     int64      `json:"max_lag_ms,omitempty"`
	Parked       float64    `json:"parked,omitempty"`
}

// takeQueues returns the increments of the queue counters and removes idle ones. The caller holds
// the lock.
func (c *Collector) takeQueues(samples int) []queueDocument {
	taken := []queueDocument{}
	take := func(key Key, q *QueueCounters) bool {
		d, changed := q.take(key, samples)
		if changed {
			taken = append(taken, d)
		}
		return changed
	}
	for _, gone := range c.retired {
		take(gone.key, gone.counters)
	}
	c.retired = c.retired[:0]
	c.counters.queues.Range(func(k, v any) bool {
		key, q := k.(Key), v.(*QueueCounters)
		if take(key, q) {
			q.idle = 0
		} else if q.idle++; q.idle >= idleFlushes {
			c.counters.queues.Delete(key)
			c.counters.known.Add(-1)
			c.retired = append(c.retired, retiredQueue{key, q})
		}
		return true
	})
	return taken
}

// take returns the increments since the last call, and whether there are any. A waiting pop counts
// as the fraction of a minute in which it was sampled, so the flushes of a minute add up to its
// average.
func (q *QueueCounters) take(key Key, samples int) (queueDocument, bool) {
	var d [numQueueCounters]int64
	changed := false
	for t := range d {
		now := q.n[t].Load()
		d[t], q.stored[t] = now-q.stored[t], now
		changed = changed || d[t] != 0
	}
	if !changed {
		return queueDocument{}, false
	}
	document := queueDocument{
		TenantID: key.Tenant, Queue: key.Queue,
		PushRequests: d[QueuePushRequests], PushMessages: d[QueuePushMessages],
		PopMessages: d[QueuePopMessages], PopEmpty: d[QueuePopEmpty], Transactions: d[QueueTransactions],
		AckRequests: d[QueueAckRequests], AckSuccess: d[QueueAckSuccess], AckFailed: d[QueueAckFailed], Conflated: d[QueueConflated],
		LagMs: float64(d[queueLagMicros]) / 1000, LagCount: d[queueLagCount], MaxLagMs: q.maxLag.Swap(0) / 1000,
		Parked: float64(d[queueWaiting]) / float64(max(samples, int(time.Minute/sampleEvery))),
	}
	if key.partition != uuid.Nil {
		document.PartitionID = &key.partition
	}
	return document, true
}
