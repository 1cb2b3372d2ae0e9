package regent

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// lockedPause is the delay before another attempt to confirm a lease whose cursor is locked.
const lockedPause = 100 * time.Millisecond

// renewer extends the running leases together. It never extends one that is waiting, because the
// server takes an extension to mean that the lease has started.
type renewer struct{ *worker }

// run checks twelve times per lease time for leases that have used a quarter of it, so each is
// renewed within a third. A renewal that fails or finds its cursor locked is repeated at the next check.
func (r *renewer) run(ctx context.Context) {
	var requests sync.WaitGroup
	defer requests.Wait()
	for sleep(ctx, r.Lease/12) {
		r.warnOfSlowHandlers()
		for leases := range slices.Chunk(r.collect(), maxLeasesPerPop) {
			requests.Go(func() { r.renew(ctx, leases) })
		}
	}
}

func (r *renewer) collect() (due []*lease) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, l := range r.scheduler.running {
		if !l.abandoned && !l.renewing && time.Since(l.renewed) >= r.Lease/4 {
			l.renewing, l.counts = true, true
			due = append(due, l)
		}
	}
	return due
}

func (r *renewer) renew(ctx context.Context, leases []*lease) {
	sent := time.Now()
	results, err := r.extend(ctx, leases)
	var lost []*lease
	running := false
	r.mu.Lock()
	for i, l := range leases {
		l.renewing, running = false, running || !l.finished
		switch {
		case results[i].Success:
			l.renewed = sent
		case results[i].LeaseID != "" && !results[i].Locked && !l.finished:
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

// confirm extends a lease that was taken ahead, so that it counts toward maxDeliveries if its
// handler crashes the process. It reports whether the lease can start.
func (r *renewer) confirm(l *lease) bool {
	r.mu.Lock()
	l.counts = true
	r.mu.Unlock()
	for {
		var results []rest.LeaseExtension
		err := r.retry(r.stopping, func() (err error) {
			results, err = r.extend(r.stopping, []*lease{l})
			return err
		})
		switch {
		case r.stopping.Err() != nil:
			return false
		case err != nil:
			r.fail(err)
			return false
		case results[0].Success:
			return true
		case !results[0].Locked:
			r.lose(l, "it could not be renewed")
			return false
		}
		sleep(r.stopping, lockedPause)
	}
}

// extend makes one attempt and returns a result for each lease. After an error, the results that
// are unknown have no LeaseID.
func (r *renewer) extend(ctx context.Context, leases []*lease) ([]rest.LeaseExtension, error) {
	ctx, cancel := context.WithTimeout(ctx, max(r.Lease/4, time.Second))
	defer cancel()
	body := rest.ExtendLeasesRequest{Seconds: int32(r.Lease.Seconds())}
	for _, l := range leases {
		body.LeaseIds = append(body.LeaseIds, l.id)
	}
	response, err := receive[rest.ExtendLeasesResponse](r.client.ExtendLeases(ctx, body))
	switch {
	case hasStatus(err, http.StatusNotFound), hasStatus(err, http.StatusMethodNotAllowed):
		return r.extendEach(ctx, body)
	case err == nil && len(response.Results) == len(leases):
		return response.Results, nil
	case err == nil:
		err = fmt.Errorf("the response has %d results for %d leases", len(response.Results), len(leases))
	}
	return make([]rest.LeaseExtension, len(leases)), err
}

// extendEach is extend for an older server, which has only a route for one lease.
func (r *renewer) extendEach(ctx context.Context, body rest.ExtendLeasesRequest) ([]rest.LeaseExtension, error) {
	results, errs := make([]rest.LeaseExtension, len(body.LeaseIds)), make([]error, len(body.LeaseIds))
	var requests sync.WaitGroup
	for i, id := range body.LeaseIds {
		requests.Go(func() {
			results[i], errs[i] = receive[rest.LeaseExtension](r.client.ExtendLease(ctx, id, rest.ExtendRequest{Seconds: &body.Seconds}))
		})
	}
	requests.Wait()
	return results, cmp.Or(errs...)
}
