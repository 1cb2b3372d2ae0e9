package regent

import (
	"cmp"
	"context"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// shareInterval is how long a worker relies on its group's maxConcurrency before it asks again.
	shareInterval = 5 * time.Second
	// shareDivisor is the part of maxConcurrency that one worker may lease ahead. A waiting lease uses one of the
	// group's slots, which another worker could use to run a handler.
	shareDivisor = 16
)

// refreshShare reads the group's maxConcurrency if the worker could lease ahead and has not done so recently. It
// reports whether it has asked, in which case the planned pop is out of date.
func (f *fetcher) refreshShare(ctx context.Context) bool {
	f.mu.Lock()
	due := !f.onePerPop && f.scheduler.pace.ahead > 0 && time.Since(f.shareChecked) >= shareInterval
	f.mu.Unlock()
	if !due {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	controls, err := receive[rest.GroupControls](f.client.GetGroupControls(ctx, cmp.Or(f.Group, queueMode), f.queue))
	f.mu.Lock()
	defer f.mu.Unlock()
	f.shareChecked = time.Now()
	if err == nil { // an older server has no limits, and the next pop reports any other problem
		f.share = maxAhead
		if controls.MaxConcurrency != nil {
			f.share = int(*controls.MaxConcurrency) / shareDivisor
		}
	}
	return true
}
