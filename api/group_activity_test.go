package api

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/longpoll"
)

func queueLine(group string) longpoll.Key {
	return longpoll.Key{QueueKey: queueKey("q"), Group: group}
}

// A waiting pop makes no database calls, so the server reports its group as active.
func TestWaitingPopsKeepTheirGroupsActive(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.configure(`{"queue":"q","options":{"namespace":"n"}}`)
	ts.get("/api/v1/pop/queue/q?consumerGroup=named&wait=false")
	ts.get("/api/v1/pop?namespace=n&consumerGroup=found&wait=false")
	active := func() int {
		return ts.count(`SELECT count(*) FROM queen.group_activity WHERE last_active_at > now() - interval '30 minutes'`)
	}
	require.EqualValues(t, 2, active(), "an empty pop is activity")
	ts.sql(`UPDATE queen.group_activity SET last_active_at = last_active_at - interval '1 hour'`)
	require.Zero(t, active())
	discovery := longpoll.Key{QueueKey: queueKey(ident.DiscoveryQueue), Labels: ident.Labels{Namespace: "n"}, Group: "found"}
	require.NoError(t, ts.watcher.TouchGroups(t.Context(), []longpoll.Key{queueLine("named"), discovery, queueLine("named")}))
	require.EqualValues(t, 2, active(), "both kinds of parked pops are")
	require.NoError(t, ts.watcher.TouchGroups(t.Context(), nil))
}
