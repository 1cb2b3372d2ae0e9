package batch

import (
	"errors"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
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
				var calls atomic.Int32
				stored, began := make([]int, MaxKeys), time.Now()
				cfg := Config{Flushers: 1, WaitSlots: c.slots, Timeout: 5 * time.Second, Traffic: NewTraffic(2), Tasks: &tasks, Log: slog.New(slog.DiscardHandler)}
				d := NewDispatcher(cfg, Handler[int]{Send: func(batches []*Batch[int], wait bool) (map[*Batch[int]]Retry, error) {
					if calls.Add(1); wait {
						time.Sleep(max(c.lock-time.Since(began), 0) + 100*time.Millisecond)
					}
					locked, retry := time.Since(began) < c.lock, map[*Batch[int]]Retry{}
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
				require.LessOrEqual(t, time.Since(began), cfg.Timeout)
				for i, entry := range entries {
					if i == special && c.want != nil {
						require.ErrorIs(t, entry.Err, c.want)
						require.Zero(t, stored[i])
					} else {
						require.NoError(t, entry.Err)
						require.Equal(t, 1, stored[i])
					}
				}
				require.Less(t, int(calls.Load()), MaxKeys/4, "a call for each batch can take longer than the timeout")
				require.True(t, d.waitSlots.TryAcquire(int64(c.slots)))
			})
		})
	}
}
