package ingest

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"github.com/sethvargo/go-retry"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/records"
	"regent.local/regent/cmd/internal/term"
)

const (
	// DefaultBatchBytes is the default of --batch-bytes.
	DefaultBatchBytes = 1 << 20
	// maxBatchBytes keeps a partition's share of a batch inside one call of
	// the database, so that it is stored in order or not at all.
	maxBatchBytes = 3 << 20
	// linger is how long a batch waits for more lines.
	linger = 20 * time.Millisecond
	// memoryBytes bounds what is read but not acknowledged.
	memoryBytes = 64 << 20
	// failedTries is the number of attempts for items reported as failed.
	failedTries = 8
)

// counts are the results so far.
type counts struct {
	lines, queued, duplicates, buffered, failed, skipped atomic.Int64
	// bytes is the input size of the acknowledged lines.
	bytes atomic.Int64
	// reference is that of the latest message.
	reference atomic.Pointer[string]
}

// pusher moves lines from the reader to the client. A partition belongs to one
// worker, which sends one batch at a time: that keeps its order.
type pusher struct {
	client      client.Backend
	maker       itemMaker
	batch       int   // messages per request
	batchBytes  int64 // payload bytes per request
	concurrency int
	skipBad     bool
	onBad       func(error)
	track       *tracker
	seen        prefix // of the records passed to track, including those of earlier runs
	counts      counts
	memory      *semaphore.Weighted
}

// job is a message to send and its place in the input.
type job struct {
	item     client.PushItem
	unique   *wire.NewJob // if set, it is enqueued in place of item
	no, line int64
	bytes    int64 // of the input, newline included
	weight   int64 // of the memory budget
}

func (j job) isSentAlone() bool { return j.unique != nil || j.item.Headers[forGroupHeader] != "" }

// run pushes everything that lines has. After a bad line it sends all lines
// before that one and returns the *records.Error.
func (p *pusher) run(ctx context.Context, lines *records.Reader) error {
	p.memory = semaphore.NewWeighted(memoryBytes)
	group, ctx := errgroup.WithContext(ctx)
	queues := make([]chan job, p.concurrency)
	for i := range queues {
		queues[i] = make(chan job, 2*p.batch)
		group.Go(func() error { return p.work(ctx, queues[i]) })
	}
	var readErr error
	group.Go(func() error {
		readErr = p.read(ctx, lines, queues)
		for _, q := range queues {
			close(q)
		}
		return nil
	})
	if err := group.Wait(); err != nil {
		return err
	}
	return readErr
}

// read spreads the lines over the workers.
func (p *pusher) read(ctx context.Context, lines *records.Reader, queues []chan job) error {
	seed := maphash.MakeSeed()
	start, _ := p.track.state()
	before := start.end
	for {
		l, err := lines.Next()
		if errors.Is(err, io.EOF) {
			return p.maker.export.end()
		}
		length := l.End - before
		before = l.End
		j, err := p.prepare(l, length, err)
		if err != nil {
			return err
		}
		if j == nil {
			continue
		}
		if err := p.memory.Acquire(ctx, j.weight); err != nil {
			return err
		}
		worker := maphash.String(seed, j.item.Partition) % uint64(len(queues))
		select {
		case queues[worker] <- *j:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// prepare returns nil for a blank, omitted or skipped line. err is the error from reading it.
func (p *pusher) prepare(l records.Record, length int64, err error) (*job, error) {
	var bad *records.Error
	if err != nil && !errors.As(err, &bad) {
		return nil, fmt.Errorf("read input: %w", err)
	}
	j := &job{no: l.No, line: l.Line, bytes: length, weight: min(int64(len(l.Data))+512, memoryBytes)}
	hasItem := err == nil && len(l.Data) > 0
	if hasItem {
		if j.item, err = p.maker.item(l); err == nil {
			if j.unique, err = p.maker.export.uniqueJob(j.item); err != nil {
				return nil, err
			}
		}
	}
	if errors.Is(err, errOmitted) {
		hasItem, err = false, nil
	}
	if err != nil && (!p.skipBad || errors.As(err, &bad) && bad.Fatal) {
		return nil, err
	}
	p.track.begin(l.End)
	p.seen.add(l)
	if err == nil && hasItem {
		return j, nil
	}
	if err != nil {
		p.counts.skipped.Add(1)
		p.onBad(err)
	}
	p.settle(*j)
	return nil, nil
}

// settle records a line as done.
func (p *pusher) settle(j job) {
	p.track.finish(j.no)
	p.counts.lines.Add(1)
	p.counts.bytes.Add(j.bytes)
}

// work sends what arrives, batch by batch, until in is closed.
func (p *pusher) work(ctx context.Context, in <-chan job) error {
	for {
		batch, open := p.collect(ctx, in)
		if err := ctx.Err(); err != nil {
			return err
		}
		for len(batch) > 0 {
			n := len(batch)
			if i := slices.IndexFunc(batch, job.isSentAlone); i >= 0 {
				n = max(i, 1)
			}
			if err := p.send(ctx, batch[:n]); err != nil {
				return err
			}
			batch = batch[n:]
		}
		if !open {
			return nil
		}
	}
}

// collect waits for one job, then fills the batch for up to linger.
func (p *pusher) collect(ctx context.Context, in <-chan job) (batch []job, open bool) {
	var size int64
	var late <-chan time.Time
	for len(batch) < p.batch && size < p.batchBytes {
		select {
		case j, more := <-in:
			if !more {
				return batch, false
			}
			batch = append(batch, j)
			size += int64(len(j.item.Payload) + client.HeaderBytes(j.item.Headers))
			if late == nil {
				late = time.After(linger)
			}
		case <-late:
			return batch, true
		case <-ctx.Done():
			return batch, true
		}
	}
	return batch, true
}

// send pushes a batch and retries the items that the server reports as failed.
func (p *pusher) send(ctx context.Context, batch []job) error {
	var failed error
	err := retry.Do(ctx, retry.WithMaxRetries(failedTries-1, client.Backoff()), func(ctx context.Context) error {
		rest, why, err := p.sendOnce(ctx, batch)
		if err != nil {
			return fmt.Errorf("lines from %d on: %w", batch[0].line, err)
		}
		if batch = rest; len(batch) == 0 {
			return nil
		}
		failed = term.WithCode(term.ExitServer, fmt.Errorf("line %d: the server could not store it: %s", batch[0].line, why))
		return retry.RetryableError(failed)
	})
	if err != nil && ctx.Err() == nil && errors.Is(err, failed) { // after an interrupt, err wraps failed too
		p.counts.failed.Add(int64(len(batch)))
	}
	return err
}

// sendOnce returns the jobs that the server did not store, and its reason.
func (p *pusher) sendOnce(ctx context.Context, batch []job) (rest []job, why string, err error) {
	results, err := p.store(ctx, batch)
	if err != nil {
		return nil, "", err
	}
	for i, v := range results {
		switch v.Status {
		case "queued":
			p.counts.queued.Add(1)
		case "duplicate":
			p.counts.duplicates.Add(1)
		case "buffered":
			p.counts.buffered.Add(1)
		default:
			rest, why = append(rest, batch[i]), v.Error
			continue
		}
		p.counts.reference.Store(&results[i].Reference)
		p.memory.Release(batch[i].weight)
		p.settle(batch[i])
	}
	return rest, why, nil
}
