package httpapi_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

func TestTimesAndParametersAreAcceptedInSeveralForms(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Push(`{"items":[{"queue":"q","payload":1}]}`)
	for _, query := range []string{
		"consumerGroup=a&subscriptionFrom=2020-01-01T00:00:00+02:00", "consumerGroup=b&subscriptionFrom=1+hour+ago",
		"consumerGroup=c&subscriptionFrom=earliest", "consumer_group=d&subscription_mode=ALL",
	} {
		require.Len(t, ts.Pop("q", query).Messages, 1, query)
	}
	require.Equal(t, 4, ts.QueryInt(`SELECT count(*) FROM queen.log_consumers WHERE length(consumer_group) = 1`))
	require.Contains(t, ts.Get("/api/v1/pop/queue/q?consumerGroup=e&subscriptonMode=all").Failure(t).Text, "did you mean subscriptionMode?")
	require.Equal(t, `unknown parameter "limt"; did you mean limit?`, ts.Get("/api/v1/dlq?limt=1").Header.Get("Regent-Warning"))
	for _, path := range []string{"/pop/queue/q?consumerGroup=a&consumerGroup=b", "/messages?queue=other&queue=q"} {
		require.Equal(t, 400, ts.Get("/api/v1"+path).Status, path)
	}
	require.Equal(t, 200, ts.Get("/api/v1/messages?from=2020-01-01T00:00:00+02:00&status=Dead-Letter").Status)
	require.Equal(t, 200, ts.Post("/api/v1/partitions/changed", `{"entries":[{"queue":"q","since":"2020-01-01"}]}`).Status)

	require.Equal(t, 200, ts.Post("/api/v1/consumer-groups/a/queues/q/seek", `{"to_end":true}`).Status)
	require.Empty(t, ts.Pop("q", "consumerGroup=a").Messages)
	require.Equal(t, 200, ts.Post("/api/v1/consumer-groups/a/queues/q/seek", `{"timestamp":"2h ago"}`).Status)
	require.Len(t, ts.Pop("q", "consumerGroup=a").Messages, 1)

	for _, path := range []string{"/dlq?queue=q&consumerGroup=", "/dlq?queue=q&group=a", "/consumer-groups/a?deleteMetadata=", "/resources/queues/q?dryRun=true"} {
		require.Equal(t, 400, ts.Send("DELETE", "/api/v1"+path, "").Status, path)
	}
}

func TestMembersAreAcceptedInAnySpelling(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Equal(t, "queued", ts.Push(`{"items":[{"queue":"q","transaction_id":"a","payload":{"transaction_id":1}}]}`)[0].Status)
	require.Equal(t, "duplicate", ts.Push(`{"Items":[{"queue":"q","transaction_id":"a","transactionId":"a","payload":1}]}`)[0].Status)
	require.Equal(t, 400, ts.Post("/api/v1/push", `{"items":[{"queue":"q","transaction_id":"a","transactionId":"b","payload":1}]}`).Status)
	typo := ts.Post("/api/v1/push", `{"items":[{"queue":"other","transactonId":"a","payload":1}]}`)
	require.Equal(t, `unknown member "transactonId"; did you mean transactionId?`, typo.Header.Get("Regent-Warning"))
	got := ts.Pop("q", "")
	require.Equal(t, 200, ts.Post("/api/v1/ack", `{"transaction_id":"a","partition_id":"`+got.PartitionID+`","status":"COMPLETED"}`).Status)
	require.Equal(t, 0, ts.QueryInt(`SELECT committed FROM queen.log_consumers`))
}

func TestTruncatedAckErrorTextIsRepaired(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for route, body := range map[string]string{"ack": `{ACK}`, "ack/batch": `{"acknowledgments":[{ACK}]}`, "transaction": `{"operations":[{"type":"ack",ACK}]}`} {
		ts.Push(`{"items":[{"queue":"q","transactionId":"` + route + `","payload":1}]}`)
		ack := `"error":"cut \ud83d","transactionId":"` + route + `","partitionId":"` + ts.Pop("q", "").PartitionID + `","status":"dlq"`
		require.Equal(t, 200, ts.Post("/api/v1/"+route, strings.Replace(body, "ACK", ack, 1)).Status, route)
	}
	require.Equal(t, 3, ts.QueryInt("SELECT count(*) FROM queen.log_dlq WHERE error = 'cut \ufffd'"))
	payload := `{"operations":[{"type":"push","items":[{"queue":"q","payload":{"error":"\ud83d"}}]}]}`
	require.Equal(t, 400, ts.Post("/api/v1/transaction", payload).Status, "a payload is never altered")
}

func TestEveryNameIsAddressableInAPath(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for name, segment := range map[string]string{"": "", "/": "%2F", "..": "%2E%2E"} {
		ts.Push(`{"items":[{"queue":"` + name + `","partition":"` + name + `","payload":1}]}`)
		for _, call := range [][2]string{{"GET", "/pop/queue/N/partition/N"}, {"GET", "/resources/queues/N/depth"}, {"DELETE", "/resources/queues/N"}} {
			require.Equal(t, 200, ts.Send(call[0], "/api/v1"+strings.ReplaceAll(call[1], "N", segment), "").Status, "%q %s", name, call)
		}
	}
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues WHERE deleted_at IS NULL`))
}

func TestLookalikesOfKnownMembersAreRefused(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Push(`{"items":[{"queue":"q","transactionId":"a","payload":1}]}`)
	ack := `"transactionId":"a","partitionId":"` + ts.Pop("q", "").PartitionID + `","status":"completed"`
	for _, c := range [][3]string{
		{"configure", `{"queue":"new","options":{"encryption_enabled":true}}`, "encryptionEnabled"},
		{"configure", `{"queue":"new","EncryptionEnabled":true}`, "encryptionEnabled"},
		{"configure", `{"queue":"new","options":{"retention.seconds":5}}`, "retentionSeconds"},
		{"push", `{"items":[{"queue":"new","transaction.id":"a","payload":1}]}`, "transactionId"},
		{"transaction", `{"operations":[{"type":"push","items":[{"queue":"new","payload":1}]}],"requiredLease":["x"]}`, "requiredLeases"},
		{"ack", `{` + ack + `,"lease":"x"}`, "leaseId"},
		{"ack/batch", `{"consumer.group":"g","acknowledgments":[{` + ack + `}]}`, "consumerGroup"},
		{"timers", `{"operations":[{"op":"schedule","queue":"new","timerKey":"k","txn":"t","payload":"MQ==","delayMs":1,"payload zstd":true}]}`, "payloadZstd"},
		{"resources/kv/list", `{"namespace":"n","keys only":true}`, "keysOnly"},
	} {
		r := ts.Post("/api/v1/"+c[0], c[1])
		assert.Equal(t, 400, r.Status, c[1])
		assert.Contains(t, string(r.Body), c[2])
	}
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.queues`))
	require.Equal(t, -1, ts.QueryInt(`SELECT committed FROM queen.log_consumers`))
}

// Every request that carries messages has the same rules for its member names.
func TestRepeatedAndMisplacedMembers(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t)
	cycle := `{"query_id":"` + s.QueryID + `","partition_id":"` + s.PartitionID + `",`
	for _, c := range []struct {
		method, path, body string
		status             int
		warning            string
	}{
		{"POST", "/api/v1/transaction", `{"operations":[{"type":"push","queue":"q","partition-":"p","partition":"p"}]}`, 200, ""},
		{"POST", "/api/v1/transaction", `{"operations":[{"type":"push","queue":"q","partition-":"p","partition":"r"}]}`, 400, ""},
		{"POST", "/api/v1/fetch", `{"entries":[{"queue":"q","partition":3,"Partition":3,"offset":0}]}`, 200, ""},
		{"PUT", "/api/v1/schedules/q/n", `{"cron":"@daily","payload":1,"catch_up":"all","catchUp":"all"}`, 200, ""},
		{"POST", "/streams/v1/cycle", cycle + `"consumer_group":"g","consumerGroup":"g"}`, 200, ""},
		{"POST", "/streams/v1/cycle", cycle + `"consumer_group":"g","consumerGroup":"h"}`, 400, ""},
		{"POST", "/streams/v1/cycle", cycle + `"state_ops":[{"type":"delete","key ":"k","headers":1}]}`, 200, ""},
		{"POST", "/streams/v1/cycle", cycle + `"push_items":[null,{"queue":null},{"queue":"q","consumerGroup":"g"}]}`, 200, ""},
		{"POST", "/streams/v1/cycle", cycle + `"lease_id":"l"}`, 400, ""},
		{"POST", "/api/v1/ack", `{"trace_id":1,"leaseId":"l","leaseId":"l"}`, 400, ""},
		{"POST", "/api/v1/ack", `{"consumer_group":"","consumerGroup":null}`, 200, ""},
		{"POST", "/api/v1/transaction", `{"operations":[{"type":"push","TYPE":"push","queue":"q"}]}`, 200, ""},
		{"POST", "/api/v1/transaction", `{"operations":[{"type":"push","TYPE":"ack","queue":"q"}]}`, 400, ""},
		{"POST", "/api/v1/ack", `{"type":"ack"}`, 200, `member "type" has no effect here`},
		{"POST", "/api/v1/ack/batch", `{"acknowledgments":[{"consumer_group":"g"}]}`, 200, `member "consumerGroup" has no effect here`},
		{"POST", "/api/v1/push", `{"items":[{"queue":"q","payload":1,"x":1,"x":2}]}`, 201, `unknown member "x"`},
		{"POST", "/api/v1/lease/l/extend", `{"seconds":9,"seconds":null}`, 200, ""},
		{"POST", "/api/v1/lease/l/extend", `{"lease_id":"l"}`, 200, `unknown member "lease_id"`},
		{"POST", "/api/v1/ack/outputs", `{"acknowledgments":[{"output":1},{"outputError":"e"}]}`, 200, ""},
		{"POST", "/api/v1/ack/outputs", `{"acknowledgments":[{"output_error":1}]}`, 400, ""},
		{"POST", "/api/v1/ack/outputs", `{"acknowledgments":[{"output":1,"Output":1}]}`, 400, ""},
	} {
		r := s.Send(c.method, c.path, c.body)
		assert.Equal(t, []any{c.status, c.warning}, []any{r.Status, r.Header.Get("Regent-Warning")}, "%s: %s", c.body, r.Body)
	}
}

func TestUnknownMembersDoNotHideAMisspelledCondition(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t)
	var distinct strings.Builder
	for i := range 100 {
		fmt.Fprintf(&distinct, `,"extra%d":0`, i)
	}
	cycle := `{"query_id":"` + s.QueryID + `","partition_id":"` + s.PartitionID + `"`
	for _, c := range []struct{ path, body, invalid string }{
		{"/api/v1/transaction", `{"requiredLease":["l"],"operations":[{"type":"push","queue":"q"` + distinct.String() + `}]}`, "requiredLease"},
		{"/api/v1/transaction", `{"operations":[{"type":"push","queue":"q","leseId":"l"}]` + distinct.String() + `}`, "leseId"},
		{"/streams/v1/cycle", cycle + strings.Repeat(`,"extra":0`, 100) + `,"lease_id":"l"}`, "lease_id"},
	} {
		if r := s.Post(c.path, c.body); assert.Equal(t, 400, r.Status, c.invalid) {
			assert.Equal(t, c.invalid, r.Failure(t).Invalid)
		}
	}
}

func TestCycleWarnsOnceOfEachUnknownMember(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t)
	for _, members := range []string{`"x":1,"y":1,"x":1`, `"consumer group":"g","x":1,"y":1`} {
		r := s.Call("cycle", members)
		assert.Equal(t, 200, r.Status, "%s: %s", members, r.Body)
		assert.Equal(t, []string{`unknown member "x"`, `unknown member "y"`}, r.Header.Values("Regent-Warning"), members)
	}
}

func TestConfigureRefusesSpellingsThatDisagree(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for body, member := range map[string]string{
		`{"queue-":1,"QUEUE":"q"}`:                      "queue",
		`{"Queue":"q","QUEUE":"r"}`:                     "queue",
		`{"queue":"q","Mode":"merge","MODE":"replace"}`: "mode",
		`{"queue":"q","dry_run":true,"DryRun":false}`:   "dryRun",
	} {
		if r := ts.Post("/api/v1/configure", body); assert.Equal(t, 400, r.Status, body) {
			assert.Equal(t, member+" is given twice", r.Failure(t).Text, body)
		}
	}
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues`))
	require.Empty(t, ts.Configure(`{"Queue":"q","QUEUE":"q"}`).Warnings)
}
