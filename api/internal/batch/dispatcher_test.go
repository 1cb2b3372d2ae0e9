package batch

import (
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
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
