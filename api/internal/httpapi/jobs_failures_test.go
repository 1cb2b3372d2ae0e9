package httpapi_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func forEachKind(t *testing.T, test func(ts *apitest.Server, queue string)) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for queue, ordered := range map[string]bool{"ordered": true, "unordered": false} {
		ts.Exec(`SELECT queen.define_job_queue_v1($1, jsonb_build_object('ordered', $2::boolean, 'retryLimit', 1, 'retryBackoffMs', 0))`, queue, ordered)
		test(ts, queue)
	}
}

func pushJob(ts *apitest.Server, queue string) (reference string) {
	return ts.Push(fmt.Sprintf(`{"items":[{"queue":%q,"partition":"p","payload":{"n":1}}]}`, queue))[0].Reference
}

// ackIn acknowledges a message in the group that has received it.
func ackIn(ts *apitest.Server, members string, m wire.PoppedMessage) {
	response := ts.Post("/api/v1/ack", fmt.Sprintf(`{"transactionId":%q,"partitionId":%q,"leaseId":%q,"consumerGroup":%q%s}`,
		m.TransactionID, m.PartitionID, m.LeaseID, m.ConsumerGroup, members))
	require.Contains(ts.T, string(response.Body), `"success":true`)
}

func TestOnlyFailuresLeadToTheLastAttempt(t *testing.T) {
	forEachKind(t, func(ts *apitest.Server, queue string) {
		attempt := func(status string) bool {
			m := ts.Pop(queue, "batch=1").Messages[0]
			ackIn(ts, fmt.Sprintf(`,"status":%q,"retryAfterMs":0`, status), m)
			return m.LastAttempt
		}
		job := pushJob(ts, queue)
		require.Equal(t, []bool{false, false, false, true, true},
			[]bool{attempt("retry"), attempt("retry"), attempt("failed"), attempt("retry"), attempt("failed")}, queue)
		require.Equal(t, "dead_letter", jobOf(ts, job).State)

		ts.Exec(`SELECT queen.configure_queue_v1($1, '{"retryLimit": 0}')`, queue)
		pushJob(ts, queue)
		require.True(t, attempt("completed"), "an operator's limit counts")
	})
}

func TestADelayOfMonths(t *testing.T) {
	forEachKind(t, func(ts *apitest.Server, queue string) {
		job := pushJob(ts, queue)
		ackIn(ts, `,"status":"unstarted","retryAfterSeconds":31536000`, ts.Pop(queue, "").Messages[0])
		require.WithinDuration(t, time.Now().Add(365*24*time.Hour), *jobOf(ts, job).RunAt, time.Hour, queue)
	})
}

func TestEveryDeadLetterOfATaskReachesItsHook(t *testing.T) {
	forEachKind(t, func(ts *apitest.Server, queue string) {
		hook := queue + ".on_failure"
		notified := func() []wire.PoppedMessage {
			ts.Exec(`SELECT queen.log_fire_timers_step_v1()`)
			return ts.Pop(hook, "consumerGroup=copy&subscriptionMode=all&autoAck=true&partitions=100").Messages
		}
		pushJob(ts, queue)
		ackIn(ts, `,"status":"dlq"`, ts.Pop(queue, "").Messages[0])
		require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.log_timers`), "it has no hook yet")

		ts.Exec(`SELECT queen.define_job_queue_v1($1), queen.configure_queue_v1($2, '{"maxDeliveries": 1}')`, hook, queue)
		ackIn(ts, `,"status":"dlq"`, ts.Pop(queue, "consumerGroup=audit&subscriptionMode=all").Messages[0])
		require.Empty(t, notified(), "the dead letter of another group")

		crashed := ts.Push(fmt.Sprintf(`{"items":[{"queue":%q,"partition":"p","payload":{"n":1},"headers":
			{"tenant":"acme","large":"%016000d","regent-failure-error":"forged","regent-arguments":"1"}}]}`, queue, 0))[0].Reference
		for len(ts.Pop(queue, "").Messages) > 0 {
			ts.Exec(`UPDATE queen.log_consumers SET lease_expires_at = now() WHERE worker_id IS NOT NULL`)
			ts.Exec(`UPDATE queen.log_consumers SET next_due = now() WHERE next_due > now()`)
			ts.Exec(`UPDATE queen.log_open_messages SET due_at = now()`)
		}
		job := jobOf(ts, crashed)
		ts.Exec(`SELECT queen.delete_dead_letter_v1($1)`, *job.DeadLetterID)
		messages := notified()
		require.Len(t, messages, 1, queue)
		headers := *messages[0].Headers
		require.Equal(t, map[string]any{"n": 1.0}, messages[0].Data)
		require.Equal(t, "acme", headers["tenant"])
		require.Equal(t, "1", headers["regent-failure-arguments"])
		require.NotContains(t, headers, "regent-arguments")
		require.Contains(t, headers["regent-failure-error"], "maxDeliveries")
		require.Equal(t, *job.DeadLetterID, headers["regent-failure-dead-letter"])
		require.Equal(t, job.Offset, jobOf(ts, headers["regent-failure-reference"]).Offset)
	})
}

func TestAMisplacedPriorityIsReported(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for member, want := range map[string]string{
		`"priority":"high"`:                    `"priority" sets no priority; .*regent-priority`,
		`"headers":{"Regent-Priority":"high"}`: `"Regent-Priority" sets no priority`,
		`"delayMs":5`:                          `member "delayMs"`,
		`"headers":{"priority":"high"}`:        `^$`,
	} {
		item := `"queue":"q","payload":1,` + member
		require.Regexp(t, want, ts.Post("/api/v1/push", `{"items":[{`+item+`}]}`).Header.Get("Regent-Warning"))
		require.Regexp(t, want, ts.Post("/api/v1/transaction", `{"operations":[{"type":"push",`+item+`}]}`).Header.Get("Regent-Warning"))
	}
	response := ts.WithHeader("Regent-Priority", "high").Post("/api/v1/push", `{"items":[{"queue":"q","payload":1}]}`)
	require.Equal(t, http.StatusCreated, response.Status)
	require.Contains(t, response.Header.Get("Regent-Warning"), "the HTTP header Regent-Priority is ignored")
}

// Both workers always have a pop waiting, and the old one postpones the job whenever it receives it.
func TestAPostponedJobReachesAnotherWorker(t *testing.T) {
	forEachKind(t, func(ts *apitest.Server, queue string) {
		old, current := make(chan []wire.PoppedMessage, 1), make(chan []wire.PoppedMessage, 1)
		pop := func(to chan<- []wire.PoppedMessage, waiters int) {
			go func() { to <- ts.Pop(queue, "wait=true&timeout=60000").Messages }()
			ts.WaitForWaiters(waiters)
		}
		pop(old, 1)
		pop(current, 2)
		pushJob(ts, queue)
		for refusals := 0; ; refusals++ {
			select {
			case messages := <-old:
				require.Less(t, refusals, 30, queue)
				pop(old, 2)
				ackIn(ts, `,"status":"unstarted","retryAfterMs":100`, messages[0])
			case messages := <-current:
				ackIn(ts, `,"status":"completed"`, messages[0])
				pushJob(ts, queue) // ends the remaining pop
				<-old
				return
			}
		}
	})
}
