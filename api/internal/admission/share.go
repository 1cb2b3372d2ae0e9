package admission

import (
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"
)

// Share limits the memory of one kind of work that waits instead of being rejected. It is safe for concurrent use.
//
// Work often learns its size only as it goes, so it may wait while it holds memory. To rule out a deadlock, one Hold at
// a time may exceed the limit, and that one never waits. The memory in use is thus at most the limit plus the largest
// Hold. Work that uses several shares must always take them in the same order.
type Share struct {
	limit int64

	mu        sync.Mutex
	used      int64
	exceeding *Hold
	waiting   []*waiter
}

type waiter struct {
	hold     *Hold
	bytes    int64
	admitted chan struct{}
}

// NewShare returns a Share with half of the budget's limit. It takes nothing from the requests that the budget
// rejects, because work that waits would keep the budget full and lock them out.
func (b *Budget) NewShare() *Share {
	s := &Share{limit: math.MaxInt64}
	if b.limit > 0 {
		s.limit = b.limit / 2
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.shares = append(b.shares, s)
	return s
}

// Waiting returns the number of Holds that wait for any of the budget's shares.
func (b *Budget) Waiting() (holds int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, s := range b.shares {
		s.mu.Lock()
		holds += len(s.waiting)
		s.mu.Unlock()
	}
	return holds
}

// Free returns the bytes that can be reserved without exceeding the limit or passing anyone who waits.
func (s *Share) Free() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.waiting) > 0 {
		return 0
	}
	return max(s.limit-s.used, 0)
}

func (s *Share) inUse() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.used
}

// admit charges a Hold if the bytes fit or it may exceed the limit.
func (s *Share) admit(h *Hold, bytes int64) bool {
	if s.used+bytes > s.limit {
		if s.exceeding != nil && s.exceeding != h {
			return false
		}
		s.exceeding = h
	}
	s.used += bytes
	h.charged += bytes
	return true
}

func (s *Share) admitWaiting() {
	for len(s.waiting) > 0 && s.admit(s.waiting[0].hold, s.waiting[0].bytes) {
		close(s.waiting[0].admitted)
		s.waiting = slices.Delete(s.waiting, 0, 1)
	}
}

// Allowance is the memory that one client may use without being charged, so that small requests never wait for large
// ones. The zero value is ready for use.
type Allowance struct{ used atomic.Int64 }

// Hold is the memory of one piece of work. Only Delays may be called concurrently with its other methods.
type Hold struct {
	share     *Share
	ctx       context.Context
	allowance *Allowance
	allowed   int64 // taken from the allowance
	charged   int64 // taken from the share; changed under its lock
}

// Hold returns an empty Hold, which waits until ctx ends. Call Release when its memory is no longer used.
func (s *Share) Hold(ctx context.Context, allowance *Allowance) *Hold {
	return &Hold{share: s, ctx: ctx, allowance: allowance}
}

// Reserve adds memory that is about to be used. It returns ErrOverBudget if the context ends while it waits.
func (h *Hold) Reserve(bytes int) error {
	n, s := int64(bytes), h.share
	if n <= 0 {
		return nil
	}
	if h.allowance.used.Add(n) <= smallRequest {
		h.allowed += n
		return nil
	}
	h.allowance.used.Add(-n)

	s.mu.Lock()
	defer s.mu.Unlock()
	// Work that has begun goes first. Otherwise the share would fill with pieces of work, none of which can finish.
	position := len(s.waiting)
	if h.charged > 0 {
		position = 0
	}
	if position == 0 && s.admit(h, n) {
		return nil
	}
	w := &waiter{h, n, make(chan struct{})}
	s.waiting = slices.Insert(s.waiting, position, w)
	s.mu.Unlock()
	select {
	case <-w.admitted:
	case <-h.ctx.Done():
	}
	s.mu.Lock()
	if i := slices.Index(s.waiting, w); i >= 0 {
		s.waiting = slices.Delete(s.waiting, i, i+1)
		s.admitWaiting()
		return ErrOverBudget
	}
	return nil
}

// Bytes returns what is reserved.
func (h *Hold) Bytes() int { return int(h.allowed + h.charged) }

// Refund returns a part of what is reserved.
func (h *Hold) Refund(bytes int) {
	n, s := int64(max(bytes, 0)), h.share
	charged := min(n, h.charged)
	allowed := min(n-charged, h.allowed)
	h.allowed -= allowed
	h.allowance.used.Add(-allowed)
	if charged == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.used -= charged
	h.charged -= charged
	if s.used <= s.limit {
		s.exceeding = nil
	}
	s.admitWaiting()
}

// Release returns all that is reserved. The Hold can then be used again.
func (h *Hold) Release() { h.Refund(h.Bytes()) }

// Delays reports whether the Hold has a part of the share while others wait for it.
func (h *Hold) Delays() bool {
	h.share.mu.Lock()
	defer h.share.mu.Unlock()
	return h.charged > 0 && len(h.share.waiting) > 0
}
