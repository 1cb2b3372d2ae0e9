package api

import (
	"bytes"
	"compress/gzip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestInputTimesAndParameters(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.push(`{"items":[{"queue":"q","payload":1}]}`)
	for _, query := range []string{
		"consumerGroup=a&subscriptionFrom=2020-01-01T00:00:00+02:00", "consumerGroup=b&subscriptionFrom=1+hour+ago",
		"consumerGroup=c&subscriptionFrom=earliest", "consumer_group=d&subscription_mode=ALL",
	} {
		require.Len(t, ts.pop("q", query).Messages, 1, query)
	}
	require.Equal(t, 4, ts.count(`SELECT count(*) FROM queen.log_consumers WHERE length(consumer_group) = 1`))
	require.Contains(t, ts.get("/api/v1/pop/queue/q?consumerGroup=e&subscriptonMode=all").failure(t).Text, "did you mean subscriptionMode?")
	require.Equal(t, `unknown parameter "limt"; did you mean limit?`, ts.get("/api/v1/dlq?limt=1").Header.Get("Regent-Warning"))
	require.Equal(t, 200, ts.get("/api/v1/messages?from=2020-01-01T00:00:00+02:00&status=Dead-Letter").Status)
	require.Equal(t, 200, ts.post("/api/v1/partitions/changed", `{"entries":[{"queue":"q","since":"2020-01-01"}]}`).Status)

	require.Equal(t, 200, ts.post("/api/v1/consumer-groups/a/queues/q/seek", `{"to_end":true}`).Status)
	require.Empty(t, ts.pop("q", "consumerGroup=a").Messages)
	require.Equal(t, 200, ts.post("/api/v1/consumer-groups/a/queues/q/seek", `{"timestamp":"2h ago"}`).Status)
	require.Len(t, ts.pop("q", "consumerGroup=a").Messages, 1)

	for _, path := range []string{"/dlq?queue=q&consumerGroup=", "/dlq?queue=q&group=a", "/consumer-groups/a?deleteMetadata=", "/resources/queues/q?dryRun=true"} {
		require.Equal(t, 400, ts.send("DELETE", "/api/v1"+path, "").Status, path)
	}
}

func TestInputMemberSpellings(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	require.Equal(t, "queued", ts.push(`{"items":[{"queue":"q","transaction_id":"a","payload":{"transaction_id":1}}]}`)[0].Status)
	require.Equal(t, "duplicate", ts.push(`{"Items":[{"queue":"q","transaction_id":"a","transactionId":"a","payload":1}]}`)[0].Status)
	require.Equal(t, 400, ts.post("/api/v1/push", `{"items":[{"queue":"q","transaction_id":"a","transactionId":"b","payload":1}]}`).Status)
	typo := ts.post("/api/v1/push", `{"items":[{"queue":"other","transactonId":"a","payload":1}]}`)
	require.Equal(t, `unknown member "transactonId"; did you mean transactionId?`, typo.Header.Get("Regent-Warning"))
	got := ts.pop("q", "")
	require.Equal(t, 200, ts.post("/api/v1/ack", `{"transaction_id":"a","partition_id":"`+got.PartitionID+`","status":"COMPLETED"}`).Status)
	require.Equal(t, 0, ts.count(`SELECT committed FROM queen.log_consumers`))
}

func TestInputTruncatedErrorTextIsRepaired(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	for route, body := range map[string]string{"ack": `{ACK}`, "ack/batch": `{"acknowledgments":[{ACK}]}`, "transaction": `{"operations":[{"type":"ack",ACK}]}`} {
		ts.push(`{"items":[{"queue":"q","transactionId":"` + route + `","payload":1}]}`)
		ack := `"error":"cut \ud83d","transactionId":"` + route + `","partitionId":"` + ts.pop("q", "").PartitionID + `","status":"dlq"`
		require.Equal(t, 200, ts.post("/api/v1/"+route, strings.Replace(body, "ACK", ack, 1)).Status, route)
	}
	require.Equal(t, 3, ts.count("SELECT count(*) FROM queen.log_dlq WHERE error = 'cut \ufffd'"))
	payload := `{"operations":[{"type":"push","items":[{"queue":"q","payload":{"error":"\ud83d"}}]}]}`
	require.Equal(t, 400, ts.post("/api/v1/transaction", payload).Status, "a payload is never altered")
}

func TestInputConfigureWarnings(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	configure := func(body string) (got ConfigureResponse) {
		ts.post("/api/v1/configure", body).into(t, &got)
		return got
	}
	require.True(t, configure(`{"queue":"q","dry_run":true}`).DryRun)
	require.Equal(t, 400, ts.post("/api/v1/configure", `{"queue":"q","dryRn":true}`).Status)
	require.Equal(t, 400, ts.post("/api/v1/configure", `{"queue":"q","options":{"dryRun":true}}`).Status)
	require.Zero(t, ts.count(`SELECT count(*) FROM queen.queues`))
	require.Equal(t, []string{
		"leaseTime -5 acts as 60", "retryDelay is stored but not enforced; use retryBackoffMs", "retryLimit -1 acts as 0",
		`unknown option "encryptionEnable"; did you mean encryptionEnabled?`,
	}, configure(`{"queue":"q","options":{"namespace":"n","leaseTime":-5,"retryLimit":-1,"retryDelay":5,"encryptionEnable":true}}`).Warnings)
	got := configure(`{"queue":"q","leaseTime":7,"retryLimit":1,"options":{"retryLimit":2}}`)
	require.EqualValues(t, 7, got.Options.LeaseTime)
	require.EqualValues(t, 2, got.Options.RetryLimit)
	require.Empty(t, got.Warnings)
	require.Equal(t, "n", configure(`{"queue":"q","namespace":""}`).Namespace)
}

func TestInputBodyEncodings(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t, func(cfg *Config) { cfg.MaxBodyBytes = 10_000 })
	const body = "\ufeff" + `{"items":[{"queue":"q","payload":1}]}`
	compress := func(text string) string {
		var out bytes.Buffer
		w := gzip.NewWriter(&out)
		_, _ = w.Write([]byte(text))
		require.NoError(t, w.Close())
		return out.String()
	}
	ts.push(body)
	whole := compress(body)
	for sent, status := range map[string]int{whole: 201, compress(body + strings.Repeat(" ", 20_000)): 413, body: 400, whole[:len(whole)-4]: 400} {
		require.Equal(t, status, ts.by("Content-Encoding", "gzip").post("/api/v1/push", sent).Status)
	}
	require.Len(t, ts.pop("q", "").Messages, 2)
}

func TestInputEveryNameIsAddressable(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	for name, segment := range map[string]string{"": "", "/": "%2F", "..": "%2E%2E"} {
		ts.push(`{"items":[{"queue":"` + name + `","partition":"` + name + `","payload":1}]}`)
		for _, call := range [][2]string{{"GET", "/pop/queue/N/partition/N"}, {"GET", "/resources/queues/N/depth"}, {"DELETE", "/resources/queues/N"}} {
			require.Equal(t, 200, ts.send(call[0], "/api/v1"+strings.ReplaceAll(call[1], "N", segment), "").Status, "%q %s", name, call)
		}
	}
	require.Zero(t, ts.count(`SELECT count(*) FROM queen.queues WHERE deleted_at IS NULL`))
}
