package regent

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// maxLeasesPerPop is the server's limit.
	maxLeasesPerPop = 1000
	// maxUnacknowledged is the number of finished leases without an answered ack at which fetching
	// pauses. It limits the work that is repeated if acks stall and the process then dies.
	maxUnacknowledged = 1000
	// stopTime is how long a stopping worker waits for each of its last responses: to its pop, its report and its notices.
	stopTime = time.Second
	// briefWait is the wait of a pop that keeps slots from other tasks, or that overlaps another.
	briefWait = 100 * time.Millisecond
	// idleLeases is what a pop without a slot asks for. With only one, every job would look like a backlog.
	idleLeases = 2
	// minOverlapping is the number of leases from which a pop takes so long that the next should not wait for it.
	minOverlapping = 800
)

// fetcher pops as many leases as the worker can start soon.
type fetcher struct {
	*worker
	wake signal
	id   string // names it in its pops
	// number counts its pops. unanswered has those whose leases, if there are any, it has not received.
	number     int64
	unanswered []int64
	// inFlight counts the running pops, and requested the leases that they ask for.
	inFlight, requested int
	// backlog means that the latest pop received all the leases that it asked for.
	backlog bool
	// A pop asks for the lower of these numbers of messages per lease; see fitBatch.
	permitted, timely int
}

// popSize is what one pop asks for.
type popSize struct {
	leases int
	batch  int
	ahead  bool // there are more leases than free slots
	brief  bool // it waits for at most briefWait
}

func newFetcher(w *worker) *fetcher {
	return &fetcher{worker: w, wake: newSignal(), id: uuid.NewString(), permitted: w.Batch, timely: w.Batch}
}

// run returns when the worker is stopping and its last pop has ended.
func (f *fetcher) run() {
	ctx, cancel := outlive(f.stopping, stopTime)
	defer cancel()
	var pops sync.WaitGroup
	for process.awaitOpen(f.stopping); f.stopping.Err() == nil; process.awaitOpen(f.stopping) {
		f.mu.Lock()
		for size := f.plan(); size.leases > 0; size = f.plan() {
			size.leases = min(size.leases, maxLeasesPerPop)
			f.inFlight, f.requested = f.inFlight+1, f.requested+size.leases
			size.batch = min(f.permitted, f.timely)
			if f.share != nil {
				size.brief = size.brief || f.share.isUnread()
				f.share.polling = !size.brief
			}
			pops.Go(func() { f.fetch(ctx, size) })
		}
		f.mu.Unlock()
		f.wake.wait(f.stopping)
	}
	// An interrupted pop could have leases on their way, so the server ends its wait instead.
	pops.Go(func() { f.announceStop(false) })
	pops.Wait()
	f.announceStop(true)
}

// announceStop tells the server of the stop if a pop has no response. With hasGivenUp, the server releases its leases.
// After a failure they expire instead.
func (f *fetcher) announceStop(hasGivenUp bool) {
	f.mu.Lock()
	unanswered := slices.Clone(f.unanswered)
	f.mu.Unlock()
	if len(unanswered) == 0 {
		return
	}
	var body rest.StopRequest
	if hasGivenUp {
		body.Lost = &unanswered
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(f.stopping), stopTime)
	defer cancel()
	_, _ = readBody(f.client.StopConsumer(ctx, f.id, body))
}

// reconsider wakes the loop if it can pop now. The mutex must be held.
func (f *fetcher) reconsider() {
	if f.plan().leases > 0 {
		f.wake.send()
	}
}

// plan returns the size of the next pop, which is 0 if there should be none yet. The mutex must be held.
func (f *fetcher) plan() popSize {
	d := f.dispatcher
	free, ahead := d.free(), min(d.pace.ahead, f.controls.share())
	missing := ahead - len(d.waiting) - f.requested
	switch {
	case d.count[leaseFinishing]+d.count[leaseFinished] >= maxUnacknowledged || len(d.late) > 0:
		return popSize{}
	case f.share != nil && f.inFlight == 0:
		return f.planShared(free, ahead)
	case f.inFlight == 1 && f.backlog && missing >= minOverlapping && f.share == nil:
		return popSize{leases: missing, ahead: true, brief: true}
	case f.inFlight > 0:
		return popSize{}
	case free > 0: // any waiting lease waits for its lane, not for a slot
		leases := min(free+ahead, maxLeasesPerPop)
		return popSize{leases: leases, ahead: leases > free}
	case len(d.waiting) <= ahead/2: // refilling any earlier would make many small pops
		return popSize{leases: missing, ahead: true}
	}
	return popSize{}
}

// planShared is plan for a task that shares its slots.
func (f *fetcher) planShared(free, ahead int) popSize {
	d := f.dispatcher
	held, available := f.share.count()
	if available {
		held = max(held, 1)
	}
	ahead = min(ahead, d.pace.aheadWith(held))
	switch {
	case free > 0:
		leases := min(free+ahead, maxLeasesPerPop)
		return popSize{leases: leases, ahead: leases > free, brief: true}
	case len(d.waiting) > ahead/2:
		return popSize{}
	case len(d.waiting) > 0 || f.share.expected > 0 || d.room() == 0:
		return popSize{leases: ahead - len(d.waiting), ahead: true, brief: f.share.expected > 0}
	case available:
		return popSize{leases: min(d.room(), idleLeases) + ahead, ahead: true}
	}
	return popSize{leases: 1, ahead: true}
}

// fitBatch adapts the batch size after a lease has run. If the controls have ended it early, the messages that it did
// not start have kept their tokens from other partitions, so further leases ask only for as many as it did.
//
// Nor do they ask for more than would have run within rotationTime, since the rest would be sent only to be released.
// A batch handler keeps its size, because a smaller call need not be a faster one. The mutex must be held.
func (f *fetcher) fitBatch(l *lease) {
	switch {
	case l.call == callRefused && l.completed > 0 && !f.batches:
		f.permitted = l.completed
	case f.permitted < f.Batch && l.completed >= f.permitted && time.Since(l.granted) < holdTime/2:
		f.permitted = min(2*f.permitted, f.Batch)
	}
	if f.rotates && !f.batches && l.completed > 0 {
		perCall := max(time.Since(l.firstCall)/time.Duration(l.completed), 1)
		f.timely = max(int(rotationTime/perCall), 1)
	}
}

// fetch makes one pop and passes its leases to the dispatcher.
func (f *fetcher) fetch(ctx context.Context, size popSize) {
	f.mu.Lock()
	mayLeaseAhead := f.dispatcher.pace.ahead > 0
	f.mu.Unlock()
	if mayLeaseAhead && f.controls.refresh(shareInterval) { // the planned pop is then out of date
		f.mu.Lock()
		defer f.mu.Unlock()
		f.inFlight, f.requested = f.inFlight-1, f.requested-size.leases
		if f.share != nil {
			f.share.polling = false
		}
		f.dispatcher.dispatch() // the task may need a slot before it can pop
		return
	}
	started := time.Now()
	popped, sent, err := f.pop(ctx, size)
	if err != nil && f.stopping.Err() == nil {
		f.fail(err)
	}
	leases := f.split(&popped, sent)
	if f.Conflation && orZero(popped.ConflationConflict) {
		// The dispatcher releases the leases of a worker that is stopping.
		f.fail(fmt.Errorf("the option Conflation needs a new group, because group %q of queue %q was created without it", f.Group, f.queue))
	}
	if len(leases) == 0 && !size.brief {
		// A paused server responds immediately.
		sleep(f.stopping, min(f.Wait, time.Second)-time.Since(started))
		if f.idleTasks != nil {
			f.idleTasks.park(f.worker)
		}
	} else if len(leases) > 0 && f.idleTasks != nil {
		f.idleTasks.markBusy(f.worker)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.inFlight, f.requested = f.inFlight-1, f.requested-size.leases
	f.backlog = len(leases) >= size.leases
	if f.share != nil {
		f.updateShare(leases, size)
		defer f.share.markRead(f.queue) // after the task has asked for its slots
	}
	if len(leases) == 0 && !size.brief {
		f.dispatcher.pace.reset() // the measurements are no longer recent
	}
	f.dispatcher.add(leases)
}

// updateShare estimates the task's further jobs from the result of a pop. The mutex must be held.
func (f *fetcher) updateShare(leases []*lease, size popSize) {
	h := f.share
	h.polling, h.expected = false, 0
	if len(leases) == 0 {
		return
	}
	priority := leases[0].priority()
	for _, l := range f.dispatcher.waiting { // an urgent job that was leased ahead keeps its rank
		if ranks[l.priority()] > ranks[priority] {
			priority = l.priority()
		}
	}
	hasFallen := h.notePopped(priority)
	if free := f.dispatcher.free(); hasFallen && free > 0 {
		h.release(free) // they were granted for a higher priority
	}
	if h.isUrgent() {
		h.expected = f.Concurrency
	} else if f.backlog {
		h.expected = 2 * size.leases
	}
}

// pop also returns when it sent the request that was answered.
func (f *fetcher) pop(ctx context.Context, size popSize) (popped rest.PopResponse, sent time.Time, err error) {
	params := f.popParams()
	params.Leases, params.Batch, params.IsolateCrashes = &size.leases, &size.batch, new(true)
	params.UnorderedBatch = new(1) // a job must not wait for another one in its lease
	if f.batches {
		params.UnorderedBatch = &size.batch
	}
	if f.definition == nil {
		params.RefuseJobs = new(true)
	}
	if f.Conflation {
		params.Conflation = &f.Conflation
	}
	if size.brief && f.share != nil && f.share.isUrgent() {
		params.Timeout = new(0)
	} else if size.brief {
		params.Timeout = new(int(min(f.Wait, briefWait).Milliseconds()))
	}
	if size.ahead {
		params.LeaseAhead = &size.ahead
	}
	f.mu.Lock()
	if err = f.stopping.Err(); err == nil { // otherwise announceStop may have missed this pop
		f.number++
		f.unanswered, params.PopNumber, params.ConsumerID = append(f.unanswered, f.number), new(int(f.number)), &f.id
	}
	f.mu.Unlock()
	if err != nil {
		return popped, sent, err
	}
	err = f.retry(f.stopping, func() (err error) {
		ctx, cancel := context.WithTimeout(context.WithValue(ctx, handWritten{}, true), f.Wait+responseTimeout)
		defer cancel()
		sent = time.Now()
		popped, err = receive[rest.PopResponse](f.client.PopQueue(ctx, f.queue, params))
		return err
	})
	if err == nil || rejected(err) || isOlderServer(err) {
		f.mu.Lock()
		f.unanswered = without(f.unanswered, int64(*params.PopNumber))
		f.mu.Unlock()
	}
	if err != nil {
		return rest.PopResponse{}, sent, err
	}
	return popped, sent, nil
}

// split divides a response into its leases, and reports the messages that they skip.
func (f *fetcher) split(popped *rest.PopResponse, sent time.Time) (leases []*lease) {
	for messages := popped.Messages; len(messages) > 0; {
		n := 1
		for n < len(messages) && messages[n].LeaseID == messages[0].LeaseID {
			n++
		}
		if skipped := messages[0].Skipped; skipped != nil {
			f.report("messages skipped", fmt.Errorf("retention deleted %d unread messages of partition %q", *skipped, messages[0].Partition), nil)
		}
		leases = append(leases, newLease(messages[:n], popped, sent))
		messages = messages[n:]
	}
	return leases
}
