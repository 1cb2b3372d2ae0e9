package integration

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/httpapi"
)

// A control character in any name is a 400 before any database call.
func TestControlCharactersAreRejectedOnEveryRoute(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const id = "00000000-0000-0000-0000-000000000001"
	calls := []string{
		`POST /api/v1/push {"items":[{"queue":"$","payload":1}]}`, `POST /api/v1/push {"items":[{"queue":"q","payload":1},{"queue":"q","partition":"$","payload":1}]}`,
		`POST /api/v1/push {"items":[{"queue":"q","transactionId":"$","payload":1}]}`, `POST /api/v1/push {"items":[{"queue":"q","key":"$","payload":1}]}`,
		`GET /api/v1/pop/queue/$`, `GET /api/v1/pop/queue/q/partition/$`, `GET /api/v1/pop/queue/q?consumerGroup=$`, `GET /api/v1/pop?namespace=$`, `GET /api/v1/pop?task=$`,
		`POST /api/v1/ack {"transactionId":"$","partitionId":"` + id + `"}`, `POST /api/v1/ack {"transactionId":"a","partitionId":"` + id + `","consumerGroup":"$"}`,
		`POST /api/v1/ack/batch {"acknowledgments":[{"transactionId":"$","partitionId":"` + id + `"}]}`, `POST /api/v1/ack/batch {"acknowledgments":[],"consumerGroup":"$"}`,
		`POST /api/v1/transaction {"operations":[{"type":"push","queue":"$","payload":1}]}`, `POST /api/v1/transaction {"operations":[{"type":"push","queue":"q","partition":"$","payload":1}]}`,
		`POST /api/v1/transaction {"operations":[{"type":"push","queue":"q","transactionId":"$","payload":1}]}`,
		`POST /api/v1/transaction {"operations":[{"type":"ack","transactionId":"$","partitionId":"` + id + `"}]}`,
		`POST /api/v1/configure {"queue":"$"}`, `GET /api/v1/resources/queues/$`, `DELETE /api/v1/resources/queues/$`, `GET /api/v1/resources/queues/$/depth`, `GET /api/v1/resources/queues/q/depth?group=$`,
		`POST /api/v1/partitions/changed {"entries":[{"queue":"q"},{"queue":"$"}]}`, `POST /api/v1/fetch {"entries":[{"queue":"$","offset":0}]}`, `POST /api/v1/fetch {"entries":[{"queue":"q","partition":"$","offset":0}]}`,
		`GET /api/v1/dlq?queue=$`, `GET /api/v1/dlq?consumerGroup=$`, `DELETE /api/v1/dlq?queue=$`, `POST /api/v1/dlq/` + id + `/replay {"queue":"$"}`, `POST /api/v1/dlq/` + id + `/replay {"partition":"$"}`,
		`GET /api/v1/messages?queue=$`, `GET /api/v1/messages?partition=$`, `POST /api/v1/traces {"transactionId":"$","partitionId":"` + id + `","data":1}`,
		`POST /api/v1/traces {"transactionId":"a","partitionId":"` + id + `","data":1,"consumerGroup":"$"}`,
		`GET /api/v1/consumer-groups/$`, `DELETE /api/v1/consumer-groups/$`, `DELETE /api/v1/consumer-groups/g/queues/$`, `POST /api/v1/consumer-groups/g/queues/$/seek {"toEnd":true}`,
		`POST /api/v1/consumer-groups/$/queues/q/seek {"toEnd":true}`,
	}
	ts.Pool.Pgx().Close() // whatever asks the database fails
	for text, path := range map[string]string{`a\u0000b`: "a%00b", `a\u001fb`: "a%1Fb", `a\nb`: "a%0Ab"} {
		for _, call := range calls {
			method, rest, _ := strings.Cut(call, " ")
			target, body, _ := strings.Cut(rest, " ")
			r := ts.Send(method, strings.ReplaceAll(target, "$", path), strings.ReplaceAll(body, "$", text))
			require.Equal(t, http.StatusBadRequest, r.Status, "%s with %s: %s", call, text, r.Body)
		}
	}
	require.Zero(t, ts.QueryInt(`SELECT (SELECT count(*) FROM queen.queues) + (SELECT count(*) FROM queen.consumer_groups_metadata) + (SELECT count(*) FROM queen.message_traces)`))
}

// invalidInputCode returns a pattern for the code of a 400. The key-value and timer routes also have Queen MQ's codes.
func invalidInputCode(target string) string {
	if strings.Contains(target, "/kv") || strings.Contains(target, "/timers") {
		return `^(QN400|(kv|timers)_\w+)$`
	}
	return `^QN400$`
}

// Every route rejects a body that is not one JSON document in the same way, and ignores unknown members.
func TestMalformedBodiesAreRejectedOnEveryPost(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	read := 0
	for path, item := range ts.OpenAPI.Paths {
		if item.Post == nil || strings.HasPrefix(path, "/auth/") {
			continue
		}
		bodies := map[string]string{"trailing garbage": `{} x`, "two documents": `{}{}`, "cut off": `{"a":`, "no JSON": `nul`, "deep": strings.Repeat(`[`, 20_000), "deep and whole": strings.Repeat(`[`, 20_000) + strings.Repeat(`]`, 20_000)}
		for name, body := range bodies {
			r := ts.Post(apitest.FillPath(path), body)
			if item.Post.RequestBody == nil || path == "/api/v1/lease/{leaseId}/extend" { // which takes a bad body as empty
				require.Less(t, r.Status, 500, "%s: %s: %s", path, name, r.Body)
				continue
			}
			require.Equal(t, http.StatusBadRequest, r.Status, "%s: %s: %s", path, name, r.Body)
			require.Regexp(t, invalidInputCode(path), r.Failure(t).Code, "%s: %s", path, name)
			require.Less(t, len(r.Body), 400, "%s: %s", path, name)
			read++
		}
		require.Less(t, ts.Post(apitest.FillPath(path), "").Status, 500, "%s: nothing", path)
		want := ts.Post(apitest.FillPath(path), `{}`).Status
		if path == "/api/v1/jobs/query" || path == "/api/v1/jobs/count" { // to ignore a filter would select more jobs
			want = http.StatusBadRequest
		}
		require.Equal(t, want, ts.Post(apitest.FillPath(path), `{"nobody knows":[1]}`).Status, "%s: an unknown key", path)
	}
	require.Greater(t, read, 60)
}

// randomRoute returns a random route of the document, with random path parameters and query string.
func randomRoute(random *rand.Rand, routes []string) (method, target string) {
	method, path, _ := strings.Cut(routes[random.IntN(len(routes))], " ")
	names := []string{"q", "p", "x", "%00", "%F0", "a%2Fb", "%20", "00000000-0000-0000-0000-000000000001", "-1", strings.Repeat("n", 300)}
	queries := []string{"", "?limit=x", "?limit=-1&offset=99999999999999999999", "?from=%00&to=never", "?queue=%F0&consumerGroup=", "?interval=0&hours=1e999"}
	for strings.Contains(path, "{") {
		before, rest, _ := strings.Cut(path, "{")
		_, after, _ := strings.Cut(rest, "}")
		path = before + names[random.IntN(len(names))] + after
	}
	return method, path + queries[random.IntN(len(queries))]
}

// randomRequest returns a random request, usually for a known route and with an almost valid body.
func randomRequest(random *rand.Rand) (method, target, body string) {
	values := []string{
		`null`, `""`, `"q"`, `"a\u0000b"`, `"\ud83d"`, "\"\xff\"", `0`, `-1`, `1e999`, `99999999999999999999`, `1.5`, `true`, `[]`, `{}`, `[null]`, `[[[[]]]]`,
		`{"a":{"a":{}}}`, strings.Repeat(`[`, 3000) + strings.Repeat(`]`, 3000), strings.Repeat(`[`, 50), `nul`, `"` + strings.Repeat("x", 300) + `"`, ``,
	}
	value := func() string { return values[random.IntN(len(values))] }
	names := []string{"items", "queue", "partition", "payload", "transactionId", "key", "acknowledgments", "partitionId", "leaseId", "status", "error", "consumerGroup", "seconds", "options", "mode", "leaseTime", "namespace", "data", "traceNames", "eventType", "entries", "offset", "maxBytes", "since", "after", "limit"}
	object := func() string {
		members := make([]string, random.IntN(6))
		for i := range members {
			members[i] = `"` + names[random.IntN(len(names))] + `":` + value()
		}
		return `{` + strings.Join(members, ",") + `}`
	}
	bodies := []string{"", value(), object(), `{"items":` + value() + `}`, `{"items":[` + object() + `,` + object() + `]}`, `{"acknowledgments":[` + object() + `]}`,
		`{"queue":"q","options":` + object() + `}`, object()[1:], `{"items":[{"queue":"q","payload":` + value() + `}]}`,
		`{"entries":[` + object() + `,{"queue":"q","offset":` + value() + `,"since":` + value() + `,"after":` + value() + `}]}`}
	queries := []string{"", "?batch=" + fmt.Sprint(random.Int64()), "?wait=true&timeout=1", "?batch=x", "?autoAck=true&partitions=-1", "?%zz", "?consumerGroup=%00", "?leaseSeconds=-9223372036854775808"}
	routes := []string{
		"POST /api/v1/push", "POST /api/v1/ack", "POST /api/v1/ack/batch", "POST /api/v1/configure", "POST /api/v1/lease/x/extend", "POST /api/v1/lease/%00/extend",
		"GET /api/v1/pop/queue/q", "GET /api/v1/pop/queue/q/partition/p", "GET /api/v1/pop/queue/%F0/partition/%00", "GET /api/v1/resources/queues",
		"GET /api/v1/resources/queues/q", "GET /api/v1/resources/queues/q/depth", "DELETE /api/v1/resources/queues/z", "GET /health", "GET /api/v1/nothing", "PUT /api/v1/push",
		"POST /api/v1/transaction", "GET /api/v1/pop",
		"GET /api/v1/dlq", "DELETE /api/v1/dlq", "POST /api/v1/dlq/x/replay", "POST /api/v1/dlq/00000000-0000-0000-0000-000000000001/replay",
		"GET /api/v1/messages", "GET /api/v1/messages/00000000-0000-0000-0000-000000000001/x", "POST /api/v1/traces", "GET /api/v1/traces/names", "GET /api/v1/traces/by-name/%00", "GET /api/v1/traces/x/y",
		"DELETE /api/v1/messages/x/%00", "DELETE /api/v1/messages/00000000-0000-0000-0000-000000000001/%F0", "POST /api/v1/messages/00000000-0000-0000-0000-000000000001/q/retry",
		"POST /api/v1/fetch", "POST /api/v1/partitions/changed",
	}
	method, target, _ = strings.Cut(routes[random.IntN(len(routes))], " ")
	return method, target + queries[random.IntN(len(queries))], bodies[random.IntN(len(bodies))]
}

// Random input gets a documented response on every route. REGENT_FUZZ_SECONDS and make explore extend the test.
//
//test:slow
func TestRandomInputReturnsDocumentedStatus(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	// A run has a number of requests and not a length, so a slow machine tries as many.
	requests, length := apitest.Size(400, 10_000), time.Duration(0)
	if seconds := os.Getenv("REGENT_FUZZ_SECONDS"); seconds != "" {
		parsed, err := time.ParseDuration(seconds + "s")
		require.NoError(t, err)
		length = parsed
	}
	seed := uint64(apitest.Size(1, rand.Int()))
	t.Log("seed", seed)
	ts.PushOne("q", "p", `1`)
	var routes []string
	for path, item := range ts.OpenAPI.Paths {
		for _, op := range httpapi.Operations(item) {
			if !strings.Contains(path, "/system/maintenance") || op.Method == "GET" { // a pause would hide the behavior of the other routes
				routes = append(routes, op.Method+" "+path)
			}
		}
	}
	slices.Sort(routes)
	before := runtime.NumGoroutine()
	var calls sync.WaitGroup
	for worker := range 4 {
		calls.Go(func() {
			random := rand.New(rand.NewPCG(seed, uint64(worker)))
			for n, end := 0, time.Now().Add(length); n < requests || time.Now().Before(end); n++ {
				method, target, body := randomRequest(random)
				if random.IntN(2) == 0 {
					method, target = randomRoute(random, routes)
				}
				if _, err := ts.Try(context.Background(), method, target, body); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	calls.Wait()
	require.Equal(t, "queued", ts.PushOne("q", "p", `1`).Status)
	ts.Web.Client().CloseIdleConnections()
	require.Eventually(t, func() bool { return runtime.NumGoroutine() < before+400 }, 20*time.Second, 50*time.Millisecond, "other tests run meanwhile")
}
