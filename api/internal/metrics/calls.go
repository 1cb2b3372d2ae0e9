package metrics

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"regent.local/regent/db/dberr"
)

// CountDBResult counts a finished database call. A rejected or canceled request is not a database
// error.
func (c *Counters) CountDBResult(err error) {
	switch {
	case err == nil:
		c.Add(DBCalls, 1)
	case errors.Is(err, context.Canceled), strings.HasPrefix(dberr.From(err).Code, "QN"):
	case dberr.HTTPStatus(err) >= http.StatusInternalServerError:
		c.Add(DBErrors, 1)
	}
}

// CallKind identifies a database call that serves a batch of requests.
type CallKind int

// The kinds of batched calls.
const (
	PushCall CallKind = iota
	PopCall
	AckCall
	callKinds
)

// String returns the value of the op label.
func (k CallKind) String() string { return [...]string{"push", "pop", "ack"}[k] }

// ringSize is the number of recent calls that quantiles are computed from.
const ringSize = 512

// callRing holds the totals and the most recent calls of one kind.
type callRing struct {
	fired, items padded
	took         [ringSize]atomic.Int64 // nanoseconds
	carried      [ringSize]atomic.Int32
}

// ObserveCall records the duration and size of a successful call.
func (c *Counters) ObserveCall(kind CallKind, began time.Time, items int) {
	r := &c.calls[kind]
	at := (r.fired.Add(1) - 1) % ringSize
	r.items.Add(int64(items))
	r.took[at].Store(int64(time.Since(began)))
	r.carried[at].Store(int32(items))
}

// CallTotals returns the number of successful calls of a kind and the items in them.
func (c *Counters) CallTotals(kind CallKind) (calls, items int64) {
	return c.calls[kind].fired.Load(), c.calls[kind].items.Load()
}

// recent returns the mean items per call, and the median and 99th percentile duration in
// milliseconds.
func (r *callRing) recent() (items, median, high float64) {
	n := int(min(r.fired.Load(), ringSize))
	if n == 0 {
		return 0, 0, 0
	}
	took, sum := make([]int64, n), int64(0)
	for i := range took {
		took[i] = r.took[i].Load()
		sum += int64(r.carried[i].Load())
	}
	slices.Sort(took)
	at := func(q float64) float64 { return float64(took[int(q*float64(n-1)+0.5)]) / 1e6 }
	return float64(sum) / float64(n), at(0.5), at(0.99)
}
