package regent

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// stallTime is how long all slots must be held before the reserve is used. Their handlers may be waiting for jobs of
	// the same worker in a way that it cannot see, such as by polling a table.
	stallTime    = time.Minute
	reserveSlots = 3
)

// slots limits the jobs that all tasks of a Worker run at once. The Python and TypeScript clients have the same rules.
//
// Each task's loop has a share. It says how many slots it could use, and starts only as many leases as it holds slots. A
// slot that becomes free goes to the share that holds the fewest, and among equals to the one that has waited longest,
// so slow jobs cannot crowd out quick ones.
//
// A pop that waits for long must hold no slot, or idle tasks would hold them all. A loop therefore asks for slots only
// while its pops come back full, and then waits only briefly. Otherwise it pops without a slot, for very few leases, and
// releases those that get no slot within holdTime.
type slots struct {
	limit int

	// mu also guards the shares and loans. It is taken after the mutex of a loop, and the methods of slots that do not
	// take it need it held.
	mu        sync.Mutex
	free      int // negative while the reserve is in use, or a handler has had to go on without a slot
	shares    []*share
	wanting   []*share // those that hold fewer slots than they want, longest wait first
	returning []*loan
	moved     time.Time // when a slot that is not of the reserve last changed hands
	stalled   bool
}

// share is the slots of one task.
type share struct {
	*slots
	task string
	wake func() // makes the loop use a new slot

	held, wanted int
	lent         int // of those that it holds, by handlers that wait for another job
	hasReserve   bool

	// The mutex of the task's loop guards these.
	expected int  // the number of leases that the next pop should be able to start
	polling  bool // a pop without a slot is in flight, and the next must wait for it
}

func newSlots(limit int) *slots { return &slots{limit: limit, free: limit, moved: time.Now()} }

// join makes a loop that has not started use the slots.
func (s *slots) join(w *worker) {
	w.share = &share{slots: s, task: w.queue, wake: w.dispatcher.wake}
	w.handle = w.share.lending(w.handle)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shares = append(s.shares, w.share)
}

// watch opens the reserve whenever no slot has been free for the given time.
func (s *slots) watch(ctx context.Context, logger *slog.Logger, after time.Duration) {
	for sleep(ctx, after/20) {
		if holders := s.stall(after); holders != "" {
			logger.Warn("regent: all slots of MaxRunning stay held, so the other tasks share a reserve",
				"tasks", holders, "slots", s.limit, "for", after, "reserve", reserveSlots)
		}
	}
}

// stall returns the tasks that hold the slots if it has opened the reserve.
func (s *slots) stall(after time.Duration) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stalled || s.free > 0 || time.Since(s.moved) < after {
		return ""
	}
	var holders []string
	for _, h := range s.shares {
		if h.used() > 0 {
			holders = append(holders, fmt.Sprintf("%s (%d)", h.task, h.used()))
		}
	}
	s.stalled = true
	s.handOut(nil)
	return strings.Join(holders, ", ")
}

// handOut gives away the free slots, and wakes their receivers except the caller.
func (s *slots) handOut(caller *share) {
	for s.free > 0 && len(s.returning)+len(s.wanting) > 0 {
		s.moved = time.Now()
		if len(s.returning) > 0 {
			s.repay(s.returning[0])
		} else {
			s.grant(slices.MinFunc(s.wanting, func(a, b *share) int { return a.used() - b.used() }), caller)
		}
	}
	if !s.stalled {
		return
	}
	for _, l := range slices.Clone(s.returning) {
		if s.takeReserve(l.share) {
			s.repay(l)
		}
	}
	for _, h := range slices.Clone(s.wanting) {
		if h.used() <= 0 && s.takeReserve(h) {
			s.grant(h, caller)
		}
	}
}

func (s *slots) takeReserve(h *share) bool {
	if h.hasReserve || s.free <= -reserveSlots {
		return false
	}
	h.hasReserve = true
	return true
}

func (s *slots) grant(h, caller *share) {
	s.free--
	h.held++
	s.wanting = without(s.wanting, h)
	s.noteWant(h)
	if h != caller {
		go h.wake()
	}
}

func (s *slots) repay(l *loan) {
	s.returning = without(s.returning, l)
	s.free--
	l.share.lent--
	close(l.repaid)
	l.repaid = nil
}

func (s *slots) takeBack(h *share, count int) {
	s.free += count
	if count > 1 || !h.hasReserve || s.free > 0 {
		s.moved, s.stalled = time.Now(), false
	}
	h.hasReserve = false
}

func (s *slots) noteWant(h *share) {
	if h.held >= h.wanted {
		s.wanting = without(s.wanting, h)
	} else if !slices.Contains(s.wanting, h) {
		s.wanting = append(s.wanting, h)
	}
}

func without[T comparable](list []T, item T) []T {
	return slices.DeleteFunc(list, func(other T) bool { return other == item })
}

// used returns the number of slots that other tasks cannot have. The mutex of the slots must be held.
func (h *share) used() int { return h.held - h.lent }

// count returns the number of slots that the task holds, and whether any other is free.
func (h *share) count() (held int, available bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.held, h.free > 0
}

// want sets the number of slots that the task could use, including those of its running leases.
func (h *share) want(count int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.wanted = count
	if h.held > count {
		h.takeBack(h, h.held-count)
		h.held = count
	}
	h.noteWant(h)
	h.handOut(h)
}

// release gives back the slot of a lease that has run. The task then competes for it with the others.
func (h *share) release() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.held--
	h.takeBack(h, 1)
	h.noteWant(h)
	h.handOut(h)
}
