package integration

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

func TestPushIsRejectedWithoutAKey(t *testing.T) {
	t.Parallel()
	var log apitest.LogBuffer
	ts := apitest.NewLoggingServer(t, &log, slog.LevelInfo, apitest.WithKeys("", "old:"+apitest.KeyB))
	ts.SetEncryption("q", true)

	r := ts.Post("/api/v1/push", `{"items":[{"queue":"q","payload":"s3cret"},{"queue":"q","partition":"p","payload":"s3cret"}]}`)
	require.Equal(t, http.StatusServiceUnavailable, r.Status)
	require.Equal(t, "1", r.Header.Get("Retry-After"))
	failure := r.Failure(t)
	require.Equal(t, "QN503", failure.Code)
	require.True(t, failure.Retryable)

	results := ts.Push(`{"items":[{"queue":"q","payload":{"encrypted":"s3cret","iv":"x","authTag":"x","kid":"x"}},{"queue":"open","payload":2}]}`)
	require.Equal(t, []string{"failed", "queued"}, []string{results[0].Status, results[1].Status})
	require.Contains(t, results[0].Error, "encryption key")
	require.Empty(t, ts.StoredByTime("q"), "nothing is stored in the clear, whatever its shape")

	require.Contains(t, log.String(), "QUEEN_ENCRYPTION_KEY")
	require.Equal(t, 1, strings.Count(log.String(), "was refused"), "repeated rejections are logged once a minute")
	for _, secret := range []string{"s3cret", apitest.KeyA[:16], apitest.KeyB[:16]} {
		require.NotContains(t, log.String(), secret)
		require.NotContains(t, string(r.Body), secret)
	}
}

//test:quick
func TestRotatedKeysDecryptOldMessages(t *testing.T) {
	t.Parallel()
	first := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	first.SetEncryption("q", true)
	pushTexts(first, "q", `"under A"`)
	named := apitest.NewServerOn(t, first.DB, apitest.WithKeys(apitest.KeyB, "2025:"+apitest.KeyA+", 2026:"+strings.ToLower(apitest.KeyB)))
	pushTexts(named, "q", `"under B"`)
	stored := named.StoredByTime("q")
	text, kid := decryptEnvelope(t, apitest.KeyB, stored[1])
	require.Equal(t, []string{`"under B"`, "2026"}, []string{text, kid}, "a listed key is called by its id")

	both := []string{`"under A"`, `"under B"`}
	require.Equal(t, both, named.PopPayloads("q", "g1"), "the old key is found whatever it is called now")
	back := apitest.NewServerOn(t, first.DB, apitest.WithKeys(apitest.KeyA, "2026:"+apitest.KeyB))
	require.Equal(t, both, back.PopPayloads("q", "g2"))
	onlyOld := apitest.NewServerOn(t, first.DB, apitest.WithKeys("", "x:"+apitest.KeyA+",2026:"+apitest.KeyB))
	require.Equal(t, both, onlyOld.PopPayloads("q", "g3"), "old keys decrypt without a current one")

	// A server without the key delivers that envelope unchanged, and decrypts the others.
	require.Equal(t, []string{`"under A"`, stored[1]}, first.PopPayloads("q", "g4"), "unknown kid")
	renamed := apitest.NewServerOn(t, first.DB, apitest.WithKeys(apitest.KeyA, "2026:"+strings.Repeat("00", 32)))
	require.Equal(t, []string{`"under A"`, stored[1]}, renamed.PopPayloads("q", "g5"), "the kid of another key")
	none := apitest.NewServerOn(t, first.DB)
	require.Equal(t, stored, none.PopPayloads("q", "g6"), "no key")
}

func TestAnyConfiguredKeyDecryptsItsEnvelopes(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, "2026:"+apitest.KeyA))
	ts.SetEncryption("q", true)
	pushTexts(ts, "q", `"secret"`)
	for name, keys := range map[string]func(*api.Config){
		"dropped": apitest.WithKeys(apitest.KeyA, ""),
		"renamed": apitest.WithKeys(apitest.KeyB, "old:"+apitest.KeyA),
		"swapped": apitest.WithKeys(apitest.KeyA, "2026:"+apitest.KeyB),
	} {
		assert.Equal(t, []string{`"secret"`}, apitest.NewServerOn(t, ts.DB, keys).PopPayloads("q", name), name)
	}
}
