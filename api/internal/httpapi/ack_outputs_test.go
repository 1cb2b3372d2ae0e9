package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// acksWith returns the body that acknowledges each message with its further members.
func acksWith(messages []wire.PoppedMessage, members ...string) string {
	acks := make([]string, len(members))
	for i, more := range members {
		acks[i] = fmt.Sprintf(`{"partitionId":%q,"leaseId":%q,"offset":%d,%s}`, messages[i].PartitionID, messages[i].LeaseID, messages[i].Offset, more)
	}
	return `{"acknowledgments":[` + strings.Join(acks, ",") + "]}"
}

func ackOutputs(ts *apitest.Server, messages []wire.PoppedMessage, members ...string) []wire.AckResult {
	return apitest.DecodeOK[[]wire.AckResult](ts.T, ts.Post("/api/v1/ack/outputs", acksWith(messages, members...)))
}

func resultOf(ts *apitest.Server, reference string) string {
	switch job := jobOf(ts, reference); {
	case job.OutputPending:
		return job.State + ", pending"
	case job.OutputError != nil:
		return job.State + ", but " + *job.OutputError
	default:
		return job.State + " " + string(job.Output)
	}
}

func TestOutputsCommitWithTheirCompletions(t *testing.T) {
	forEachKind(t, func(ts *apitest.Server, queue string) {
		exact, largest := `{"b": 1.0, "a": "<\u0000"}`, apitest.Quote(strings.Repeat("x", 64<<10-2))
		members := []string{`"output":` + exact, `"output":null`, `"output":` + largest, `"output":[` + largest + `]`, `"outputError":"no JSON"`, `"status":"completed"`}
		want := []string{" " + exact, " null", " " + largest, ", but the output is larger than 64 KiB", ", but no JSON", " "}
		var jobs []string
		for range members {
			jobs = append(jobs, pushJob(ts, queue))
		}
		messages := ts.Take(queue, "batch=10").Messages

		refused := ts.Post("/api/v1/ack/outputs", acksWith(messages, `"output":1`, `"status":"failed"`))
		require.Equal(t, "acknowledgments[0].output", refused.Failure(t).Invalid)
		beyond := []wire.PoppedMessage{messages[0], messages[0]}
		beyond[1].Offset = 99
		require.False(t, ackOutputs(ts, beyond, `"output":1`, `"output":2`)[0].Success)
		require.Equal(t, "running ", resultOf(ts, jobs[0]), "a refused completion stores nothing")

		require.True(t, ackOutputs(ts, messages, members...)[0].Success)
		require.True(t, ackOutputs(ts, messages, `"output":"again"`)[0].Noop)
		require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.get_job_v2($1) j WHERE j.output::text = $2`, jobs[0], exact))
		for i := 1; i < len(jobs); i++ {
			require.Equal(t, "completed"+want[i], resultOf(ts, jobs[i]), queue)
		}
		require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.kv k WHERE k.xmin::text NOT IN (SELECT o.xmin::text FROM queen.log_outcomes o)`))
	})
}

func TestOutputsWithCompletionsAreEncrypted(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(strings.Repeat("ab", 32), ""))
	ts.SetEncryption("q", true)
	jobs := []string{pushJob(ts, "plain"), pushJob(ts, "q"), pushJob(ts, "q")}
	messages := append(ts.Take("plain", "").Messages, ts.Take("q", "batch=2").Messages...)
	secret := apitest.Quote(strings.Repeat("secret", 10922) + "ab") // exactly 64 KiB
	ackOutputs(ts, messages, `"output":1`, `"output":`+secret)
	require.Equal(t, "completed "+secret, resultOf(ts, jobs[1]))

	keyless := apitest.NewServerOn(t, ts.DB)
	require.Equal(t, "completed 1", resultOf(keyless, jobs[0]))
	ackOutputs(keyless, messages[2:], `"output":"secret"`)
	require.Regexp(t, "^completed, but .* has no key$", resultOf(ts, jobs[2]), "the server has refused it, not the database")
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.kv WHERE value::text LIKE '%secret%'`))
}

func TestAReservedOutputFollowsItsCompletion(t *testing.T) {
	forEachKind(t, func(ts *apitest.Server, queue string) {
		reserve := func() wire.PoppedMessage {
			m := ts.Take(queue, "").Messages[0]
			body := fmt.Sprintf(`{"partitionId":%q,"leaseId":%q,"offset":%d}`, m.PartitionID, m.LeaseID, m.Offset)
			require.Equal(t, http.StatusNoContent, ts.Post("/api/v1/outputs/reserve", body).Status)
			return m
		}
		job := pushJob(ts, queue)
		m := reserve()
		ackIn(ts, "", m)
		require.Equal(t, "completed, pending", resultOf(ts, job))
		ts.Exec(`UPDATE queen.kv SET value = jsonb_set(value, '{pending_until}', to_jsonb(now()), false)`)
		require.Regexp(t, "^completed, but .*call set_output in that transaction", resultOf(ts, job))
		for range 2 {
			require.Equal(t, http.StatusNoContent, postOutput(ts, m, "7").Status)
		}
		m.LeaseID = "another"
		require.Equal(t, http.StatusConflict, postOutput(ts, m, "8").Status)
		require.Equal(t, "completed 7", resultOf(ts, job))

		job = pushJob(ts, queue)
		m = reserve()
		ackIn(ts, `,"status":"failed"`, m)
		ackIn(ts, "", ts.Take(queue, "").Messages[0])
		require.Equal(t, http.StatusConflict, postOutput(ts, m, "7").Status, "another attempt has completed the job")
		require.Equal(t, "completed ", resultOf(ts, job))
	})
}
