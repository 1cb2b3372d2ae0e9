package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"time"
)

// maxUnhandled limits how far callers get ahead of the handlers.
const maxUnhandled = 1000

// report is the last line of output.
type report struct {
	Pushed, Handled, Distinct int64
	Timings                   [][2]int64
}

// load runs the callers and handlers.
type load struct {
	config
	client                     client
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
	var consuming context.Context
	consuming, l.stopConsuming = context.WithCancel(context.Background())
	if l.Consume {
		l.consumer.Go(func() { check(l.client.consume(consuming, l.handle)) })
	}
	l.startCallers(l.Rate)
}

func (l *load) changeRate(rate int) {
	l.catchUp()
	fmt.Println("ready")
	l.startCallers(rate)
}

func (l *load) startCallers(rate int) {
	var pushing context.Context
	pushing, l.stopCallers = context.WithCancel(context.Background())
	started := time.Now()
	for caller := range l.Callers {
		l.callers.Go(func() { l.call(pushing, caller, rate, started) })
	}
}

// call pushes one message at a time. With a rate, the callers push in rotation at even intervals.
func (l *load) call(ctx context.Context, caller, rate int, started time.Time) {
	for n := caller; ; n += l.Callers {
		if rate > 0 {
			select {
			case <-time.After(time.Until(started.Add(time.Duration(n) * time.Second / time.Duration(rate)))):
			case <-ctx.Done():
			}
		}
		if ctx.Err() != nil {
			return
		}
		if l.Consume {
			l.unhandled <- struct{}{}
		}
		o := l.Payloads[n%len(l.Payloads)]
		o.Sent = time.Now().UnixMicro()
		partition := l.partition()
		if l.Keyed {
			o.Key = partition
		}
		check(l.client.push(context.Background(), partition, o))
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
	now := time.Now().UnixMicro()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.report.Pushed++
	if !l.Consume {
		l.report.Timings = append(l.report.Timings, [2]int64{o.Sent, now})
	}
}

func (l *load) handle(id string, o order) error {
	now := time.Now().UnixMicro()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.seen[id] = struct{}{}
	l.report.Handled++
	if l.report.Handled == 1 {
		fmt.Println("ready")
	}
	if l.ReportEvery > 0 && l.report.Handled%int64(l.ReportEvery) == 0 {
		fmt.Println("progress")
	}
	if l.Callers > 0 {
		l.report.Timings = append(l.report.Timings, [2]int64{o.Sent, now})
	}
	select {
	case <-l.unhandled:
	default: // a message of the backlog
	}
	return nil
}

// catchUp ends the callers, and waits until what they pushed is handled.
func (l *load) catchUp() {
	l.stopCallers()
	l.callers.Wait()
	for len(l.unhandled) > 0 {
		time.Sleep(time.Millisecond)
	}
}

func (l *load) stop() report {
	l.catchUp()
	l.stopConsuming()
	l.consumer.Wait()
	l.report.Distinct = int64(len(l.seen))
	return l.report
}
