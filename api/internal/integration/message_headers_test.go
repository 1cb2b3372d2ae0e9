package integration

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// A header name that resembles a member of the request must not be respelled.
const someHeaders = `{"traceparent":"00-ab-01","transaction_id":"é \"<x>\"\n"}`

var someHeadersParsed = wire.Headers{"traceparent": "00-ab-01", "transaction_id": "é \"<x>\"\n"}

func TestHeadersAreReturnedByEveryRead(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"q","namespace":"n","options":{"cleanupPolicy":"compact"}}`)
	r := ts.Post("/api/v1/push", `{"items":[{"queue":"q","payload":1,"headers":null},{"queue":"q","payload":2,"headers":{}},
		{"queue":"q","payload":3,"transactionId":"t","key":"k","headers":`+someHeaders+`}]}`)
	require.Equal(t, http.StatusCreated, r.Status)
	require.Empty(t, r.Header.Values("Regent-Warning"))

	for _, path := range []string{"queue/q?consumerGroup=a", "queue/q/partition/Default?consumerGroup=b"} {
		r := ts.Get("/api/v1/pop/" + path + "&subscriptionMode=all&batch=9")
		var got wire.PopResponse
		r.Decode(t, &got)
		require.Equal(t, &someHeadersParsed, got.Messages[2].Headers, path)
		require.Equal(t, 1, strings.Count(string(r.Body), `"headers"`), "only a message that has some")
	}
	got := ts.Pop("q", "consumerGroup=g&subscriptionMode=all&batch=9")
	got.Messages = got.Messages[2:]
	ts.AckAll(got, "dlq")
	id, partition := ts.DeadLetters("").Messages[0].ID, got.PartitionID
	for _, path := range []string{
		"pop?namespace=n&consumerGroup=c&subscriptionMode=all&batch=9", "messages?queue=q", "messages/" + partition + "/t",
		"messages/latest?queue=q&key=k", "messages/search?queue=q", "partitions/" + partition + "/messages/2", "dlq", "dlq/search", "dlq/" + id,
	} {
		r := ts.Get("/api/v1/" + path)
		require.Equal(t, 1, strings.Count(string(r.Body), `"headers"`), "%s: %s", path, r.Body)
		require.Contains(t, string(r.Body), `"00-ab-01"`, path)
	}
	var fetched wire.FetchResponse
	ts.Post("/api/v1/fetch", `{"entries":[{"queue":"q","offset":1}]}`).Decode(t, &fetched)
	require.Nil(t, fetched.Entries[0].Records[0].Headers)
	require.Equal(t, &someHeadersParsed, fetched.Entries[0].Records[1].Headers)
}

// headerWrites returns a request for each way to write a message to queue out, by the field that holds its headers.
func headerWrites(s apitest.Stream, headers string) map[string][2]string {
	item := `{"queue":"out","payload":1,"headers":` + headers + `}`
	timer := func(key string) string {
		return `[{"op":"schedule","queue":"out","timerKey":"` + key + `","delayMs":0,"payload":"MQ==","headers":` + headers + `}]`
	}
	return map[string][2]string{
		"items[1].headers":               {"/api/v1/push", `{"items":[{"queue":"plain","payload":0},` + item + `]}`},
		"operations[0].items[0].headers": {"/api/v1/transaction", `{"operations":[{"type":"push","items":[` + item + `]}]}`},
		"timers[0].headers":              {"/api/v1/transaction", `{"operations":[],"timers":` + timer("a") + `}`},
		"operations[0].headers":          {"/api/v1/timers", timer("b")},
		"push_items[0].headers": {"/streams/v1/cycle",
			`{"query_id":"` + s.QueryID + `","partition_id":"` + s.PartitionID + `","push_items":[` + item + `]}`},
	}
}

func TestHeadersAreStoredByEveryWrite(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t)
	var largest []string
	for i := range 128 {
		largest = append(largest, fmt.Sprintf(`"%03d":%q`, i, strings.Repeat("x", 125)))
	}
	for headers, size := range map[string]int{someHeaders: 2, "{" + strings.Join(largest, ",") + "}": 128} {
		writes := headerWrites(s, headers)
		for field, request := range writes {
			r := s.Post(request[0], request[1])
			require.Less(t, r.Status, 300, "%s: %s", field, r.Body)
		}
		var timer wire.TimerLookup
		s.Get("/api/v1/timers/out/b").Decode(t, &timer)
		require.Len(t, *timer.Headers, size)
		s.FireTimers()
		got := s.Pop("out", "batch=9&autoAck=true")
		require.Len(t, got.Messages, len(writes))
		for _, m := range got.Messages {
			require.Equal(t, timer.Headers, m.Headers)
		}
	}
}

func TestInvalidHeadersAreRejectedByEveryWrite(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t)
	var many []string
	for i := range 129 {
		many = append(many, fmt.Sprintf(`"%d":""`, i))
	}
	for _, headers := range []string{
		`[]`, `"a"`, `{"a":1}`, `{"a":null}`, `{"a":["b"]}`, `{"":"a"}`, `{"a\n":"b"}`, `{"a":"\u0000"}`,
		`{"a":"` + strings.Repeat("é", 8192) + `"}`, "{" + strings.Join(many, ",") + "}",
	} {
		for field, request := range headerWrites(s, headers) {
			r := s.Post(request[0], request[1])
			require.Equal(t, http.StatusBadRequest, r.Status, "%s %.30s: %s", field, headers, r.Body)
			require.Contains(t, string(r.Body), field, "%.30s", headers)
		}
	}
	for field, request := range headerWrites(s, `{"a":"1","a":"2"}`) {
		require.Equal(t, http.StatusBadRequest, s.Post(request[0], request[1]).Status, field)
	}
	require.Zero(t, s.QueryInt(`SELECT count(*) FROM queen.queues WHERE name <> 'in'`)+s.QueryInt(`SELECT count(*) FROM queen.log_timers`))
}

func TestHeadersSurviveTheSpoolAndAreNotEncrypted(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir(), apitest.WithKeys(apitest.KeyA, ""))
	ts.SetEncryption("q", true)
	link.SetDown(true)
	require.Equal(t, "buffered", ts.Push(`{"items":[{"queue":"q","payload":1},{"queue":"q","payload":2,"headers":` + someHeaders + `}]}`)[1].Status)
	link.SetDown(false)
	ts = ts.Restart(apitest.WithKeys(apitest.KeyA, ""))
	ts.ReplaySpool()

	got := ts.Pop("q", "batch=9")
	require.Equal(t, []string{"1", "2"}, apitest.Payloads(got))
	require.Nil(t, got.Messages[0].Headers)
	require.Equal(t, &someHeadersParsed, got.Messages[1].Headers)
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.read_v2('q') m WHERE m.headers = $1 AND m.payload::jsonb ? 'authTag'`, someHeaders))
}
