package waiting

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func newAnnouncedServer(repair time.Duration) *testServer {
	d := newFakeDatabase(1)
	d.announce(true)
	return newTestServer(d, repair)
}

// The workers of an application's queues start one after another.
func TestIdleGroupsMakeLessThanOneCallASecond(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newAnnouncedServer(10 * time.Second)
		defer s.stop()
		var reminders atomic.Int64
		s.WhileWaiting = func(context.Context) { reminders.Add(1) }
		for i := range 35 {
			s.waitLater(wholeQueue(fmt.Sprint(i), "g"))
			time.Sleep(300 * time.Millisecond)
		}
		reminders.Store(0)
		calls, _ := s.cost(func() { time.Sleep(time.Minute) })
		require.Less(t, calls["feed"]+calls["list"]+calls["touch"]+calls["probe"]+calls["claim"]+calls["check"], 60, calls)
		require.InDelta(t, 240, reminders.Load(), 5)
	})
}

func TestALostAnnouncementOnlyDelaysAPop(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newAnnouncedServer(0)
		defer s.stop()
		p := s.db.addPartition("a")
		received := s.waitLater(wholeQueue("a", "g"))
		time.Sleep(time.Second)
		s.db.locked(func() {
			s.db.deaf = true
			s.db.crashes++
			s.db.push(p)
		})
		pushed := time.Now()
		require.Len(t, <-received, 1)
		require.LessOrEqual(t, time.Since(pushed), restInterval)
		require.Nil(t, s.db.Unchanged(), "the server polls after a failover")
	})
}

// A pop that is restarted creates its queue or group again, which one that is older than their deletion must not.
func TestAPopIsOlderThanAChangeThatIsAnnouncedLater(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newAnnouncedServer(0)
		defer s.stop()
		p := s.db.addPartition("a")
		s.waitLater(wholeQueue("a", "g"))
		time.Sleep(restInterval / 4)
		w := s.Enter(wholeQueue("a", "g").Key, false)
		defer w.Leave()
		time.Sleep(restInterval / 2)
		s.db.locked(func() { s.db.record("queue", p, "") })
		require.True(t, w.Wait(s.ctx))
		require.False(t, w.Restarted())
	})
}
