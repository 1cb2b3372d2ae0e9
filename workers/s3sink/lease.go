package s3sink

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"regent.local/regent/db"
)

// releaseTimeout bounds the call that ends a claim, which is also made during shutdown.
const releaseTimeout = 5 * time.Second

// runQueue claims a queue, archives at most one window and records the outcome.
func (s *Sink) runQueue(ctx context.Context, queue string) (committed bool, err error) {
	claims, err := s.queries.SinkClaim(ctx, db.SinkClaimParams{
		Sink: s.cfg.Name, Queue: queue, Holder: s.holder, Destination: s.cfg.Destination.String(),
	})
	if len(claims) == 0 {
		return false, databaseError(err)
	}
	w := &window{Sink: s, queue: queue, fence: claims[0].Fence}
	claimCtx, cancel := context.WithCancel(ctx)
	var renewing sync.WaitGroup
	finished := make(chan struct{})
	renewing.Go(func() {
		defer cancel()
		w.renew(ctx, time.Duration(claims[0].LeaseMs)*time.Millisecond/3, finished)
	})
	committed, err = w.archive(claimCtx)
	if claimCtx.Err() != nil {
		err = nil // stopped, paused or taken over; the next owner finishes the window
	}
	close(finished)
	renewing.Wait()
	return committed, cmp.Or(err, w.release(ctx, err))
}

// renew extends the claim until finished is closed or the claim is lost.
func (w *window) renew(ctx context.Context, every time.Duration, finished <-chan struct{}) {
	for {
		select {
		case <-finished:
			return
		case <-time.After(every):
		}
		if held, err := w.queries.RenewTask(ctx, "sink:"+w.cfg.Name+":"+w.queue, w.fence); err == nil && !held {
			return
		}
	}
}

func (w *window) release(ctx context.Context, failure error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTimeout)
	defer cancel()
	args := db.SinkReleaseParams{Sink: w.cfg.Name, Queue: w.queue, Fence: w.fence, WaitMs: w.plan.WaitMs}
	if failure != nil {
		// The text may come from the bucket's server, and PostgreSQL accepts only UTF-8 without NUL.
		text := strings.ToValidUTF8(strings.ReplaceAll(failure.Error(), "\x00", ""), "?")
		args.Error, args.Conflict, args.WaitMs = &text, errors.Is(failure, errConflict), 0
	}
	return databaseError(w.queries.SinkRelease(ctx, args))
}
