package httpapi_test

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestUnknownRoutesAreJSONAndNeverRedirect(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for _, c := range []struct {
		method, target string
		status         int
		code           string
	}{
		{"POST", "/", 404, "no_such_route"},
		{"GET", "/index.html", 404, "no_such_route"},
		{"GET", "/api/v1/nothing", 404, "no_such_route"},
		{"POST", "/nothing", 404, "no_such_route"},
		{"PATCH", "/api/v1/nothing", 404, "no_such_route"},
		{"GET", "/health/", 404, "no_such_route"},
		{"GET", "//health", 404, "no_such_route"},
		{"GET", "/api/v1/resources/queues/%2F", 404, "QN404"},
		{"GET", "/api/v1/resources/queues/%2f/depth", 404, "QN404"},
		{"GET", "/./health", 404, "no_such_route"},
		{"GET", "/x/../health", 404, "no_such_route"},
		{"POST", "/health", 405, "method_not_allowed"},
		{"DELETE", "/livez", 405, "method_not_allowed"},
		{"OPTIONS", "/health", 405, "method_not_allowed"},
	} {
		r := ts.Send(c.method, c.target, "")
		require.Equal(t, c.status, r.Status, "%s %s", c.method, c.target)
		require.Equal(t, c.code, r.Failure(t).Code)
		require.Empty(t, r.Header.Get("Location"))
	}
	require.Equal(t, "GET", ts.Send("POST", "/health", "").Header.Get("Allow"))
	require.JSONEq(t, `{"error":"Not Found","code":"no_such_route","retryable":false}`, string(ts.Get("/x").Body))
}

func TestCompressesOnlyLargeAdministrativeResponses(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushOne("q", "p", `"`+strings.Repeat("x", 50_000)+`"`)
	encoding := func(target string) string {
		request, err := http.NewRequest("GET", ts.Web.URL+target, nil)
		require.NoError(t, err)
		request.Header.Set("Accept-Encoding", "gzip")
		response, err := ts.Web.Client().Do(request)
		require.NoError(t, err)
		defer response.Body.Close()
		require.Equal(t, http.StatusOK, response.StatusCode)
		return response.Header.Get("Content-Encoding")
	}
	require.Equal(t, "gzip", encoding("/openapi.json"))
	require.Empty(t, encoding("/livez"))
	require.Empty(t, encoding("/api/v1/pop/queue/q"), "responses with messages are not compressed")
	for i := range 100 {
		ts.PushOne(fmt.Sprintf("%0200d", i), "p", `1`)
	}
	ts.FlushMetrics()
	require.Greater(t, len(ts.Get("/metrics/prometheus").Body), 50_000)
	require.Empty(t, encoding("/metrics/prometheus"), "a scrape is not compressed")
}

// Every JSON response is one line. An empty response has no newline.
func TestJSONResponsesEndWithANewline(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	push := ts.Post("/api/v1/push", `{"items":[{"queue":"q","transactionId":"a","payload":{"n": 1}}]}`)
	require.Equal(t, http.StatusCreated, push.Status)
	pop := ts.Get("/api/v1/pop/queue/q")
	require.Equal(t, strconv.Itoa(len(pop.Body)+1), pop.Header.Get("Content-Length"))
	var got wire.PopResponse
	pop.Decode(t, &got)
	for name, r := range map[string]apitest.Response{
		"push": push, "pop": pop,
		"ack":       ts.Post("/api/v1/ack", `{"transactionId":"a","partitionId":"`+got.PartitionID+`","leaseId":"`+got.LeaseID+`"}`),
		"extend":    ts.Post("/api/v1/lease/"+got.LeaseID+"/extend", ""),
		"configure": ts.Post("/api/v1/configure", `{"queue":"q"}`),
		"list":      ts.Get("/api/v1/resources/queues"),
		"detail":    ts.Get("/api/v1/resources/queues/q"),
		"depth":     ts.Get("/api/v1/resources/queues/q/depth"),
		"health":    ts.Get("/health"),
		"refusal":   ts.Post("/api/v1/push", `{`),
		"no route":  ts.Get("/nowhere"),
		"delete":    ts.Send("DELETE", "/api/v1/resources/queues/q", ""),
	} {
		require.True(t, r.EndsWithNewline, "%s: %s", name, r.Body)
		require.NotContains(t, string(r.Body), "\n", "%s: one line", name)
	}
	empty := ts.Get("/api/v1/pop/queue/q")
	require.Equal(t, http.StatusNoContent, empty.Status)
	require.Empty(t, empty.Body)
	require.False(t, empty.EndsWithNewline)
}
