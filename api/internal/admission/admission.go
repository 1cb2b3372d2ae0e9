// Package admission limits the memory that large requests use at the same time. A Reader charges a body while it is
// read, so a client cannot reserve memory without sending the data, and never waits. A Hold waits instead of being
// rejected, for clients whose later requests would overtake a rejected one.
package admission

import (
	"bytes"
	"cmp"
	"io"
	"math"
	"net/http"
	"sync"

	"regent.local/regent/api/wire"
)

const (
	// smallRequest is the cost up to which a request is not charged, so that large requests cannot
	// lock out ordinary ones.
	smallRequest = 256 << 10
	// objectCost is added for each JSON object, because a small item needs far more memory than its text.
	objectCost = 128
)

// ErrOverBudget rejects a request before anything is done.
var ErrOverBudget = wire.NewError(http.StatusServiceUnavailable, "", "the server is busy with other large requests, try again")

// Budget is the total cost that running requests may have. It is safe for concurrent use.
type Budget struct {
	limit      int64
	maxObjects int

	mu       sync.Mutex
	used     int64
	rejected int64
	shares   []*Share
}

// New returns a budget of limit bytes; 0 means no limit. A request is charged for at most maxItems
// objects, or for all if that is 0.
func New(limit int64, maxItems int) *Budget {
	return &Budget{limit: limit, maxObjects: cmp.Or(maxItems, math.MaxInt)}
}

// Stats returns the limit, the cost of the running requests and of all shares, and the number of rejected requests.
func (b *Budget) Stats() (limit, used, rejected int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	used = b.used
	for _, s := range b.shares {
		used += s.inUse()
	}
	return b.limit, used, b.rejected
}

// Reader charges the request body that it reads.
type Reader struct {
	budget   *Budget
	body     io.Reader
	bytes    int64
	objects  int
	charged  int64
	rejected bool
}

// Reader wraps a request body. Call Release when the response is written.
func (b *Budget) Reader(body io.Reader) *Reader { return &Reader{budget: b, body: body} }

// Read returns ErrOverBudget once the request does not fit beside the others. A request that is
// alone always fits.
func (r *Reader) Read(p []byte) (int, error) {
	n, err := r.body.Read(p)
	r.objects = min(r.objects+bytes.Count(p[:n], []byte{'{'}), r.budget.maxObjects)
	r.bytes += int64(n)
	if cost := r.bytes + int64(r.objects)*objectCost; r.rejected || cost > smallRequest && !r.charge(cost) {
		return 0, ErrOverBudget
	}
	return n, err
}

// charge sets the cost of the request. If that does not fit, it frees the request's share in the
// same step, so that competing requests cannot all be rejected.
func (r *Reader) charge(cost int64) bool {
	b := r.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	others := b.used - r.charged
	if b.limit > 0 && cost > r.charged && others > 0 && others+cost > b.limit {
		cost, r.rejected = 0, true
		b.rejected++
	}
	b.used, r.charged = others+cost, cost
	return !r.rejected
}

// Rejected reports whether Read returned ErrOverBudget.
func (r *Reader) Rejected() bool { return r.rejected }

// Release frees the request's share of the budget.
func (r *Reader) Release() {
	if r.charged > 0 {
		r.charge(0)
	}
}
