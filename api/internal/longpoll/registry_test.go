package longpoll

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/ident"
)

func signalled(w *Waiter) bool {
	select {
	case <-w.signal:
		return true
	default:
		return false
	}
}

func groupKey(group string) Key {
	return Key{QueueKey: ident.QueueKey{Tenant: ident.DefaultTenant, Queue: "q"}, Group: group}
}

func TestEventWakesOneWaiterPerKey(t *testing.T) {
	t.Parallel()
	r := NewRegistry()
	a1, a2, b := r.Enter(groupKey("a")), r.Enter(groupKey("a")), r.Enter(groupKey("b"))
	pinned := r.Enter(Key{QueueKey: ident.QueueKey{Tenant: ident.DefaultTenant, Queue: "q"}, Group: "a", Pinned: true, Partition: "other"})
	r.Pushed(ident.DefaultTenant, "q", "p")
	require.True(t, signalled(a1))
	require.False(t, signalled(a2))
	require.True(t, signalled(b))
	require.False(t, signalled(pinned), "another partition")
	r.Pushed(ident.DefaultTenant, "q", "p")
	require.True(t, signalled(a2), "the next in line")
	r.Released(ident.QueueKey{Tenant: ident.DefaultTenant, Queue: "q"}, "b")
	require.False(t, signalled(a1))
	require.True(t, signalled(b))
}

func TestUnusedSignalGoesToTheNextWaiter(t *testing.T) {
	t.Parallel()
	r := NewRegistry()
	first, second := r.Enter(groupKey("g")), r.Enter(groupKey("g"))
	r.Pushed(ident.DefaultTenant, "q", "p")
	r.Leave(first, false) // its client went with the signal unread
	require.True(t, signalled(second))
	r.Leave(second, true)
	require.True(t, r.empty())
	require.Empty(t, r.byQueue)
}

func TestPendingEventsArePassedOnUntilNothingIsFound(t *testing.T) {
	t.Parallel()
	r := NewRegistry()
	ws := []*Waiter{r.Enter(groupKey("g")), r.Enter(groupKey("g")), r.Enter(groupKey("g")), r.Enter(groupKey("g"))}
	r.Notified("") // unknown how much there is
	require.True(t, signalled(ws[0]))
	require.False(t, signalled(ws[1]))
	r.Leave(ws[0], true)
	require.True(t, signalled(ws[1]), "it took something: the next looks")
	mark, _ := r.BeginClaim(ws[1])
	r.FoundNothing(ws[1], mark)
	r.Leave(ws[1], true)
	require.False(t, signalled(ws[2]), "it found nothing: the chain ends")
}

func TestEventDuringAClaimIsKept(t *testing.T) {
	t.Parallel()
	r := NewRegistry()
	w := r.Enter(groupKey("g"))
	mark, _ := r.BeginClaim(w)
	r.Pushed(ident.DefaultTenant, "q", "p") // between the claim and the wait
	r.FoundNothing(w, mark)
	require.True(t, signalled(w))
}

func TestEmptyRechecksBackOff(t *testing.T) {
	t.Parallel()
	s := &Watcher{cfg: WatcherConfig{Initial: 100 * time.Millisecond, Max: time.Second, Threshold: 3, Factor: 2}}
	var waits []time.Duration
	for misses := 1; misses <= 8; misses++ {
		waits = append(waits, s.recheckInterval(misses))
	}
	ms := time.Millisecond
	require.Equal(t, []time.Duration{100 * ms, 100 * ms, 100 * ms, 200 * ms, 400 * ms, 800 * ms, 1000 * ms, 1000 * ms}, waits)

	r := NewRegistry()
	r.Enter(groupKey("g"))
	require.Len(t, r.overdue(time.Now()), 1)
	r.recheck(groupKey("g"), func(int) time.Duration { return time.Minute })
	require.Empty(t, r.overdue(time.Now()))
	r.Pushed(ident.DefaultTenant, "q", "p")
	require.Len(t, r.overdue(time.Now()), 1, "something did happen")
}
