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
