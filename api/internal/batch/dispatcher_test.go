package batch

import (
	"errors"
	"io"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/ident"
)

func TestAPanicFailsOnlyItsCall(t *testing.T) {
	t.Parallel()
	var tasks sync.WaitGroup
	defer tasks.Wait()
	calls := 0
	cfg := Config{Flushers: 1, WaitSlots: 1, Timeout: time.Minute, Traffic: NewTraffic(2), Tasks: &tasks, Log: slog.New(slog.DiscardHandler)}
	d := NewDispatcher(cfg, Handler[int]{
		CanJoin: func(*Batch[int], *Entry[int]) bool { return true },
		Send: func([]*Batch[int], bool) (map[*Batch[int]]Retry, error) {
			if calls++; calls == 1 {
				panic("after the commit")
			}
			return nil, nil
		},
	})
	sendTwo := func() (error, error) {
		done := NewCompletion(2)
		entries := []*Entry[int]{{Items: 1, Completion: done}, {Items: 1, Completion: done}}
		d.Submit(entries)
		<-done.Done()
		return entries[0].Err, entries[1].Err
	}
	first, second := sendTwo()
	require.Error(t, first)
	require.Error(t, second)
	require.Equal(t, 1, calls, "the call may have been committed, so it is not repeated")
	first, second = sendTwo()
	require.NoError(t, first)
	require.NoError(t, second)
}

func TestABatchThatMetALockNeedsNoWaitSlot(t *testing.T) {
	t.Parallel()
	var tasks sync.WaitGroup
	defer tasks.Wait()
	var waits []bool
	cfg := Config{Flushers: 1, WaitSlots: 1, Timeout: 10 * time.Second, Traffic: NewTraffic(2), Tasks: &tasks, Log: slog.New(slog.DiscardHandler)}
	d := NewDispatcher(cfg, Handler[int]{
		Send: func(batches []*Batch[int], wait bool) (map[*Batch[int]]Retry, error) {
			waits = append(waits, wait)
			if len(waits) < 3 {
				return map[*Batch[int]]Retry{batches[0]: RetryWaiting}, nil
			}
			return nil, nil
		},
	})
	require.True(t, d.AcquireWaitSlot())
	entry := &Entry[int]{Items: 1, Completion: NewCompletion(1)}
	d.Submit([]*Entry[int]{entry})
	<-entry.Completion.Done()
	require.NoError(t, entry.Err)
	require.Equal(t, []bool{false, false, false}, waits)
}

// creationLockWait is how long a call waits for a lock before it gives up creating its partitions.
const creationLockWait = 50 * time.Millisecond

// A push to many partitions of a new queue takes several calls, and all but the first meet the lock of that one.
func TestBatchesThatMetALockAreRetriedTogether(t *testing.T) {
	t.Parallel()
	const special = 17
	invalid := errors.New("invalid")
	for name, c := range map[string]struct {
		slots       int
		lock        time.Duration
		cause, want error // of a call with the special batch, and of that batch
	}{
		"with a wait slot":    {1, time.Second, nil, nil},
		"without a wait slot": {0, time.Second, nil, nil},
		"the lock ends late":  {1, 4 * time.Second, nil, nil},
		"one stays locked":    {0, time.Second, nil, ErrBusy},
		"one fails the call":  {0, time.Second, invalid, invalid},
		"one times out":       {0, time.Second, &pgconn.PgError{Code: "55P03"}, ErrBusy},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var tasks sync.WaitGroup
				stored, began := make([]int, MaxKeys), time.Now()
				cfg := Config{Flushers: 1, WaitSlots: c.slots, Timeout: 5 * time.Second, Traffic: NewTraffic(2), Tasks: &tasks, Log: slog.New(slog.DiscardHandler)}
				d := NewDispatcher(cfg, Handler[int]{Send: func(batches []*Batch[int], wait bool) (map[*Batch[int]]Retry, error) {
					if wait {
						time.Sleep(max(c.lock-time.Since(began), 0) + 100*time.Millisecond)
					}
					locked, retry := time.Since(began) < c.lock, map[*Batch[int]]Retry{}
					if locked {
						time.Sleep(creationLockWait)
					} else {
						time.Sleep(25 * time.Millisecond) // a call for each batch takes longer than the timeout
					}
					for _, b := range batches {
						if isSpecial := b.Entries[0].Work == special; locked || isSpecial && c.want != nil && c.cause == nil {
							retry[b] = RetryWaiting
						} else if isSpecial && c.cause != nil {
							return nil, c.cause
						}
					}
					for _, b := range batches {
						if retry[b] == 0 {
							stored[b.Entries[0].Work]++
						}
					}
					return retry, nil
				}})
				entries, done := make([]*Entry[int], MaxKeys), NewCompletion(MaxKeys)
				for i := range entries {
					entries[i] = &Entry[int]{Key: ident.PartitionKey{Name: strconv.Itoa(i)}, Work: i, Items: 1, Completion: done}
				}
				d.Submit(entries)
				<-done.Done()
				tasks.Wait()
				require.LessOrEqual(t, time.Since(began), cfg.Timeout+2*creationLockWait, "with the first call and the last")
				for i, entry := range entries {
					if i == special && c.want != nil {
						require.ErrorIs(t, entry.Err, c.want)
						require.Zero(t, stored[i])
					} else {
						require.NoError(t, entry.Err)
						require.Equal(t, 1, stored[i])
					}
				}
				require.Empty(t, d.waitSlots)
			})
		})
	}
}

func TestABatchThatBlocksItsCallFailsAlone(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		queue     string // of the blocked batches; the others are for q
		isBlocked func(int) bool
	}{
		"a few of the same queue": {"q", func(i int) bool { return i%100 == 17 }},
		"many of the same queue":  {"q", func(i int) bool { return i%4 == 0 }},
		"many of another queue":   {"new", func(i int) bool { return i%100 != 17 }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var tasks sync.WaitGroup
				cfg := Config{Flushers: 1, Timeout: 5 * time.Second, Traffic: NewTraffic(2), Tasks: &tasks, Log: slog.New(slog.DiscardHandler)}
				d := NewDispatcher(cfg, Handler[int]{Send: func(batches []*Batch[int], _ bool) (map[*Batch[int]]Retry, error) {
					retry := map[*Batch[int]]Retry{}
					if slices.ContainsFunc(batches, func(b *Batch[int]) bool { return c.isBlocked(b.Entries[0].Work) }) {
						time.Sleep(creationLockWait)
						for _, b := range batches {
							retry[b] = RetryWaiting
						}
					}
					return retry, nil
				}})
				entries, done := make([]*Entry[int], MaxKeys), NewCompletion(MaxKeys)
				for i := range entries {
					entries[i] = &Entry[int]{Key: ident.PartitionKey{Queue: "q", Name: strconv.Itoa(i)}, Work: i, Items: 1, Completion: done}
					if c.isBlocked(i) {
						entries[i].Key.Queue = c.queue
					}
				}
				began := time.Now()
				d.Submit(entries)
				<-done.Done()
				tasks.Wait()
				require.LessOrEqual(t, time.Since(began), cfg.Timeout+2*creationLockWait, "with the first call and the last")
				for i, entry := range entries {
					if c.isBlocked(i) {
						require.ErrorIs(t, entry.Err, ErrBusy)
					} else {
						require.NoError(t, entry.Err, i)
					}
				}
			})
		})
	}
}

func TestRetriesUseWaitSlotsThatBecomeFree(t *testing.T) {
	t.Parallel()
	for name, cause := range map[string]error{"reported as locked": nil, "after a deadlock": &pgconn.PgError{Code: "40P01"}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var tasks sync.WaitGroup
				stored, lockEnd := make([]int, MaxKeys), time.Now().Add(time.Second)
				cfg := Config{Flushers: 1, WaitSlots: 5, Timeout: 5 * time.Second, Traffic: NewTraffic(2), Tasks: &tasks, Log: slog.New(slog.DiscardHandler)}
				d := NewDispatcher(cfg, Handler[int]{Send: func(batches []*Batch[int], wait bool) (map[*Batch[int]]Retry, error) {
					if time.Sleep(50 * time.Millisecond); wait { // one call at a time takes longer than the timeout
						time.Sleep(time.Until(lockEnd))
					}
					if cause != nil && len(batches) > 1 {
						return nil, cause
					}
					retry := map[*Batch[int]]Retry{}
					for _, b := range batches {
						if time.Now().Before(lockEnd) {
							retry[b] = RetryWaiting
						} else {
							stored[b.Entries[0].Work]++
						}
					}
					return retry, nil
				}})
				entries, done := make([]*Entry[int], MaxKeys), NewCompletion(MaxKeys)
				for i := range entries {
					entries[i] = &Entry[int]{Key: ident.PartitionKey{Queue: strconv.Itoa(i)}, Work: i, Items: 1, Completion: done}
				}
				d.Submit(entries)
				<-done.Done()
				tasks.Wait()
				for i, entry := range entries {
					require.NoError(t, entry.Err)
					require.Equal(t, 1, stored[i])
				}
			})
		})
	}
}

func TestABadRequestFailsAloneAfterALock(t *testing.T) {
	t.Parallel()
	const bad = 3
	invalid := errors.New("invalid")
	for name, failsCall := range map[string]bool{"the call fails": true, "its batch is refused": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var tasks sync.WaitGroup
				stored, began := make([][]int, 2), time.Now()
				cfg := Config{Flushers: 1, WaitSlots: 1, Timeout: 5 * time.Second, Traffic: NewTraffic(2), Tasks: &tasks, Log: slog.New(slog.DiscardHandler)}
				d := NewDispatcher(cfg, Handler[int]{
					CanJoin: func(b *Batch[int], _ *Entry[int]) bool { return len(b.Entries) < 3 },
					Send: func(batches []*Batch[int], _ bool) (map[*Batch[int]]Retry, error) {
						retry := map[*Batch[int]]Retry{}
						for _, b := range batches {
							switch isBad := slices.ContainsFunc(b.Entries, func(e *Entry[int]) bool { return e.Work == bad }); {
							case time.Since(began) < firstRetryPause:
								retry[b] = RetryWaiting
							case isBad && (failsCall || len(b.Entries) == 1):
								return nil, invalid
							case isBad:
								retry[b] = RetrySeparately
							}
						}
						for _, b := range batches {
							for _, entry := range b.Entries {
								if retry[b] == 0 {
									stored[entry.Work%2] = append(stored[entry.Work%2], entry.Work)
								}
							}
						}
						return retry, nil
					},
				})
				require.True(t, d.AcquireWaitSlot()) // so that the call is repeated without one
				time.AfterFunc(time.Second, d.ReleaseWaitSlot)
				entries := make([]*Entry[int], 8) // the last of each partition waits behind the batch
				for i := range entries {
					entries[i] = &Entry[int]{Key: ident.PartitionKey{Name: strconv.Itoa(i % 2)}, Work: i, Items: 1, Completion: NewCompletion(1)}
				}
				d.Submit(entries)
				tasks.Wait()
				for i, entry := range entries {
					if <-entry.Completion.Done(); i == bad {
						require.ErrorIs(t, entry.Err, invalid)
					} else {
						require.NoError(t, entry.Err)
					}
				}
				require.Equal(t, [][]int{{0, 2, 4, 6}, {1, 5, 7}}, stored)
			})
		})
	}
}

func TestARetryWithALostResponseIsNotRepeated(t *testing.T) {
	t.Parallel()
	var tasks sync.WaitGroup
	calls := 0
	cfg := Config{Flushers: 1, Timeout: time.Minute, Traffic: NewTraffic(2), Tasks: &tasks, Log: slog.New(slog.DiscardHandler)}
	d := NewDispatcher(cfg, Handler[int]{Send: func(batches []*Batch[int], _ bool) (map[*Batch[int]]Retry, error) {
		if calls++; calls == 1 {
			return map[*Batch[int]]Retry{batches[0]: RetryWaiting, batches[1]: RetryWaiting}, nil
		}
		return nil, io.ErrUnexpectedEOF
	}})
	done := NewCompletion(2)
	entries := []*Entry[int]{{Items: 1, Completion: done}, {Key: ident.PartitionKey{Name: "other"}, Items: 1, Completion: done}}
	d.Submit(entries)
	<-done.Done()
	tasks.Wait()
	require.ErrorIs(t, entries[0].Err, io.ErrUnexpectedEOF)
	require.ErrorIs(t, entries[1].Err, io.ErrUnexpectedEOF)
	require.Equal(t, 2, calls, "the second call may have been committed")
}
