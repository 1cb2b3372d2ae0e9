package api

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/wire"
)

// fill pushes the given number of messages to each of the partitions p0, p1, ...
func (ts *testServer) fill(queue string, partitions, messages int) {
	ts.t.Helper()
	ts.sql(`SELECT queen.push_many_v1($1, array_agg(to_json(m) ORDER BY p, m), array_agg('p' || p ORDER BY p, m))
		FROM generate_series(0, $2::int - 1) p, generate_series(0, $3::int - 1) m`, queue, partitions, messages)
}

// ackWith acknowledges each message with the given further members, as group g.
func (ts *testServer) ackWith(members string, messages ...PoppedMessage) (results []AckResult) {
	ts.t.Helper()
	var acks []string
	for _, m := range messages {
		acks = append(acks, fmt.Sprintf(`{"partitionId":%q,"leaseId":%q,"transactionId":%q,"offset":%d%s}`, m.PartitionID, m.LeaseID, m.TransactionID, m.Offset, members))
	}
	r := ts.post("/api/v1/ack/batch", `{"consumerGroup":"g","acknowledgments":[`+strings.Join(acks, ",")+`]}`)
	require.Equal(ts.t, http.StatusOK, r.Status, "%s", r.Body)
	r.into(ts.t, &results)
	return results
}

func (ts *testServer) extend(seconds int, messages ...PoppedMessage) []wire.LeaseExtension {
	ts.t.Helper()
	request := wire.ExtendLeasesRequest{Seconds: int32(seconds)}
	for _, m := range messages {
		request.LeaseIDs = append(request.LeaseIDs, m.LeaseID)
	}
	body, err := json.Marshal(request)
	require.NoError(ts.t, err)
	r := ts.post("/api/v1/leases/extend", string(body))
	require.Equal(ts.t, http.StatusOK, r.Status, "%s", r.Body)
	var response wire.ExtendLeasesResponse
	r.into(ts.t, &response)
	return response.Results
}

func (ts *testServer) expireLeases() {
	ts.sql(`UPDATE queen.log_consumers SET lease_expires_at = clock_timestamp() WHERE worker_id IS NOT NULL`)
}

const groupG = "consumerGroup=g&subscriptionMode=all&"

func TestSeparateLeasesEndIndependently(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.fill("q", 5, 3)
	got := ts.pop("q", groupG+"leases=4&batch=2&partitions=1")
	require.True(t, got.SeparateLeases)
	require.Equal(t, 4, got.PartitionsClaimed)
	require.Len(t, got.Messages, 8, "the batch applies to each partition")
	m := got.Messages
	require.True(t, m[0].LeaseID == m[1].LeaseID && m[1].LeaseID != m[2].LeaseID)

	whole, partial := ts.ackWith("", m[1], m[2])[0], ts.ackWith("", m[2])[0]
	require.True(t, whole.Success && whole.LeaseReleased)
	require.True(t, partial.Success && partial.Noop && !partial.LeaseReleased, "a repeated partial completion")
	require.True(t, ts.ackWith("", m[1])[0].Noop, "a repeated completion")
	require.True(t, ts.ackWith(`,"status":"failed"`, m[4])[0].LeaseReleased)
	require.EqualValues(t, 3, ts.counters.Get(metrics.AckSuccess), "messages are counted, not acknowledgments")

	var extended []bool
	for _, result := range ts.extend(600, m[0], m[2], m[4], m[6]) {
		extended = append(extended, result.Success)
	}
	require.Equal(t, []bool{false, true, false, true}, extended)
	require.Equal(t, 2, ts.count(`SELECT count(*) FROM queen.log_consumers WHERE lease_expires_at > now() + '590 s'`))

	var next []string
	for _, m := range ts.pop("q", groupG+"leases=9&batch=1").Messages {
		next = append(next, fmt.Sprint(m.Offset, " ", m.DeliveryAttempt))
	}
	require.ElementsMatch(t, []string{"2 1", "0 2", "0 1"}, next, "the completed, the failed and the fifth partition")
}

func TestAckByOffsetStaysWithinItsLease(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.fill("q", 1, 3)
	m := ts.pop("q", groupG+"leases=1&batch=2").Messages[1]
	beyond, foreign := m, m
	beyond.Offset, foreign.LeaseID = 2, "another"
	require.Equal(t, "position beyond leased batch", *ts.ackWith("", beyond)[0].Error)
	require.Equal(t, "invalid or expired lease", *ts.ackWith("", foreign)[0].Error)
	ts.expireLeases()
	require.Equal(t, "invalid or expired lease", *ts.ackWith("", m)[0].Error)
	require.Equal(t, -1, ts.count(`SELECT committed FROM queen.log_consumers`))
}

func TestUnstartedMessagesKeepTheirAttempt(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.fill("q", 1, 2)
	for attempt := 1; attempt <= 2; attempt++ {
		for range 3 {
			m := ts.pop("q", groupG+"leases=1").Messages[0]
			require.Equal(t, attempt, m.DeliveryAttempt)
			require.True(t, ts.ackWith(`,"status":"retry","unstarted":true`, m)[0].LeaseReleased)
		}
		ts.ackWith(`,"status":"failed"`, ts.pop("q", groupG+"leases=1").Messages[0])
	}
}

// A worker that holds three leases keeps crashing on the message of the first.
func TestCrashesDoNotDeadLetterMessagesLeasedAhead(t *testing.T) {
	t.Parallel()
	for maxDeliveries, crashes := range map[int]int{1: 2, 2: 2, 4: 4} {
		ts := newTestServer(t)
		ts.configure(fmt.Sprintf(`{"queue":"q","options":{"maxDeliveries":%d}}`, maxDeliveries))
		ts.fill("q", 3, 1)
		for range crashes {
			got := ts.pop("q", groupG+"leases=3&leaseAhead=true")
			require.Len(t, got.Messages, 3)
			for _, m := range got.Messages {
				if m.Partition == "p0" && m.DeliveryAttempt > 1 {
					require.True(t, ts.extend(60, m)[0].Success)
				}
			}
			ts.expireLeases()
		}
		require.Len(t, ts.pop("q", groupG+"leases=3&leaseAhead=true").Messages, 2)
		require.Equal(t, 1, ts.count(`SELECT count(*) FROM queen.log_dlq`))
		require.Equal(t, 1, ts.count(`SELECT count(*) FROM queen.log_dlq d JOIN queen.log_partitions p ON p.id = d.partition_id WHERE p.name = 'p0'`))
	}
}

func TestLockedCursorDelaysNoOtherLease(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.fill("q", 3, 1)
	m := ts.pop("q", groupG+"leases=3").Messages
	tx, err := ts.db.Pool.Begin(t.Context())
	require.NoError(t, err)
	defer tx.Rollback(t.Context())
	_, err = tx.Exec(t.Context(), `SELECT FROM queen.log_consumers WHERE worker_id = $1 FOR UPDATE`, m[0].LeaseID)
	require.NoError(t, err)

	results := ts.extend(600, m...)
	require.True(t, results[0].Locked && !results[0].Success && results[1].Success && results[2].Success)
	acked := make(chan []AckResult)
	go func() { acked <- ts.ackWith("", m...) }()
	ts.eventually(`SELECT count(*) = 2 FROM queen.log_consumers WHERE committed = 0`)
	require.NoError(t, tx.Rollback(t.Context()))
	for _, result := range <-acked {
		require.True(t, result.Success && result.LeaseReleased && !result.Noop)
	}
}

func TestAutopilotWidensAPop(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.fill("q", 100, 1)
	got := ts.pop("q", groupG+"autopilot=true")
	require.Equal(t, 64, got.PartitionsClaimed)
	require.Equal(t, &wire.PopAutopilot{Partitions: 64, Batch: 200}, got.Autopilot)
	require.Equal(t, got.LeaseID, got.Messages[63].LeaseID)
	require.Len(t, ts.pop("q", groupG+"autopilot=true&batch=5").Messages, 5)
	for _, query := range []string{groupG + "autopilot=true&partitions=1", "autopilot=true"} {
		got = ts.pop("q", query)
		require.Equal(t, 1, got.PartitionsClaimed, query)
		require.Nil(t, got.Autopilot, query)
	}
}

func TestInvalidLeaseRequestsNameTheField(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	for _, c := range [][3]string{
		{"leases", "/pop/queue/q?leases=0"},
		{"leases", "/pop/queue/q?leases=2&autoAck=true"},
		{"leases", "/pop/queue/q/partition/p?leases=2"},
		{"leaseAhead", "/pop/queue/q?leaseAhead=true"},
		{"offset", "/ack", `{"offset":-1}`},
		{"offset", "/ack", `{"offset":"1"}`},
		{"unstarted", "/ack", `{"unstarted":1}`},
		{"seconds", "/leases/extend", `{"leaseIds":[],"seconds":0}`},
		{"leaseIds", "/leases/extend", `{"seconds":1}`},
		{"leaseIds[0]", "/leases/extend", `{"leaseIds":["\u0000"],"seconds":1}`},
	} {
		method := http.MethodGet
		if c[2] != "" {
			method = http.MethodPost
		}
		r := ts.send(method, "/api/v1"+c[1], c[2])
		require.Equal(t, http.StatusBadRequest, r.Status, c)
		require.Contains(t, r.failure(t).Text, c[0], c)
	}
}
