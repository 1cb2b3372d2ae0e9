package integration

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// patched reports its answer, and then performs the new branch or the one given to otherwise.
func patched(name string, newBranch ...op) op { return op{Do: "patched", Name: name, Calls: newBranch} }
func (c op) otherwise(oldBranch ...op) op     { c.Handler = oldBranch; return c }

// deploy returns a call that replaces the script of the job's later runs.
func (j *scriptedJob) deploy(calls ...op) op { return do("deploy", func() { j.replace(calls...) }) }

// resumeWith replaces the script of a job once it waits for the signal "go", and returns its last run after that signal.
func (j *scriptedJob) resumeWith(calls ...op) string {
	j.c.Helper()
	j.waitsFor("go")
	j.replace(calls...)
	j.signal("go", nil)
	j.ends("completed")
	return j.lastRun()
}

var (
	reserve, charge, awaitGo = plainStep("reserve"), plainStep("charge"), waitForSignal("go")
	fraudCheck               = patched("check", plainStep("fraud"))
)

// patchScenarios change the script of a job that is halfway. A trace has the answer of a patch before its branch.
var patchScenarios = []stepScenario{
	{"patch: a job that has passed the point keeps the old branch", func(c *stepCase) {
		j := c.run(reserve, charge, awaitGo)
		require.Equal(c, `reserve check=false charge go`, j.resumeWith(reserve, fraudCheck, charge, awaitGo))
		reader := c.newJob("plain", op{Do: "journal", Name: "journal", Task: j.task, Reference: j.reference()}).enqueue()
		reader.completes(`journal=["step reserve completed","patch check completed","step charge completed","signal_wait go completed","signal go completed"]`)
	}},
	{"patch: a job that has not reached the point takes the new branch, although signals have arrived", func(c *stepCase) {
		j := c.run(reserve, awaitGo, charge, waitForSignal("paid"))
		j.signal("paid", nil)
		require.Equal(c, `reserve go check=true (fraud) fraud (charge) charge paid`, j.resumeWith(reserve, awaitGo, fraudCheck, charge, waitForSignal("paid")))
	}},
	{"patch: a wait that has only begun counts", func(c *stepCase) {
		require.Equal(c, `check=false go`, c.run(awaitGo).resumeWith(fraudCheck, awaitGo))
	}},
	{"patch: a step that has only failed counts", func(c *stepCase) {
		j := c.newJob("flow")
		j.replace(reserve, j.deploy(reserve, fraudCheck, charge), plainStep("charge", fail("it has timed out")))
		j.enqueue().completes(`(reserve) reserve deploy (charge) | reserve check=false (charge) charge`)
	}},
	{"patch: a job in the middle of an undo gets no new step", func(c *stepCase) {
		saga := func(calls ...op) op { return try(calls...).except(plainStep("undo"), awaitGo) }
		declined := plainStep("charge", dead("declined"))
		require.Equal(c, `reserve check=false undo go`, c.run(saga(reserve, declined)).resumeWith(saga(reserve, fraudCheck, declined)))
	}},
	{"patch: every replay and retry gets the first answer", func(c *stepCase) {
		j := c.run(fraudCheck, failTimes("flaky", 1), charge, awaitGo)
		j.waitsFor("go")
		j.signal("go", nil)
		j.completes(`check=true (fraud) fraud flaky | check=true fraud flaky (charge) charge | check=true fraud flaky charge go`)
	}},
	{"patch: it does not give the job new attempts", func(c *stepCase) {
		j := c.run(ask("patch", func(n int) []op { return []op{patched(fmt.Sprint("patch-", n))} }), failTimes("flaky", 3))
		j.fails("it has failed")
		require.Equal(c, 3, j.runCount())
	}},
	{"patch: a name has one answer, and another name has its own", func(c *stepCase) {
		old := c.run(charge, awaitGo)
		require.Equal(c, `a=false b=false charge go a=false c=true`, old.resumeWith(patched("a"), patched("b"), charge, awaitGo, patched("a"), patched("c")))

		var requests atomic.Int32
		j := c.newJob("flow")
		j.replace(j.intercept(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			if actionOf(r) == "await" {
				requests.Add(1)
			}
			server.ServeHTTP(w, r)
		}), patched("a"), charge, patched("a"), failTimes("flaky", 1))
		j.enqueue().completes(`start a=true (charge) charge a=true flaky | start a=true charge a=true flaky`)
		require.EqualValues(c, 1, requests.Load())
	}},
	{"patch: later patches may surround or replace an earlier one", func(c *stepCase) {
		require.Equal(c, `a=false b=true c=false charge go`, c.run(patched("b"), charge, awaitGo).resumeWith(patched("a"), patched("b"), patched("c"), charge, awaitGo))
		require.Equal(c, `go c=true`, c.run(patched("b"), awaitGo).resumeWith(awaitGo, patched("c")))
	}},
	{"patch: with a name for each turn, a loop changes at its next turn", func(c *stepCase) {
		j := c.run(plainStep("1"), awaitGo, plainStep("2"))
		require.Equal(c, `turn-1=false 1 go turn-2=true (2) 2`, j.resumeWith(patched("turn-1"), plainStep("1"), awaitGo, patched("turn-2"), plainStep("2")))
	}},
	{"patch: a rewind to an earlier entry or to the patch forgets the answer", func(c *stepCase) {
		for step, run := range map[string]string{
			"":        `reserve check=false charge end`,
			"charge":  `reserve check=false (charge) charge end`,
			"check":   `reserve check=true (fraud) fraud (charge) charge end`,
			"reserve": `(reserve) reserve check=true (fraud) fraud (charge) charge end`,
		} {
			j := c.newJob("flow")
			j.replace(reserve, charge, j.deploy(reserve, fraudCheck, charge, onRun("end", 1, dead("it is broken"))), fail("it has failed"))
			j.enqueue().fails("it is broken")
			j.rewind(step)
			j.ends("completed")
			require.Equal(c, run, j.lastRun(), "from %q", step)
		}
	}},
	{"patch: the condition can be removed for a job that got true", func(c *stepCase) {
		j := c.run(reserve, fraudCheck, charge, awaitGo)
		require.Equal(c, `reserve fraud charge go next=true`, j.resumeWith(reserve, plainStep("fraud"), charge, awaitGo, patched("next")))
	}},
	{"patch: a step can be removed behind it", func(c *stepCase) {
		removal := patched("no-reserve").otherwise(reserve)
		require.Equal(c, `no-reserve=false reserve go check=true (fraud) fraud`, c.run(reserve, awaitGo).resumeWith(removal, awaitGo, fraudCheck))
		require.Equal(c, `go no-reserve=true (charge) charge`, c.run(awaitGo, reserve, charge).resumeWith(awaitGo, removal, charge))
	}},
	{"patch: the wait that a run resumes precedes the point, even after a removed step", func(c *stepCase) {
		require.Equal(c, `go check=true (fraud) fraud`, c.run(reserve, awaitGo).resumeWith(awaitGo, fraudCheck))
	}},
	{"patch: the steps in the generator of a spawn precede the point", func(c *stepCase) {
		parts := spawnFrom("plain", "parts", plainStep("page-1"), item("=1"), plainStep("page-2"), item("=2"))
		j := c.run(parts, failTimes("flaky", 1), fraudCheck)
		j.ends("completed")
		require.Equal(c, `parts flaky check=true (fraud) fraud`, j.lastRun())
		require.Equal(c, `parts check=false go`, c.run(parts, awaitGo).resumeWith(parts, fraudCheck, awaitGo))
	}},
	{"patch: a lost response does not change the answer", func(c *stepCase) {
		var isRepeated atomic.Bool
		j := c.newJob("flow")
		j.replace(j.intercept(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			if actionOf(r) == "await" && !isRepeated.Swap(true) {
				server.ServeHTTP(httptest.NewRecorder(), r)
				panic(http.ErrAbortHandler)
			}
			server.ServeHTTP(w, r)
		}), fraudCheck)
		j.enqueue().completes(`start check=true (fraud) fraud`)
	}},
	{"patch: a run without its lease gets no answer", func(c *stepCase) {
		var isLost atomic.Bool
		j := c.newJob("ordered")
		j.replace(j.intercept(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			if actionOf(r) == "await" && !isLost.Swap(true) {
				job := j.status()
				c.request("POST", "/ack", map[string]any{
					"partitionId": job.PartitionID, "transactionId": job.TransactionID, "leaseId": peek[wire.JobLease](r).LeaseID, "status": "unstarted",
				}, new(any))
			}
			server.ServeHTTP(w, r)
		}), fraudCheck)
		j.enqueue().completes(`start | start check=true (fraud) fraud`)
	}},
	{"patch: the hook on_cancel reads the job's answer, and has its own", func(c *stepCase) {
		j := c.newJob("hooked", fraudCheck, awaitGo).enqueue()
		hook := j.cancelHook(op{Do: "journal", Name: "journal", Task: j.task, Reference: j.reference()}, patched("check"))
		j.waitsFor("go")
		j.cancel()
		j.ends("canceled")
		require.Equal(c, `journal=["patch check completed","step fraud completed","signal_wait go waiting"] check=true`, hook.trace())
	}},
	{"patch: a canceled job begins neither branch", func(c *stepCase) {
		j := c.newJob("hooked")
		j.replace(reserve, do("cancel", j.cancel), fraudCheck.otherwise(charge))
		j.cancelHook()
		j.enqueue().ends("canceled")
		require.Zero(c, j.count("(fraud)")+j.count("(charge)"))
	}},
	{"patch: an encrypted task has both answers", func(c *stepCase) {
		c.exec(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
		j := c.newJob("secret", patched("a"), charge, awaitGo).enqueue()
		require.Equal(c, `a=true b=false charge go flaky`, j.resumeWith(patched("a"), patched("b"), charge, awaitGo, failTimes("flaky", 1)))
	}},
	{"misuse: a patch during a step", func(c *stepCase) {
		inStep, endStep := c.gate("in step")
		beforePatch, beginPatch := c.gate("before patch")
		j := c.run(patched("check"), together(plainStep("a", inStep), series("branch", beforePatch, patched("check").caught())))
		j.reaches("in step")
		beginPatch()
		j.reaches("check:error")
		endStep()
		j.fails(waitIsAlone)
		require.Equal(c, 1, j.runCount())
	}},
}
