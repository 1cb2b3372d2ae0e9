package notify

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/ident"
)

func TestNotifierTracksPeersAndMergesPushes(t *testing.T) {
	t.Parallel()
	a, b := New(nil, nil), New(nil, nil)
	a.Pushed(ident.DefaultTenant, "q")
	require.Empty(t, a.collect(), "nobody is there")
	event, _ := a.receive(eventHello + " " + a.id)
	require.Empty(t, event)
	require.Empty(t, a.collect(), "its own event")
	a.receive(eventHello + " " + b.id)
	answer := a.collect()
	require.Equal(t, []string{eventHere + " " + a.id}, answer)
	b.receive(answer[0])
	for range 50 {
		b.Pushed(ident.DefaultTenant, "q")
	}
	sent := b.collect()
	require.Len(t, sent, 1, "once a queue")
	event, hash := a.receive(sent[0])
	require.Equal(t, []string{eventPush, ident.QueueKey{Tenant: ident.DefaultTenant, Queue: "q"}.Hash()}, []string{event, hash})
	b.Deleted(ident.QueueKey{Tenant: ident.DefaultTenant, Queue: "q"})
	event, hash = a.receive(b.collect()[0])
	require.Equal(t, []string{eventDeleted, ident.QueueKey{Tenant: ident.DefaultTenant, Queue: "q"}.Hash()}, []string{event, hash})
	a.receive(eventBye + " " + b.id)
	a.Pushed(ident.DefaultTenant, "q")
	require.Empty(t, a.collect())
	for _, odd := range []string{"", "x", eventPush, eventPush + " " + b.id, "  ", eventHello} {
		event, _ := a.receive(odd)
		require.Empty(t, event, odd)
	}
}
