package integration

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// workerPop is the query of a worker that handles one message at a time. The number of leases follows.
const workerPop = apitest.GroupG + "unorderedBatch=1&leases="

// fillUnordered makes q unordered, and pushes n messages to its partition p0. Group g has a ready list.
func fillUnordered(ts *apitest.Server, n int) {
	ts.Configure(`{"queue":"q","options":{"ordered":false}}`)
	ts.PopNothing("q", apitest.GroupG)
	ts.WaitUntilListed("q", "g")
	ts.Fill("q", 1, n)
}

func offsetsOf(got wire.PopResponse) (offsets []int64) {
	for _, m := range got.Messages {
		offsets = append(offsets, m.Offset)
	}
	return offsets
}

// beginWith runs a statement in a transaction that stays open.
func beginWith(t *testing.T, ts *apitest.Server, statement string, args ...any) pgx.Tx {
	tx, err := ts.DB.Conn(t).Begin(t.Context())
	require.NoError(t, err)
	_, err = tx.Exec(t.Context(), statement, args...)
	require.NoError(t, err)
	return tx
}

func TestUnorderedMessagesHaveTheirOwnLeases(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	fillUnordered(ts, 12)
	got := ts.Pop("q", workerPop+"3")
	require.Equal(t, []string{"0", "1", "2"}, apitest.Payloads(got))
	require.Equal(t, 1, got.PartitionsClaimed)
	m := got.Messages
	require.True(t, m[0].Unordered && m[2].Unordered)

	require.True(t, ts.AckWith("", m[1])[0].LeaseReleased)
	require.True(t, ts.AckWith("", m[1])[0].Noop, "a repeated completion")
	ts.AckWith(`,"status":"failed","retryAfterMs":600000`, m[0])
	var extended []bool
	for _, result := range extendLeases(ts, 600, m...) {
		extended = append(extended, result.Success)
	}
	require.Equal(t, []bool{false, false, true}, extended)
	require.Equal(t, []int64{3}, offsetsOf(ts.Pop("q", apitest.GroupG+"leases=3")), "a pop without unorderedBatch")

	batch := ts.Pop("q", apitest.GroupG+"batch=4").Messages
	withoutLease := ts.Ack(fmt.Sprintf(`{"consumerGroup":"g","partitionId":%q,"transactionId":%q}`, batch[3].PartitionID, batch[3].TransactionID))
	require.Contains(t, *withoutLease.Error, "leaseId")
	require.Equal(t, "completed", ts.CompleteAll(wire.PopResponse{ConsumerGroup: "g", Messages: batch[3:]}))
	ts.AckWith("", batch[1])
	ts.Exec(`UPDATE queen.log_open_messages SET due_at = now() WHERE lease_id = $1`, batch[0].LeaseID)
	ts.Exec(`UPDATE queen.log_consumers SET next_due = now() - interval '1 hour'`)
	require.Equal(t, []int64{6, 8}, offsetsOf(ts.Pop("q", apitest.GroupG+"batch=2")), "an id completes one message, an offset those up to it")

	for _, query := range []string{"unorderedBatch=1", "leases=1&unorderedBatch=0"} {
		r := ts.Get("/api/v1/pop/queue/q?" + query)
		require.Equal(t, http.StatusBadRequest, r.Status)
		require.Contains(t, string(r.Body), "unorderedBatch")
	}
}

func TestPopsOfOneUnorderedPartitionShareACall(t *testing.T) {
	t.Parallel()
	for _, batch := range []int{1, 3} {
		ts := apitest.NewServer(t)
		fillUnordered(ts, 20)
		release := ts.Consumer.SuspendPops()
		pops := map[string]<-chan apitest.PopResult{}
		for _, worker := range []string{"a", "b", "c"} {
			pops[worker] = ts.PopLater(fmt.Sprint("/api/v1/pop/queue/q?", apitest.GroupG, "batch=", batch, "&worker=", worker))
		}
		ts.Await("the pops are in line", func() bool { return queuedPops(ts) == len(pops) })
		release()
		for worker, pop := range pops {
			got := apitest.DecodeOK[wire.PopResponse](t, (<-pop).Response)
			require.Len(t, got.Messages, batch)
			require.Equal(t, batch, ts.QueryInt(`SELECT count(*) FROM queen.log_open_messages WHERE lease_id = $1 AND worker_name = $2`, got.LeaseID, worker))
		}
	}
}

func TestUndeliverableResponseReleasesEveryUnorderedMessage(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	fillUnordered(ts, 2)
	ts.Fill("q", 1, 2) // a second segment
	for _, query := range []string{apitest.GroupG + "batch=4", workerPop + "4"} {
		popUndeliverable(ts, query)
		got := ts.Pop("q", apitest.GroupG+"batch=9")
		require.Equal(t, []int64{0, 1, 2, 3}, offsetsOf(got), query)
		require.Equal(t, 1, got.Messages[3].DeliveryAttempt)
		ts.AckWith(`,"status":"retry","unstarted":true`, got.Messages...)
	}
}

func TestWaitingPopIsWokenBesideOpenMessages(t *testing.T) {
	t.Parallel()
	one, two := apitest.TwoServers(t)
	fillUnordered(one, 1)
	first := one.Pop("q", workerPop+"1").Messages[0]
	for i, cause := range []func(){
		func() { one.PushOne("q", "p0", "1") },
		func() { two.PushOne("q", "p0", "2") },
		func() { two.AckWith(`,"status":"failed","retryAfterMs":100`, first) },
	} {
		pop := one.PopLater("/api/v1/pop/queue/q?wait=true&timeout=9000&" + workerPop + "1")
		one.WaitForWaiters(1)
		cause()
		require.Equal(t, []int64{int64(i+1) % 3}, offsetsOf(apitest.DecodeOK[wire.PopResponse](t, (<-pop).Response)))
	}
}

func TestOpenTransactionsDelayNoOtherUnorderedMessage(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	fillUnordered(ts, 9)
	m := ts.Pop("q", workerPop+"5").Messages

	// A handler has acknowledged its message in a transaction.
	handler := beginWith(t, ts, `SELECT queen.ack_offset_v1($1, 0, $2, 'g')`, m[0].PartitionID, m[0].LeaseID)
	require.Equal(t, []int64{5}, offsetsOf(ts.Pop("q", workerPop+"1")))
	require.True(t, ts.AckWith(`,"status":"dlq"`, m[1])[0].DLQ)
	require.NoError(t, handler.Rollback(t.Context()))

	// A pop in SQL holds the cursor. A failure waits for it, but completions and extensions do not.
	pop := beginWith(t, ts, `SELECT queen.pop_v1('q', 1, 'g')`)
	failed := make(chan wire.AckResult)
	go func() { failed <- ts.AckWith(`,"status":"failed"`, m[2])[0] }()
	ts.WaitForBlockedSession()
	require.True(t, extendLeases(ts, 600, m[0])[0].Success)
	ts.AckWith("", m[0])
	require.Equal(t, "completed", ts.CompleteAll(wire.PopResponse{ConsumerGroup: "g", Messages: m[3:4]}))
	ts.Do("POST", "/api/v1/transaction", fmt.Sprintf(`{"operations":[{"type":"ack","consumerGroup":"g","partitionId":%q,"transactionId":%q,"leaseId":%q}]}`,
		m[4].PartitionID, m[4].TransactionID, m[4].LeaseID))
	require.NoError(t, pop.Rollback(t.Context()))
	require.True(t, (<-failed).Success)
	ts.Exec(`UPDATE queen.log_open_messages SET due_at = now()`)
	require.Equal(t, 2, ts.QueryInt(`SELECT count(*) FROM queen.pop_v1('q', 9, 'g') WHERE "offset" < 6`), "only the failed and the last message are open")
}

func TestBackOffThatCommitsWhileOrderIsTurnedOffBlocksNothing(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Fill("q", 1, 2)
	m := ts.Pop("q", apitest.GroupG+"batch=1").Messages[0]
	failure := beginWith(t, ts, `SELECT queen.nack_v1($1, ARRAY[$2], $3, 'g', p_retry_after_ms => 86400000)`, m.PartitionID, m.TransactionID, m.LeaseID)
	configured := make(chan struct{})
	go func() {
		defer close(configured)
		ts.Configure(`{"queue":"q","options":{"ordered":false}}`)
	}()
	ts.WaitForBlockedSession()
	require.NoError(t, failure.Commit(t.Context()))
	<-configured
	require.Equal(t, []int64{1}, offsetsOf(ts.Pop("q", apitest.GroupG)))
}
