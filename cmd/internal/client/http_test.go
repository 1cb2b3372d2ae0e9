package client

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func serveHTTP(t *testing.T, retryFor time.Duration, handler http.HandlerFunc) *HTTP {
	t.Helper()
	server := httptest.NewServer(clitest.WithLivez(handler))
	t.Cleanup(server.Close)
	c, err := NewHTTP(server.URL, "secret", Retrier{limit: retryFor})
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}

func TestPushBodyKeepsPayloadBytes(t *testing.T) {
	t.Parallel()
	c := serveHTTP(t, 0, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if !strings.Contains(string(body), `"payload":{"n": 1.00, "h":"<&>"}`) || !json.Valid(body) ||
			r.Header.Get("Authorization") != "Bearer secret" {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		w.WriteHeader(http.StatusCreated)
		_, _ = w.Write([]byte(`[{"index":0,"status":"queued","transaction_id":"t\"1"}]`))
	})
	got, err := c.Push(t.Context(), []PushItem{{Queue: `q"`, Partition: "p", TransactionID: `t"1`, Payload: []byte(`{"n": 1.00, "h":"<&>"}`)}})
	require.NoError(t, err)
	require.Equal(t, "queued", got[0].Status)
}

func TestNamesAreEscapedInPaths(t *testing.T) {
	t.Parallel()
	var path atomic.Value
	c := serveHTTP(t, 0, func(w http.ResponseWriter, r *http.Request) {
		path.Store(r.URL.EscapedPath() + "?" + r.URL.RawQuery)
		w.WriteHeader(http.StatusNoContent)
	})
	got, err := c.Pop(t.Context(), PopRequest{Queue: "a/b?c", Partition: "é%", Batch: 3, Partitions: 1, Lease: 1500 * time.Millisecond})
	require.NoError(t, err)
	require.Empty(t, got)
	require.Regexp(t, `^/api/v1/pop/queue/a%2Fb%3Fc/partition/%C3%A9%25\?batch=3&wait=false&leaseSeconds=2&worker=\S*%3A\d+$`, path.Load())
}

func TestRetries(t *testing.T) {
	t.Parallel()
	drop := func(w http.ResponseWriter) { // the response is lost after the call was made
		conn, _, _ := w.(http.Hijacker).Hijack()
		_ = conn.Close()
	}
	response := func(status int) func(http.ResponseWriter) {
		return func(w http.ResponseWriter) { w.WriteHeader(status) }
	}
	unavailable := func(body string) func(http.ResponseWriter) {
		return func(w http.ResponseWriter) { http.Error(w, body, http.StatusServiceUnavailable) }
	}
	refused := unavailable(`{"error":"the server is busy","code":"QN503","retryable":true}`)
	unknown := unavailable(`{"error":"the database is not available","code":"QN503","retryable":true,"reason":"outcome_unknown"}`)
	gateway := unavailable(`{"error":"Service Unavailable","status":503}`)
	push := func(id string) func(*HTTP) error {
		return func(c *HTTP) error {
			_, err := c.Push(t.Context(), []PushItem{{Queue: "q", TransactionID: id, Payload: []byte("1")}})
			return err
		}
	}
	pop := func(c *HTTP) error { _, err := c.Pop(t.Context(), PopRequest{Queue: "q"}); return err }
	ack := func(status string) func(*HTTP) error {
		return func(c *HTTP) error { _, err := c.Ack(t.Context(), "g", []AckItem{{Status: status}}); return err }
	}
	for name, c := range map[string]struct {
		first func(http.ResponseWriter)
		call  func(*HTTP) error
		calls int32
		code  int
	}{
		"push, refused":                   {refused, push("t"), 2, 0},
		"push, 503 of a proxy":            {response(503), push("t"), 2, 0},
		"push, outcome unknown":           {unknown, push("t"), 2, 0},
		"push without id, 503 of a proxy": {response(503), push(""), 1, term.ExitServer},
		"pop, JSON of a gateway":          {gateway, pop, 1, term.ExitServer},
		"negative ack, outcome unknown":   {unknown, ack("failed"), 1, term.ExitServer},
		"push, response lost":             {drop, push("t"), 2, 0},
		"push without id, refused":        {refused, push(""), 2, 0},
		"push without id, response lost":  {drop, push(""), 1, term.ExitServer},
		"push, 200 of a proxy":            {response(200), push("t"), 2, 0},
		"push without id, 200 of a proxy": {response(200), push(""), 1, term.ExitServer},
		"push, fault":                     {response(500), push("t"), 1, term.ExitServer},
		"push, bad":                       {response(400), push("t"), 1, term.ExitUser},
		"push, not allowed":               {response(403), push("t"), 1, term.ExitAuth},
		"pop, refused":                    {refused, pop, 2, 0},
		"pop, response lost":              {drop, pop, 1, term.ExitServer},
		"ack, response lost":              {drop, ack("completed"), 2, 0},
		"negative ack, response lost":     {drop, ack("failed"), 1, term.ExitServer},
		"ack, no token":                   {response(401), ack("completed"), 1, term.ExitAuth},
		"negative ack, over the quota":    {response(429), ack("failed"), 2, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var calls atomic.Int32
			caller := serveHTTP(t, time.Minute, func(w http.ResponseWriter, _ *http.Request) {
				if calls.Add(1) == 1 {
					c.first(w)
					return
				}
				w.WriteHeader(http.StatusCreated)
				_, _ = w.Write([]byte(map[bool]string{true: `[{"status":"queued"}]`, false: `{"messages":[]}`}[!strings.HasPrefix(name, "pop")]))
			})
			err := c.call(caller)
			require.Equal(t, c.code, term.ExitCode(err), "%v", err)
			require.Equal(t, c.calls, calls.Load())
		})
	}
}

func TestAProxysSuccessIsAnError(t *testing.T) {
	t.Parallel()
	for _, body := range []string{"", "<h1>Please log in</h1>", "{}", "[]", `{"success": true}`} {
		c := serveHTTP(t, 0, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) })
		_, err := c.SetQueuePaused(t.Context(), "q", true)
		require.ErrorContains(t, err, "the response is not from Regent", "%q", body)
		require.Equal(t, term.ExitServer, term.ExitCode(err))
	}
}

func TestNothingCountsAsStoredWithoutItsResult(t *testing.T) {
	t.Parallel()
	c := serveHTTP(t, 0, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, `{"status": "maintenance"}`) })
	value := json.RawMessage("1")
	_, job := c.Enqueue(t.Context(), "t", wire.NewJob{Payload: value})
	_, signal := c.Signal(t.Context(), "reference", "approved", value)
	_, schedule := c.PutSchedule(t.Context(), "q", "daily", wire.ScheduleRequest{Cron: "@daily", Payload: value})
	_, firing := c.FireScheduleNow(t.Context(), "q", "daily")
	for name, err := range map[string]error{"job": job, "signal": signal, "schedule": schedule, "firing": firing} {
		require.ErrorContains(t, err, "the response is not from Regent", name)
	}
}

func TestRetriesStopAtLimit(t *testing.T) {
	t.Parallel()
	c, err := NewHTTP("http://"+clitest.ClosedAddr, "", Retrier{limit: 300 * time.Millisecond})
	require.NoError(t, err)
	_, err = c.Queues(t.Context())
	require.Equal(t, term.ExitServer, term.ExitCode(err))
}

func TestShares(t *testing.T) {
	t.Parallel()
	got := groupAcks([]AckItem{{PartitionID: "a", LeaseID: "1"}, {PartitionID: "b", LeaseID: "1"}, {PartitionID: "a", LeaseID: "1"}, {PartitionID: "a", LeaseID: "2"}})
	require.Len(t, got, 3)
	require.Equal(t, []int{0, 2}, got[0].at)
}

func TestOlderServerIsRefusedBeforeAnyWrite(t *testing.T) {
	t.Parallel()
	var others atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Regent-Release", "8")
		if r.URL.Path != "/livez" {
			others.Add(1)
		}
	}))
	defer server.Close()
	c, err := NewHTTP(server.URL, "", Retrier{limit: time.Hour})
	require.NoError(t, err)
	defer c.Close()
	_, err = c.Push(t.Context(), []PushItem{{Queue: "q", TransactionID: "t", Payload: []byte("1")}})
	require.Regexp(t, `^push: the server is Regent 0\.8\.0, but .*; upgrade the server first$`, err)
	require.Equal(t, term.ExitServer, term.ExitCode(err))
	require.Zero(t, others.Load())
}
