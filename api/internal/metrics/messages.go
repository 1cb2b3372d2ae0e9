package metrics

import (
	"sync/atomic"
	"time"

	"regent.local/regent/db"
)

// AddPushed counts n messages stored in a queue.
func (c *Counters) AddPushed(key Key, n int) {
	c.Add(PushMessages, n)
	c.Queue(key).Add(QueuePushMessages, n)
}

// Delivery sums messages that are delivered from one queue, and their age.
type Delivery struct {
	messages                int
	sumMicros, oldestMicros int64
}

// Add counts n messages of the same age.
func (d *Delivery) Add(n int, age time.Duration) {
	micros := max(0, age.Microseconds())
	d.messages, d.sumMicros, d.oldestMicros = d.messages+n, d.sumMicros+micros*int64(n), max(d.oldestMicros, micros)
}

// AddDelivered counts the messages that a pop has delivered from one queue.
func (c *Counters) AddDelivered(key Key, rows []db.SliceRow) {
	var d Delivery
	now := time.Now()
	for i := range rows {
		d.Add(len(rows[i].Payloads), now.Sub(rows[i].CreatedAt))
	}
	c.AddDelivery(key, d)
}

// AddDelivery counts a delivery.
func (c *Counters) AddDelivery(key Key, d Delivery) {
	if d.messages == 0 {
		return
	}
	c.Add(PopMessages, d.messages)
	c.Add(lagCount, d.messages)
	c.Add(lagMicros, int(d.sumMicros))
	storeMax(&c.maxLag, d.oldestMicros)
	q := c.Queue(key)
	q.Add(QueuePopMessages, d.messages)
	q.Add(queueLagCount, d.messages)
	q.Add(queueLagMicros, int(d.sumMicros))
	storeMax(&q.maxLag, d.oldestMicros)
}

func storeMax(highest *atomic.Int64, n int64) {
	for old := highest.Load(); n > old; old = highest.Load() {
		if highest.CompareAndSwap(old, n) {
			return
		}
	}
}

// AckTotals sums the results of acknowledgments.
type AckTotals struct{ Success, Failed, Dead, Conflated int }

// Add counts one acknowledgment.
func (v *AckTotals) Add(completed, dead bool) {
	if completed {
		v.Success++
	} else {
		v.Failed++
	}
	if dead {
		v.Dead++
	}
}

// AddAcks counts acknowledgments of one queue.
func (c *Counters) AddAcks(key Key, v AckTotals) {
	c.Add(AckMessages, v.Success+v.Failed)
	c.Add(AckSuccess, v.Success)
	c.Add(AckFailed, v.Failed)
	c.Add(DeadLetters, v.Dead)
	c.Add(Conflated, v.Conflated)
	q := c.Queue(key)
	q.Add(QueueAckSuccess, v.Success)
	q.Add(QueueAckFailed, v.Failed)
	q.Add(QueueConflated, v.Conflated)
}

// Distinct detects new keys in a sequence, so that a request counts once per queue. It does not
// allocate while all keys are equal.
type Distinct[K comparable] struct {
	last K
	any  bool
	all  map[K]struct{} // nil until there is a second key
}

// IsNew reports whether key is seen for the first time.
func (d *Distinct[K]) IsNew(key K) bool {
	if d.any && key == d.last {
		return false
	}
	if d.any && d.all == nil {
		d.all = map[K]struct{}{d.last: {}}
	}
	d.last, d.any = key, true
	if d.all == nil {
		return true
	}
	_, known := d.all[key]
	d.all[key] = struct{}{}
	return !known
}
