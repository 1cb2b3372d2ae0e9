package integration

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Leases and timeouts use real time, so a slow machine changes what happens in a run. The model deals with that in two
// ways. What has happened is recorded: every check knows which leases have expired (model_expiry_test.go), whatever the
// cause. And the lag is measured: all processes log a tick at a fixed interval, and the servers log their slow requests.

func findings(h *history, check func(*history, reporter)) (found []string) {
	check(h, func(format string, args ...any) { found = append(found, fmt.Sprintf(format, args...)) })
	return found
}

// A timeline is a set of milliseconds. Element i is the number of its members below i.
type timeline []int32

// add adds an interval, which must not end before an earlier one.
func (l *timeline) add(from, to moment) {
	for len(*l) <= int(to.Milliseconds()) {
		*l = append(*l, l.below(never))
	}
	for ms := max(from.Milliseconds(), 0); ms < to.Milliseconds(); ms++ {
		(*l)[ms+1] = (*l)[ms] + 1
	}
}

func (l timeline) below(t moment) int32 {
	if len(l) == 0 {
		return 0
	}
	return l[min(max(t.Milliseconds(), 0), int64(len(l)-1))]
}

// A stall is a time in which a process has not logged its ticks.
type stall struct {
	*process
	from, to moment
}

func (h *history) tick(p *process) {
	if p.ready == never {
		h.lastReady = h.latest
	} else if h.latest-p.ticked > 2*tickInterval {
		h.slow.add(p.ticked, h.latest)
		h.stalls = append(h.stalls, stall{p, p.ticked, h.latest})
	}
	p.ready, p.ticked = min(p.ready, h.latest), h.latest
}

// lag returns for how long in an interval something was late.
func (h *history) lag(from, to moment) time.Duration {
	return millis(int(max(h.slow.below(to)-h.slow.below(from), 0)))
}

// elapsed returns the length of an interval without its lag. Every deadline is measured in this way, so that a slow
// machine extends it.
func (h *history) elapsed(from, to moment) time.Duration { return to - from - h.lag(from, to) }

// before returns a moment from which at least d has elapsed until t.
func (h *history) before(t moment, d time.Duration) moment {
	from := t - d
	for h.elapsed(from, t) < d {
		from -= tickInterval
	}
	return from
}

// now returns the time up to which the lag of all running processes is known.
func (h *history) now() moment {
	now := h.latest
	for _, p := range h.processes {
		if p.exited == never {
			now = min(now, p.ticked)
		}
	}
	return now
}

// startedInStall reports whether the process of a call may have stood still between its decision to start the call and
// the start, for so long that the lease could expire.
func (h *history) startedInStall(c *call) bool {
	return slices.ContainsFunc(h.stalls, func(s stall) bool {
		return s.process == c.process && s.from < c.start && c.start < s.to+2*tickInterval && s.to-s.from > leaseTime/5
	})
}

func TestModelCountsNoLagTowardADeadline(t *testing.T) {
	t.Parallel()
	paused := controls{GroupPaused: true}
	for _, test := range []struct {
		broken       bool
		startMs, gap int // of the only call, and between the worker's ticks
	}{{false, 500, 50}, {false, 500, 2000}, {true, 1900, 50}, {false, 1900, 2000}} {
		h := &history{Workers: 1, Consumers: 1, Options: modelOptions{Concurrency: 1}, began: time.UnixMilli(0)}
		for _, e := range []event{{Kind: "spawn"}, {Kind: "spawn", Process: 1}, {Kind: "change", Controls: &paused}, {Kind: "changed"}} {
			h.add(e)
		}
		for ms := range 2001 {
			if ms%test.gap == 0 {
				h.add(event{Kind: "tick", Process: 1, At: int64(ms)})
			}
			if ms == test.startMs {
				h.add(event{Kind: "start", Process: 1, At: int64(ms), Messages: []int{0}})
			}
		}
		require.Equal(t, test.broken, len(findings(h, checkPauses)) > 0, "a call %d ms after a pause, with a tick every %d ms", test.startMs, test.gap)
	}
}
