package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// journalCall is a request to the route that action names, which a batch can also carry.
type journalCall struct {
	action  string
	job     wire.PoppedMessage
	members string
}

func postCalls(ts *apitest.Server, calls ...journalCall) apitest.Response {
	var texts []string
	for _, c := range calls {
		texts = append(texts, fmt.Sprintf(`{%q:{"partitionId":%q,"offset":%d,"leaseId":%q%s}}`, c.action, c.job.PartitionID, c.job.Offset, c.job.LeaseID, c.members))
	}
	return ts.Post("/api/v1/journal/batch", `{"calls":[`+strings.Join(texts, ",")+`]}`)
}

func callJournals(ts *apitest.Server, calls ...journalCall) []wire.JournalAnswer {
	ts.T.Helper()
	results := apitest.DecodeOK[wire.JournalBatchResponse](ts.T, postCalls(ts, calls...)).Results
	require.Len(ts.T, results, len(calls))
	return results
}

func recordCall(job wire.PoppedMessage, name, value string) journalCall {
	return journalCall{"record", job, fmt.Sprintf(`,"name":%q,"call":1,"value":%s`, name, value)}
}

// leaseJobs enqueues jobs of a task, leases each, and opens its journal.
func leaseJobs(ts *apitest.Server, task, definition string, count int) (jobs []wire.PoppedMessage) {
	ts.Do("PUT", "/api/v1/resources/queues/"+task+"/definition", definition)
	for range count {
		ts.Do("POST", "/api/v1/jobs", fmt.Sprintf(`{"queue":%q,"jobs":[{"payload":1,"partition":"p%d"}]}`, task, len(jobs)))
		job := ts.Take(task, "batch=1").Messages[0]
		callJournals(ts, journalCall{"open", job, ""})
		jobs = append(jobs, job)
	}
	return jobs
}

var (
	newResult   = wire.JournalAnswer{Record: &wire.RecordResultResponse{}}
	mustBeAlone = wire.JournalAnswer{Alone: true}
)

func TestABatchOfJournalCallsAnswersEachAndCanBeRepeated(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	jobs := append(leaseJobs(ts, "q", `{}`, 5), leaseJobs(ts, "ordered", `{"ordered": true, "retryLimit": 0}`, 1)...)
	ts.Exec(`SELECT queen.cancel_job_v2(queen.reference_v1('q', 'p2', $1, 0))`, jobs[2].TransactionID)
	values := []string{`{"b":1.0,"a":12345678901234567890,"c":"é<"}`, `"\u0000"`, `3`, `4`}
	calls := []journalCall{
		recordCall(jobs[0], "a", values[0]), recordCall(jobs[1], "a", values[1]), recordCall(jobs[2], "a", values[2]), recordCall(jobs[5], "a", values[3]),
		{"record", jobs[3], `,"name":"a","error":"busy","errorType":"Busy","mayRetry":true`}, {"open", jobs[4], ""},
	}
	opened := callJournals(ts, calls[5])[0]
	retry := wire.JournalAnswer{Record: &wire.RecordResultResponse{Retry: true}}
	require.Equal(t, []wire.JournalAnswer{
		newResult, newResult, {Record: &wire.RecordResultResponse{Canceled: true}}, {Record: &wire.RecordResultResponse{LastAttempt: true}}, retry, opened,
	}, callJournals(ts, calls...))

	repeated := callJournals(ts, calls...)
	for i, value := range values {
		require.Equal(t, value, string(repeated[i].Record.Earlier.Value))
	}
	require.Equal(t, []wire.JournalAnswer{retry, opened}, repeated[4:])
	require.Equal(t, 1, ts.QueryInt(`SELECT errors FROM queen.job_journal WHERE error = 'busy' AND error_type = 'Busy'`))
}

func TestAFailedJournalCallGetsItsErrorAloneAndAffectsNoOther(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.TenancyHeader, cfg.TrustedProxy = true, true })
	jobs := leaseJobs(ts, "q", `{}`, 3)
	job, lost, malformed := jobs[0], jobs[0], jobs[0]
	lost.LeaseID, malformed.PartitionID = jobs[1].LeaseID, "x"
	foreign := leaseJobs(ts.WithHeader("x-queen-tenant", apitest.TenantB), "other", `{}`, 1)[0]
	for i, c := range []struct {
		call   journalCall
		status int
	}{
		{recordCall(lost, "a", "1"), http.StatusConflict},
		{journalCall{"open", lost, ""}, http.StatusConflict},
		{recordCall(foreign, "a", "1"), http.StatusConflict},
		{journalCall{"open", foreign, ""}, http.StatusConflict},
		{recordCall(malformed, "a", "1"), http.StatusBadRequest},
		{recordCall(job, "", "1"), http.StatusBadRequest},
		{journalCall{"record", job, `,"name":"\u0000"`}, http.StatusBadRequest},
		{journalCall{"record", job, `,"name":"a","call":1000001`}, http.StatusBadRequest},
		{recordCall(job, "a", apitest.Quote(strings.Repeat("x", 1<<20))), http.StatusRequestEntityTooLarge},
	} {
		name := fmt.Sprint("step", i)
		answers := callJournals(ts, recordCall(jobs[1], name, "1"), c.call, recordCall(jobs[2], name, "2"))
		require.Equal(t, []wire.JournalAnswer{newResult, mustBeAlone, newResult}, answers, i)
		alone, own := postCalls(ts, c.call), postJournal(ts, c.call.action, c.call.job, c.call.members)
		require.Equal(t, []any{c.status, own.Failure(t)}, []any{alone.Status, alone.Failure(t)}, i)
	}
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.job_journal WHERE name NOT LIKE 'step%'`))
}

func TestALockedEntryDelaysNoOtherJournalCall(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	jobs := leaseJobs(ts, "q", `{}`, 3)
	holder := ts.DB.Session(t, "holder")
	holder.Exec(t, `BEGIN`)
	holder.Exec(t, `SELECT queen.record_result_v1($1, $2, $3, 'a', '"first"')`, jobs[1].PartitionID, jobs[1].Offset, jobs[1].LeaseID)
	locked := recordCall(jobs[1], "a", `"second"`)
	require.Equal(t, []wire.JournalAnswer{newResult, mustBeAlone, newResult}, callJournals(ts, recordCall(jobs[0], "a", "1"), locked, recordCall(jobs[2], "a", "1")))

	alone := make(chan apitest.Response)
	go func() { alone <- postCalls(ts, locked) }()
	ts.WaitForBlockedSession()
	holder.Exec(t, `COMMIT`)
	require.Equal(t, `"first"`, string(apitest.DecodeOK[wire.JournalBatchResponse](t, <-alone).Results[0].Record.Earlier.Value))
}

func TestALargeJournalIsOpenedAlone(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	jobs := leaseJobs(ts, "q", `{}`, 4)
	callJournals(ts, recordCall(jobs[0], "a", "1"), recordCall(jobs[1], "a", apitest.Quote(strings.Repeat("x", 64<<10))))
	ts.Exec(`SELECT queen.record_result_v1($1, 0, $2, i::text, '1') FROM generate_series(0, 100) i`, jobs[2].PartitionID, jobs[2].LeaseID)
	require.Equal(t, http.StatusOK, postJournal(ts, "spawn", jobs[3], `,"name":"a","queue":"q","position":0,"last":true,"jobs":[]`).Status)
	require.Equal(t, http.StatusOK, postJournal(ts, "await", jobs[3], `,"kind":"child_wait","name":"a"`).Status)
	answers := callJournals(ts, journalCall{"open", jobs[0], ""}, journalCall{"open", jobs[2], `,"step":"7"`},
		journalCall{"open", jobs[1], ""}, journalCall{"open", jobs[2], ""}, journalCall{"open", jobs[3], ""})
	require.Equal(t, []string{"a", "7"}, []string{answers[0].Open.Entries[0].Name, answers[1].Open.Entries[0].Name})
	require.Equal(t, []wire.JournalAnswer{mustBeAlone, mustBeAlone, mustBeAlone}, answers[2:])
	require.Len(t, callJournals(ts, journalCall{"open", jobs[2], ""})[0].Open.Entries, 101)
}

func TestABatchOfJournalCallsEncryptsOnlyForEncryptedQueues(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	plain, secret := leaseJobs(ts, "plain", `{}`, 1)[0], leaseJobs(ts, "q", `{}`, 2)
	ts.SetEncryption("q", true)
	calls := []journalCall{recordCall(plain, "a", `"visible"`), recordCall(secret[0], "a", `"secret"`), {"record", secret[1], `,"name":"a","error":"secret"`}}
	require.Equal(t, "secret", *callJournals(ts, calls...)[2].Record.Failure.Error)
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.job_journal WHERE value = '"visible"'`))
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.job_journal e WHERE e::text LIKE '%secret%'`))
	answers := callJournals(ts, calls[1], journalCall{"open", secret[0], ""})
	require.Equal(t, []string{`"secret"`, `"secret"`}, []string{string(answers[0].Record.Earlier.Value), string(answers[1].Open.Entries[0].Value)})

	keyless := apitest.NewServerOn(t, ts.DB)
	unreadable := []journalCall{{"open", secret[0], ""}, recordCall(secret[0], "a", "null"), recordCall(secret[1], "b", "1")}
	require.Equal(t, []wire.JournalAnswer{mustBeAlone, mustBeAlone, mustBeAlone, newResult}, callJournals(keyless, append(unreadable, recordCall(plain, "b", "1"))...))
	for _, call := range unreadable {
		require.Equal(t, http.StatusServiceUnavailable, postCalls(keyless, call).Status)
	}
}

func TestABatchOfJournalCallsNamesTheInvalidField(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const lease = `"partitionId":"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11","offset":0,"leaseId":"l"`
	const open = `{"open":{` + lease + `}}`
	for calls, field := range map[string]string{
		``:                                  "calls",
		strings.Repeat(open+",", 64) + open: "calls",
		open + `,{}`:                        "calls[1]",
		`{"open":{` + lease + `},"record":{` + lease + `,"name":"a"}}`: "calls[0]",
	} {
		r := ts.Post("/api/v1/journal/batch", `{"calls":[`+calls+`]}`)
		require.Equal(t, []any{http.StatusBadRequest, field}, []any{r.Status, r.Failure(t).Invalid}, "%s", r.Body)
	}
}
