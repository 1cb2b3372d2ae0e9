package batch

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/ident"
)

// testBatcher is a batcher of numbers whose calls the test controls.
type testBatcher struct {
	*Batcher[int]
	calls chan []*Batch[int]
	tasks sync.WaitGroup
}

func newTestBatcher(t *testing.T, change func(*Batcher[int])) *testBatcher {
	t.Helper()
	d := &testBatcher{calls: make(chan []*Batch[int], 100)}
	d.Batcher = &Batcher[int]{
		flush: func(b []*Batch[int]) { d.calls <- b }, canJoin: func(*Batch[int], *Entry[int]) bool { return true },
		flushers: 2, maxKeys: 10, maxItems: 100, maxBytes: 1000, timeout: time.Minute,
		queues: map[ident.PartitionKey]*keyQueue[int]{}, tasks: &d.tasks, traffic: &Traffic{},
	}
	if change != nil {
		change(d.Batcher)
	}
	t.Cleanup(d.tasks.Wait)
	return d
}

// send submits an entry of one item.
func (d *testBatcher) send(tenant uuid.UUID, name string, number int) *Completion {
	done := NewCompletion(1)
	d.Submit([]*Entry[int]{{Key: ident.PartitionKey{Tenant: tenant, Name: name}, Items: 1, Bytes: 10, Work: number, Completion: done}})
	return done
}

func (d *testBatcher) call(t *testing.T) []*Batch[int] {
	t.Helper()
	select {
	case batches := <-d.calls:
		return batches
	case <-time.After(time.Second): // on the fake clock
		t.Fatal("no call was made")
		return nil
	}
}

func (d *testBatcher) requireNoCall(t *testing.T) {
	t.Helper()
	synctest.Wait()
	require.Empty(t, d.calls)
}

func numbers(batches []*Batch[int]) string {
	text := ""
	for _, b := range batches {
		text += b.Key.Name
		for _, entry := range b.Entries {
			text += fmt.Sprint(entry.Work)
		}
		text += " "
	}
	return text
}

func (d *testBatcher) finishAll(batches []*Batch[int]) {
	for _, b := range batches {
		d.Finish(b)
	}
}

// newSlowBatcher returns a batcher whose calls run until commit receives a value or the test ends.
func newSlowBatcher(t *testing.T, change func(*Batcher[int])) (d *testBatcher, commit chan struct{}) {
	commit = make(chan struct{})
	d = newTestBatcher(t, func(k *Batcher[int]) {
		send := k.flush
		k.flush = func(b []*Batch[int]) { send(b); <-commit }
		change(k)
	})
	t.Cleanup(func() { close(commit) })
	return d, commit
}

// Only small entries in dense traffic wait for the running call, and only briefly.
func TestWhatWaitsForTheRunningCall(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		others int32 // calls of other batchers
		Items  int
		hold   time.Duration
		waits  bool
	}{
		"small, in dense traffic": {others: 2, Items: 1, hold: time.Minute, waits: true},
		"in light traffic":        {others: 0, Items: 1, hold: time.Minute},
		"large":                   {others: 2, Items: smallEntry + 1, hold: time.Minute},
		"behind one that hangs":   {others: 2, Items: 1, hold: 20 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d, commit := newSlowBatcher(t, func(k *Batcher[int]) {
					k.hold, k.traffic.dense = c.hold, 2
					k.traffic.calls.Store(c.others)
				})
				d.send(uuid.Nil, "a", 1)
				require.Equal(t, "a1 ", numbers(d.call(t)), "the first leaves in any traffic")
				d.Submit([]*Entry[int]{{Key: ident.PartitionKey{Name: "b"}, Items: c.Items, Work: 2, Completion: NewCompletion(1)}})
				if !c.waits {
					require.Equal(t, "b2 ", numbers(d.call(t)))
					return
				}
				d.requireNoCall(t)
				d.send(uuid.Nil, "c", 3)
				commit <- struct{}{}
				require.Equal(t, "b2 c3 ", numbers(d.call(t)))
			})
		})
	}
}

func TestLoneCallerIsNotKeptWaiting(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := newTestBatcher(t, nil)
		done := d.send(ident.DefaultTenant, "a", 1)
		batches := d.call(t)
		require.Equal(t, "a1 ", numbers(batches))
		d.finishAll(batches)
		require.NoError(t, done.Wait(context.Background()))
	})
}

func TestKeyHasOneRunningCallAndKeepsItsOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := newTestBatcher(t, nil)
		d.send(ident.DefaultTenant, "a", 1)
		first := d.call(t)
		for n := 2; n <= 4; n++ {
			d.send(ident.DefaultTenant, "a", n)
		}
		d.requireNoCall(t)
		d.send(ident.DefaultTenant, "b", 5)
		other := d.call(t)
		require.Equal(t, "b5 ", numbers(other), "another key is free")
		d.finishAll(first)
		second := d.call(t)
		require.Equal(t, "a234 ", numbers(second), "all that came meanwhile, in arrival order")
		d.finishAll(second)
		d.finishAll(other)
		synctest.Wait()
		require.Empty(t, d.queues)
		require.Zero(t, d.active)
	})
}

func TestCallsKeepTheirLimits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := newTestBatcher(t, func(c *Batcher[int]) { c.flushers, c.maxItems, c.maxKeys = 1, 3, 2 })
		gate := make(chan struct{})
		d.flush = func(b []*Batch[int]) { d.calls <- b; <-gate; d.finishAll(b) }
		d.send(ident.DefaultTenant, "x", 0)
		require.Equal(t, "x0 ", numbers(d.call(t)))
		for n := 1; n <= 4; n++ {
			d.send(ident.DefaultTenant, "a", n)
		}
		d.send(ident.DefaultTenant, "b", 5)
		d.send(ident.DefaultTenant, "c", 6)
		d.send(ident.DefaultTenant, "d", 7)
		gate <- struct{}{}
		require.Equal(t, "a123 ", numbers(d.call(t)))
		gate <- struct{}{}
		require.Equal(t, "b5 c6 ", numbers(d.call(t)))
		gate <- struct{}{}
		require.Equal(t, "d7 a4 ", numbers(d.call(t)))
		close(gate)
	})
}

func TestTenantsNeverShareACall(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := newTestBatcher(t, func(c *Batcher[int]) { c.flushers = 1 })
		gate := make(chan struct{})
		d.flush = func(b []*Batch[int]) { d.calls <- b; <-gate; d.finishAll(b) }
		other := uuid.New()
		d.send(ident.DefaultTenant, "x", 0)
		d.call(t)
		d.send(ident.DefaultTenant, "a", 1)
		d.send(other, "b", 2)
		d.send(ident.DefaultTenant, "c", 3)
		gate <- struct{}{}
		require.Equal(t, "a1 c3 ", numbers(d.call(t)))
		gate <- struct{}{}
		require.Equal(t, "b2 ", numbers(d.call(t)))
		close(gate)
	})
}

func TestEntryThatWaitedTooLongIsNotSent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := newTestBatcher(t, func(c *Batcher[int]) { c.timeout = time.Second })
		d.send(ident.DefaultTenant, "a", 1)
		first := d.call(t)
		late := NewCompletion(1)
		entry := &Entry[int]{Key: ident.PartitionKey{Tenant: ident.DefaultTenant, Name: "a"}, Items: 1, Work: 2, Completion: late}
		d.Submit([]*Entry[int]{entry})
		time.Sleep(d.timeout + time.Millisecond)
		d.finishAll(first)
		require.NoError(t, late.Wait(context.Background()))
		require.ErrorIs(t, entry.Err, ErrBusy)
		d.requireNoCall(t)
	})
}

func TestWithdraw(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := newTestBatcher(t, nil)
		var all []*Entry[int]
		for i := range 5 {
			all = append(all, &Entry[int]{Key: ident.PartitionKey{Tenant: ident.DefaultTenant, Name: "a"}, Items: 1, Work: i, Completion: NewCompletion(1)})
		}
		d.Submit(all[:1])
		first := d.call(t)
		d.Submit(all[1:4])
		for _, i := range []int{0, 2, 3, 2, 1} {
			d.Withdraw(all[i])
		}
		require.Equal(t, "a0 ", numbers(first), "in a call already")
		d.Submit(all[4:])
		d.finishAll(first)
		last := d.call(t)
		require.Equal(t, "a14 ", numbers(last), "1 was alone")
		d.finishAll(last)
		d.Withdraw(all[4])
		d.requireNoCall(t)
	})
}

func TestHeldEntriesThatDoNotFitGetAnotherFlusher(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d, _ := newSlowBatcher(t, func(k *Batcher[int]) {
			k.flushers, k.hold = 3, 20*time.Millisecond
		})
		for range 3 {
			d.send(uuid.New(), "a", 1)
		}
		for range 3 {
			require.Len(t, d.call(t), 1)
		}
	})
}
