package regent

import (
	"slices"
	"sync"
	"time"
)

// dispatcher starts leases in the order of their pops. There is a slot for each unit of
// concurrency, and a lane never runs in two slots. A lease that finds no slot within holdTime is released for
// other workers, so it needs no renewal. With MaxRunning, a lease also needs one of the slots that all tasks share. All
// methods but close, expire, wake and setAside need the mutex held.
type dispatcher struct {
	*worker
	pace    pace
	count   [leaseEnded + 1]int // of the leases in each state
	waiting []*lease
	// running has the leases that are running or aside, and latest each lane's newest lease
	// that has not ended.
	running, latest map[lane]*lease
	// late has the leases that are being released to take back a job's start. No pop is sent meanwhile, because the
	// server refuses the release once it has delivered the job again.
	late map[*lease]bool

	starts chan *lease    // to the runners; it has room for every slot
	held   sync.WaitGroup // leases that have not ended
	timer  *time.Timer    // for the oldest waiting lease
}

func newDispatcher(w *worker) *dispatcher {
	return &dispatcher{
		worker: w, pace: pace{slots: w.Concurrency}, starts: make(chan *lease, w.Concurrency),
		running: map[lane]*lease{}, latest: map[lane]*lease{}, late: map[*lease]bool{},
	}
}

// move changes the state of a lease, and with it the number of free slots.
func (d *dispatcher) move(l *lease, to leaseState) {
	if to <= l.state {
		// A timer may be the caller, where a panic would end the application.
		d.Logger.Error("regent: ignored an impossible change of a lease's state", "from", l.state, "to", to)
		return
	}
	d.count[l.state]--
	d.count[to]++
	switch {
	case d.share == nil:
	case to == leaseAside:
		d.share.abandon()
	case l.state == leaseAside:
		d.share.reclaim()
	case (l.state == leaseRunning || l.state == leaseFinishing) && to != leaseFinishing:
		d.share.release(1)
	}
	l.state = to
	if to != leaseRunning && to != leaseFinishing {
		l.endTurn()
	}
}

// free returns the number of free slots.
func (d *dispatcher) free() int {
	if d.share == nil {
		return d.room()
	}
	held, _ := d.share.count()
	return held - d.busy()
}

// room returns the number of slots that would be free without MaxRunning.
func (d *dispatcher) room() int { return d.Concurrency - d.busy() }

func (d *dispatcher) busy() int { return d.count[leaseRunning] + d.count[leaseFinishing] }

// waitsFor returns why no further lease can start, in the words of a report, or "" if one can.
func (d *dispatcher) waitsFor() string {
	switch {
	case d.stopping.Err() != nil:
		return "stop"
	case process.blocks():
		return "suspect"
	case d.room() == 0:
		return "concurrency"
	case d.free() == 0:
		return d.share.waitsFor()
	}
	return ""
}

// askForSlots tells the task's share how many slots it could use.
func (d *dispatcher) askForSlots(arriving int) {
	if d.share == nil {
		return
	}
	more := len(d.waiting) + arriving
	if !d.share.polling {
		more += d.share.expected
	}
	if d.stopping.Err() != nil {
		more = 0
	}
	d.share.want(d.busy() + min(more, d.room()))
}

// add accepts the leases of one pop.
func (d *dispatcher) add(leases []*lease) {
	d.askForSlots(len(leases))
	d.held.Add(len(leases))
	d.count[leaseWaiting] += len(leases)
	for _, l := range leases {
		if earlier := d.latest[l.lane]; earlier != nil && l.follows(earlier, len(earlier.messages)-1) {
			earlier.hold = max(earlier.hold, holdSuperseded)
		}
		d.latest[l.lane] = l
		running := d.running[l.lane]
		if running != nil && running.state == leaseAside && l.follows(running, running.completed) {
			running.hold = holdDropped // the cursor has passed the abandoned message, as when an operator dead-letters it
			d.letGo(running)
		}
		switch {
		case l.mayExpireUnstarted(0) && l.renewed.age() >= d.Lease:
			d.late[l] = true
			d.release(l)
		case d.free() > 0 && running == nil:
			d.start(l) // even if the response is older than holdTime, since the controls may still permit it
		case d.room() == 0 && l.unordered && !d.pace.measured():
			// The pop was sent before this worker released the leases that it could not start, and may have brought them
			// back. Another worker may have a free slot.
			d.release(l)
		default:
			d.waiting = append(d.waiting, l)
		}
	}
	// Pops that overlap may return in either order. The oldest lease must be the first, because only it has a timer.
	if byAge := func(a, b *lease) int { return a.granted.Compare(b.granted) }; !slices.IsSortedFunc(d.waiting, byAge) {
		slices.SortStableFunc(d.waiting, byAge)
		if d.timer != nil && d.timer.Stop() {
			d.timer = nil
		}
	}
	d.dispatch()
}

// dispatch releases the leases that may not wait any longer, and starts as many others as it can.
func (d *dispatcher) dispatch() {
	for len(d.waiting) > 0 && (d.stopping.Err() != nil || time.Since(d.waiting[0].granted) >= holdTime) {
		d.release(d.take(0))
		d.pace.reset()
		if d.share != nil {
			d.share.expected = max(d.share.expected, 1) // the task keeps its turn
		}
	}
	d.askForSlots(0)
	for i := 0; i < len(d.waiting) && d.free() > 0; {
		if d.running[d.waiting[i].lane] != nil {
			i++ // the handler has lost its lease, or has committed its own ack
		} else {
			d.start(d.take(i))
		}
	}
	// The partitions of abandoned handlers stay in order for as long as anything else is running.
	if d.stopping.Err() != nil && d.count[leaseRunning] == 0 {
		for _, l := range d.running {
			d.letGo(l)
		}
	}
	if len(d.waiting) > 0 && d.timer == nil {
		d.timer = time.AfterFunc(holdTime-time.Since(d.waiting[0].granted), d.expire)
	}
	d.fetcher.reconsider()
}

func (d *dispatcher) start(l *lease) {
	d.move(l, leaseRunning)
	d.running[l.lane] = l
	d.starts <- l
}

// setAside frees the slot of a lease whose handler is abandoned. The lease stays in running, and so is renewed. The
// result is closed when its runner should stop waiting for the handler.
func (d *dispatcher) setAside(l *lease) <-chan struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	l.letGo = make(chan struct{})
	d.move(l, leaseAside)
	d.dispatch()
	return l.letGo
}

func (d *dispatcher) letGo(l *lease) {
	if !isClosed(l.letGo) {
		close(l.letGo)
	}
}

// take removes a waiting lease. It moves the leases before it, of which there are usually none.
func (d *dispatcher) take(i int) *lease {
	l := d.waiting[i]
	copy(d.waiting[1:], d.waiting[:i])
	d.waiting[0] = nil
	d.waiting = d.waiting[1:]
	return l
}

// wake uses a slot that another task has given up.
func (d *dispatcher) wake() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.dispatch()
}

func (d *dispatcher) expire() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.timer = nil
	d.dispatch()
}

// release returns a lease that has not started to the server.
func (d *dispatcher) release(l *lease) {
	l.ending = l.release(0)
	d.move(l, leaseFinished)
	d.acker.submit(l)
}

// finish takes back a lease from its runner. A lease that has the turn keeps its slot until it has ended, because
// otherwise a crash in the next handler could dead-letter its finished work.
func (d *dispatcher) finish(l *lease) {
	delete(d.running, l.lane)
	if l.state == leaseRunning && l.hasTurn {
		d.move(l, leaseFinishing)
	} else {
		d.move(l, leaseFinished)
	}
	d.acker.submit(l)
	d.dispatch()
}

// end forgets a finished lease whose last ack has been answered or given up. Call dispatch afterward.
func (d *dispatcher) end(l *lease) {
	d.move(l, leaseEnded)
	if d.latest[l.lane] == l {
		delete(d.latest, l.lane)
	}
	delete(d.late, l)
	d.held.Done()
}

// close releases the waiting leases, waits for all leases to end, and then ends the runners.
func (d *dispatcher) close() {
	d.mu.Lock()
	d.dispatch()
	d.mu.Unlock()
	d.held.Wait()
	close(d.starts)
}
