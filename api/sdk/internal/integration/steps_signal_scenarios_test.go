package integration

import (
	"net/http"
	"path"
	"strings"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

var signalScenarios = []stepScenario{
	{"the first signal of each name counts", func(c *stepCase) {
		j := c.run(waitForSignal("approved"), waitForSignal("shipped"), waitForSignal("approved"))
		j.waitsFor("approved")
		c.newJob("plain", j.send("other", 0), j.send("approved", map[string]string{"by": "ada"}), j.send("approved", 2)).enqueue().
			completes(`other=false approved=false approved=true`)
		j.waitsFor("shipped")
		j.signal("shipped", nil)
		j.ends("completed")
		require.Equal(c, `approved={"by":"ada"} shipped approved={"by":"ada"}`, j.lastRun())
	}},
	{"a signal reaches a job that is running", func(c *stepCase) {
		gate, open := c.gate("gate")
		j := c.run(plainStep("a", gate), waitForSignal("go"))
		j.reaches("gate")
		j.signal("go", 1)
		open()
		j.completes(`(a) gate a go=1`)
	}},
	{"a signal reaches a job between its wait and its postponement", func(c *stepCase) {
		j := c.newJob("flow")
		j.replace(j.intercept(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			server.ServeHTTP(w, r) // the response is sent when this function returns
			if j.runCount() == 1 && path.Base(r.URL.Path) == "await" {
				j.signal("go", 1)
			}
		}), waitForSignal("go"))
		j.enqueue().completes(`start | start go=1`)
	}},
	{"a signal reaches a delayed job", func(c *stepCase) {
		j := c.newJob("flow", waitForSignal("go"))
		j.enqueueWith(wire.NewJob{DelayMs: new(int64(hourMs))})
		c.newJob("plain", j.send("go", 1), j.send("go", 2)).enqueue().completes(`go=false go=true`)
		require.Equal(c, "scheduled", j.status().State)
		c.update(`UPDATE queen.log_timers SET fire_at = now() WHERE transaction_id = '` + j.status().TransactionID + `'`)
		j.completes(`go=1`)
	}},
	{"a signal commits or rolls back with the sender's transaction", func(c *stepCase) {
		j := c.run(waitForSignal("go"))
		j.waitsFor("go")
		c.run(transaction("first", j.send("go", "rolled back"), dead("no")).caught(), transaction("second", j.send("go", "kept"), j.send("go", "later"))).
			completes(`(first) go=false first:StepFailed (second) go=false go=true second=true`)
		j.completes(` | go="kept"`)
	}},
	{"a new signal is refused if its job has ended or is unknown", func(c *stepCase) {
		completed, canceled := c.run(waitForSignal("go")), c.run(waitForSignal("go"))
		completed.signal("go", nil)
		completed.ends("completed")
		canceled.waitsFor("go")
		canceled.cancel()
		unknown := completed.send("unknown", nil)
		unknown.Reference = c.query(`SELECT queen.reference_v1('flow', 'nowhere', 'nothing', 0)`)[0]
		c.newJob("plain", completed.send("go", nil), completed.send("completed", nil).caught(), canceled.send("canceled", nil).caught(), unknown.caught()).
			enqueue().completes(`go=true completed:409 canceled:409 unknown:404`)
	}},
	{"an excess signal is refused, and its job continues", func(c *stepCase) {
		j := c.run(waitForSignal("go"))
		c.newJob("plain", j.send("go", strings.Repeat("x", 1<<20)).caught(), j.send("go", 1)).enqueue().completes(`go:413 go=false`)
		require.Equal(c, http.StatusBadRequest, c.request("POST", "/jobs/"+j.reference()+"/signals", map[string]string{"name": "a\nb"}, nil))
		require.JSONEq(c, `1`, string(j.ends("completed").Output))
	}},
	{"a timeout is recorded, and a second wait gets the late signal", func(c *stepCase) {
		j := c.run(waitForSignal("approved").withMs(briefMs).caught(), plainStep("remind"), waitForSignal("approved"))
		j.reaches("remind")
		j.waitsFor("approved")
		j.signal("approved", true)
		j.completes(`approved:Suspended | approved:SignalTimeout (remind) remind | approved:SignalTimeout remind approved=true`)
	}},
	{"a signal after the deadline does not count, although the job has not run meanwhile", func(c *stepCase) {
		gate, open := c.gate("gate")
		j := c.run(onRun("start", 2, gate), try(waitForSignal("approved").withMs(briefMs)).except(note("timeout")))
		j.reaches("gate")
		j.signal("approved", "late")
		open()
		j.completes(`start | start gate timeout`)
	}},
	{"an uncaught timeout is not retried, and a redrive repeats the wait", func(c *stepCase) {
		j := c.run(plainStep("a"), waitForSignal("approved").withMs(briefMs))
		j.fails(`approved`)
		require.False(c, j.signal("approved", "late"))
		j.redrive()
		j.completes(`(a) a | a | a approved="late"`)
	}},
	{"a redrive does not repeat a wait after which a step has started", func(c *stepCase) {
		j := c.run(waitForSignal("approved").withMs(briefMs).caught(), plainStep("reject", failTimes("flaky", 3)))
		j.fails(`it has failed`)
		j.signal("approved", "late")
		j.redrive()
		j.ends("completed")
		require.Equal(c, `approved:SignalTimeout (reject) flaky reject`, j.lastRun())
	}},
	{"a client reads the journal", func(c *stepCase) {
		j := c.run(plainStep("a"), plainStep("b", dead("no")).caught(), waitForSignal("late").withMs(1).caught(), spawnList("plain", "parts", "any"),
			waitForChildren("parts"), sleep("long").withMs(hourMs))
		j.waitsFor("long")
		j.signal("unused", nil)
		reader := c.newJob("plain", op{Do: "journal", Task: j.task, Reference: j.reference()}).enqueue()
		require.JSONEq(c, `["step a completed", "step b failed", "signal_wait late timed_out", "spawn parts completed", "child_wait parts completed",
			"sleep long waiting", "signal unused completed"]`, string(reader.ends("completed").Output))
	}},
}
