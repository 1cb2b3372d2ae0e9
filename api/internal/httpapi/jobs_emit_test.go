package httpapi_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// emittedBatch returns a batch of a leased job. values is a JSON array.
func emittedBatch(job wire.PoppedMessage, batch int, values string) string {
	return fmt.Sprintf(`{"partitionId":%q,"offset":%d,"leaseId":%q,"batch":%d,"values":%s}`, job.PartitionID, job.Offset, job.LeaseID, batch, values)
}

// emit returns the status of each batch, followed by its error.
func emit(ts *apitest.Server, batches ...string) (statuses []string) {
	ts.T.Helper()
	for _, result := range apitest.DecodeOK[wire.EmitResponse](ts.T, ts.Post("/api/v1/emitted", `{"batches":[`+strings.Join(batches, ",")+`]}`)).Results {
		statuses = append(statuses, strings.TrimSpace(result.Status+" "+result.Error))
	}
	return statuses
}

func updatesOf(queue string, job wire.PoppedMessage) string {
	return "/api/v1/jobs/" + wire.Reference(queue, job.Partition, job.TransactionID, wire.AtOffset(job.Offset)) + "/updates?"
}

func getUpdate(ts *apitest.Server, target string) wire.JobUpdate {
	ts.T.Helper()
	return apitest.DecodeOK[wire.JobUpdate](ts.T, ts.Get(target))
}

func valuesOf(update wire.JobUpdate) (values []string) {
	for _, item := range update.Emitted.Items {
		values = append(values, string(item.Value))
	}
	return values
}

// awaitUpdate returns when the request waits in the server. The function that it returns gets the response.
func awaitUpdate(ts *apitest.Server, target string) func() wire.JobUpdate {
	before, response := ts.Following.Waiting(), make(chan apitest.Response, 1)
	go func() { response <- ts.Get(target + "&waitMs=60000") }()
	ts.Await("the request waits", func() bool { return ts.Following.Waiting() > before })
	return func() wire.JobUpdate { return apitest.DecodeOK[wire.JobUpdate](ts.T, <-response) }
}

func TestEachEmittedBatchHasItsOwnResult(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	jobs := leaseJobs(ts, "q", `{}`, 4)
	values := []string{`{"b":1.0,"b":1e999,"c":"é<"}`, `"\u0000"`, `null`}
	lost := jobs[1]
	lost.LeaseID = jobs[0].LeaseID
	holder := ts.DB.Session(t, "holder")
	holder.Exec(t, `BEGIN`)
	holder.Exec(t, `SELECT FROM queen.log_open_messages WHERE partition_id = $1 FOR UPDATE`, jobs[3].PartitionID)
	batches := []string{
		emittedBatch(jobs[0], 0, "["+strings.Join(values, ",")+"]"), emittedBatch(lost, 0, `[1]`),
		emittedBatch(jobs[2], 0, "["+apitest.Quote(strings.Repeat("x", 1<<20))+"]"), emittedBatch(jobs[3], 0, `[1]`),
	}
	const tooLarge = "refused an element of values is larger than 1 MiB"
	require.Equal(t, []string{"stored", "lease_lost", tooLarge, "busy"}, emit(ts, batches...))
	holder.Exec(t, `ROLLBACK`)
	require.Equal(t, []string{"stored", "lease_lost", tooLarge, "stored"}, emit(ts, batches...))
	require.Equal(t, values, valuesOf(getUpdate(ts, updatesOf("q", jobs[0])+"emitted=true")))
	require.Empty(t, valuesOf(getUpdate(ts, updatesOf("q", jobs[1])+"emitted=true")))
}

func TestInvalidRequestsAboutEmittedValuesNameTheirField(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	job := leaseJobs(ts, "q", `{}`, 1)[0]
	for field, r := range map[string][]apitest.Response{
		"after":     {ts.Get(updatesOf("q", job) + "emitted=true&after=x"), ts.Get(updatesOf("q", job) + "emitted=true&after=x&version=1"), ts.Get(updatesOf("q", job) + "after=1")},
		"waitMs":    {ts.Get(updatesOf("q", job) + "waitMs=-1")},
		"reference": {ts.Get("/api/v1/jobs/eA/updates"), ts.Get("/api/v1/jobs/eA/updates?version=1")},
		"batches":   {ts.Post("/api/v1/emitted", `{"batches":[]}`)},
	} {
		for _, response := range r {
			require.Equal(t, http.StatusBadRequest, response.Status, field)
			require.Equal(t, field, response.Failure(t).Invalid)
		}
	}
	require.Contains(t, string(ts.Post("/api/v1/emitted", `{"batches":[`+emittedBatch(job, 0, `"text"`)+`]}`).Body), "values")
}

func TestAWaitingRequestReturnsWithNewsFromAnotherServer(t *testing.T) {
	t.Parallel()
	writer, reader := apitest.TwoServers(t)
	job := leaseJobs(writer, "q", `{}`, 1)[0]
	first := getUpdate(reader, updatesOf("q", job))
	require.Equal(t, "running", first.Job.State)
	require.Nil(t, first.Emitted)
	known := updatesOf("q", job) + "version=" + first.Version
	require.Equal(t, wire.JobUpdate{Version: first.Version}, getUpdate(reader, known+"&waitMs=1"))

	status, values := awaitUpdate(reader, known), awaitUpdate(reader, known+"&emitted=true")
	emit(writer, emittedBatch(job, 0, `[1,2]`))
	update := values()
	require.Equal(t, []string{"1", "2"}, valuesOf(update))
	require.Nil(t, update.Job)

	values = awaitUpdate(reader, known+"&emitted=true&after="+update.Emitted.Cursor)
	writer.Do("POST", "/api/v1/ack", fmt.Sprintf(`{"transactionId":%q,"partitionId":%q,"leaseId":%q}`, job.TransactionID, job.PartitionID, job.LeaseID))
	require.Equal(t, "completed", status().Job.State)
	require.Equal(t, &wire.EmittedPage{Items: []wire.EmittedItem{}, Cursor: update.Emitted.Cursor, State: "completed", Ended: true}, values().Emitted)
}

func TestAStoppingServerAnswersTheRequestsThatWaitForJobs(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	target := updatesOf("q", leaseJobs(ts, "q", `{}`, 1)[0])
	version := getUpdate(ts, target).Version
	response := awaitUpdate(ts, target+"version="+version)
	ts.Drain()
	require.Equal(t, wire.JobUpdate{Version: version}, response())
}

func TestEveryOneOfManyWaitingReadersGetsItsValues(t *testing.T) {
	t.Parallel()
	const readers = 300 // more than one statement answers
	ts := apitest.NewServer(t)
	job := leaseJobs(ts, "q", `{}`, 1)[0]
	target := updatesOf("q", job) + "emitted=true&waitMs=60000&version=" + getUpdate(ts, updatesOf("q", job)).Version
	responses := make(chan apitest.Response, readers)
	for range readers {
		go func() {
			response, _ := ts.Try(context.Background(), "GET", target, "") // an error leaves no status
			responses <- response
		}()
	}
	ts.Await("all requests wait", func() bool { return ts.Following.Waiting() == readers })
	emit(ts, emittedBatch(job, 0, `[7]`))
	for range readers {
		require.Equal(t, []string{"7"}, valuesOf(apitest.DecodeOK[wire.JobUpdate](t, <-responses)))
	}
}

func TestEmittedValuesAreEncryptedWithTheirQueue(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	job := leaseJobs(ts, "q", `{}`, 1)[0]
	emit(ts, emittedBatch(job, 0, `["visible"]`))
	ts.SetEncryption("q", true)
	require.Equal(t, []string{"stored", "stored"}, append(emit(ts, emittedBatch(job, 1, `["secret 1","secret 2"]`)), emit(ts, emittedBatch(job, 2, `[null]`))...))
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.job_emitted e WHERE e::text LIKE '%secret%'`))
	all := getUpdate(ts, updatesOf("q", job)+"emitted=true")
	require.Equal(t, []string{`"visible"`, `"secret 1"`, `"secret 2"`, `null`}, valuesOf(all))
	require.Equal(t, []string{`"secret 2"`, `null`}, valuesOf(getUpdate(ts, updatesOf("q", job)+"emitted=true&after="+all.Emitted.Items[1].Cursor)))

	keyless := apitest.NewServerOn(t, ts.DB)
	require.Equal(t, "undecryptable", keyless.Get(updatesOf("q", job)+"emitted=true").Failure(t).Code)
	require.Regexp(t, "^refused .*key", emit(keyless, emittedBatch(job, 3, `["secret 3"]`))[0])
}
