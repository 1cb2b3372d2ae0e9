package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// maxUnhandled limits how far callers get ahead of the handlers. Without a limit, the CPU time that goes into a
// growing backlog would be charged to the messages that were handled.
const maxUnhandled = 1000

// report is the last line of output.
type report struct {
	Pushed, Handled, Distinct int64
	// The remaining fields cover the time from "begin" to "end".
	MeasuredPushes int64
	Elapsed        time.Duration
	Latencies      []time.Duration // from the start of a push to its handler, or without handlers to its return
}

// load runs the callers and handlers.
type load struct {
	config
	client                     client
	begin, end                 atomic.Int64 // nanoseconds since 1970; 0 until then
	unhandled                  chan struct{}
	callers, consumer          sync.WaitGroup
	stopCallers, stopConsuming context.CancelFunc

	mu     sync.Mutex
	seen   map[string]struct{}
	report report
}

func newLoad(cfg config, c client) *load {
	return &load{
		config: cfg, client: c, seen: map[string]struct{}{}, unhandled: make(chan struct{}, maxUnhandled),
		stopCallers: func() {}, stopConsuming: func() {},
	}
}

func (l *load) start() {
	var pushing, consuming context.Context
	pushing, l.stopCallers = context.WithCancel(context.Background())
	consuming, l.stopConsuming = context.WithCancel(context.Background())
	if l.Consume {
		l.consumer.Go(func() { check(l.client.consume(consuming, l.handle)) })
	}
	started := time.Now()
	for caller := range l.Callers {
		l.callers.Go(func() { l.call(pushing, caller, started) })
	}
}

// call pushes one message at a time. With a rate, the callers push in rotation at even intervals.
func (l *load) call(ctx context.Context, caller int, started time.Time) {
	for n := caller; ; n += l.Callers {
		if l.Rate > 0 {
			time.Sleep(time.Until(started.Add(time.Duration(n) * time.Second / time.Duration(l.Rate))))
		}
		if ctx.Err() != nil {
			return
		}
		if l.Consume {
			l.unhandled <- struct{}{}
		}
		o := l.Payloads[n%len(l.Payloads)]
		o.Sent = time.Now().UnixNano()
		check(l.client.push(context.Background(), l.partition(), o))
		l.pushed(o)
	}
}

func (l *load) partition() string {
	if l.Partitions == 0 {
		return ""
	}
	return strconv.Itoa(rand.IntN(l.Partitions))
}

func (l *load) pushed(o order) {
	now := time.Now().UnixNano()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.report.Pushed++
	if l.measured(now) {
		l.report.MeasuredPushes++
		if !l.Consume {
			l.report.Latencies = append(l.report.Latencies, time.Duration(now-o.Sent))
		}
	}
}

func (l *load) handle(id string, o order) error {
	now := time.Now().UnixNano()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.seen[id] = struct{}{}
	l.report.Handled++
	if l.ReportEvery > 0 && l.report.Handled%int64(l.ReportEvery) == 0 {
		fmt.Println("progress")
	}
	if l.Callers > 0 && l.measured(o.Sent) {
		l.report.Latencies = append(l.report.Latencies, time.Duration(now-o.Sent))
	}
	select {
	case <-l.unhandled:
	default: // a message of the backlog
	}
	return nil
}

func (l *load) measured(at int64) bool {
	begin, end := l.begin.Load(), l.end.Load()
	return begin != 0 && at >= begin && (end == 0 || at < end)
}

// stop ends the callers, and then the consumer once it has handled what they pushed.
func (l *load) stop() report {
	l.stopCallers()
	l.callers.Wait()
	for len(l.unhandled) > 0 {
		time.Sleep(time.Millisecond)
	}
	l.stopConsuming()
	l.consumer.Wait()
	l.report.Distinct, l.report.Elapsed = int64(len(l.seen)), time.Duration(l.end.Load()-l.begin.Load())
	return l.report
}
