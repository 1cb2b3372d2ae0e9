package metrics

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/ident"
)

// An idle queue's counters are removed without losing a late update, and their number is limited.
func TestQueueCountersAreBounded(t *testing.T) {
	t.Parallel()
	counters := NewCounters()
	c := NewCollector(CollectorConfig{}, counters)
	key := ByName(ident.QueueKey{Queue: "q"})
	one := []queueDocument{{Queue: "q", PushMessages: 1}}

	counters.AddPushed(key, 1)
	inUse := counters.Queue(key)
	require.Equal(t, one, c.takeQueues(1))
	for range idleFlushes {
		require.Empty(t, c.takeQueues(1))
	}
	require.Zero(t, counters.known.Load())
	inUse.Add(QueuePushMessages, 1)
	require.Equal(t, one, c.takeQueues(1))

	counters.known.Store(maxCountedQueues)
	counters.AddPushed(key, 1)
	require.Empty(t, c.takeQueues(1))
	require.EqualValues(t, 2, c.takeWorker().PushMessages, "the process total includes it")
	require.Positive(t, counters.Get(uncounted))
}
