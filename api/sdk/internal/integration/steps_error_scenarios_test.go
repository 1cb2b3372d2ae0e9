package integration

import (
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// booking is a step whose effect is its name. The calls come before its end.
func booking(name string, calls ...op) op {
	return transaction(name, append([]op{write(name)}, calls...)...)
}

// trip is a saga, which undoes two bookings if the third fails.
func trip(car op, inUndo ...op) []op {
	return []op{
		booking("hotel", stepKey("hotel key"), value(nil)), booking("flight"),
		try(car).except(booking("undo-flight", inUndo...), booking("undo-hotel")).rethrown(), value("booked"),
	}
}

// stepErrorScenarios show that a step is retried, and that the function sees only its final failure.
var stepErrorScenarios = []stepScenario{
	{"a saga does not see an error that passes", func(c *stepCase) {
		j := c.run(trip(booking("car", failTimes("flaky", 2)))...)
		require.JSONEq(c, `"booked"`, string(j.ends("completed").Output))
		require.Equal(c, "car flight hotel", j.effects())
	}},
	{"a saga that has undone its steps is a dead letter, and an undo step has its own retries", func(c *stepCase) {
		j := c.run(trip(booking("car", failTimes("flaky", 3)), failTimes("flaky undo", 2))...)
		j.fails(`car.*it has failed`)
		require.Equal(c, "flight hotel undo-flight undo-hotel", j.effects())
		require.Equal(c, []int{3, 3}, mapped([]string{"(car)", "(undo-flight)"}, j.count))
	}},
	{"a step that has failed for good does not run after its fallback", func(c *stepCase) {
		j := c.run(try(booking("charge", failTimes("flaky", 3))).except(booking("invoice")), booking("ship", failTimes("later", 1)))
		j.completes(`(charge) flaky | (charge) flaky | (charge) flaky (invoice) invoice (ship) later | invoice (ship) later ship`)
		require.Equal(c, "invoice ship", j.effects())
	}},
	{"an error in a step fails the attempt whatever the function does", func(c *stepCase) {
		j := c.newJob("flow")
		j.replace(plainStep("a", failTimes("inside", 1), value(1)).caught(), plainStep("b").caught(), j.inFirstRun("after", dead("another error")))
		j.enqueue().completes(`(a) inside a:Suspended b:Suspended after | (a) inside a=1 (b) b after`)
	}},
	{"the job's last error is that of its step", func(c *stepCase) {
		for _, step := range []op{plainStep("a"), plainStep("a").withRetryLimit(5)} {
			gate, open := c.gate("gate")
			step.Calls = append(step.Calls, onRun("first", 1, fail("the bank is closed")), gate)
			j := c.run(step.caught(), onRun("after", 1, fail("another error")))
			j.reaches("gate")
			require.Contains(c, string(must(json.Marshal(j.status().LastError))), "the bank is closed")
			open()
			j.ends("completed")
		}
	}},
	{"StepFailed is the same in the first run and in a replay", func(c *stepCase) {
		j := c.run(plainStep("a", dead("declined")).caught(), transaction("b", write("b"), dead("declined")).caught(),
			try(plainStep("c", dead("declined"))).except(sleep("nap")))
		j.completes(`(a) a:StepFailed (b) b:StepFailed (c) | a:StepFailed b:StepFailed nap`)
		require.Empty(c, j.effects())
	}},
	{"an uncaught StepFailed is not retried", func(c *stepCase) {
		j := c.run(plainStep("charge", dead("the card has expired")))
		j.fails(`charge.*the card has expired`)
		require.Equal(c, `(charge)`, j.trace())
	}},
	{"each step has all of the task's retries", func(c *stepCase) {
		var steps []op
		for i := range 6 {
			step := []func(string, ...op) op{plainStep, transaction}[i%2]
			steps = append(steps, step(fmt.Sprint("step ", i), failTimes(fmt.Sprint("flaky ", i), 2)))
		}
		j := c.run(steps...)
		j.ends("completed")
		require.Equal(c, 13, j.runCount())
	}},
	{"a replayed step does not reset the attempts", func(c *stepCase) {
		j := c.run(plainStep("a"), transaction("b"), plainStep("c", dead("no")).caught(), fail("it always fails"))
		j.fails("it always fails")
		require.Equal(c, 3, j.runCount())
	}},
	{"the last attempt stays current", func(c *stepCase) {
		for _, step := range []func(string, ...op) op{plainStep, transaction} {
			j := c.run(lastAttempt("before"), step("a", failTimes("flaky", 2)), lastAttempt("after"))
			j.completes(`before=false (a) flaky | before=false (a) flaky | before=true (a) flaky a after=false`)
		}
		j := c.run(try(plainStep("a", fail("no"))).except(lastAttempt("after")))
		j.completes(`(a) | (a) | (a) after=false`)
	}},
	{"inside a step with its own retry limit, the last attempt follows that limit", func(c *stepCase) {
		j := c.run(plainStep("none", lastAttempt("first")).withRetryLimit(0), plainStep("more", lastAttempt("second"), failTimes("flaky", 3)).withRetryLimit(3))
		j.ends("completed")
		require.Equal(c, []any{true}, j.valuesOf("first"))
		require.Equal(c, []any{false, false, false, true}, j.valuesOf("second"))
	}},
	{"a step's retry limit replaces the task's", func(c *stepCase) {
		j := c.run(plainStep("none", fail("no")).withRetryLimit(0).caught(), transaction("more", failTimes("flaky", 4)).withRetryLimit(4),
			try(plainStep("fewer", fail("no")).withRetryLimit(1)))
		j.ends("completed")
		require.Equal(c, []int{1, 5, 2}, mapped([]string{"(none)", "(more)", "(fewer)"}, j.count))
	}},
	{"a step's retry limit counts only that step's errors", func(c *stepCase) {
		j := c.run(failTimes("outside", 2), plainStep("a", failTimes("flaky", 1)).withRetryLimit(1))
		j.completes(`outside | outside | outside (a) flaky | outside (a) flaky a`)
	}},
	{"a step that runs beside a failing one ends and is recorded", func(c *stepCase) {
		inStep, endStep := c.gate("in step")
		beforeError, beginError := c.gate("before error")
		j := c.run(together(plainStep("slow", inStep), plainStep("flaky", beforeError, failTimes("error", 1))))
		j.reaches("in step")
		beginError()
		j.reaches("error")
		endStep()
		j.ends("completed")
		require.Equal(c, []int{1, 2}, mapped([]string{"(slow)", "(flaky)"}, j.count))
	}},
	{"an error during a worker's stop is not final", func(c *stepCase) {
		gate, open := c.gate("gate")
		task := scriptTask{Name: "stopped", Steps: true}
		c.env.startWorker(c.fixture, task)
		j := c.newJob(task.Name, try(plainStep("a", gate, failTimes("flaky", 1)).withRetryLimit(0)).except(note("undo"))).enqueue()
		j.reaches("gate")
		c.terminate()
		c.await(1, "stopping")
		open()
		c.requireExit(0)
		c.env.startWorker(c.fixture, task)
		j.completes(`(a) gate flaky | (a) gate flaky a`)
	}},
	{"an error after a lost lease is not final", func(c *stepCase) {
		// An expired lease can still record until another has taken its job, so the request gets a lease that is not the job's.
		j := c.newJob("flow")
		j.replace(j.intercept(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			if j.runCount() == 1 && actionOf(r) == "record" {
				calls := peek[wire.JournalBatchRequest](r).Calls
				calls[0].Record.LeaseID = "an earlier lease"
				r = withCalls(r, calls)
			}
			server.ServeHTTP(w, r)
		}), try(plainStep("a", onRun("first", 1, dead("no")))).except(note("undo")))
		j.enqueue().completes(`start (a) first | start (a) first a`)
	}},
}
