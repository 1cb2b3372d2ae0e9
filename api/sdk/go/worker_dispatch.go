package regent

import (
	"slices"
	"sync"
	"time"
)

// scheduler starts leases in the order of their pops. There is a slot for each unit of
// concurrency, and a lane never runs in two slots. A lease that finds no slot within holdTime is released for
// other workers, so it needs no renewal. With MaxRunning, a lease also needs one of the slots that all tasks share. All
// methods but close, expire, wake and setAside need the mutex held.
type scheduler struct {
	*worker
	pace    pace
	count   [leaseEnded + 1]int // of the leases in each state
	waiting []*lease
	// running has the leases that are running or aside, and latest each lane's newest lease
	// that has not ended.
	running, latest map[lane]*lease

	starts chan *lease    // to the runners; it has room for every slot
	held   sync.WaitGroup // leases that have not ended
	timer  *time.Timer    // for the oldest waiting lease
}

func newScheduler(w *worker) *scheduler {
	return &scheduler{
		worker: w, pace: pace{slots: w.Concurrency}, starts: make(chan *lease, w.Concurrency),
		running: map[lane]*lease{}, latest: map[lane]*lease{},
	}
}

// move changes the state of a lease, and with it the number of free slots.
func (s *scheduler) move(l *lease, to leaseState) {
	if to <= l.state {
		// A timer may be the caller, where a panic would end the application.
		s.Logger.Error("regent: ignored an impossible change of a lease's state", "from", l.state, "to", to)
		return
	}
	s.count[l.state]--
	s.count[to]++
	if s.share != nil && (l.state == leaseRunning || l.state == leaseFinishing) && to != leaseFinishing {
		s.share.release()
	}
	l.state = to
	if to != leaseRunning && to != leaseFinishing {
		l.endTurn()
	}
}

// free returns the number of free slots.
func (s *scheduler) free() int {
	if s.share == nil {
		return s.room()
	}
	held, _ := s.share.count()
	return held - s.busy()
}

// room returns the number of slots that would be free without MaxRunning.
func (s *scheduler) room() int { return s.Concurrency - s.busy() }

func (s *scheduler) busy() int { return s.count[leaseRunning] + s.count[leaseFinishing] }

// askForSlots tells the task's share how many slots it could use.
func (s *scheduler) askForSlots(arriving int) {
	if s.share == nil {
		return
	}
	more := len(s.waiting) + arriving
	if !s.share.polling {
		more += s.share.expected
	}
	if s.stopping.Err() != nil {
		more = 0
	}
	s.share.want(s.busy() + min(more, s.room()))
}

// add accepts the leases of one pop.
func (s *scheduler) add(leases []*lease) {
	s.askForSlots(len(leases))
	s.held.Add(len(leases))
	s.count[leaseWaiting] += len(leases)
	for _, l := range leases {
		if earlier := s.latest[l.lane]; earlier != nil && l.follows(earlier, len(earlier.messages)-1) {
			earlier.hold = max(earlier.hold, holdSuperseded)
		}
		s.latest[l.lane] = l
		running := s.running[l.lane]
		if running != nil && running.state == leaseAside && l.follows(running, running.completed) {
			running.hold = holdDropped // the cursor has passed the abandoned message, as when an operator dead-letters it
			s.letGo(running)
		}
		switch {
		case s.free() > 0 && running == nil:
			s.start(l) // even if the response is older than holdTime, since the controls may still permit it
		case s.free() == 0 && l.counts:
			// An older server has ignored leaseAhead. If this lease waited, another message's
			// crash could dead-letter it.
			s.release(l)
		case s.room() == 0 && l.unordered && !s.pace.measured():
			// The pop was sent before this worker released the leases that it could not start, and may have brought them
			// back. Another worker may have a free slot.
			s.release(l)
		default:
			s.waiting = append(s.waiting, l)
		}
	}
	// Pops that overlap may return in either order. The oldest lease must be the first, because only it has a timer.
	if byAge := func(a, b *lease) int { return a.granted.Compare(b.granted) }; !slices.IsSortedFunc(s.waiting, byAge) {
		slices.SortStableFunc(s.waiting, byAge)
		if s.timer != nil && s.timer.Stop() {
			s.timer = nil
		}
	}
	s.dispatch()
}

// dispatch releases the leases that may not wait any longer, and starts as many others as it can.
func (s *scheduler) dispatch() {
	for len(s.waiting) > 0 && (s.stopping.Err() != nil || time.Since(s.waiting[0].granted) >= holdTime) {
		s.release(s.take(0))
		s.pace.reset()
		if s.share != nil {
			s.share.expected = max(s.share.expected, 1) // the task keeps its turn
		}
	}
	s.askForSlots(0)
	for i := 0; i < len(s.waiting) && s.free() > 0; {
		if s.running[s.waiting[i].lane] != nil {
			i++ // the handler has lost its lease, or has committed its own ack
		} else {
			s.start(s.take(i))
		}
	}
	// The partitions of abandoned handlers stay in order for as long as anything else is running.
	if s.stopping.Err() != nil && s.count[leaseRunning] == 0 {
		for _, l := range s.running {
			s.letGo(l)
		}
	}
	if len(s.waiting) > 0 && s.timer == nil {
		s.timer = time.AfterFunc(holdTime-time.Since(s.waiting[0].granted), s.expire)
	}
	s.fetcher.reconsider()
}

func (s *scheduler) start(l *lease) {
	s.move(l, leaseRunning)
	s.running[l.lane] = l
	s.starts <- l
}

// setAside frees the slot of a lease whose handler is abandoned. The lease stays in running, and so is renewed. The
// result is closed when its runner should stop waiting for the handler.
func (s *scheduler) setAside(l *lease) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	l.letGo = make(chan struct{})
	s.move(l, leaseAside)
	s.dispatch()
	return l.letGo
}

func (s *scheduler) letGo(l *lease) {
	if !isClosed(l.letGo) {
		close(l.letGo)
	}
}

// take removes a waiting lease. It moves the leases before it, of which there are usually none.
func (s *scheduler) take(i int) *lease {
	l := s.waiting[i]
	copy(s.waiting[1:], s.waiting[:i])
	s.waiting[0] = nil
	s.waiting = s.waiting[1:]
	return l
}

// wake uses a slot that another task has given up.
func (s *scheduler) wake() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dispatch()
}

func (s *scheduler) expire() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.timer = nil
	s.dispatch()
}

// release returns a lease that has not started to the server.
func (s *scheduler) release(l *lease) {
	l.ending = l.release(0)
	s.move(l, leaseFinished)
	s.acker.submit(l)
}

// finish takes back a lease from its runner. A lease that counts or has the turn keeps its slot until it has ended,
// because otherwise a crash in the next handler could dead-letter its finished work.
func (s *scheduler) finish(l *lease) {
	delete(s.running, l.lane)
	if l.state == leaseRunning && (l.counts || l.hasTurn) {
		s.move(l, leaseFinishing)
	} else {
		s.move(l, leaseFinished)
	}
	s.acker.submit(l)
	s.dispatch()
}

// end forgets a finished lease whose last ack has been answered or given up. Call dispatch afterward.
func (s *scheduler) end(l *lease) {
	s.move(l, leaseEnded)
	if s.latest[l.lane] == l {
		delete(s.latest, l.lane)
	}
	s.held.Done()
}

// close releases the waiting leases, waits for all leases to end, and then ends the runners.
func (s *scheduler) close() {
	s.mu.Lock()
	s.dispatch()
	s.mu.Unlock()
	s.held.Wait()
	close(s.starts)
}
