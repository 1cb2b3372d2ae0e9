package integration

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
)

const (
	failure   = `ValueError: invalid literal for int(): ` + mark
	traceback = "Traceback (most recent call last):\n  File \"shop.py\", line 7\n" + failure
	notStored = "[not stored, because only a server with the key can encrypt it]"
)

// defineTask creates the encrypted task q, with a failure hook.
func defineTask(ts *apitest.Server, definition string) {
	ts.Do("PUT", "/api/v1/resources/queues/q/definition", definition)
	ts.Do("PUT", "/api/v1/resources/queues/q.on_failure/definition", `{}`)
	ts.SetEncryption("q", true)
}

// heldJob is a leased job of the queue q.
type heldJob struct {
	wire.PoppedMessage
	reference string
}

func holdJob(ts *apitest.Server) heldJob {
	reference := ts.PushOne("q", "Default", mark).Reference
	return heldJob{ts.Take("q", "").Messages[0], reference}
}

// members names the job in a request.
func (j heldJob) members() string {
	return fmt.Sprintf(`"partitionId":%q,"leaseId":%q,"offset":%d`, j.PartitionID, j.LeaseID, j.Offset)
}

func (j heldJob) fail(ts *apitest.Server, status, text, stack string) {
	require.True(ts.T, ts.Ack(fmt.Sprintf(`{%s,"transactionId":%q,"status":%q,"error":%s,"stack":%s,"retryAfterMs":600000}`,
		j.members(), j.TransactionID, status, apitest.Quote(text), apitest.Quote(stack))).Success)
}

func (j heldJob) complete(ts *apitest.Server) {
	require.True(ts.T, ts.Ack(fmt.Sprintf(`{%s,"transactionId":%q}`, j.members(), j.TransactionID)).Success)
}

func (j heldJob) status(ts *apitest.Server) wire.Job {
	return apitest.DecodeOK[wire.Job](ts.T, ts.Get("/api/v1/jobs/"+j.reference+"?explain=true"))
}

// assertShown checks that each response has the error as it was reported. A target with a body is a POST.
func assertShown(ts *apitest.Server, targets ...string) {
	for _, target := range targets {
		method := "GET"
		path, body, posts := strings.Cut(target, " ")
		if posts {
			method = "POST"
		}
		r := ts.Send(method, path, body)
		assert.Contains(ts.T, string(r.Body), strings.Trim(apitest.Quote(failure), `"`), target)
		assert.NotContains(ts.T, string(r.Body), "[encrypted:", target)
	}
}

func TestAServerShowsTheErrorsThatItHasEncrypted(t *testing.T) {
	t.Parallel()
	for _, ordered := range []bool{true, false} {
		ts, record := recordedServer(t, dbtest.New(t), apitest.KeyA)
		defineTask(ts, fmt.Sprintf(`{"retryLimit":3,"ordered":%t}`, ordered))
		job := holdJob(ts)
		ts.Do("POST", "/api/v1/journal/record", fmt.Sprintf(`{%s,"name":"a","error":%s}`, job.members(), apitest.Quote(failure)))
		assertShown(ts, "/api/v1/jobs/"+job.reference+"/journal", "/api/v1/journal/open {"+job.members()+"}",
			"/api/v1/journal/record {"+job.members()+`,"name":"a","value":1}`)
		ts.Do("POST", "/api/v1/refusals", fmt.Sprintf(`{%s,"rolloutSeconds":600,"error":%s}`, job.members(), apitest.Quote(failure)))
		assert.Equal(t, "waiting for a worker that understands the job: "+failure, *job.status(ts).LastError)

		job.fail(ts, "failed", failure, traceback)
		assert.Equal(t, failure, *job.status(ts).LastError)
		assert.Equal(t, traceback, job.status(ts).Details.Stack)
		const group = "/api/v1/consumer-groups/__QUEUE_MODE__"
		state := fmt.Sprintf("/api/v1/partitions/%s/messages/%d", job.PartitionID, job.Offset)
		assertShown(ts, group, group+"/queues/q/jobs?state=retrying", "/api/v1/resources/queues/q/partitions", state,
			"/api/v1/stats/task-errors?queue=q", "/api/v1/jobs/search?queue=q&error=ValueError", `/api/v1/jobs/query {"queue":"q","error":"ValueError:"}`)

		ts.Do("POST", group+"/queues/q/partitions/"+job.Partition+"/dead-letter", fmt.Sprintf(`{"offset":%d,"reason":"stuck"}`, job.Offset))
		letter := ts.DeadLetters("queue=q").Messages[0]
		assert.Equal(t, "stuck; last error: "+failure, *letter.ErrorMessage)
		assert.Equal(t, traceback, letter.Stack)
		assertShown(ts, "/api/v1/dlq/"+letter.ID, "/api/v1/dlq/search", state, "/api/v1/messages/"+job.PartitionID+"/"+job.TransactionID,
			"/api/v1/jobs/"+job.reference, "/api/v1/timers/q.on_failure/"+letter.ID)
		ts.FireTimers()
		assertShown(ts, "/api/v1/messages?queue=q.on_failure", "/api/v1/messages/search?queue=q.on_failure", `/api/v1/jobs/query {"queue":"q.on_failure"}`,
			"/api/v1/pop/queue/q.on_failure")

		job = holdJob(ts)
		ts.Do("POST", "/api/v1/outputs", fmt.Sprintf(`{%s,"output":null,"error":%s}`, job.members(), apitest.Quote(failure)))
		job.complete(ts)
		assert.Equal(t, failure, *job.status(ts).OutputError)
		job = holdJob(ts)
		ts.Do("POST", "/api/v1/ack/outputs", fmt.Sprintf(`{"acknowledgments":[{%s,"outputError":%s}]}`, job.members(), apitest.Quote(failure)))
		assert.Equal(t, failure, *job.status(ts).OutputError)
		job = holdJob(ts)
		require.True(t, ts.Transact(fmt.Sprintf(`{"operations":[{"type":"ack","partitionId":%q,"leaseId":%q,"transactionId":%q,"status":"dlq","error":%s}]}`,
			job.PartitionID, job.LeaseID, job.TransactionID, apitest.Quote(failure))).Success)
		assert.Equal(t, failure, *job.status(ts).LastError)
		assertSecret(t, record.String(), "the traffic or log")
	}
}

func TestEncryptedErrorsHaveTheUsualLengths(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	defineTask(ts, `{"retryLimit":1,"ordered":false}`)
	text := []rune("KeyError: " + strings.Repeat("😀", 20000))
	job := holdJob(ts)
	job.fail(ts, "failed", string(text), string(text))
	assert.Equal(t, string(text[:1000]), *job.status(ts).LastError)
	assert.Equal(t, string(text[:16000]), job.status(ts).Details.Stack)
	holdJob(ts).fail(ts, "dlq", string(text), "")
	assert.Equal(t, string(text), *ts.DeadLetters("queue=q").Messages[0].ErrorMessage)
	ts.FireTimers()
	assert.Equal(t, string(text[:2000]), (*ts.Take("q.on_failure", "").Messages[0].Headers)["regent-failure-error"])
	var ofChild string
	require.NoError(t, ts.DB.Pool.QueryRow(t.Context(), `SELECT queen._clip_error(error, 200) FROM queen.log_dlq`).Scan(&ofChild))
	ts.Keyring.For(apitest.QueueKey("q").Tenant).DecryptErrors(&ofChild)
	assert.Equal(t, string(text[:200]), ofChild)
}

func TestEncryptedErrorsAreGroupedAndFilteredByType(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	defineTask(ts, `{"retryLimit":0}`)
	ts.PushDeadLetter("plain", "p", "t", "1", "g", "no answer")
	for _, text := range []string{"ValueError: one", "ValueError: " + strings.Repeat("another ", 999), "KeyError: one"} {
		holdJob(ts).fail(ts, "dlq", text, "")
	}
	causes := map[string]int64{}
	for _, cause := range apitest.DecodeOK[wire.DeadLetterSummary](t, ts.Get("/api/v1/dlq/summary?queue=q")).Causes {
		causes[cause.Signature] = cause.Count
	}
	assert.Equal(t, map[string]int64{"ValueError: <encrypted>": 2, "KeyError: <encrypted>": 1}, causes)
	assert.Contains(t, strings.ReplaceAll(string(ts.Get("/api/v1/status").Body), " ", ""), `"error":"ValueError:<encrypted>","count":2`)
	for filter, want := range map[string]int{"signature=" + url.QueryEscape("ValueError: <encrypted>"): 2, "error=KeyError": 1, "queue=plain&error=answer": 1} {
		assert.Len(t, apitest.DecodeOK[wire.DeadLetterList](t, ts.Get("/api/v1/dlq/search?"+filter)).Messages, want, filter)
	}
	for _, r := range []apitest.Response{ts.Get("/api/v1/dlq/search?error=one"), ts.Get("/api/v1/dlq/summary?queue=q&error=one"),
		ts.Post("/api/v1/dlq/redrive", `{"queue":"q","error":"one"}`), ts.Post("/api/v1/dlq/purge", `{"queue":"q","error":"one"}`),
		ts.Post("/api/v1/jobs/query", `{"queue":"q","error":"one"}`)} {
		assert.Contains(t, r.Failure(t).Text, `cannot read encrypted errors, such as those of "q"`)
	}
	found := apitest.DecodeOK[wire.JobSearchPage](t, ts.Get("/api/v1/jobs/search?queue=q&error=Z"))
	assert.Empty(t, found.Jobs, "the ciphertext has matched")
	assert.Contains(t, found.Notes[0], "only their types match")
}

func TestErrorsAcrossChangesOfKeys(t *testing.T) {
	t.Parallel()
	old := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	rotated := apitest.NewServerOn(t, old.DB, apitest.WithKeys(apitest.KeyB, "old:"+apitest.KeyA))
	defineTask(old, `{"retryLimit":0}`)
	old.SetEncryption("q", false)
	plain := holdJob(old)
	plain.fail(old, "dlq", "ValueError: from before", "")
	old.SetEncryption("q", true)
	old.FireTimers()
	old.AckAll(old.Take("q.on_failure", ""), "completed")
	assert.Equal(t, "ValueError: from before", *plain.status(old).LastError)

	job := holdJob(old)
	rotated.Do("POST", "/api/v1/journal/record", fmt.Sprintf(`{%s,"name":"a","error":%s}`, job.members(), apitest.Quote(failure)))
	assert.Equal(t, 503, old.Post("/api/v1/journal/open", "{"+job.members()+"}").Status, "a worker must not replay what it cannot read")
	job.fail(rotated, "dlq", failure, traceback)
	assert.Equal(t, "ValueError: <encrypted>", *job.status(old).LastError)
	assert.Equal(t, failure, *job.status(rotated).LastError)
	old.FireTimers()
	old.PopNothing("q.on_failure", "")

	job = holdJob(old)
	job.fail(old, "dlq", failure, traceback)
	assert.Equal(t, failure, *job.status(rotated).LastError)

	keyless, record := recordedServer(t, old.DB, "")
	job = holdJob(old)
	assert.Equal(t, 503, keyless.Post("/api/v1/journal/record", fmt.Sprintf(`{%s,"name":"a","error":%s}`, job.members(), mark)).Status)
	job.fail(keyless, "dlq", failure, traceback)
	assert.Equal(t, "ValueError: "+notStored, *job.status(old).LastError)
	assertSecret(t, record.String(), "the traffic or log of a server without a key")
}

func TestSQLStoresNoPlaintextErrorInAnEncryptedQueue(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	defineTask(ts, `{"retryLimit":0,"ordered":false}`)
	for _, call := range []string{
		`queen.ack_v1(p, ARRAY[id], lease, p_status => 'dlq', p_error => text)`,
		`queen.nack_v1(p, ARRAY[id], lease, p_error => text, p_stack => text)`,
		`queen.refuse_job_v1(p, at, lease, text)`,
		`queen.set_output_v1(p, at, lease, 'null', p_error => text)`,
	} {
		job := holdJob(ts)
		ts.Exec(`SELECT `+call+` FROM (VALUES ($1::uuid, $2::bigint, $3, $4, $5)) j (p, at, id, lease, text)`,
			job.PartitionID, job.Offset, job.TransactionID, job.LeaseID, failure)
		if strings.Contains(call, "output") {
			job.complete(ts)
		}
		shown := string(ts.Get("/api/v1/jobs/" + job.reference + "?explain=true").Body)
		assert.Contains(t, shown, "ValueError: "+notStored, call)
		assertSecret(t, shown, call)
	}
}
