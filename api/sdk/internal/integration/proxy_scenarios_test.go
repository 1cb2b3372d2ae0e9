package integration

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
)

// echoWorker runs the task "echo", which takes only a string and returns it. The other languages have it among their remote programs.
func (p program) echoWorker() {
	worker := regent.NewWorker(p.c)
	echo := func(_ context.Context, m regent.Message[string]) (string, error) { return m.Value, nil }
	worker.Add(regent.NewTaskWithOutput("echo", regent.TaskOptions[string]{}, echo), regent.Consumer{})
	if err := worker.Run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func (f *fixture) startEcho() {
	f.start(workerConfig{Program: "echoWorker"})
	f.awaitQuery(`SELECT name FROM queen.workers`)
}

// echo enqueues a job, and returns its state and output when it has ended.
func (f *fixture) echo(payload string) string {
	f.Helper()
	status := fmt.Sprintf(`SELECT concat_ws(' ', state, output) FROM queen.get_job_v1('%s') WHERE state IN ('completed', 'dead_letter')`,
		f.query(`SELECT reference FROM queen.enqueue_many_v1('echo', ARRAY[$1::json])`, payload)[0])
	f.awaitQuery(status)
	return f.query(status)[0]
}

// refuseNext makes the proxy respond itself to the next n requests that have one of some paths.
func (f *fixture) refuseNext(n int32, paths ...string) {
	var count atomic.Int32
	f.onRequest(func(w http.ResponseWriter, r *request) bool {
		refuses := slices.Contains(paths, strings.TrimPrefix(r.URL.Path, "/api/v1/")) && count.Add(1) <= n
		if refuses {
			http.NotFound(w, r.Request)
		}
		return refuses
	})
}

// proxyPages are responses of a proxy that has no server.
var proxyPages = []struct {
	status            int
	contentType, body string
}{
	{http.StatusNotFound, "text/plain", "404 page not found"},
	{http.StatusForbidden, "application/json", `{"error":"Forbidden","code":"blocked"}`},
	{http.StatusOK, "text/html", "<h1>We will be back soon</h1>"},
	{http.StatusMethodNotAllowed, "text/html", "<h1>Not allowed</h1>"},
	{http.StatusBadRequest, "application/json", `{"message":"no route"}`},
	{http.StatusOK, "application/json", `{"status":"maintenance"}`},
	{http.StatusOK, "text/plain", ""},
}

// proxyScenarios are about responses that are not Regent's.
var proxyScenarios = []scenario{
	{name: "proxy: its refusal of the first request ends the loop", task: orderedTask, run: func(f *fixture) {
		f.outage.Store(http.StatusNotFound)
		f.start(workerConfig{})
		f.requireExit(1)
		// A worker whose start takes five seconds also sends its report.
		isReport := func(path string) bool { return strings.HasPrefix(path, "/api/v1/workers/") }
		require.Len(f, slices.DeleteFunc(f.lines("request"), isReport), 1)
	}},
	{name: "proxy: a running consumer outlasts its own responses", task: orderedTask, run: func(f *fixture) { f.outlastProxyPages("") }},
	{name: "proxy: a running stream outlasts its own responses", run: func(f *fixture) { f.outlastProxyPages("stream") }},
	{name: "proxy: a lasting refusal of the credentials ends the loop", run: func(f *fixture) {
		f.push("a", "wait")
		f.start(workerConfig{})
		f.await(1, "run 1")
		f.outage.Store(http.StatusUnauthorized)
		f.openGate()
		f.requireExit(1)
		require.Greater(f, f.count("request", "/api/v1/ack/batch"), 1)
	}},
	{name: "proxy: no output is lost and no job fails, whenever its outage ends", task: orderedTask, run: func(f *fixture) {
		f.startEcho()
		for n := range int32(5) {
			f.refuseNext(n+1, "ack/outputs", "outputs", "ack/batch")
			require.Equal(f, `completed "x"`, f.echo(`"x"`), "after %d refusals", n+1)
		}
		for n := range int32(2) {
			f.refuseNext(n+1, "refusals", "ack/batch")
			id := fmt.Sprint("for-a-newer-worker-", n)
			f.query(`SELECT reference FROM queen.enqueue_many_v1('echo', ARRAY['1'::json], jsonb_build_array(jsonb_build_object('transactionId', $1::text)))`, id)
			f.await(1, id+"=")
			require.Contains(f, f.acked(), id+"=unstarted")
		}
		require.NotContains(f, f.output.String(), "cannot be stored")
	}},
	{name: "proxy: its success does not fail a job that waits for a newer worker", task: orderedTask, run: func(f *fixture) {
		f.startEcho()
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			if r.URL.Path != "/api/v1/refusals" {
				return false
			}
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, `{"status":"maintenance"}`)
			return true
		})
		f.query(`SELECT reference FROM queen.enqueue_many_v1('echo', ARRAY['1'::json], '[{"transactionId": "newer"}]')`)
		f.await(1, "newer=")
		require.Contains(f, f.acked(), "newer=unstarted")
	}},
	{name: "proxy: its own JSON confirms neither the start of a worker nor an output", task: orderedTask, run: func(f *fixture) {
		var seen sync.Map
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			_, repeated := seen.LoadOrStore(r.URL.Path, true)
			if !repeated {
				w.Header().Set("Content-Type", "application/json")
				fmt.Fprint(w, `{}`)
			}
			return !repeated
		})
		f.startEcho()
		f.awaitQuery(`SELECT queue FROM queen.queue_definitions WHERE queue = 'echo'`)
		require.Equal(f, `completed "x"`, f.echo(`"x"`))
		require.Zero(f, f.count("request", "/api/v1/outputs"), "it is an outage, and no reason for a fallback")
	}},
	{name: "proxy: it may remove the header of the release", run: func(f *fixture) {
		f.onRequest(func(_ http.ResponseWriter, r *request) bool {
			r.server = withoutRelease(r.server)
			return false
		})
		f.push("a", "ok", "fail once")
		f.start(workerConfig{Loop: "stream", BackoffMs: 1})
		f.awaitDone(2)
		f.startEcho()
		require.Equal(f, `completed "x"`, f.echo(`"x"`))
		require.NotContains(f, f.output.String(), "not from Regent")
	}},
	{name: "proxy: a worker uses its fallbacks if only some routes pass", task: orderedTask, run: func(f *fixture) {
		f.startEcho()
		f.refuseNext(1000, "ack/outputs")
		require.Equal(f, `completed "x"`, f.echo(`"x"`))
		f.refuseNext(1000, "ack/outputs", "outputs", "refusals")
		require.Equal(f, "completed", f.echo(`"x"`))
		require.Equal(f, "dead_letter", f.echo(`1`))
		require.NotContains(f, f.output.String(), "retrying")
	}},
}

func (f *fixture) outlastProxyPages(loop string) {
	f.push("a", "wait")
	f.start(workerConfig{Loop: loop})
	f.await(1, "run 1")
	var count atomic.Int32
	end := time.Now().Add(3 * time.Second)
	f.onRequest(func(w http.ResponseWriter, _ *request) bool {
		n := int(count.Add(1)) - 1
		if n >= len(proxyPages) && time.Now().After(end) {
			return false
		}
		page := proxyPages[n%len(proxyPages)]
		w.Header().Set("Content-Type", page.contentType)
		w.WriteHeader(page.status)
		fmt.Fprint(w, page.body)
		return true
	})
	f.openGate()
	f.awaitDone(1)
	f.push("a", "ok")
	f.awaitDone(2)
	require.NotContains(f, strings.Join(f.acked(), " "), "failed")
	f.terminate()
	f.requireExit(0)
}
