package api

import (
	"encoding/json"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

func TestSinksAreListed(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	require.JSONEq(t, `{"sinks":[]}`, string(ts.get("/api/v1/sinks").Body))
	ts.configure(`{"queue":"q","options":{"retentionSinkHold":"lake"}}`)
	ts.sql(`SELECT queen.log_sink_due_v1('lake', 'one')`)
	ts.sql(`SELECT queen.log_sink_release_v1('lake', 'q', fence, 0, 'no bucket') FROM queen.log_sink_claim_v1('lake', 'q', 'one', 's3://b/p')`)
	ts.sql(`UPDATE queen.sink_queues SET archived_until = now() - interval '1 day'`)
	var list wire.SinkList
	require.NoError(t, json.Unmarshal(ts.get("/api/v1/sinks").Body, &list))
	require.Len(t, list.Sinks, 1)
	s := list.Sinks[0]
	require.Equal(t, []any{"lake", "q", "failing", "one", "no bucket", true}, []any{s.Sink, s.Queue, s.State, *s.Owner, *s.LastError, s.Hold})
	require.GreaterOrEqual(t, s.LagSeconds, int64(86400))
	ts.sql(`DO $$ BEGIN ASSERT NOT EXISTS (SELECT FROM queen.list_sink_status_v1(gen_random_uuid())), 'another tenant'; END $$`)
}

func TestDecryptPayloadNeedsTheKey(t *testing.T) {
	t.Parallel()
	withKey := func(digit string) *Server {
		keyring, err := encryption.NewKeyring(strings.Repeat(digit, 64), "", slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		return &Server{keyring: keyring}
	}
	envelope := withKey("a").keyring.For(ident.DefaultTenant).Encrypt("42.50")
	for _, stored := range []string{envelope, "42.50"} {
		text, err := withKey("a").DecryptPayload(stored)
		require.NoError(t, err)
		require.Equal(t, "42.50", text)
	}
	_, err := withKey("b").DecryptPayload(envelope)
	require.ErrorContains(t, err, "REGENT_ENCRYPTION_KEYS")
}
