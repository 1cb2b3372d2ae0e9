package api

import (
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/db"
)

func TestAnyConfiguredKeyDecryptsItsEnvelopes(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t, withKeys(keyA, "2026:"+keyA))
	ts.encrypt("q", true)
	ts.pushTexts("q", `"secret"`)
	for name, keys := range map[string]func(*Config){
		"dropped": withKeys(keyA, ""),
		"renamed": withKeys(keyB, "old:"+keyA),
		"swapped": withKeys(keyA, "2026:"+keyB),
	} {
		assert.Equal(t, []string{`"secret"`}, newTestServerOn(t, ts.db, keys).data("q", name), name)
	}
}

func TestEnvelopeOfAnotherTenantIsNotDecrypted(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t, withKeys(keyA, ""), func(c *Config) { c.TenancyHeader, c.TrustedProxy = true, true })
	for ownerID, otherID := range map[string]string{tenantA: tenantB, tenantB: tenantA} {
		owner, other := ts.by(auth.TenantHeader, ownerID), ts.by(auth.TenantHeader, otherID)
		owner.encrypt(ownerID, true)
		owner.pushTexts(ownerID, `"secret"`)
		require.Equal(t, []string{`"secret"`}, owner.data(ownerID, "g"))

		envelope := ts.rows(ownerID)[0]
		_, err := db.New(ts.pool.Pgx()).Push(t.Context(), db.PushParams{
			Queues: []string{"copy"}, Partitions: []string{"p"}, Counts: []int32{1}, Payloads: []string{envelope}, TenantID: uuid.MustParse(otherID),
		})
		require.NoError(t, err)
		require.Equal(t, []string{envelope}, other.data("copy", "g"))
		other.ackAll(other.pop("copy", "subscriptionMode=all"), "dlq")
		for _, r := range []reply{
			other.get("/api/v1/messages?queue=copy"), other.get("/api/v1/dlq?queue=copy"),
			other.post("/api/v1/fetch", `{"entries":[{"queue":"copy","partition":"p","offset":0}]}`),
		} {
			require.Contains(t, string(r.Body), envelope)
		}
	}
}
