package integration

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/wire"
)

func TestPopResponseFormat(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	first := ts.Push(`{"items":[{"queue":"q","partition":"a \"b\"","payload":{"z":1, "a":1.50},"transactionId":"t/1"}]}`)[0]

	r := ts.Get("/api/v1/pop/queue/q?consumerGroup=g%2F1&subscriptionMode=all&leaseSeconds=30")

	require.Equal(t, http.StatusOK, r.Status)
	var got wire.PopResponse
	r.Decode(t, &got)
	m := got.Messages[0]
	require.Equal(t, fmt.Sprintf(`{"success":true,"queue":"q","partition":"a \"b\"","partitionId":"%[1]s","leaseId":"%[2]s","consumerGroup":"g/1","messages":[`+
		`{"id":"%[3]s","transactionId":"t/1","traceId":null,"data":{"z":1, "a":1.50},"producerSub":null,"createdAt":"%[4]s","partitionId":"%[1]s",`+
		`"partition":"a \"b\"","leaseId":"%[2]s","consumerGroup":"g/1","deliveryAttempt":1,"offset":0}],"partitionsClaimed":1}`,
		got.PartitionID, got.LeaseID, first.MessageID, m.CreatedAt.Format("2006-01-02T15:04:05.000000Z")), string(r.Body))
	require.Len(t, got.LeaseID, 36)
	require.Equal(t, "application/json", r.Header.Get("Content-Type"))
}

func TestEmptyPopIs204WithoutABody(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	conn, err := net.Dial("tcp", strings.TrimPrefix(ts.Web.URL, "http://"))
	require.NoError(t, err)
	defer conn.Close()
	for range 2 { // and the connection stays usable
		_, err = fmt.Fprintf(conn, "GET /api/v1/pop/queue/none HTTP/1.1\r\nHost: x\r\n\r\n")
		require.NoError(t, err)
	}
	require.NoError(t, conn.SetReadDeadline(time.Now().Add(time.Minute)))
	reader := bufio.NewReader(conn)
	for range 2 {
		status, err := reader.ReadString('\n')
		require.NoError(t, err)
		require.Equal(t, "HTTP/1.1 204 No Content\r\n", status)
		for {
			line, err := reader.ReadString('\n')
			require.NoError(t, err)
			if line == "\r\n" {
				break
			}
			name, _, _ := strings.Cut(strings.ToLower(line), ":")
			require.Contains(t, []string{"date", "cache-control", "content-security-policy", "referrer-policy", "regent-release", "x-content-type-options", "x-frame-options"}, name,
				"no header that announces a body")
		}
	}
}

func TestPopCreatesAnUnknownQueue(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Equal(t, http.StatusNoContent, ts.Get("/api/v1/pop/queue/ns.task.x").Status)
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.queues WHERE name = 'ns.task.x'`))
	require.Equal(t, http.StatusNoContent, ts.Get("/api/v1/pop/queue/other/partition/p").Status)
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues WHERE name = 'other'`))
}

func TestInvalidPopParametersAre400(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for query, text := range map[string]string{
		"batch=x": "batch must be an integer", "batch=": "batch must be an integer", "batch=1.5": "batch must be an integer",
		"batch=99999999999999999999": "batch must be an integer", "wait=1": "wait must be true or false", "wait=True": "wait must be true or false",
		"wait=": "wait must be true or false", "autoAck=yes": "autoAck must be true or false", "timeout=-1": "timeout must not be negative",
		"partitions=many": "partitions must be an integer", "leaseSeconds=1h": "leaseSeconds must be an integer", "conflation=true": "conflation needs a consumerGroup, and no autoAck",
		"batch=1&batch=2": "batch is given twice", "%zz=1": "%zz has a broken escape in its name", "consumerGroup=%zz": "consumerGroup has a broken escape; write", "x=a;b": "x holds a bare semicolon", "autopilot=on": "autopilot must be true or false",
		"consumerGroup=a%00b": "consumerGroup holds a control character", "consumerGroup=%FF": "consumerGroup is not valid UTF-8",
		"consumerGroup=" + strings.Repeat("g", 256): "consumerGroup is longer than 255 characters", "subscriptionFrom=%00": "subscriptionFrom holds a control character",
	} {
		for _, path := range []string{"/api/v1/pop/queue/q", "/api/v1/pop/queue/q/partition/p"} {
			r := ts.Get(path + "?" + query)
			require.Equal(t, http.StatusBadRequest, r.Status, query)
			require.Contains(t, r.Failure(t).Text, text, query)
		}
	}
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues`), "decided before any SQL")
	for _, query := range []string{
		"batch=0", "batch=-5", "batch=2147483648", "partitions=0", "partitions=-1", "leaseSeconds=0", "leaseSeconds=-9", "timeout=5",
		"unknown=1", "consumerGroup=", "subscriptionMode=", "subscriptionFrom=", "subscriptionFrom=garbage", "autopilot=true", "conflation=false",
		"wait=true&timeout=0", "leaseSeconds=99999999999",
	} {
		require.Equal(t, http.StatusNoContent, ts.Get("/api/v1/pop/queue/q?"+query).Status, query)
	}
}

func TestExtremeNumbersInPopParametersAreClampedOrRejected(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushOne("q", "p", `1`)
	for _, name := range []string{"batch", "partitions", "leaseSeconds", "timeout"} {
		for _, value := range []string{"1e999999", "1e400", "9223372036854775808", "-9223372036854775809", "1.5", "0x10", "+-1"} {
			r := ts.Get("/api/v1/pop/queue/q?" + name + "=" + value)
			require.Equal(t, http.StatusBadRequest, r.Status, "%s=%s", name, value)
			require.Equal(t, []string{"QN400", name}, []string{r.Failure(t).Code, r.Failure(t).Invalid}, value)
		}
		for _, value := range []string{"9223372036854775807", "2147483648"} {
			require.Less(t, ts.Get("/api/v1/pop/queue/q/partition/none?"+name+"="+value).Status, 300, "%s=%s", name, value)
		}
	}
	popped := ts.Get("/api/v1/pop/queue/q?batch=9223372036854775807&partitions=-9223372036854775808&leaseSeconds=9223372036854775807")
	require.Equal(t, http.StatusOK, popped.Status)
	var got wire.PopResponse
	popped.Decode(t, &got)
	for _, seconds := range []string{"1e999999", "1e400", "9223372036854775808", "9223372036854775807", "-9223372036854775808"} {
		r := ts.Post("/api/v1/lease/"+got.LeaseID+"/extend", `{"seconds":`+seconds+`}`)
		require.Equal(t, http.StatusOK, r.Status, seconds)
		require.Contains(t, string(r.Body), `"success":true`, seconds)
	}
}

func TestPopDecodesNamesInPaths(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for encoded, name := range map[string]string{
		"a%2Fb": "a/b", "a%252Fb": "a%2Fb", "%2E": ".", "%2E%2E": "..", "partition": "partition", "queue": "queue", "%3F%23": "?#",
		"%C3%BC%20x": "ü x", "a+b": "a+b", strings.Repeat("n", 255): strings.Repeat("n", 255),
	} {
		body, err := json.Marshal(map[string]any{"items": []any{map[string]any{"queue": name, "partition": name, "payload": name}}})
		require.NoError(t, err)
		ts.Push(string(body))
		r := ts.Get("/api/v1/pop/queue/" + encoded + "/partition/" + encoded)
		require.Equal(t, http.StatusOK, r.Status, name)
		var got wire.PopResponse
		r.Decode(t, &got)
		require.Equal(t, name, got.Queue)
		require.Equal(t, name, got.Partition)
	}
	for target, status := range map[string]int{
		"/api/v1/pop/queue/a%00b": 400, "/api/v1/pop/queue/a%0Ab": 400, "/api/v1/pop/queue/%FF": 400, "/api/v1/pop/queue/" + strings.Repeat("n", 256): 400,
		"/api/v1/pop/queue/q/partition/a%1Fb": 400, "/api/v1/pop/queue/": 204, "/api/v1/pop/queue/q/": 404, "/api/v1/pop/queue//partition/p": 204,
		"/api/v1/pop/queue/./partition/p": 404, "/api/v1/pop/queue/../x": 404, "/api/v1/pop": 400, "/api/v1/pop/queue/q/partition": 404,
	} {
		r := ts.Get(target)
		require.Equal(t, status, r.Status, target)
		require.Empty(t, r.Header.Get("Location"), target)
	}
	r := ts.Send("HEAD", "/api/v1/pop/queue/partition", "")
	require.Equal(t, http.StatusMethodNotAllowed, r.Status, "a HEAD takes nothing")
}

func TestSubscriptionModeSelectsTheStartingPosition(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushOne("q", "Default", `1`)
	for mode, found := range map[string]int{
		"": 0, "subscriptionMode=new": 0, "subscriptionMode=New-Only%20": 0, "subscriptionMode=new_only": 0, "subscriptionMode=newonly": 0,
		"subscriptionMode=all": 1, "subscriptionMode=earliest": 1, "subscriptionMode=": 1, "subscriptionMode=all&subscriptionFrom=now": 0,
		"subscriptionFrom=2001-01-01T00:00:00Z": 1, "subscriptionFrom=2999-01-01": 0,
	} {
		require.Len(t, ts.Pop("q", "consumerGroup=g"+strings.Trim(fmt.Sprintf("%x", mode), " ")+"&"+mode).Messages, found, mode)
	}
	require.Len(t, ts.Pop("q", "").Messages, 1, "queue mode never skips a backlog")

	old := apitest.NewServerOn(t, ts.DB, func(c *api.Config) { c.SubscriptionMode = "all" })
	require.Len(t, old.Pop("q", "consumerGroup=other").Messages, 1, "DEFAULT_SUBSCRIPTION_MODE")
}

func TestSeveralPartitionsShareOneLease(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for i := range 9 {
		ts.PushOne("q", fmt.Sprint("p", i%3), fmt.Sprint(i))
	}
	one := ts.Pop("q", "batch=9")
	require.Equal(t, 1, one.PartitionsClaimed)
	require.Len(t, one.Messages, 3)
	rest := ts.Pop("q", "batch=5&partitions=0")
	require.Equal(t, 2, rest.PartitionsClaimed)
	require.Len(t, rest.Messages, 5)
	for _, m := range rest.Messages {
		require.Equal(t, rest.LeaseID, m.LeaseID)
	}
	r := ts.Post("/api/v1/lease/"+rest.LeaseID+"/extend", `{"seconds":300}`)
	var extended wire.ExtendResponse
	r.Decode(t, &extended)
	require.Equal(t, 2, extended.Renewed)
}

func TestAutoAckDeliversAtMostOnce(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushOne("q", "Default", `1`)
	got := ts.Pop("q", "autoAck=true")
	require.Len(t, got.Messages, 1)
	require.Empty(t, got.LeaseID)
	require.Empty(t, got.Messages[0].LeaseID)
	require.Empty(t, ts.Pop("q", "").Messages)
	require.Equal(t, 1, ts.QueryInt(`SELECT total_consumed FROM queen.log_consumers`), "counted")
	ts.PushOne("q", "Default", `2`)
	require.NotEmpty(t, ts.Pop("q", "").LeaseID, "never the default")
}

func firstLease(t *testing.T, ts *apitest.Server) (id string) {
	t.Helper()
	require.NoError(t, ts.DB.Pool.QueryRow(context.Background(), `SELECT lease_id FROM queen.log_lease_members`).Scan(&id))
	return id
}

// One lease covers several queues, and each partition is leased for its own queue's time.
func TestPopByLabelsSpansQueues(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	refused := apitest.DecodeStatus(t, ts.Get("/api/v1/pop?consumerGroup=g"), 400).(map[string]any)
	require.Equal(t, []any{false, "namespace or task is required", []any{}}, []any{refused["success"], refused["error"], refused["messages"]})
	require.Equal(t, 400, ts.Get("/api/v1/pop?namespace=&task=").Status)
	require.Equal(t, 400, ts.Get("/api/v1/pop?namespace=a%00b").Status)
	require.Equal(t, 405, ts.Send("HEAD", "/api/v1/pop?namespace=shop", "").Status)
	require.Equal(t, 204, ts.Get("/api/v1/pop?namespace=nowhere").Status, "makes no queue")

	ts.Do("POST", "/api/v1/configure", `{"queue":"one","options":{"namespace":"shop","task":"mail","leaseTime":1000}}`)
	ts.Do("POST", "/api/v1/configure", `{"queue":"two","options":{"namespace":"shop","task":"print","leaseTime":2000}}`)
	ts.Do("POST", "/api/v1/configure", `{"queue":"three","options":{"namespace":"lab","task":"mail"}}`)
	for _, queue := range []string{"one", "two", "three"} {
		apitest.PushIDs(ts, queue, "p", queue+"-1", queue+"-2")
	}
	take := func(query string) (got wire.PopResponse, ids []string) {
		t.Helper()
		r := ts.Get("/api/v1/pop?" + query)
		if r.Status == 204 {
			return got, nil
		}
		require.Equal(t, 200, r.Status, "%s", r.Body)
		r.Decode(t, &got)
		for _, m := range got.Messages {
			require.Equal(t, got.LeaseID, m.LeaseID)
			ids = append(ids, m.TransactionID)
		}
		return got, ids
	}
	got, ids := take("namespace=shop&consumerGroup=g&subscriptionMode=all&partitions=0")
	require.ElementsMatch(t, []string{"one-1", "one-2", "two-1", "two-2"}, ids)
	require.Equal(t, "", got.Queue)
	require.Equal(t, 2, got.PartitionsClaimed)
	var short, long int
	require.NoError(t, ts.DB.Pool.QueryRow(context.Background(), `SELECT
		extract(epoch FROM min(lease_expires_at) - clock_timestamp())::int, extract(epoch FROM max(lease_expires_at) - clock_timestamp())::int FROM queen.log_consumers WHERE worker_id IS NOT NULL`).Scan(&short, &long))
	require.InDelta(t, 1000, short, 60, "the queue's own lease time")
	require.InDelta(t, 2000, long, 60)
	_, ids = take("namespace=shop&consumerGroup=g")
	require.Empty(t, ids, "all leased")
	_, ids = take("task=mail&consumerGroup=g&subscriptionMode=all")
	require.Equal(t, []string{"three-1", "three-2"}, ids, "what is leased is passed over")
	_, ids = take("namespace=lab&task=print&consumerGroup=g")
	require.Empty(t, ids, "both labels")
	_, ids = take("namespace=shop&task=print&consumerGroup=h&subscriptionMode=all&batch=1&leaseSeconds=5")
	require.Equal(t, []string{"two-1"}, ids)
	_, ids = take("namespace=shop&consumerGroup=late&subscriptionMode=new")
	require.Empty(t, ids, "registered at new on both")
	require.Len(t, apitest.DecodeStatus(t, ts.Get("/api/v1/consumer-groups"), 200), 6)
	got, ids = take("namespace=lab&autoAck=true")
	require.Equal(t, []any{"", 2}, []any{got.LeaseID, len(ids)}, "queue mode, committed")
	renewed := ts.Post("/api/v1/lease/"+firstLease(t, ts)+"/extend", `{"seconds":3000}`)
	require.Contains(t, string(renewed.Body), `"renewed":2`, "one lease over two queues")
}

// brokenWriter is a client that is gone when the response is written.
type brokenWriter struct{ http.ResponseWriter }

func (brokenWriter) Write([]byte) (int, error) { return 0, errors.New("connection reset") }

// popUndeliverable sends a pop that leases messages, and whose response cannot be written.
func popUndeliverable(ts *apitest.Server, query string) {
	ts.T.Helper()
	response := httptest.NewRecorder()
	ts.Handler().ServeHTTP(brokenWriter{response}, httptest.NewRequest("GET", ts.Web.URL+"/api/v1/pop/queue/q?"+query, nil))
	require.Equal(ts.T, http.StatusOK, response.Code)
}

// disconnectAfterClaim disconnects a client after its pop has claimed a message and before the response.
func disconnectAfterClaim(ts *apitest.Server, t *testing.T, target string) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	_, before := ts.Counters.CallTotals(metrics.PopCall)
	release := blockPops(ts)
	var request sync.WaitGroup
	request.Go(func() {
		ts.Handler().ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, "GET", ts.Web.URL+target, nil))
	})
	waitForBlockedPop(ts)
	cancel()
	release()
	request.Wait()
	_, after := ts.Counters.CallTotals(metrics.PopCall)
	require.Equal(t, before+1, after, "the message was claimed")
}

func TestUndeliverableResponseReleasesItsMessages(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushOne("q", "p1", `1`)
	ts.PushOne("q", "p2", `2`)

	popUndeliverable(ts, "partitions=0&leaseSeconds=60")

	got := ts.Pop("q", "partitions=0")
	require.Len(t, got.Messages, 2, "both partitions were released")
	require.Equal(t, 1, got.Messages[0].DeliveryAttempt)
	require.Zero(t, ts.QueryInt(`SELECT max(batch_retry_count) FROM queen.log_consumers`), "no retry was charged")

	ts.AckAll(got, "completed")
	ts.PushOne("q", "p3", `3`)
	disconnectAfterClaim(ts, t, "/api/v1/pop/queue/q/partition/p3")
	require.Len(t, ts.Pop("q", "").Messages, 1, "the client disconnected between the claim and the response")
}

func TestCorruptedMessagesAreReportedOrSkipped(t *testing.T) {
	t.Parallel()
	server := apitest.NewServer(t)
	const ofQueue = `partition_id IN (SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = $1)`
	for name, c := range map[string]struct {
		damage string
		want   []string // of the damaged partition and its later messages
	}{
		"a lost frame":         {`payloads[2] = NULL`, []string{"0", "2", "later"}},
		"all frames lost":      {`payloads = ARRAY[NULL, NULL, NULL]::text[]`, []string{"later"}},
		"invalid JSON":         {`payloads[2] = '{broken'`, []string{"0", "{broken", "2", "later"}},
		"empty payload":        {`payloads[2] = ''`, []string{"0", "", "2", "later"}},
		"too few frames":       {`payloads = ARRAY['0']`, []string{"0", "later"}},
		"no frames":            {`payloads = '{}'`, []string{"later"}},
		"too few ids":          {`transaction_ids = ARRAY['m0']`, []string{"0", "1", "2", "later"}},
		"inconsistent offsets": {`offsets = ARRAY[0]::bigint[]`, []string{"later"}},
		"a wrong count":        {`frames = 9`, []string{"0", "1", "2", "later"}},
	} {
		t.Run(name, func(t *testing.T) {
			ts, queue := server.For(t), name
			items := make([]string, 3)
			for i := range items {
				items[i] = fmt.Sprintf(`{"queue":%q,"partition":"bad","payload":%d,"transactionId":"m%[2]d"}`, queue, i)
			}
			ts.Push(apitest.Items(items...))
			ts.Exec(`UPDATE queen.log_segments SET `+c.damage+` WHERE `+ofQueue, queue)
			ts.PushOne(queue, "bad", `"later"`)
			ts.PushOne(queue, "good", `"fine"`)

			got := ts.Pop(queue, "partitions=0")
			require.ElementsMatch(t, append([]string{"fine"}, c.want...), apitest.Payloads(got), "over HTTP")
			require.Equal(t, name != "too few ids", ts.CompleteAll(got) == "completed", "an id that is lost cannot be acked by itself")
			require.Empty(t, ts.Pop(queue, "partitions=0").Messages)
			require.Equal(t, 2, ts.QueryInt(`SELECT count(*) FROM queen.log_consumers WHERE worker_id IS NULL AND batch_end IS NULL AND `+ofQueue, queue), "the whole batch is done")
			require.Equal(t, len(c.want)+1, ts.QueryInt(`SELECT count(payload) FROM queen.pop_v1($1, 100, 'psql', p_max_partitions => 0)`, queue), "from psql")
		})
	}
}

func TestCorruptedLastSegmentCausesNoBusyLoop(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushOne("q", "bad", "1")
	ts.Exec(`UPDATE queen.log_segments SET payloads = '{}'`)
	require.Empty(t, ts.Pop("q", "wait=true&timeout=3000").Messages)
	require.Less(t, popCalls(ts), int64(5))
	ts.PushOne("q", "bad", "2")
	require.Equal(t, []string{"2"}, apitest.Payloads(ts.Pop("q", "")))
}
