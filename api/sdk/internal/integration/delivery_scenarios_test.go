package integration

import (
	"slices"

	"github.com/stretchr/testify/require"
)

// deliveryScenarios are about headers, controls and redrives.
var deliveryScenarios = []scenario{
	{name: "headers travel with every kind of push", run: func(f *fixture) {
		f.pushStreamInput()
		require.Equal(f, slices.Repeat([]string{"ok"}, 7), f.runProgram("headers"))
		require.Equal(f, []string{"ok", "ok"}, f.runProgram("outboxHeaders"))
		for _, key := range []string{"scheduling", "timer"} {
			require.Equal(f, []string{key}, f.query(`SELECT queen.get_timer_headers_v1('later', $1)->>'via'`, key))
		}
		f.start(workerConfig{})
		f.await(8, "via ")
		require.Equal(f, []string{"-", `push é"`, "batcher", "transaction", "stream from SQL", "-", "-", `outbox é"`}, f.lines("via"))
	}},
	{name: "options and controls are set, kept and reset", run: func(f *fixture) {
		require.Equal(f, []string{
			"404", "3 9", "g true false 4 10/2", "g true false - 10/2", "true", "g false true - -", "false", "__QUEUE_MODE__ false false - -", "400",
		}, f.runProgram("controls"))
	}},
	{name: "blocking messages are dead-lettered and redriven to one group", run: func(f *fixture) {
		f.push("a", "ok")
		f.spread(120, "ok") // more than one step of a redrive
		for _, group := range []string{"g", "other"} {
			require.Len(f, f.query(`SELECT transaction_id FROM queen.pop_v1('q', 1000, $1, p_max_partitions => 200)`, group), 121)
		}
		f.query(`SELECT queen.dead_letter_message_v1('q', 'g', 'p' || i, 0, 'blocked')::text FROM generate_series(2, 121) i`)
		f.update(`UPDATE queen.log_consumers SET lease_expires_at = now() WHERE worker_id IS NOT NULL`)
		require.Equal(f, []string{"ok", "409", "400 0", "ok 1", "ok 120"}, f.runProgram("redrive"))
		for group, want := range map[string]int{"g": 121, "other": 122} { // the other has the originals, and the redrive to all
			require.Len(f, f.query(`SELECT transaction_id FROM queen.pop_v1('q', 1000, $1, p_max_partitions => 200)`, group), want)
		}
	}},
	{name: "a worker waits in its pop while the group is paused or out of tokens", task: orderedTask, run: func(f *fixture) {
		f.push("a", "ok", "ok", "ok")
		f.setControls(`{"paused":true}`)
		f.start(workerConfig{Concurrency: 4})
		f.await(1, "pop ")
		f.setControls(`{"paused":false,"rateLimit":{"messages":1,"perSeconds":1}}`)
		f.awaitDone(3)
		require.Less(f, len(f.lines("pop")), 20)
	}},
	{name: "a worker leases nothing ahead in a group with few slots", task: orderedTask, run: func(f *fixture) {
		f.spread(40, "ok")
		f.setControls(`{"maxConcurrency":4}`)
		f.start(workerConfig{})
		f.awaitDone(40)
		require.Empty(f, f.linesExcept("pop", "1"))
	}},
}

// runProgram runs one of programs and returns what it has said.
func (f *fixture) runProgram(name string) []string {
	f.Helper()
	before := len(f.lines("say"))
	f.start(workerConfig{Program: name, DSN: f.databaseURL()})
	f.requireExit(0)
	return f.lines("say")[before:]
}

func (f *fixture) pushStreamInput() {
	f.query(`SELECT status FROM queen.push_v2('in', '1', p_headers => '{"via":"SQL"}')`)
}

func (f *fixture) setControls(controls string) {
	f.query(`SELECT queen.set_group_controls_v1('q', 'g', $1)::text`, controls)
}
