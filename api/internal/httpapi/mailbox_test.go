package httpapi_test

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

const closeMailbox = `,"kind":"mailbox_close","name":"close_mailbox"`

// startWithMailbox enqueues and leases a job of the task q. It returns the path of the job's mailbox.
func startWithMailbox(ts *apitest.Server) (path string, m wire.PoppedMessage) {
	ts.Exec(`SELECT queen.define_job_queue_v1('q', '{"jobs": {"mailbox": true}}')`)
	return "/api/v1/jobs/" + enqueueJobs(ts, `{"payload":1}`)[0].Reference + "/mailbox", ts.Pop("q", "").Messages[0]
}

func TestMailboxKeepsValuesAndNamesInvalidFields(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	path, m := startWithMailbox(ts)
	const value = `{"a":"\u0000<","b":null,"n":12345678901234567890.10}`
	isDuplicate := func(body string) bool { return apitest.DecodeOK[wire.SendResponse](t, ts.Post(path, body)).Duplicate }
	require.False(t, isDuplicate(`{"id":"a","value":1}`))
	require.True(t, isDuplicate(`{"id":"a","value":2}`))
	require.False(t, isDuplicate(`{"value":`+value+`}`))
	require.False(t, isDuplicate(`{}`))
	for _, id := range []string{`""`, `"a\n"`, `"a\u0000"`, `7`} {
		refused := ts.Post(path, `{"id":`+id+`}`)
		require.Equal(t, http.StatusBadRequest, refused.Status, id)
		require.Equal(t, "id", refused.Failure(t).Invalid, id)
	}

	require.Equal(t, "1", string(apitest.DecodeOK[wire.AwaitResponse](t, postJournal(ts, "await", m, `,"kind":"mailbox_wait","name":"a"`)).Entry.Value))
	require.EqualValues(t, 2, apitest.DecodeOK[wire.EndMailboxResponse](t, postJournal(ts, "end-mailbox", m, "")).Unread)
	require.Equal(t, http.StatusConflict, ts.Post(path, `{"value":3}`).Status)
	returned := apitest.DecodeOK[wire.AwaitResponse](t, postJournal(ts, "await", m, closeMailbox)).Entry.Returned
	require.Len(t, returned, 2)
	require.JSONEq(t, value, string(returned[0].Value))
	require.Contains(t, string(returned[0].Value), "12345678901234567890.10")
	require.Equal(t, "null", string(returned[1].Value))

	m.LeaseID = "another"
	require.Equal(t, http.StatusConflict, postJournal(ts, "end-mailbox", m, "").Status)
}

func TestMailboxOfAnEncryptedQueue(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	path, m := startWithMailbox(ts)
	ts.SetEncryption("q", true)
	ts.Do("POST", path, `{"value":"secret 1"}`)
	ts.Do("POST", path, `{"value":"secret 2"}`)
	const receive = `,"kind":"mailbox_wait","name":"a"`
	keyless := apitest.NewServerOn(t, ts.DB)
	for _, call := range []string{receive, closeMailbox} {
		require.Equal(t, http.StatusServiceUnavailable, postJournal(keyless, "await", m, call).Status, "a worker gets no envelope")
	}
	require.Equal(t, http.StatusServiceUnavailable, postJournal(keyless, "open", m, "").Status)

	require.Equal(t, `"secret 1"`, string(apitest.DecodeOK[wire.AwaitResponse](t, postJournal(ts, "await", m, receive)).Entry.Value))
	require.Equal(t, []wire.MailboxValue{{Value: json.RawMessage(`"secret 2"`)}},
		apitest.DecodeOK[wire.AwaitResponse](t, postJournal(ts, "await", m, closeMailbox)).Entry.Returned)
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.job_journal e WHERE e::text LIKE '%secret%'`))
}
