package integration

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestDeadLettersOfAnEncryptedQueueAreShownDecrypted(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	ts.SetEncryption("q", true)
	pushTexts(ts, "q", `{"card": "4111"}`)
	got := ts.Pop("q", "")
	ts.Do("POST", "/api/v1/ack", fmt.Sprintf(`{"transactionId":%q,"partitionId":%q,"leaseId":%q,"status":"dlq"}`, got.Messages[0].TransactionID, got.PartitionID, got.LeaseID))

	r := ts.Get("/api/v1/dlq?queue=q")
	require.Contains(t, string(r.Body), `"data":{"card": "4111"}`)
	require.Contains(t, string(r.Body), `"isEncrypted":true`)
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.log_dlq WHERE payload LIKE '{"encrypted"%'`), "it is stored encrypted")
	var list wire.DeadLetterList
	r.Decode(t, &list)
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/dlq/"+list.Messages[0].ID+"/replay", "").Status)
	require.Equal(t, []string{`{"card": "4111"}`}, ts.PopPayloads("q", ""))
}

// If encryption was enabled after messages were dead-lettered, a replay encrypts them or fails. SQL cannot replay them.
func TestReplayIntoAnEncryptedQueueEncrypts(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	keyless := apitest.NewServerOn(t, ts.DB)
	letters := []wire.DeadLetter{ts.PushDeadLetter("q", "p", "t1", `{"n": 1}`, "g", "x"), ts.PushDeadLetter("q", "p", "t2", `{"n": 2}`, "g", "x"), ts.PushDeadLetter("q", "p", "t3", `{"n": 3}`, "g", "x")}
	ts.SetEncryption("q", true)
	ts.SetEncryption("vault", true)
	targets := []string{"/api/v1/dlq/" + letters[0].ID + "/replay", "/api/v1/messages/" + letters[1].PartitionID + "/t2/retry", "/api/v1/dlq/" + letters[2].ID + "/replay"}
	bodies := []string{"", "", `{"queue":"vault"}`}
	for i, target := range targets {
		r := keyless.Post(target, bodies[i])
		require.Equal(t, http.StatusInternalServerError, r.Status, "refused and kept: %s", r.Body)
		require.Equal(t, []any{"QN503", false, "failed"}, []any{r.Failure(t).Code, apitest.ParseObject(t, string(r.Body))["dlqRowRemoved"], apitest.ParseObject(t, string(r.Body))["result"]})
		require.Contains(t, r.Failure(t).Text, "no usable encryption key")
	}
	require.Equal(t, 3, ts.QueryInt(`SELECT count(*) FROM queen.redrive_dead_letters_step_v1('q') WHERE result = 'failed' AND code = 'QN409'`), "SQL has no key")
	require.Len(t, ts.DeadLetters("").Messages, 3, "all are kept")
	for i, target := range targets {
		got, r := ts.Replay(target, bodies[i])
		require.Equal(t, http.StatusOK, r.Status, "%s", r.Body)
		require.Equal(t, []any{"moved", "dlq:" + letters[i].ID, true}, []any{got.Result, got.ReplayedAs.TransactionID, got.DlqRowRemoved})
	}
	require.Empty(t, ts.DeadLetters("").Messages)
	for _, row := range append(ts.StoredByTime("q")[3:], ts.StoredByTime("vault")...) {
		text, _ := decryptEnvelope(t, apitest.KeyA, row)
		require.Contains(t, text, `{"n": `)
	}
	require.Equal(t, []string{`{"n": 1}`, `{"n": 2}`}, ts.PopPayloads("q", "g"))
	require.Equal(t, []string{`{"n": 3}`}, ts.PopPayloads("vault", "g"))
}

// Dead letters stay encrypted after encryption is disabled, like messages in the log. A replay must not store
// plaintext.
func TestReplayOfAnEncryptedDeadLetterStaysEncrypted(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	ts.SetEncryption("q", true)
	one, two := ts.PushDeadLetter("q", "p", "t1", `{"n": 1}`, "g", "x"), ts.PushDeadLetter("q", "p", "t2", `{"n": 2}`, "g", "x")
	ts.SetEncryption("q", false)
	for id, body := range map[string]string{one.ID: "", two.ID: `{"queue":"plain"}`} {
		_, r := ts.Replay("/api/v1/dlq/"+id+"/replay", body)
		require.Equal(t, http.StatusOK, r.Status, "%s", r.Body)
	}
	for queue, want := range map[string]string{"q": `{"n": 1}`, "plain": `{"n": 2}`} {
		rows := ts.StoredByTime(queue)
		text, _ := decryptEnvelope(t, apitest.KeyA, rows[len(rows)-1])
		require.Equal(t, want, text)
		require.Equal(t, []string{want}, ts.PopPayloads(queue, "g"))
	}
}
