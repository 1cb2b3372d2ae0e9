package encryption

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

func named(name string) ident.QueueKey {
	return ident.QueueKey{Tenant: ident.DefaultTenant, Queue: name}
}

var (
	queue = named("q")
	hash  = hashQueue(queue.Tenant, queue.Queue)
)

// loadedCache returns a cache whose first load found no encrypted queue.
func loadedCache(t *testing.T) *QueueCache {
	c := newQueueCache()
	c.Track()
	require.ErrorIs(t, c.checkPlaintext(queue), ErrNotLoaded)
	c.apply(nil, c.begin())
	require.NoError(t, c.checkPlaintext(queue))
	return c
}

func TestLoadUndoesOnlyEarlierUpdates(t *testing.T) {
	t.Parallel()
	listed := []db.EncryptedQueueRow{{TenantID: queue.Tenant, Queue: queue.Queue}}

	t.Run("rejected push", func(t *testing.T) {
		c := loadedCache(t)
		start := c.begin()
		c.Correct(queue, false)
		c.apply(nil, start)
		require.ErrorIs(t, c.checkPlaintext(queue), ErrNoKey)
		c.apply(nil, c.begin())
		require.NoError(t, c.checkPlaintext(queue))
	})
	t.Run("concurrent loads", func(t *testing.T) {
		c := loadedCache(t)
		one, two := c.begin(), c.begin()
		c.apply(listed, one)
		c.apply(nil, two)
		require.ErrorIs(t, c.checkPlaintext(queue), ErrNoKey, "their order in the database is unknown")
		c.apply(nil, c.begin())
		require.NoError(t, c.checkPlaintext(queue))
	})
	t.Run("stale entry", func(t *testing.T) {
		c := loadedCache(t)
		start := c.begin()
		c.MarkStale(hash)
		c.apply(nil, start)
		require.ErrorIs(t, c.checkPlaintext(queue), ErrStale)
		require.NoError(t, c.checkPlaintext(named("other")))
		c.apply(listed, c.begin())
		require.ErrorIs(t, c.checkPlaintext(queue), ErrNoKey)
		c.apply(nil, c.begin())
		require.NoError(t, c.checkPlaintext(queue))
	})
	t.Run("running changes", func(t *testing.T) {
		c := loadedCache(t)
		one, two := c.BeginChange(queue), c.BeginChange(queue)
		c.apply(nil, c.begin())
		one(true)
		c.apply(nil, c.begin())
		require.ErrorIs(t, c.checkPlaintext(queue), ErrStale, "the other one is open")
		start := c.begin()
		two(true)
		c.apply(nil, start)
		require.ErrorIs(t, c.checkPlaintext(queue), ErrStale, "it may have ended after the load")
		c.apply(nil, c.begin())
		require.NoError(t, c.checkPlaintext(queue))
	})
}

func TestCacheFailsClosedAtItsLimits(t *testing.T) {
	t.Parallel()
	t.Run("too many stale entries", func(t *testing.T) {
		c := loadedCache(t)
		start := c.begin()
		for i := range maxStale + 1 {
			c.MarkStale(fmt.Sprint(i))
		}
		require.Len(t, c.stale, maxStale)
		require.ErrorIs(t, c.checkPlaintext(queue), ErrNotLoaded)
		c.apply(nil, start)
		require.ErrorIs(t, c.checkPlaintext(queue), ErrNotLoaded)
		c.apply(nil, c.begin())
		require.NoError(t, c.checkPlaintext(queue))
	})
	t.Run("changes that were not sent", func(t *testing.T) {
		c := loadedCache(t)
		for i := range 2 * maxStale {
			end := c.BeginChange(named(fmt.Sprint(i)))
			end(false)
		}
		require.Zero(t, len(c.stale))
		require.NoError(t, c.checkPlaintext(queue))
		c.MarkStale(hash)
		c.BeginChange(queue)(false)
		require.ErrorIs(t, c.checkPlaintext(queue), ErrStale, "the earlier notification stays")
	})
	t.Run("too many calls", func(t *testing.T) {
		c := loadedCache(t)
		var ends []func(bool)
		for i := range maxStale + 2 {
			ends = append(ends, c.BeginChange(named(fmt.Sprint(i))))
		}
		require.Len(t, c.stale, maxStale)
		c.apply(nil, c.begin())
		require.ErrorIs(t, c.checkPlaintext(queue), ErrNotLoaded)
		ends[maxStale](false)
		require.ErrorIs(t, c.checkPlaintext(queue), ErrNotLoaded, "the other one is open")
		start := c.begin()
		ends[maxStale+1](true)
		c.apply(nil, start)
		require.ErrorIs(t, c.checkPlaintext(queue), ErrNotLoaded, "it may have ended after the load")
		c.apply(nil, c.begin())
		require.NoError(t, c.checkPlaintext(queue))
	})
	t.Run("a long list", func(t *testing.T) {
		c := loadedCache(t)
		rows := make([]db.EncryptedQueueRow, maxMarked+1)
		for i := range rows {
			rows[i] = db.EncryptedQueueRow{TenantID: ident.DefaultTenant, Queue: fmt.Sprint(i)}
		}
		c.apply(rows, c.begin())
		c.Correct(named("0"), false)
		c.Correct(queue, false)
		require.ErrorIs(t, c.checkPlaintext(queue), ErrNoKey)
		require.ErrorIs(t, c.checkPlaintext(named("1")), ErrNoKey)
		require.NoError(t, c.checkPlaintext(named("open")), "a refusal makes it forget nothing")
	})
	t.Run("a full list", func(t *testing.T) {
		c := loadedCache(t)
		for i := range maxMarked {
			c.Correct(named(fmt.Sprint(i)), false)
		}
		c.Correct(queue, false)
		require.ErrorIs(t, c.checkPlaintext(queue), ErrNoKey)
		require.ErrorIs(t, c.checkPlaintext(named("0")), ErrNotLoaded, "nothing is forgotten silently")
	})
}

func TestKeyAllowsSpoolingWithoutALoad(t *testing.T) {
	t.Parallel()
	require.NoError(t, testKeyring(t, keyA, "").CheckSpool(queue))
}

func TestOutdatedCachePreventsSpooling(t *testing.T) {
	t.Parallel()
	c := newQueueCache()
	loaded := func(ago time.Duration) { c.apply(nil, loadStart{c.begin().seq, time.Now().Add(-ago)}) }
	for name, tc := range map[string]struct {
		loaded, failed, responded time.Duration // ago
		want                      error
	}{
		"long outage":                      {loaded: time.Hour, failed: time.Hour - time.Second, responded: time.Hour - 5*time.Second},
		"no recent load before the outage": {loaded: time.Hour, failed: time.Minute, responded: time.Hour, want: ErrStale},
		"other calls succeed":              {loaded: time.Hour, failed: time.Hour - time.Second, responded: time.Minute, want: ErrStale},
	} {
		c.loadedAt = time.Time{}
		loaded(tc.loaded)
		c.LoadFailed(time.Now().Add(-tc.failed))
		c.LoadFailed(time.Now()) // the first one counts
		c.respondedAt.Store(time.Now().Add(-tc.responded).UnixNano())
		require.Equal(t, tc.want, c.checkPlaintext(queue), name)
		loaded(0)
		require.NoError(t, c.checkPlaintext(queue), name)
	}
}

func TestRefreshIsShared(t *testing.T) {
	t.Parallel()
	c, loads := loadedCache(t), 0
	load := func() { loads++; c.apply(nil, c.begin()) }
	arrived := c.currentSeq()
	var callers sync.WaitGroup
	for range 8 {
		callers.Go(func() { c.refreshSince(arrived, load) })
	}
	callers.Wait()
	require.Equal(t, 1, loads)

	running := c.begin()
	arrived = c.currentSeq()
	c.apply(nil, running)
	c.refreshSince(arrived, load)
	require.Equal(t, 2, loads, "a load that started before the caller arrived does not count")
}

func TestRefreshBacksOffWhileLoadsFail(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, loads := loadedCache(t), 0
		fail := func() { loads++; c.LoadFailed(time.Now()) }
		c.Refresh(fail)
		c.Refresh(fail)
		require.Equal(t, 1, loads, "the last load failed recently")

		time.Sleep(retryInterval)
		c.Refresh(func() {
			c.Refresh(fail)
			require.Equal(t, 1, loads, "a caller does not wait for the running attempt")
			fail()
		})
		c.ResetBackoff()
		c.Refresh(fail)
		require.Equal(t, 3, loads)
	})
}
