package benchkit

import (
	"context"
	"errors"
	"os"
	"runtime"
	"runtime/debug"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// Drainer is a target that processes a backlog inside this process.
type Drainer interface {
	// AwaitBacklog returns when all pushed messages can be processed. It is not measured.
	AwaitBacklog(ctx context.Context) error
	// Drain returns when that many messages are processed.
	Drain(ctx context.Context, messages int64) error
}

// backlog measures pushing Size messages, as the baseline, and then draining them. ServerBytes is the peak of the
// additional memory that draining needs.
func (c *cell) backlog(ctx context.Context, result *Result) error {
	drainer, ok := c.target.(Drainer)
	if !ok {
		return errors.New("the target cannot drain a backlog")
	}
	pushed, err := c.pushBacklog(ctx)
	if err != nil {
		return err
	}
	result.Bare = newResult(c.Options)
	result.Bare.Op = "push"
	result.Bare.add(pushed)
	if err := drainer.AwaitBacklog(ctx); err != nil {
		return err
	}
	debug.FreeOSMemory()
	before, err := c.readOwn(ctx)
	if err != nil {
		return err
	}
	start := time.Now()
	peak, err := peakMemory(func() error { return drainer.Drain(ctx, pushed.messages) })
	if err != nil {
		return err
	}
	took := time.Since(start)
	result.add(tally{calls: 1, messages: pushed.messages, latencies: []time.Duration{took}, elapsed: took})
	after, err := c.readOwn(ctx)
	result.charge(before, after)
	result.ServerBytes = &peak
	return err
}

// readOwn takes a reading in which this process counts as the server.
func (c *cell) readOwn(ctx context.Context) (usage, error) {
	u, err := c.meter.read(ctx)
	u.server = optionalSeconds(os.Getpid())
	return u, err
}

func (c *cell) pushBacklog(ctx context.Context) (tally, error) {
	var started atomic.Int64
	calls := int64((c.Size + c.Batch - 1) / c.Batch)
	latencies := make([]time.Duration, calls)
	group, ctx := errgroup.WithContext(ctx)
	start := time.Now()
	for i, producer := range c.producers {
		source, payloads := c.sources[i], make([]string, c.Batch)
		group.Go(func() (err error) {
			for n := started.Add(1); err == nil && n <= calls; n = started.Add(1) {
				source.Fill(payloads)
				sent := time.Now()
				err = producer.Push(ctx, payloads)
				latencies[n-1] = time.Since(sent)
			}
			return err
		})
	}
	err := group.Wait()
	return tally{calls: calls, messages: calls * int64(c.Batch), latencies: latencies, elapsed: time.Since(start)}, err
}

// peakMemory returns by how many bytes the memory that the process holds grew at most during work.
func peakMemory(work func() error) (peak float64, err error) {
	held := func() float64 {
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		return float64(stats.Sys - stats.HeapReleased)
	}
	base, done := held(), make(chan error)
	go func() { done <- work() }()
	for {
		select {
		case err := <-done:
			return max(peak, held()-base), err
		case <-time.After(50 * time.Millisecond):
			peak = max(peak, held()-base)
		}
	}
}
