package regent

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// lockedPause is the delay before another attempt to confirm a lease whose cursor is locked.
	lockedPause = 100 * time.Millisecond
	// stopNotice is the time after a stop at which the leases that are still running report it.
	stopNotice = 200 * time.Millisecond
)

// renewer extends the running leases together. It never extends one that is waiting.
type renewer struct{ *worker }

// extension is what a renewal tells the server about its leases.
type extension struct{ hasTurn, alone, shared, timedOut, stopping bool }

// extension returns what a renewal would tell about a lease. The mutex must be held.
func (r *renewer) extension(l *lease) extension {
	return extension{hasTurn: l.hasTurn, shared: l.hasTurn && l.mayShare && process.wantsToOpen(),
		timedOut: l.call >= callTimedOut, stopping: r.stopping.Err() != nil}
}

// run checks twelve times per lease time, and at least every second, for leases that have used a quarter of it, so each
// is renewed within a third. A renewal that fails or finds its cursor locked is repeated at the next check.
func (r *renewer) run(ctx context.Context) {
	var requests sync.WaitGroup
	defer requests.Wait()
	for r.awaitCheck(ctx) {
		r.warnOfSlowHandlers()
		for state, due := range r.collect() {
			for leases := range slices.Chunk(due, maxLeasesPerPop) {
				requests.Go(func() { r.renew(ctx, leases, state) })
			}
		}
	}
}

// awaitCheck reports whether ctx is still active when the next check is due. A stop brings it forward, because a kill counts
// as a crash until the server knows of the stop.
func (r *renewer) awaitCheck(ctx context.Context) bool {
	interval := min(r.Lease/12, time.Second)
	if r.stopping.Err() != nil {
		return sleep(ctx, interval)
	}
	return sleep(r.stopping, interval) || sleep(ctx, min(interval, stopNotice))
}

// collect returns the leases that need more time, or have something new to report.
func (r *renewer) collect() map[extension][]*lease {
	r.mu.Lock()
	defer r.mu.Unlock()
	due := map[extension][]*lease{}
	for _, l := range r.dispatcher.running {
		state := r.extension(l)
		hasNews := state.shared || state.timedOut != l.reported.timedOut || state.stopping != l.reported.stopping
		if l.hold != holdDropped && !l.renewing && (l.renewed.age() >= r.Lease/4 || hasNews || r.overdue(l) > 0) {
			l.renewing = true
			due[state] = append(due[state], l)
		}
	}
	return due
}

func (r *renewer) renew(ctx context.Context, leases []*lease, state extension) {
	sent := instantOf(time.Now())
	results, err := r.extend(ctx, leases, state)
	var lost []*lease
	running := false
	r.mu.Lock()
	for i, l := range leases {
		l.renewing, running = false, running || !l.finished()
		switch {
		case results[i].Success:
			l.renewed, l.reported = sent, state
			if state.shared {
				l.mayShare = false
				process.share(&l.pass)
			}
		case results[i].LeaseID != "" && !results[i].Locked && !l.finished():
			lost = append(lost, l)
		}
	}
	r.mu.Unlock()
	if err != nil && running {
		r.report("lease renewal failed", err, nil)
	}
	for _, l := range lost {
		r.lose(l, "it could not be renewed")
	}
}

// confirm extends a lease now, because it may have expired, or so that the server knows whether to blame it if the
// process crashes. It reports whether the lease was still held.
func (r *renewer) confirm(ctx context.Context, l *lease) bool { return r.confirmAs(ctx, l, false) }

// confirmAs is confirm that can also state that nothing else runs in the process.
func (r *renewer) confirmAs(ctx context.Context, l *lease, alone bool) bool {
	r.mu.Lock()
	state := r.extension(l)
	r.mu.Unlock()
	state.alone = alone
	for {
		var results []rest.LeaseExtension
		var sent instant
		err := r.retry(ctx, func() (err error) {
			sent = instantOf(time.Now())
			results, err = r.extend(ctx, []*lease{l}, state)
			return err
		})
		switch {
		case ctx.Err() != nil:
			return false
		case err != nil:
			r.fail(err)
			return false
		case results[0].Success:
			r.mu.Lock()
			defer r.mu.Unlock()
			l.renewed = sent
			if l.call < callStarted {
				l.exclusive = orZero(results[0].Exclusive)
			}
			return true
		case !results[0].Locked:
			r.lose(l, "it could not be renewed")
			return false
		}
		sleep(ctx, lockedPause)
	}
}

// extend makes one attempt and returns a result for each lease. After an error, the results have no LeaseID.
func (r *renewer) extend(ctx context.Context, leases []*lease, state extension) ([]rest.LeaseExtension, error) {
	ctx, cancel := context.WithTimeout(ctx, max(r.Lease/4, time.Second))
	defer cancel()
	body := rest.ExtendLeasesRequest{Seconds: int32(r.Lease.Seconds()), ConsumerGroup: optional(cmp.Or(r.Group, queueMode))}
	body.Alive, body.Alone, body.Shared, body.Stopping = optional(state.hasTurn), optional(state.alone), optional(state.shared), optional(state.stopping)
	if r.Timeout > 0 {
		body.TimedOut = &state.timedOut
	}
	unstarted := make([]int32, len(leases))
	r.mu.Lock()
	for i, l := range leases {
		body.LeaseIds, unstarted[i] = append(body.LeaseIds, l.id), r.overdue(l)
	}
	r.mu.Unlock()
	if slices.Max(unstarted) > 0 {
		body.Unstarted = &unstarted
	}
	response, err := receive[rest.ExtendLeasesResponse](r.client.ExtendLeases(ctx, body))
	switch {
	case err == nil && len(response.Results) == len(leases):
		r.mu.Lock()
		defer r.mu.Unlock()
		for i, l := range leases {
			l.offered = l.offered || unstarted[i] > 0 && response.Results[i].Success
		}
		return response.Results, nil
	case err == nil:
		err = fmt.Errorf("the response has %d results for %d leases", len(response.Results), len(leases))
	}
	return make([]rest.LeaseExtension, len(leases)), err
}
