package httpapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/workers"
)

// startJob enqueues a job of the task q, and leases it.
func startJob(ts *apitest.Server) (reference string, m wire.PoppedMessage) {
	ts.Exec(`SELECT queen.define_job_queue_v1('q', '{"retryBackoffMs": 0}'), queen.ensure_job_queue_v1('child')`)
	return enqueueJobs(ts, `{"payload":1}`)[0].Reference, ts.Pop("q", "").Messages[0]
}

func postJournal(ts *apitest.Server, route string, m wire.PoppedMessage, members string) apitest.Response {
	return ts.Post("/api/v1/journal/"+route, fmt.Sprintf(`{"partitionId":%q,"offset":%d,"leaseId":%q%s}`, m.PartitionID, m.Offset, m.LeaseID, members))
}

func ackJob(ts *apitest.Server, m wire.PoppedMessage, members string) {
	require.True(ts.T, ts.Ack(fmt.Sprintf(`{"partitionId":%q,"transactionId":%q,"leaseId":%q,%s}`, m.PartitionID, m.TransactionID, m.LeaseID, members)).Success)
}

func childrenOf(ts *apitest.Server, reference string) []wire.Child {
	return apitest.DecodeOK[wire.ChildPage](ts.T, ts.Get("/api/v1/jobs/"+reference+"/children?name=parts")).Children
}

func TestJournalKeepsValuesAndMarksDeliveries(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	reference, m := startJob(ts)
	require.False(t, m.HasJournal)
	const value = `{"a":"\u0000<","b":null,"n":12345678901234567890.10,"like":{"authTag":"","encrypted":"","iv":"","kid":""}}`
	require.Nil(t, apitest.DecodeOK[wire.RecordResultResponse](t, postJournal(ts, "record", m, `,"name":"a","value":`+value)).Earlier)
	repeated := apitest.DecodeOK[wire.RecordResultResponse](t, postJournal(ts, "record", m, `,"name":"a","error":"late"`))
	require.JSONEq(t, value, string(repeated.Earlier.Value))
	require.Contains(t, string(repeated.Earlier.Value), "12345678901234567890.10")

	wait := apitest.DecodeOK[wire.AwaitResponse](t, postJournal(ts, "await", m, `,"kind":"signal_wait","name":"go"`))
	require.Equal(t, int64(365*86400000), wait.PostponeMs)
	ackJob(ts, m, `"status":"unstarted","retryAfterMs":3600000`)
	require.False(t, apitest.DecodeOK[wire.SignalResponse](t, ts.Post("/api/v1/jobs/"+reference+"/signals", `{"name":"go"}`)).Duplicate)
	ts.FireTimers()
	m = ts.Take("q", "").Messages[0]
	require.True(t, m.HasJournal)
	wait = apitest.DecodeOK[wire.AwaitResponse](t, postJournal(ts, "await", m, `,"kind":"signal_wait","name":"go"`))
	require.Equal(t, []any{"completed", "null", int64(0)}, []any{wait.Entry.State, string(wait.Entry.Value), wait.PostponeMs})

	ts.Do("POST", "/api/v1/jobs/"+reference+"/cancel", "")
	opened := apitest.DecodeOK[wire.OpenJournalResponse](t, postJournal(ts, "open", m, `,"step":"a"`))
	require.Equal(t, []any{true, 1}, []any{opened.Canceled, len(opened.Entries)})
}

func TestJournalNamesTheInvalidField(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.TenancyHeader, cfg.TrustedProxy = true, true })
	reference, m := startJob(ts)
	const spawn = `,"name":"parts","queue":"child","position":0`
	for _, c := range []struct {
		route, members, field string
		status                int
	}{
		{"record", `,"name":""`, "name", 400},
		{"record", `,"name":"\u0000"`, "name", 400},
		{"record", `,"name":"a","value":"` + strings.Repeat("x", 1<<20-1) + `"`, "value", 413},
		{"await", `,"kind":"sleep","name":"a"`, "timeoutMs", 400},
		{"await", `,"kind":"sleep","name":"a","until":"9999-01-01T00:00:00Z"`, "until", 400},
		{"spawn", spawn + `,"jobs":[{"payload":1},{"payload":1,"priority":"urgent"}]`, "jobs[1].priority", 400},
		{"spawn", spawn + `,"jobs":[{"payload":1}],"items":[1,2]`, "items", 400},
		{"spawn", `,"name":"parts","queue":"child","position":1,"jobs":[]`, "position", 400},
	} {
		r := postJournal(ts, c.route, m, c.members)
		require.Equal(t, []any{c.status, c.field}, []any{r.Status, r.Failure(t).Invalid}, "%s: %.200s", c.route, r.Body)
	}
	require.Empty(t, apitest.DecodeOK[wire.JournalPage](t, ts.Get("/api/v1/jobs/"+reference+"/journal")).Entries)
	require.Equal(t, "after", ts.Get("/api/v1/jobs/"+reference+"/journal?after=x").Failure(t).Invalid)
	require.Equal(t, http.StatusNotFound, ts.Get("/api/v1/jobs/"+reference+"/children?name=parts").Status)

	stranger := ts.WithHeader("x-queen-tenant", apitest.TenantB)
	require.Equal(t, http.StatusConflict, postJournal(stranger, "open", m, "").Status)
	require.Equal(t, http.StatusNotFound, stranger.Get("/api/v1/jobs/"+reference+"/journal").Status)
	require.Equal(t, http.StatusNotFound, stranger.Post("/api/v1/jobs/"+reference+"/signals", `{"name":"go"}`).Status)
}

func TestSpawnRecognizesItemsAndObeysQuotas(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	reference, m := startJob(ts)
	spawn := func(members string) apitest.Response {
		return postJournal(ts, "spawn", m, `,"name":"parts","queue":"child","position":0,`+members)
	}
	apitest.DecodeOK[wire.SpawnResponse](t, spawn(`"jobs":[{"payload":{"a":1,"b":2}},{"payload":"9:00","transactionId":"i"},
		{"payload":"9:00","transactionId":"generated-1"}],"items":[null,null,["x"]]`))
	ackJob(ts, m, `"status":"failed"`)
	m = ts.Take("q", "").Messages[0]

	ts.SetQuota("p_max_timers => 1")
	require.Contains(t, string(spawn(`"jobs":[{"payload":1,"delayMs":1},{"payload":2,"delayMs":1}]`).Body), "timers_quota_exceeded")
	apitest.DecodeOK[wire.SpawnResponse](t, spawn(`"last":true,"jobs":[{"payload":"9:05","transactionId":"generated-2"},{"payload":{"b":2.0, "a":1}},
		{"payload":"9:05","transactionId":"i"},{"payload":{"a":1,"b":2},"partition":"other"}],"items":[["x"],null,null,null]`))
	require.Len(t, childrenOf(ts, reference), 4, "only the job with another partition is new")
}

func TestSpawnRecognizesItemsWhoseTaskHasGainedAKey(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	reference, m := startJob(ts)
	const spawn = `,"name":"parts","queue":"child","position":0,"jobs":`
	apitest.DecodeOK[wire.SpawnResponse](t, postJournal(ts, "spawn", m, spawn+`[{"payload":1},{"payload":2,"transactionId":"i"}]`))
	ackJob(ts, m, `"status":"failed"`)
	m = ts.Take("q", "").Messages[0]
	apitest.DecodeOK[wire.SpawnResponse](t, postJournal(ts, "spawn", m, spawn+
		`[{"payload":1,"partition":"a"},{"payload":2,"transactionId":"i","partition":"b"},{"payload":3,"partition":"c"}]`))
	require.Len(t, childrenOf(ts, reference), 3)
}

func TestSpawnTellsEqualIDsApartByTheirComputedKeys(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	reference, m := startJob(ts)
	ts.Exec(`SELECT queen.define_job_queue_v1('child', '{"jobs": {"needsPartition": true}}')`)
	const spawn = `,"name":"parts","queue":"child","position":0,"jobs":`
	const first, second = `{"payload":1,"transactionId":"reminder","partition":"a"}`, `{"payload":2,"transactionId":"reminder","partition":"b"}`
	apitest.DecodeOK[wire.SpawnResponse](t, postJournal(ts, "spawn", m, spawn+"["+first+"]"))
	for _, jobs := range []string{second, second + "," + first} {
		ackJob(ts, m, `"status":"retry"`)
		m = ts.Take("q", "").Messages[0]
		apitest.DecodeOK[wire.SpawnResponse](t, postJournal(ts, "spawn", m, spawn+"["+jobs+"]"))
		require.Len(t, childrenOf(ts, reference), 2, jobs)
	}
}

func TestJournalOfAnEncryptedQueue(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(strings.Repeat("ab", 32), ""))
	reference, m := startJob(ts)
	spawn := func(last bool, jobs string) {
		apitest.DecodeOK[wire.SpawnResponse](t, postJournal(ts, "spawn", m, fmt.Sprintf(`,"name":"parts","queue":"child","position":0,"last":%t,"jobs":[%s]`, last, jobs)))
	}
	spawn(false, `{"payload":1}`)
	ackJob(ts, m, `"status":"failed"`)
	m = ts.Take("q", "").Messages[0]
	ts.Exec(`SELECT queen.configure_queue_v1(q, '{"encryptionEnabled": true}') FROM unnest('{q,child}'::text[]) q`) // the server has yet to learn of it
	spawn(true, `{"payload":"secret"},{"payload":1}`)
	require.Len(t, childrenOf(ts, reference), 2, "a spawn recognizes its items from before the encryption")

	secret := apitest.Quote(strings.Repeat("secret", 174762) + "ab") // exactly 1 MiB
	apitest.DecodeOK[wire.RecordResultResponse](t, postJournal(ts, "record", m, `,"name":"a","value":`+secret))
	apitest.DecodeOK[wire.SignalResponse](t, ts.Post("/api/v1/jobs/"+reference+"/signals", `{"name":"go","value":"secret"}`))
	for range 2 {
		child := ts.Take("child", "batch=1").Messages[0]
		require.Equal(t, http.StatusNoContent, postOutput(ts, child, `"secret"`).Status)
		ackJob(ts, child, `"status":"completed"`)
	}
	ts.FireTimers()
	require.Zero(t, ts.QueryInt(`SELECT (SELECT count(*) FROM queen.job_journal WHERE value LIKE '%secret%')
		+ (SELECT count(*) FROM queen.job_children WHERE output LIKE '%secret%') + (SELECT count(*) FROM queen.log_segments WHERE payloads::text LIKE '%secret%')`))
	require.Equal(t, secret, string(apitest.DecodeOK[wire.OpenJournalResponse](t, postJournal(ts, "open", m, `,"step":"a"`)).Entries[0].Value))
	require.Equal(t, `"secret"`, string(apitest.DecodeOK[wire.AwaitResponse](t, postJournal(ts, "await", m, `,"kind":"signal_wait","name":"go"`)).Entry.Value))
	require.Equal(t, `"secret"`, string(childrenOf(ts, reference)[1].Output))
	outputs := []json.RawMessage{json.RawMessage(`"secret"`), json.RawMessage(`"secret"`)}
	const awaitChildren = `,"kind":"child_wait","name":"parts"`
	require.Equal(t, outputs, apitest.DecodeOK[wire.AwaitResponse](t, postJournal(ts, "await", m, awaitChildren)).Entry.Outputs)
	entries := apitest.DecodeOK[wire.OpenJournalResponse](t, postJournal(ts, "open", m, "")).Entries
	require.Equal(t, outputs, entries[slices.IndexFunc(entries, func(e wire.JournalEntry) bool { return e.Kind == "child_wait" })].Outputs)

	keyless := apitest.NewServerOn(t, ts.DB)
	for _, r := range []apitest.Response{
		postJournal(keyless, "open", m, ""), postJournal(keyless, "record", m, `,"name":"b","value":1`),
		postJournal(keyless, "await", m, `,"kind":"signal_wait","name":"go"`), keyless.Get("/api/v1/jobs/" + reference + "/children?name=parts"),
	} {
		require.Equal(t, http.StatusServiceUnavailable, r.Status, "%.200s", r.Body)
	}
	require.True(t, apitest.DecodeOK[wire.JournalPage](t, keyless.Get("/api/v1/jobs/"+reference+"/journal")).Entries[1].Encrypted)
	require.Empty(t, apitest.DecodeOK[wire.AwaitResponse](t, postJournal(keyless, "await", m, awaitChildren)).Entry.Outputs, "a worker gets no envelope")
}

func TestPlainChildFromBeforeTheEncryptionOfItsParentContinues(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	reference, m := startJob(ts)
	const spawn = `,"name":"parts","queue":"child","position":0,"jobs":[{"payload":1}`
	apitest.DecodeOK[wire.SpawnResponse](t, postJournal(ts, "spawn", m, spawn+`]`))
	ackJob(ts, m, `"status":"failed"`)
	m = ts.Take("q", "").Messages[0]
	ts.SetEncryption("q", true)
	require.Equal(t, "queue", postJournal(ts, "spawn", m, spawn+`,{"payload":2}]`).Failure(t).Invalid)
	apitest.DecodeOK[wire.SpawnResponse](t, postJournal(ts, "spawn", m, spawn+`],"last":true`))

	child := ts.Take("child", "").Messages[0]
	require.Equal(t, http.StatusNoContent, postOutput(ts, child, `"secret"`).Status)
	ackJob(ts, child, `"status":"completed"`)
	ts.FireTimers()
	encrypt := func(tenant uuid.UUID, output string) string { return ts.Keyring.For(tenant).Encrypt(output) }
	_, err := workers.ChildOutputs(db.New(ts.Pool.Pgx()), time.Second, encrypt, apitest.Log()).Step(t.Context())
	require.NoError(t, err)
	ts.FireTimers()
	require.Equal(t, `"secret"`, string(childrenOf(ts, reference)[0].Output))
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.job_children WHERE output LIKE '%secret%'`))
}

func TestJournalKeepsTheOrderOfCallsAndPostponesARewoundJob(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	reference, m := startJob(ts)
	apitest.DecodeOK[wire.RecordResultResponse](t, postJournal(ts, "record", m, `,"name":"d","call":4,"error":"busy","mayRetry":true`))
	apitest.DecodeOK[wire.AwaitResponse](t, postJournal(ts, "await", m, `,"kind":"sleep","name":"c","call":3,"timeoutMs":0`))
	apitest.DecodeOK[wire.SpawnResponse](t, postJournal(ts, "spawn", m, `,"name":"b","call":2,"queue":"child","position":0,"last":true,"jobs":[{"payload":1}]`))
	apitest.DecodeOK[wire.RecordResultResponse](t, postJournal(ts, "record", m, `,"name":"a","call":1`))
	var calls []string
	for _, e := range apitest.DecodeOK[wire.JournalPage](t, ts.Get("/api/v1/jobs/"+reference+"/journal")).Entries {
		calls = append(calls, fmt.Sprint(e.Name, e.Call))
	}
	require.Equal(t, []string{"a1", "b2", "c3", "d4"}, calls)
	retrying := apitest.DecodeOK[wire.OpenJournalResponse](t, postJournal(ts, "open", m, "")).Retrying
	require.Len(t, retrying, 1)
	require.EqualValues(t, 4, retrying[0].Call)

	ts.Take("child", "")
	ackJob(ts, m, `"status":"dlq"`)
	require.Len(t, apitest.DecodeOK[wire.RedriveJobResponse](t, ts.Post("/api/v1/jobs/"+reference+"/redrive", `{"fromStep":"b"}`)).Kept, 1)
	m = ts.Take("q", "").Messages[0]
	require.Positive(t, apitest.DecodeOK[wire.OpenJournalResponse](t, postJournal(ts, "open", m, "")).PostponeMs)
}

func TestErrorsInAnEncryptedJournal(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	reference, m := startJob(ts)
	ts.SetEncryption("q", true)
	ts.SetEncryption("child", true)
	long := apitest.Quote(strings.Repeat("secret ", 1000))
	require.True(t, apitest.DecodeOK[wire.RecordResultResponse](t, postJournal(ts, "record", m, `,"name":"a","mayRetry":true,"error":`+long)).Retry)
	failure := apitest.DecodeOK[wire.RecordResultResponse](t, postJournal(ts, "record", m, `,"name":"b","error":`+long)).Failure
	apitest.DecodeOK[wire.SpawnResponse](t, postJournal(ts, "spawn", m, `,"name":"parts","queue":"child","position":0,"last":true,"jobs":[{"payload":1}]`))
	ackJob(ts, ts.Take("child", "").Messages[0], `"status":"dlq","error":`+long)
	ts.FireTimers()
	wait := apitest.DecodeOK[wire.AwaitResponse](t, postJournal(ts, "await", m, `,"kind":"child_wait","name":"parts"`)).Entry
	require.JSONEq(t, `{"completed":0,"failed":1,"task":"child"}`, string(wait.Value))
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.job_journal e WHERE e::text LIKE '%secret%'`))

	entries := apitest.DecodeOK[wire.JournalPage](t, ts.Get("/api/v1/jobs/"+reference+"/journal")).Entries
	for _, e := range []wire.JournalEntry{entries[0], *failure, wait} {
		require.True(t, strings.HasPrefix(*e.Error, "secret secret"), *e.Error)
		require.False(t, e.Encrypted)
	}
	require.Subset(t, apitest.DecodeOK[wire.OpenJournalResponse](t, postJournal(ts, "open", m, "")).Entries, []wire.JournalEntry{*failure, wait})
	keyless := apitest.NewServerOn(t, ts.DB)
	require.Equal(t, http.StatusServiceUnavailable, postJournal(keyless, "await", m, `,"kind":"child_wait","name":"parts"`).Status)
}

func TestOnlyErrorsOfEncryptedQueuesNeedAKey(t *testing.T) {
	t.Parallel()
	quoted := "no such user: [encrypted:" + strings.Repeat("A", 40) + "]" // anybody can put that into a payload
	for _, encrypted := range []bool{false, true} {
		ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
		reference, m := startJob(ts)
		ts.SetEncryption("q", encrypted)
		ts.SetEncryption("child", encrypted)
		apitest.DecodeOK[wire.RecordResultResponse](t, postJournal(ts, "record", m, `,"name":"a","error":`+apitest.Quote(quoted)))
		apitest.DecodeOK[wire.SpawnResponse](t, postJournal(ts, "spawn", m, `,"name":"parts","queue":"child","position":0,"last":true,"jobs":[{"payload":1}]`))
		ackJob(ts, ts.Take("child", "").Messages[0], `"status":"dlq","error":`+apitest.Quote(quoted))
		ts.FireTimers()
		require.Equal(t, quoted, *apitest.DecodeOK[wire.OpenJournalResponse](t, postJournal(ts, "open", m, `,"step":"a"`)).Entries[0].Error)
		require.Equal(t, quoted, *childrenOf(ts, reference)[0].Error)

		keyless := apitest.NewServerOn(t, ts.DB)
		for _, r := range []apitest.Response{postJournal(keyless, "open", m, `,"step":"a"`), keyless.Get("/api/v1/jobs/" + reference + "/children?name=parts")} {
			require.Equal(t, encrypted, r.Status == http.StatusServiceUnavailable, "%s", r.Body)
		}

		ts.Do("POST", "/api/v1/dlq/redrive", `{"queue":"child"}`)
		child := ts.Take("child", "").Messages[0]
		require.Equal(t, http.StatusNoContent, postOutput(ts, child, `7`).Status)
		ackJob(ts, child, `"status":"completed"`)
		ts.FireTimers()
		require.Equal(t, "7", string(childrenOf(ts, reference)[0].Output))
	}
}
