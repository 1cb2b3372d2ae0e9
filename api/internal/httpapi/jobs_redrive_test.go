package httpapi_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// The job is older than the encryption of its task, so only a server can redrive it.
func TestRewindAndCancelHookOfAnEncryptedTask(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	reference, m := startJob(ts)
	ts.Exec(`SELECT queen.define_job_queue_v1('q.on_cancel')`)
	ts.SetEncryption("q", true)
	job := "/api/v1/jobs/" + reference
	apitest.DecodeOK[wire.RecordResultResponse](t, postJournal(ts, "record", m, `,"name":"hotel","value":"room 7"`))
	apitest.DecodeOK[wire.RecordResultResponse](t, postJournal(ts, "record", m, `,"name":"car","error":"sold out"`))
	require.Equal(t, http.StatusNoContent, postJournal(ts, "reopen", m, `,"kind":"step","name":"car"`).Status)
	require.Equal(t, http.StatusConflict, ts.Post(job+"/redrive", `{}`).Status)
	ackJob(ts, m, `"status":"dlq"`)

	for _, body := range []string{`{"fromStep":""}`, `{"fromStep":"\u0000"}`, `{"fromStep":"bus"}`, `{"from_step":"car"}`} {
		require.Equal(t, http.StatusBadRequest, ts.Post(job+"/redrive", body).Status, body)
	}
	preview := apitest.DecodeOK[wire.RedriveJobResponse](t, ts.Post(job+"/redrive", `{"dryRun":true}`))
	require.Equal(t, []string{`"room 7"`, "sold out"}, []string{string(preview.Kept[0].Value), *preview.Forgotten[0].Error})
	require.Equal(t, preview, apitest.DecodeOK[wire.RedriveJobResponse](t, ts.Post(job+"/redrive", `{"fromStep":"car"}`)))

	ts.Do("POST", job+"/cancel", "")
	for range 3 { // closes the journal, enqueues the hook's job, and fires its timer
		ts.FireTimers()
	}
	hook := ts.Take("q.on_cancel", "").Messages[0]
	require.EqualValues(t, 1, hook.Data)
	require.Equal(t, 1, int(ts.QueryInt(`SELECT count(*) FROM queen.jobs WHERE task = 'q.on_cancel' AND payload::text IS DISTINCT FROM '1'`)), "it is encrypted")
	journal := apitest.DecodeOK[wire.JournalPage](t, ts.Get("/api/v1/jobs/"+(*hook.Headers)["regent-failure-reference"]+"/journal"))
	require.Equal(t, preview.Kept, journal.Entries)
}
