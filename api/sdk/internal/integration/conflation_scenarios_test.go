package integration

import (
	"github.com/stretchr/testify/require"
)

// conflationScenarios count the calls for one partition of a group that conflates. The model test adds batch
// handlers and further workers, on both kinds of queue.
var conflationScenarios = []scenario{
	{name: "conflation: one call runs and one follows, through a failure, a pause and a crash", run: func(f *fixture) {
		f.configure(`{"ordered":false}`)
		cfg := workerConfig{Conflation: true, Concurrency: 2, BackoffMs: 1}
		f.push("a", "ok", "wait")
		f.start(cfg)
		f.await(1, "run 2")
		f.push("a", "ok", "ok", "fail once")
		f.push("b", "ok")
		f.await(1, "run 6")
		f.openGate()
		f.awaitDone(6)

		f.setControls(`{"paused":true}`)
		f.push("a", "ok", "crash")
		f.setControls(`{"paused":false}`)
		f.requireExit(9)
		f.push("a", "ok", "ok")
		f.expireLeases()
		f.start(cfg)
		f.awaitDone(10)
		f.await(1, "run 10")
		require.Equal(f, []string{"2 1", "6 1", "5 1", "5 2", "8 1", "10 2"}, f.lines("run"))
	}},
	{name: "conflation: a newer message does not run beside an abandoned handler that has lost its lease", task: latestTask, run: func(f *fixture) {
		f.push("a", "ignore")
		f.start(workerConfig{Conflation: true, TimeoutMs: 200, GraceMs: 20, LeaseMs: hourMs})
		f.await(1, "handler abandoned")
		f.push("a", "ok")
		f.update(`UPDATE queen.log_consumers SET lease_expires_at = now()`)
		f.awaitLine("acks", "2=(unstarted|upto)")
		require.Equal(f, "1", f.handled())
		f.openGate()
		f.awaitDone(2)
	}},
	{name: "conflation: what cannot keep its promise is refused", run: func(f *fixture) {
		require.Empty(f, f.available()) // creates the group
		f.push("a", "ok", "ok")
		for problem, cfg := range map[string]workerConfig{
			`needs a new group, because group \Wg\W of queue \Wq\W`: {Conflation: true},
			`cannot be combined with release_?abandoned`:            {Conflation: true, ReleaseAbandoned: true},
			`cannot be used with a stream`:                          {Conflation: true, Loop: "stream"},
		} {
			f.start(cfg)
			f.requireExit(1)
			require.Regexp(f, "(?i)conflation "+problem, f.output.String())
		}
		require.Empty(f, f.lines("run"))
		require.Equal(f, []string{"1"}, f.attemptsAvailable())
	}},
}
