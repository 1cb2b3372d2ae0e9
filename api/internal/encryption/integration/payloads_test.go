package integration

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// pushTexts stores payloads in order, and reports the statuses.
func pushTexts(ts *apitest.Server, queue string, payloads ...string) []string {
	ts.T.Helper()
	items := make([]string, len(payloads))
	for i, payload := range payloads {
		items[i] = fmt.Sprintf(`{"queue":%q,"payload":%s}`, queue, payload)
	}
	var statuses []string
	for _, result := range ts.Push(`{"items":[` + strings.Join(items, ",") + `]}`) {
		statuses = append(statuses, result.Status)
	}
	return statuses
}

// decryptEnvelope decrypts an envelope independently of the server's code.
func decryptEnvelope(t testing.TB, key, stored string) (text, kid string) {
	t.Helper()
	var parts map[string]string
	require.NoError(t, json.Unmarshal([]byte(stored), &parts))
	require.Len(t, parts, 4)
	bin := map[string][]byte{}
	for _, name := range []string{"encrypted", "iv", "authTag"} {
		var err error
		bin[name], err = base64.StdEncoding.DecodeString(parts[name])
		require.NoError(t, err, name)
	}
	require.Len(t, bin["iv"], 16)
	require.Len(t, bin["authTag"], 16)
	raw, err := hex.DecodeString(key)
	require.NoError(t, err)
	block, err := aes.NewCipher(raw)
	require.NoError(t, err)
	gcm, err := cipher.NewGCM(block)
	require.NoError(t, err)
	plain, err := gcm.Open(nil, bin["iv"][:12], append(bin["encrypted"], bin["authTag"]...), nil)
	require.NoError(t, err)
	return strings.TrimRight(string(plain), " \t"), parts["kid"]
}

//test:quick
func TestEncryptedPayloadsAreReturnedUnchanged(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	ts.SetEncryption("q", true)
	sent := []string{
		`{"card":"4111"}`, `1e400`, `-0`, `{"b":1,"a":2,"b":3}`, `"\ud83d\ude00"`, `"é\u00e9\u0000"`, `[ 1 ,	2 ]`, `{ "<&>" : "\/" }`, `null`, `""`, `{}`,
		`"` + strings.Repeat("x", 70_000) + `"`, `{"encrypted":"plain after all","iv":"x","authTag":"x","kid":"x"}`,
	}
	for _, status := range pushTexts(ts, "q", sent...) {
		require.Equal(t, "queued", status)
	}
	stored := ts.StoredByTime("q")
	require.Len(t, stored, len(sent))
	ivs := map[string]bool{}
	for i, row := range stored {
		text, kid := decryptEnvelope(t, apitest.KeyA, row)
		require.Equal(t, sent[i], text)
		require.Regexp(t, `^[0-9a-f]{16}$`, kid, "an id that does not show the key")
		require.NotContains(t, apitest.KeyA, kid)
		ivs[row[strings.Index(row, `"iv"`):strings.Index(row, `"authTag"`)]] = true
	}
	require.Len(t, ivs, len(sent), "no nonce twice")
	require.Equal(t, sent, ts.PopPayloads("q", "g"))

	var popped string
	require.NoError(t, ts.DB.Pool.QueryRow(context.Background(), `SELECT payload::text FROM queen.pop_v1('q', 1)`).Scan(&popped))
	require.Equal(t, stored[0], popped, "psql sees envelopes only")
	require.Equal(t, int64(ts.QueryInt(`SELECT sum(octet_length(f)) FROM queen.log_segments s, unnest(s.payloads) f`)),
		int64(ts.QueryInt(`SELECT sum(bytes) FROM queen.log_segments`)), "bytes are those of the envelope")
}

func TestEncryptionAppliesToTheNextPushOnEveryServer(t *testing.T) {
	t.Parallel()
	one := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	two := apitest.NewServerOn(t, one.DB, apitest.WithKeys(apitest.KeyA, ""))
	require.Equal(t, []string{"queued"}, pushTexts(one, "q", `"before"`))
	one.SetEncryption("q", true)
	pushTexts(two, "q", `"on"`)
	pushTexts(one, "q", `"on too"`)
	pushTexts(one, "q", `"still"`)
	two.SetEncryption("q", false)
	pushTexts(one, "q", `"off"`)
	pushTexts(two, "q", `"off too"`)
	one.SetEncryption("q", true)
	pushTexts(two, "q", `"again"`)

	stored := one.StoredByTime("q")
	require.Len(t, stored, 7)
	for i, sealed := range []bool{false, true, true, true, false, false, true} {
		require.Equal(t, sealed, encryption.IsEnvelope(stored[i]), "message %d", i)
	}
	sent := []string{`"before"`, `"on"`, `"on too"`, `"still"`, `"off"`, `"off too"`, `"again"`}
	require.Equal(t, sent, two.PopPayloads("q", "g"), "what was pushed before and after comes back all the same")
	require.Equal(t, sent, one.PopPayloads("q", "h"))
}

func TestMixedPushesEncryptOnlyEncryptedQueuesAndKeepOrder(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongAcquireWait, apitest.WithKeys(apitest.KeyA, ""))
	ts.SetEncryption("secret", true)
	var wait sync.WaitGroup
	for c := range 8 {
		wait.Go(func() {
			for n := range 20 {
				items := make([]string, 0, 4)
				for k := range 2 {
					const item = `{"queue":%q,"partition":"p%d","payload":[%d,%d]}`
					items = append(items, fmt.Sprintf(item, "secret", c%3, c, n*2+k), fmt.Sprintf(item, "open", c, c, n*2+k))
				}
				r, err := ts.Try(context.Background(), "POST", "/api/v1/push", `{"items":[`+strings.Join(items, ",")+`]}`)
				if err != nil || r.Status != http.StatusCreated || bytes.Contains(r.Body, []byte("failed")) {
					t.Errorf("push: %v, status %d: %s", err, r.Status, r.Body)
				}
				if n == 10 {
					ts.Keyring.Queues.Correct(apitest.QueueKey("secret"), true) // a wrong guess changes nothing
				}
			}
		})
	}
	wait.Wait()
	require.Len(t, ts.StoredByTime("secret"), 320)
	for _, row := range ts.StoredByTime("secret") {
		require.True(t, encryption.IsEnvelope(row))
	}
	require.Len(t, ts.StoredByTime("open"), 320)
	for _, row := range ts.StoredByTime("open") {
		require.False(t, encryption.IsEnvelope(row))
	}
	// Callers share the partitions of the encrypted queue, so only the order of each caller is defined.
	for _, queue := range []string{"open", "secret"} {
		var next [8]int
		for _, payload := range ts.PopPayloads(queue, "g") {
			var c, n int
			_, err := fmt.Sscanf(payload, "[%d,%d]", &c, &n)
			require.NoError(t, err, payload)
			require.Equal(t, next[c], n, "caller %d in %s", c, queue)
			next[c]++
		}
		require.Equal(t, [8]int{40, 40, 40, 40, 40, 40, 40, 40}, next, queue)
	}
}

func TestCorruptedEnvelopesAreDeliveredUnchanged(t *testing.T) {
	t.Parallel()
	var log apitest.LogBuffer
	ts := apitest.NewLoggingServer(t, &log, slog.LevelInfo, apitest.WithKeys(apitest.KeyA, ""))
	s := ts.Keyring.For(ident.DefaultTenant).Encrypt(`"s3cret"`)
	_, kid := decryptEnvelope(t, apitest.KeyA, s)
	flip := func(part string) string { // another first character of a value
		at := strings.Index(s, `"`+part+`":"`) + len(part) + 4
		other := "A"
		if s[at] == 'A' {
			other = "B"
		}
		return s[:at] + other + s[at+1:]
	}
	damaged := []string{
		flip("encrypted"), flip("iv"), flip("authTag"),
		strings.Replace(s, `"iv":"`, `"iv":"AA`, 1), strings.Replace(s, `"authTag":"`, `"authTag":"?`, 1),
		strings.Replace(s, `","iv"`, `A","iv"`, 1), `{"encrypted":"","iv":"","authTag":"","kid":"` + kid + `"}`,
	}
	foreign := []string{
		strings.TrimSuffix(s, "}") + `,"more":1}`, strings.TrimSuffix(s, "}") + `,"kid":"x"}`, strings.Replace(s, `"kid"`, `"KID"`, 1),
		`[` + s + `]`, `{"a":` + s + `}`, `"authTag"`, `{"authTag":null,"iv":1,"encrypted":[],"kid":{}}`,
	}
	for _, row := range append(append([]string{}, damaged...), foreign...) {
		ts.Exec(`SELECT queen.push_v1('q', $1::text::json)`, row)
	}
	ts.Exec(`SELECT queen.push_v1('q', $1::text::json)`, s)
	respaced := "\n{ " + strings.NewReplacer(`,"`, ` , "`, `":"`, `" : "`).Replace(s[1:])
	ts.Exec(`SELECT queen.push_v1('q', $1::text::json)`, respaced)

	require.Equal(t, append(append(damaged, foreign...), `"s3cret"`, `"s3cret"`), ts.PopPayloads("q", "g"), "only intact envelopes are decrypted")
	require.Equal(t, 1, strings.Count(log.String(), "looks encrypted"), "repeated failures are logged once a minute")
	require.NotContains(t, log.String(), "s3cret")
	require.NotContains(t, log.String(), kid, "a key id may be part of a user's payload")
}

func testKeyring(t testing.TB, current, others string) *encryption.Keyring {
	t.Helper()
	s, err := encryption.NewKeyring(current, others, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	return s
}

func TestPayloadsThatLookEncryptedAreReturnedUnchanged(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, "old:"+apitest.KeyB))
	ours, old := ts.Keyring.For(ident.DefaultTenant).Encrypt(`"inner"`), testKeyring(t, apitest.KeyB, "old:"+apitest.KeyB).For(ident.DefaultTenant).Encrypt(`"inner"`)
	alike := []string{`{"encrypted":"x","iv":"x","authTag":"x","kid":"x"}`, ours, old, strings.Replace(ours, `","iv`, `A","iv`, 1), "{ " + ours[1:]}
	for _, on := range []bool{false, true} {
		queue := fmt.Sprintf("q%t", on)
		ts.SetEncryption(queue, on)
		pushTexts(ts, queue, alike...)
		for _, payload := range alike {
			pushTexts(ts, queue, payload)
		}
		require.Equal(t, append(append([]string{}, alike...), alike...), ts.PopPayloads(queue, "g"), "encrypted: %t", on)
		if !on {
			require.Equal(t, alike[0], ts.StoredByTime(queue)[0], "psql sees what was sent")
		}
	}
	// A server without a current key cannot be tricked either.
	reader := apitest.NewServerOn(t, ts.DB, apitest.WithKeys("", "old:"+apitest.KeyB))
	require.Equal(t, []string{"queued"}, pushTexts(reader, "plain", old))
	require.Equal(t, []string{old}, reader.PopPayloads("plain", "g"))
}

func TestEncryptedMessagesAreDeduplicated(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	ts.SetEncryption("q", true)
	item := `{"queue":"q","transactionId":"t","payload":`
	first := ts.Push(`{"items":[` + item + `1},` + item + `2}]}`)
	require.Equal(t, []string{"queued", "duplicate"}, []string{first[0].Status, first[1].Status})
	again := ts.Push(`{"items":[` + item + `3}]}`)
	require.Equal(t, "duplicate", again[0].Status)
	require.Equal(t, first[0].MessageID, again[0].MessageID)
	ts.SetEncryption("q", false)
	require.Equal(t, "duplicate", ts.Push(`{"items":[` + item + `4}]}`)[0].Status, "whatever the flag was")
	require.Equal(t, []string{"1"}, ts.PopPayloads("q", "g"))
}

func TestFetchReturnsPlainAndEncryptedMessages(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	pushTexts(ts, "q", `"before"`)
	ts.SetEncryption("q", true)
	pushTexts(ts, "q", `{"card": "4111"}`)
	got := ts.Fetch(`{"entries":[{"queue":"q","partition":"Default","offset":0}]}`).Entries[0].Records
	require.Equal(t, []string{`"before"`, `{"card": "4111"}`}, []string{string(got[0].Payload), string(got[1].Payload)})
}

func TestEnvelopeOfAnotherTenantIsNotDecrypted(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""), func(c *api.Config) { c.TenancyHeader, c.TrustedProxy = true, true })
	for ownerID, otherID := range map[string]string{apitest.TenantA: apitest.TenantB, apitest.TenantB: apitest.TenantA} {
		owner, other := ts.WithHeader(auth.TenantHeader, ownerID), ts.WithHeader(auth.TenantHeader, otherID)
		owner.SetEncryption(ownerID, true)
		pushTexts(owner, ownerID, `"secret"`)
		require.Equal(t, []string{`"secret"`}, owner.PopPayloads(ownerID, "g"))

		envelope := ts.StoredByTime(ownerID)[0]
		_, err := db.New(ts.Pool.Pgx()).Push(t.Context(), db.PushParams{
			Queues: []string{"copy"}, Partitions: []string{"p"}, Counts: []int32{1}, Payloads: []string{envelope}, TenantID: uuid.MustParse(otherID),
		})
		require.NoError(t, err)
		require.Equal(t, []string{envelope}, other.PopPayloads("copy", "g"))
		other.AckAll(other.Pop("copy", "subscriptionMode=all"), "dlq")
		for _, r := range []apitest.Response{
			other.Get("/api/v1/messages?queue=copy"), other.Get("/api/v1/dlq?queue=copy"),
			other.Post("/api/v1/fetch", `{"entries":[{"queue":"copy","partition":"p","offset":0}]}`),
		} {
			require.Contains(t, string(r.Body), envelope)
		}
	}
}
