package integration

import (
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/stretchr/testify/require"
)

// handlerScenarios are about timeouts, delays, batches, middleware and the stream loop.
var handlerScenarios = []scenario{
	{name: "a timeout cancels the handler and is a failure, and order holds if the handler ignores it", task: orderedTask, run: func(f *fixture) {
		f.configure(`{"retryLimit":0}`)
		f.push("a", "wait", "ignore", "ok")
		f.start(workerConfig{TimeoutMs: 500, LeaseMs: keptLease, Concurrency: 2})
		// The first call can be logged too, if it is slow to return.
		f.awaitOutput(`(?s)run 2.*handler is still running`)
		require.Equal(f, "1 2", f.handled())
		f.openGate()
		f.awaitDone(3)
		require.Regexp(f, `^1 .*timed out.*\n2 .*timed out`, strings.Join(f.deadLetters(), "\n"))
	}},
	{name: "a handler without a timeout is logged when it runs for long", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait")
		f.start(workerConfig{LeaseMs: 1000})
		f.await(1, "handler is still running")
	}},
	{name: "a handler postpones without a failure, or names its retry delay", task: orderedTask, run: func(f *fixture) {
		f.configure(`{"retryLimit":1,"retryBackoffMs":1}`)
		f.push("a", "ok", "postpone", "retry after")
		f.start(workerConfig{})
		f.await(4, "run 2 1")
		require.Empty(f, f.lines("hook"))
		f.openGate()
		f.await(1, "3=failed")
		f.awaitQuery(`SELECT '' FROM queen.log_consumers WHERE retry_at > now() + interval '59 minutes'`)
		require.Equal(f, 1, f.count("run", "3 .*"))
		require.Empty(f, f.deadLetters())
	}},
	{name: "a batch handler gets a whole batch, and only the message that fails it is dead-lettered", run: func(f *fixture) {
		f.configure(`{"retryLimit":0}`)
		f.push("a", "ok", "ok", "bug", "ok", "ok")
		f.start(workerConfig{Loop: "batch"})
		f.awaitDone(5)
		f.await(1, "run 5")
		require.Equal(f, []string{"1 2 3 4 5", "1", "2", "3", "4 5"}, f.lines("batch"))
		require.Equal(f, []string{"3 " + f.bug}, f.deadLetters())
	}},
	{name: "middleware surrounds every kind of push and each handler", run: func(f *fixture) {
		f.pushStreamInput()
		f.start(workerConfig{Program: "headers", Middleware: true})
		f.requireExit(0)
		for _, key := range []string{"scheduling", "timer"} {
			require.Equal(f, []string{key + "+outer+inner"}, f.query(`SELECT queen.get_timer_headers_v1('later', $1)->>'via'`, key))
		}
		f.push("Default", "dead")
		f.start(workerConfig{Middleware: true})
		f.await(1, "say outer error")
		require.Equal(f, `,push é",batcher,transaction,stream from SQL,`, strings.ReplaceAll(strings.Join(f.lines("via"), ",")+",", "+outer+inner,", ","))
		require.Equal(f, 5, f.count("via", `.*\+outer\+inner`))
		call := func(end string) []string {
			return []string{"outer q g 1 1", "inner q g 1 1", "inner " + end, "outer " + end}
		}
		require.Equal(f, append(slices.Repeat(call("ok"), 5), call("error")...), f.lines("say")[7:])
	}},
	{name: "a stream loop counts each message once through failures, renews its lease and stops", run: func(f *fixture) {
		f.configure(`{"retryLimit":0}`)
		f.push("a", "ok", "ok", "bug", "wait", "ok")
		var cycles atomic.Int32
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			fails := r.URL.Path == "/streams/v1/cycle" && cycles.Add(1) == 2
			if fails {
				http.Error(w, "a proxy's page", http.StatusBadGateway)
			}
			return fails
		})
		f.start(workerConfig{Loop: "stream", LeaseMs: keptLease})
		f.await(1, "run 4")
		f.await(len(f.lines("extend"))+1, "extend 1")
		f.terminate()
		f.await(1, "stopping")
		f.openGate()
		f.requireExit(0)
		require.Equal(f, []string{"3 " + f.bug}, f.deadLetters())
		require.Equal(f, []string{"12"}, f.query(`SELECT value::text FROM queen_streams.state`))
		f.awaitDone(5)
		require.NotContains(f, f.output.String(), "lease lost")
	}},
}
