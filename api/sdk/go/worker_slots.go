package regent

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// stallTime is how long a task waits for a slot before it comes ahead of higher priorities. If no slot is free for as
// long, the worker logs a warning.
const stallTime = time.Minute

// unreadTime is how long lower priorities wait at most for the first pop of a task.
const unreadTime = 5 * time.Second

const (
	// headStart is how long lower priorities leave the last headStartSlots free, after no slot has moved for quietTime.
	headStart      = 100 * time.Millisecond
	headStartSlots = 10
	quietTime      = 500 * time.Millisecond
)

// ranks orders the priorities. Any other value is normal.
var ranks = map[Priority]int{PriorityHigh: 1, PriorityLow: -1}

// slots limits the jobs that all tasks of a Worker run at once. The Python and TypeScript clients have the same rules.
//
// Each task's loop has a share. It says how many slots it could use, and starts only as many leases as it holds slots. A
// slot that becomes free goes to the share whose next job has the highest priority. Among equals it goes to the one that
// holds the fewest, and then to the one that has waited longest, so slow jobs cannot crowd out quick ones.
//
// A share that has waited for stallTime is overdue, and comes first. With many busy tasks some are always overdue, so
// they pass a higher priority for only every second slot.
//
// At the start, a task whose own priority is above another's is unread. Its first pop does not wait, and lower
// priorities get no slot until that has returned. This ends after a few seconds, in case that pop keeps failing.
//
// Jobs that are enqueued together reach an idle worker in any order. When a share asks for slots after a quiet period,
// the highest priority among the tasks therefore gets a head start, during which the others leave it the last few slots.
//
// A pop that waits for long must hold no slot, or idle tasks would hold them all. A loop therefore asks for slots only
// while its pops come back full, and then waits only briefly. Otherwise it pops without a slot, for very few leases, and
// releases those that get no slot within holdTime. A share for which lower priorities wait asks for slots after any job
// instead, and its pops then do not wait at all.
type slots struct {
	limit     int
	stallTime time.Duration

	// mu also guards the shares and loans. It is taken after the mutex of a loop, and the methods of slots that do not
	// take it need it held.
	mu            sync.Mutex
	free          int // negative while a canceled handler goes on without a slot
	shares        []*share
	unread        map[string]int // the ranks of the unread tasks
	topRank       int            // the highest among the tasks, if they differ
	headStartEnd  time.Time
	wanting       []*share // those that hold fewer slots than they want, longest wait first
	returning     []*loan
	moved         time.Time // when a slot last changed hands, or its handler was abandoned
	warned        time.Time // the value of moved at the latest warning
	servedOverdue bool      // with the latest slot
	contested     signal    // isContested has been true
}

// share is the slots of one task.
type share struct {
	*slots
	task  string
	group string
	wake  func()   // makes the loop use a new slot
	keyed Priority // that of a task with a key, whose jobs have none

	held, wanted int
	lent         int       // of those that it holds, by handlers that wait for another job
	hung         int       // further slots, which abandoned handlers keep
	rank         int       // of its next job, as far as it is known
	since        time.Time // when it began to wait for its next slot

	// The mutex of the task's loop guards these.
	expected int  // the number of leases that the next pop should be able to start
	polling  bool // a pop without a slot is in flight, and the next must wait for it
}

func newSlots(limit int, stallTime time.Duration) *slots {
	return &slots{limit: limit, stallTime: stallTime, free: limit, topRank: ranks[PriorityLow], moved: time.Now(), contested: newSignal()}
}

// expect takes the ranks of all tasks, before any has started.
func (s *slots) expect(tasks map[string]int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	lowest := ranks[PriorityHigh]
	for _, rank := range tasks {
		lowest = min(lowest, rank)
	}
	maps.DeleteFunc(tasks, func(_ string, rank int) bool { return rank == lowest })
	s.unread = tasks
	for task, rank := range tasks {
		s.topRank = max(s.topRank, rank)
		time.AfterFunc(unreadTime, func() { s.markRead(task) })
	}
}

func (s *slots) markRead(task string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.unread, task)
	s.handOut(nil)
}

// mayGrant reports whether a share wants a slot and need not wait for a higher rank.
func (s *slots) mayGrant() bool {
	least := ranks[PriorityLow]
	for _, rank := range s.unread {
		least = max(least, rank)
	}
	if s.free <= headStartSlots && time.Now().Before(s.headStartEnd) {
		least = s.topRank
	}
	return slices.ContainsFunc(s.wanting, func(h *share) bool { return h.rank >= least })
}

// join makes a loop that has not started use the slots.
func (s *slots) join(w *worker, keyed Priority) {
	w.share = &share{slots: s, task: w.queue, group: w.Group, wake: w.dispatcher.wake, keyed: keyed}
	w.handle = w.share.lending(w.handle)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shares = append(s.shares, w.share)
}

// watch warns whenever no slot has been free for stallTime. It stops the worker if jobs wait and abandoned handlers hold all
// slots, because only the end of the process can free those.
func (s *slots) watch(ctx context.Context, logger *slog.Logger, stop func()) {
	for sleep(ctx, s.stallTime/20) {
		holders, hopeless := s.stall()
		if holders != "" {
			logger.Warn("regent: all slots of MaxRunning stay held, so no other job can start", "tasks", holders, "slots", s.limit, "for", s.stallTime)
		}
		if hopeless {
			stop()
		}
	}
}

// stall returns the tasks that hold the slots if a warning is due, and whether the worker must stop.
func (s *slots) stall() (tasks string, hopeless bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.free > 0 || time.Since(s.moved) < s.stallTime {
		return "", false
	}
	var holders []string
	for _, h := range s.shares {
		if h.used() > 0 && !s.warned.Equal(s.moved) {
			holders = append(holders, fmt.Sprintf("%s (%d)", h.task, h.used()))
		}
	}
	s.warned = s.moved
	return strings.Join(holders, ", "), s.allHung() >= s.limit && len(s.wanting)+len(s.returning) > 0
}

func (s *slots) allHung() (count int) {
	for _, h := range s.shares {
		count += h.hung
	}
	return count
}

// handOut gives away the free slots, and wakes their receivers except the caller.
func (s *slots) handOut(caller *share) {
	for s.free > 0 && (len(s.returning) > 0 || s.mayGrant()) {
		s.moved = time.Now()
		if len(s.returning) > 0 {
			s.repay(s.returning[0])
		} else {
			s.grant(s.next(), caller)
		}
	}
	if s.isContested() {
		s.contested.send()
	}
}

// isContested reports whether several shares may want the next free slot. One that holds a slot can want it back when it releases it.
func (s *slots) isContested() bool {
	return len(s.wanting) > 1 || len(s.wanting) == 1 && s.free <= 0 && s.wanting[0].used() < s.limit-s.free
}

// next chooses the share that gets a slot.
func (s *slots) next() *share {
	oldest := s.wanting[0]
	best := slices.MinFunc(s.wanting, func(a, b *share) int { return cmp.Or(b.rank-a.rank, a.used()-b.used()) })
	s.servedOverdue = time.Since(oldest.since) >= s.stallTime && (!s.servedOverdue || oldest.rank == best.rank)
	if s.servedOverdue {
		return oldest
	}
	return best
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

func (s *slots) takeBack(count int) {
	s.free += count
	s.moved = time.Now()
}

func (s *slots) noteWant(h *share) {
	if h.held >= h.wanted {
		s.wanting = without(s.wanting, h)
	} else if !slices.Contains(s.wanting, h) {
		if len(s.wanting) == 0 && s.topRank > ranks[PriorityLow] && time.Since(s.moved) >= quietTime {
			s.beginHeadStart()
		}
		s.wanting, h.since = append(s.wanting, h), time.Now()
	}
}

func (s *slots) beginHeadStart() {
	s.headStartEnd = time.Now().Add(headStart)
	time.AfterFunc(headStart, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.handOut(nil)
	})
}

func without[T comparable](list []T, item T) []T {
	return slices.DeleteFunc(list, func(other T) bool { return other == item })
}

// used returns the number of slots that other tasks cannot have. The mutex of the slots must be held.
func (h *share) used() int { return h.held + h.hung - h.lent }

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
		h.takeBack(h.held - count)
		h.held = count
	}
	h.noteWant(h)
	h.handOut(h)
}

// release gives back slots, such as that of a lease that has run. The task then competes for them with the others.
func (h *share) release(count int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.held -= count
	h.takeBack(count)
	h.noteWant(h)
	h.handOut(h)
}

// abandon leaves a slot to a handler that is abandoned but still running.
func (h *share) abandon() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.held--
	h.hung++
	h.moved = time.Now()
}

// reclaim gives back such a slot.
func (h *share) reclaim() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.hung--
	h.takeBack(1)
	h.handOut(h)
}

// notePopped takes the task's rank from its latest job, and reports whether the rank has fallen.
func (h *share) notePopped(p Priority) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	before := h.rank
	h.rank = ranks[cmp.Or(h.keyed, p)]
	return h.rank < before
}

func (h *share) isUnread() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	_, unread := h.unread[h.task]
	return unread
}

// isUrgent reports whether a task of a lower priority waits for a slot, or for this one's first pop.
func (h *share) isUrgent() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	_, unread := h.unread[h.task]
	return unread || slices.ContainsFunc(h.wanting, func(other *share) bool { return other.rank < h.rank })
}

// waitsFor returns why no slot is free, in the words of a report, or "" if one is.
func (s *slots) waitsFor() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.free > 0:
		return ""
	case s.allHung() > 0:
		return "abandoned"
	}
	return "maxRunning"
}
