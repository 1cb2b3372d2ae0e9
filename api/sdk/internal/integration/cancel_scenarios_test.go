package integration

import (
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"
)

// cancelScenarios cancel jobs that a worker holds, and store outputs. The model test adds the races and the limits.
var cancelScenarios = []scenario{
	{name: "cancel: a running call ends, a waiting one never starts, and the others go on", task: orderedTask, run: func(f *fixture) {
		f.configure(`{"retryLimit":0}`)
		f.push("a", "ok", "cause", "ok")
		f.push("b", "finish", "ok", "ok")
		f.push("c", "wait")
		f.start(workerConfig{Batch: 100, Concurrency: 3, BackoffMs: hourMs})
		f.await(4, "run ")
		f.awaitDone(1)
		require.Equal(f, "completed running pending", f.jobs("get", "a", 1, 2, 3))
		require.Equal(f, "canceling canceling", f.jobs("cancel", "b", 5, 4))
		require.Equal(f, "canceling", f.jobs("cancel", "a", 2))
		f.awaitDone(6)
		require.Equal(f, "completed canceled completed", f.jobs("get", "a", 1, 2, 3))
		require.Equal(f, "completed canceled completed", f.jobs("get", "b", 4, 5, 6))
		require.Equal(f, "running", f.jobs("get", "c", 7))
		f.await(6, "run ")
		require.ElementsMatch(f, []string{"1 1", "2 1", "3 1", "4 1", "6 1", "7 1"}, f.lines("run"))
		require.Equal(f, []string{"true"}, f.lines("canceled"))
		require.NotContains(f, f.output.String(), "regent:")
	}},
	{name: "cancel: a stream repeats the rest of its cycle, and a handler that goes on is abandoned", run: func(f *fixture) {
		f.configure(`{"retryLimit":0}`)
		f.push("a", "ok", "cause", "ok")
		f.push("b", "ignore", "ok")
		f.push("c", "finish")
		f.start(workerConfig{Loop: "stream", Concurrency: 3, TimeoutMs: hourMs, GraceMs: 500})
		f.await(4, "run ")
		f.jobs("cancel", "a", 2)
		f.jobs("cancel", "b", 4)
		f.jobs("cancel", "c", 6)
		f.await(1, "after the job was canceled, and was abandoned")
		f.openGate()
		f.awaitDone(6)
		require.Equal(f, "completed canceled completed", f.jobs("get", "a", 1, 2, 3))
		require.Equal(f, "canceled completed", f.jobs("get", "b", 4, 5))
		require.Equal(f, "completed", f.jobs("get", "c", 6))
		require.ElementsMatch(f, []string{"4", "5", "6"}, f.query(`SELECT value::text FROM queen_streams.state`))
		require.NotContains(f, f.output.String(), "failed")
	}},
	{name: "output: it is stored during a call and with its ack, and needs the lease", task: orderedTask, run: func(f *fixture) {
		f.push("a", "output")
		f.start(workerConfig{Database: f.databaseURL()})
		f.await(2, "run ")
		status := `SELECT state || ' ' || output::jsonb FROM queen.get_job_v1(queen.reference_v1('q', 'a', '1'))`
		require.Equal(f, []string{`running {"done": 50}`}, f.query(status))
		f.openGate()
		f.awaitLine("output", "409 .*lease.*")
		require.Equal(f, []string{`completed ["é\"", null]`}, f.query(status))
		require.Equal(f, []string{"true"}, f.query(`SELECT (expires_at - updated_at BETWEEN '1 s' AND '100 s')::text FROM queen.kv`))
		require.Regexp(f, `^413 .*64 KiB.*\n400 .*ttlSeconds.*\n409 `, strings.Join(f.lines("output"), "\n"))
	}},
}

// jobs calls get_job_v1 or cancel_job_v1 for each job of a partition, and returns their states.
func (f *fixture) jobs(verb, partition string, numbers ...int) string {
	var states []string
	for _, n := range numbers {
		states = append(states, f.query(`SELECT state FROM queen.`+verb+`_job_v1(queen.reference_v1('q', $1, $2))`, partition, fmt.Sprint(n))...)
	}
	return strings.Join(states, " ")
}
