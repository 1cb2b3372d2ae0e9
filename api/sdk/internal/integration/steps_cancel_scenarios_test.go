package integration

import (
	"fmt"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// hookScenarios show that a canceled job of a task with a cancellation hook ends after its handler, its children and its hook.
var hookScenarios = []stepScenario{
	{"a cancellation lets the running step end, and the hook finds it", func(c *stepCase) {
		for _, step := range []func(string, ...op) op{plainStep, transaction} {
			gate, open := c.gate("gate")
			j := c.newJob("hooked", plainStep("hotel"), step("flight", gate), plainStep("car")).enqueue()
			hook := j.cancelHook(op{Do: "journal", Name: "journal", Task: j.task, Reference: j.reference()}, booking("release"))
			j.reaches("gate")
			j.cancel()
			j.isKnownToBeCanceled()
			j.cancelsUntil("running")
			open()
			j.ends("canceled")
			require.Equal(c, `journal=["step hotel completed","step flight completed"] (release) release`, hook.trace())
			require.Equal(c, "release", hook.effects())
		}
	}},
	{"a job that returns after its cancellation is completed, and keeps its children", func(c *stepCase) {
		gate, open := c.gate("gate")
		child := c.newJob("flow", waitForSignal("go"))
		j := c.newJob("hooked", spawn("flow", "part", child.name), plainStep("last", gate)).enqueue()
		hook := j.cancelHook()
		j.children("part", child)
		j.reaches("gate")
		j.cancel()
		open()
		j.ends("completed")
		child.signal("go", nil)
		child.ends("completed")
		require.Zero(c, hook.runCount())
	}},
	{"a job is canceling until its hook has run, even with an empty journal", func(c *stepCase) {
		inJob, endJob := c.gate("in job")
		inHook, endHook := c.gate("in hook")
		j := c.newJob("hooked", inJob, plainStep("never"))
		hook := j.cancelHook(inHook)
		j.enqueue().reaches("in job")
		j.cancel()
		endJob()
		hook.reaches("in hook")
		require.NotNil(c, j.cancelsUntil("hook").BlockedBy)
		endHook()
		j.ends("canceled")
		require.Zero(c, j.count("(never)"))
	}},
	{"a running child without steps ends by itself, and the hook sees its output", func(c *stepCase) {
		gate, open := c.gate("gate")
		child := c.newJob("plain", gate, value("receipt"))
		j := c.newJob("hooked", spawn("plain", "charge", child.name), resultOf("charge"))
		hook := j.cancelHook(ask("look", func(int) []op { return []op{plainStep("refund", value(j.childrenOf("charge")[0].Output))} }))
		j.enqueue().children("charge", child)
		child.reaches("gate")
		j.cancel()
		child.isKnownToBeCanceled()
		j.cancelsUntil("children")
		open()
		j.ends("canceled")
		require.Equal(c, `look (refund) refund="receipt"`, hook.trace())
	}},
	{"the hook of a child ends before that of its parent", func(c *stepCase) {
		for _, ending := range []op{waitForSignal("never"), dead("no")} {
			child := c.newJob("hooked", plainStep("a"), ending)
			j := c.newJob("hooked", spawn("hooked", "part", child.name), waitForSignal("never"))
			first := child.cancelHook(sleep("nap"), note("released"))
			second := j.cancelHook(ask("look", func(int) []op { return []op{note(first.lastRun())} }))
			j.enqueue().children("part", child)
			c.eventually("the child's first run", func() bool { return child.runCount() > 0 && child.status().State != "running" })
			j.waitsFor("never")
			j.cancel()
			j.ends("canceled")
			require.Equal(c, "look nap released", second.trace())
			require.Equal(c, "canceled", child.status().State)
		}
	}},
	{"the next job with the key of a canceled one starts after the hook", func(c *stepCase) {
		for _, task := range []string{"hooked-unique", "hooked-ordered"} {
			log := c.newJob("plain") // it never runs, and its effects are those of the others
			book := func(name string) op {
				return plainStep(name, do("book", func() {
					_, _ = c.db.Pool.Exec(c.Context(), `INSERT INTO effects SELECT $1, count(*) + 1 || $2 FROM effects WHERE job = $1`, log.name, ":"+name)
				}))
			}
			j := c.newJob(task, book("reserve"), waitForSignal("never")).enqueue()
			j.cancelHook(sleep("nap"), book("free"))
			j.waitsFor("never")
			j.cancel()
			next := j.withSameKey(book("reserve"))
			require.False(c, next.enqueueWith(wire.NewJob{}))
			next.ends("completed")
			require.Equal(c, "1:reserve 2:free 3:reserve", log.effects(), task)
		}
	}},
	{"a dead letter is canceled, and its hook finds its journal unchanged", func(c *stepCase) {
		j := c.newJob("hooked", plainStep("hotel"), plainStep("car", dead("no"))).enqueue()
		hook := j.cancelHook(op{Do: "journal", Name: "journal", Task: j.task, Reference: j.reference()})
		j.fails("no")
		j.cancel()
		j.ends("canceled")
		require.Equal(c, `journal=["step hotel completed","step car failed"]`, hook.trace())
		require.Equal(c, 1, j.runCount())
	}},
	{"a job stays canceling while its hook is a dead letter", func(c *stepCase) {
		j := c.newJob("hooked", waitForSignal("never")).enqueue()
		hook := j.cancelHook(onRun("first", 1, dead("no")))
		j.waitsFor("never")
		j.cancel()
		hook.isStoredAs(*j.cancelsUntil("hook").BlockedBy)
		hook.fails("no")
		j.cancelsUntil("hook")
		c.request("POST", "/jobs/"+hook.reference()+"/redrive", struct{}{}, new(any))
		j.ends("canceled")
		require.Equal(c, "first | first", hook.trace())
	}},
	{"force skips the hooks of a job and its children", func(c *stepCase) {
		gate, open := c.gate("gate")
		child := c.newJob("hooked", waitForSignal("never"))
		j := c.newJob("hooked", spawn("hooked", "part", child.name), plainStep("long", gate), plainStep("never"))
		hooks := []*scriptedJob{j.cancelHook(), child.cancelHook()}
		j.enqueue().children("part", child)
		child.waitsFor("never")
		j.reaches("gate")
		j.cancel()
		j.force()
		child.ends("canceled")
		open()
		j.ends("canceled")
		require.Equal(c, []int{0, 0}, mapped(hooks, (*scriptedJob).runCount))
	}},
	{"force ends a hook that waits, and frees the key", func(c *stepCase) {
		j := c.newJob("hooked-ordered", waitForSignal("never")).enqueue()
		hook := j.cancelHook(waitForSignal("never"))
		j.waitsFor("never")
		j.cancel()
		next := j.withSameKey().enqueue()
		hook.isStoredAs(*j.cancelsUntil("hook").BlockedBy)
		hook.waitsFor("never")
		require.Zero(c, next.runCount())
		j.force()
		j.ends("canceled")
		hook.ends("canceled")
		next.ends("completed")
	}},
}

// cancelHook returns the job of a job's cancellation hook.
func (j *scriptedJob) cancelHook(calls ...op) *scriptedJob {
	return j.c.namedJob(j.task+".on_cancel", j.name+"/cancel", calls...)
}

func (j *scriptedJob) force() {
	j.c.request("POST", "/jobs/"+j.reference()+"/cancel?force=true", struct{}{}, new(any))
}

// cancelsUntil waits until the job's cancellation waits for a cause.
func (j *scriptedJob) cancelsUntil(cause string) *wire.JobWait {
	j.c.Helper()
	var job wire.Job
	j.c.eventually(fmt.Sprint("the cancellation of ", j.name, " to wait for the cause ", cause), func() bool {
		job = j.explained()
		require.Equal(j.c, "canceling", job.State)
		return job.Why.Cause == cause
	})
	return job.Why
}

// isKnownToBeCanceled waits until the worker of a running job has been told of its cancellation, and has asked again.
func (j *scriptedJob) isKnownToBeCanceled() {
	j.c.Helper()
	var job wire.Job
	j.c.eventually("the cancellation of "+j.name, func() bool {
		job = j.status()
		return job.State != "running"
	})
	require.Equal(j.c, "canceling", job.State)
	place := jobPlace{*job.PartitionID, *job.Offset}
	before := j.c.env.requests.count(place)
	j.c.eventually("two requests for the cancellation of "+j.name, func() bool {
		require.Equal(j.c, "canceling", j.status().State)
		return j.c.env.requests.count(place) >= before+2
	})
}

func (j *scriptedJob) childrenOf(name string) []wire.Child {
	var page wire.ChildPage
	j.c.request("GET", "/jobs/"+j.reference()+"/children?name="+name, nil, &page)
	return page.Children
}
