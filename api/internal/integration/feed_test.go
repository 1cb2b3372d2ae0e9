package integration

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db"
	"regent.local/regent/workers"
)

// Two servers run the feed of an encrypted queue. It is woken by pushes through either, and by the end of a delay.
func TestServersRunAFeed(t *testing.T) {
	t.Parallel()
	one, two := apitest.TwoServers(t, apitest.WithKeys(apitest.KeyA, ""))
	for _, ts := range []*apitest.Server{one, two} {
		defer workers.Start(t.Context(), workers.Feeds(db.New(ts.Pool.Pgx()), ts.WatchFeed, apitest.Log()))()
	}
	one.Configure(`{"queue":"topic","options":{"numberedPartitions":4,"encryptionEnabled":true}}`)
	one.Configure(`{"queue":"q","options":{"feedQueue":"topic","encryptionEnabled":true}}`)
	one.WaitForWaiters(1)
	two.WaitForWaiters(1)

	for _, c := range []struct {
		through          *apitest.Server
		options, payload string
	}{{one, `{}`, `1`}, {two, `{}`, `2`}, {two, `{"delayedProcessing":1}`, `3`}} {
		one.Configure(`{"queue":"q","options":` + c.options + `}`)
		c.through.PushOne("q", "anna", c.payload)
		require.Equal(t, []string{c.payload}, apitest.Payloads(one.Pop("topic", "batch=9&autoAck=true&wait=true&timeout=60000")))
	}

	require.Equal(t, http.StatusConflict, one.Send("DELETE", "/api/v1/resources/queues/topic", "").Status)
	require.Equal(t, http.StatusConflict, one.Send("DELETE", "/api/v1/consumer-groups/feed:topic", "").Status)
	one.Configure(`{"queue":"q","options":{"feedQueue":null}}`)
	one.WaitForWaiters(0)
	two.WaitForWaiters(0)
}
