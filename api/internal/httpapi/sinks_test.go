package httpapi_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestSinksAreListed(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.JSONEq(t, `{"sinks":[]}`, string(ts.Get("/api/v1/sinks").Body))
	ts.Configure(`{"queue":"q"}`)
	ts.Exec(`SELECT queen.log_sink_due_v1('lake', 'one')`)
	ts.Exec(`SELECT queen.log_sink_release_v1('lake', 'q', fence, 0, 'no bucket') FROM queen.log_sink_claim_v1('lake', 'q', 'one', 's3://b/p')`)
	ts.Exec(`UPDATE queen.sink_queues SET archived_until = now() - interval '1 day'`)
	var list wire.SinkList
	require.NoError(t, json.Unmarshal(ts.Get("/api/v1/sinks").Body, &list))
	require.Len(t, list.Sinks, 1)
	s := list.Sinks[0]
	require.Equal(t, []any{"lake", "q", "failing", "one", "no bucket", true}, []any{s.Sink, s.Queue, s.State, *s.Owner, *s.LastError, s.Hold})
	require.GreaterOrEqual(t, s.LagSeconds, int64(86400))
	ts.Exec(`DO $$ BEGIN ASSERT NOT EXISTS (SELECT FROM queen.list_sink_status_v1(gen_random_uuid())), 'another tenant'; END $$`)
}
