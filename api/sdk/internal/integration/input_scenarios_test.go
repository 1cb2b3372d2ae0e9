package integration

import (
	"net/http"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"
)

// inputScenarios are about unusual input, which must have the same outcome in every client.
var inputScenarios = []scenario{
	{name: "the result of a batcher's caller depends only on its own message", run: func(f *fixture) {
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			if len(r.body) > 3000 {
				http.Error(w, "a proxy's page", http.StatusRequestEntityTooLarge)
			}
			return len(r.body) > 3000
		})
		require.Equal(f, []string{"ok 400 error 413 ok"}, f.runProgram("batcher"))
		require.ElementsMatch(f, []string{"1", "5"}, f.query(`SELECT payload::text FROM queen.pop_v1('q', 100)`))
	}},
	{name: "no value is changed silently over HTTP or in the database", run: func(f *fixture) {
		want := slices.Concat([]string{"ok ok", "ok ok"}, slices.Repeat([]string{"error error"}, 5), []string{"error ok"})
		require.Equal(f, want, f.runProgram("inputs"))
		for _, queue := range []string{"q", "sql"} {
			require.ElementsMatch(f, []string{"1 Default 36", "1 Default 36", "2 17 1"},
				f.query(`SELECT concat_ws(' ', payload, partition, length(transaction_id)) FROM queen.pop_v1($1, 100, p_max_partitions => 9)`, queue))
		}
	}},
	{name: "a timer keeps its time exactly", run: func(f *fixture) {
		require.Equal(f, []string{"ok ok", "error error"}, f.runProgram("timersAt"))
		require.Equal(f, []string{"timer true", "transaction true", "within true"},
			f.query(`SELECT timer_key || ' ' || (deliver_at = '2001-02-03 04:05:06.789Z') FROM queen.list_timers_v1('later')`))
	}},
	{name: "a timer has a message key", run: func(f *fixture) {
		f.query(`SELECT queen.configure_queue_v1('jobs', '{"ordered": false}')::text`)
		require.Equal(f, []string{"ok ok", "ok", "ok ok"}, f.runProgram("messageKeys"))
		f.query(`SELECT status FROM queen.fire_schedule_v1('later', 's')`)
		f.update(`UPDATE queen.log_timers SET fire_at = now()`)
		f.query(`SELECT result FROM queen.log_fire_timers_step_v1()`)
		f.awaitQuery(`SELECT '' FROM queen.read_v2('later', 'Default', 0) WHERE key = 'é' HAVING count(*) = 4`)
	}},
	{name: "a counter is exact above 2^53", run: func(f *fixture) {
		require.Equal(f, []string{"9007199254740995"}, f.runProgram("bigCounter"))
	}},
	{name: "each attempt at a request has a deadline", run: func(f *fixture) {
		f.hold(func(*request) bool { return true })
		require.Equal(f, []string{"error error"}, f.runProgram("noAnswer"))
	}},
	{name: "a group starts at the earliest or latest message and nowhere else", run: func(f *fixture) {
		f.push("a", "ok")
		f.start(workerConfig{Program: "start"})
		f.awaitQuery(`SELECT '' FROM queen.consumer_groups_metadata WHERE consumer_group = 'latest'`)
		f.push("a", "ok")
		f.requireExit(0)
		require.Equal(f, []string{"newest error 0", "earliest ok 1", "latest ok 2"}, f.lines("say"))
	}},
	{name: "a proxy that decodes slashes causes errors and no wrong answers", run: func(f *fixture) {
		require.Equal(f, []string{"ok ok ok"}, f.runProgram("slashes"))
		f.push("Default", "ok")
		f.onRequest(func(_ http.ResponseWriter, r *request) bool {
			r.URL.RawPath = ""
			return false
		})
		require.Equal(f, []string{"400 ok 400"}, f.runProgram("slashes"))
	}},
	{name: "a stream dead-letters a payload that it cannot decode", run: func(f *fixture) {
		if f.language.name == "TypeScript" {
			return // it decodes every payload
		}
		huge := strings.Repeat("9", 5000)
		f.query(`SELECT status FROM queen.push_many_v1('q', ARRAY[$1, '1', '2', $1, '4']::json[], NULL, '{a,b,c,d,e}')`, huge)
		require.Equal(f, []string{"3", "7"}, f.runProgram("streamSteps"))
		require.Regexp(f, `^a .+\nd .+$`, strings.Join(f.deadLetters(), "\n"))
	}},
	{name: "a handler that keeps the lease from being renewed is named as the cause", task: orderedTask, run: func(f *fixture) {
		if f.language.name == "Go" {
			return // no handler can stop the other goroutines
		}
		f.push("a", "block")
		f.start(workerConfig{LeaseMs: 1000})
		f.await(1, "could not run for")
	}},
}
