package integration

import (
	"github.com/stretchr/testify/require"
)

// redriveScenarios are about the ways out of a dead letter.
var redriveScenarios = []stepScenario{
	{"a redrive repeats the step that has ended the job", func(c *stepCase) {
		j := c.run(booking("a"), booking("b", onRun("first", 1, dead("no"))))
		j.fails(`no`)
		j.redrive()
		j.completes(`(a) a (b) first | a (b) first b`)
		require.Equal(c, "a b", j.effects())
	}},
	{"a redrive repeats a failed step whose error the function has replaced", func(c *stepCase) {
		j := c.run(try(plainStep("a", onRun("first", 1, dead("no")))).except(fail("another error")))
		j.fails(`another error`)
		j.redrive()
		j.completes(`(a) first |  |  | (a) first a`)
	}},
	{"a redrive keeps a failure that the function has gone past", func(c *stepCase) {
		j := c.run(try(booking("charge", onRun("first", 1, dead("no")))).except(booking("invoice")), booking("ship", onRun("later", 1, dead("no"))))
		j.fails(`ship`)
		j.redrive()
		j.ends("completed")
		require.Equal(c, "invoice ship", j.effects())
	}},
	{"a saga that has undone its steps continues only after a rewind, with new keys", func(c *stepCase) {
		j := c.run(append([]op{booking("before")}, trip(booking("car", onRun("first", 1, dead("no car"))))...)...)
		j.fails(`(?is)no car.*from.?step`)
		j.redrive()
		j.fails(`(?is)no car.*from.?step`)
		require.Equal(c, "before flight hotel undo-flight undo-hotel", j.effects())
		j.rewind("hotel")
		require.JSONEq(c, `"booked"`, string(j.ends("completed").Output))
		require.Equal(c, "before car flight flight hotel hotel undo-flight undo-hotel", j.effects())
		keys := j.valuesOf("hotel key")
		require.Len(c, keys, 2)
		require.NotEqual(c, keys[0], keys[1])
	}},
	{"a forgotten spawn starts afresh", func(c *stepCase) {
		child := c.newJob("plain", countCalls("count"))
		j := c.run(plainStep("a"), spawnFrom("plain", "parts", item(child.name).withID("page-0")), resultsOf("parts"),
			plainStep("b", onRun("first", 1, dead("no"))), resultsOf("parts"))
		j.fails(`no`)
		j.rewind("a")
		require.JSONEq(c, `[2]`, string(j.ends("completed").Output))
	}},
	{"a redrive of a parent first redrives its failed children, at any depth", func(c *stepCase) {
		good, grandchild := c.newJob("flow", value(1)), c.newJob("flow", plainStep("a", onRun("first", 1, dead("no")), value(2)))
		child := c.newJob("flow", spawn("flow", "part", grandchild.name), resultOf("part"))
		j := c.run(spawnList("flow", "parts", good.name, child.name), resultsOf("parts"))
		j.fails(`parts`)
		j.redrive()
		require.JSONEq(c, `[1, 2]`, string(j.ends("completed").Output))
		require.Equal(c, []int{1, 2}, []int{good.runCount(), grandchild.runCount()})
	}},
	{"a canceled child runs again only after a rewind", func(c *stepCase) {
		child := c.newJob("flow", onRun("first", 1, waitForSignal("never")), value(1))
		j := c.run(plainStep("a"), spawn("flow", "part", child.name), resultOf("part"))
		j.children("part", child)
		child.waitsFor("never")
		child.cancel()
		j.fails(`part`)
		j.redrive()
		j.fails(`part`)
		j.rewind("a")
		require.JSONEq(c, `1`, string(j.ends("completed").Output))
	}},
	{"a rewind forgets what was called later, whichever step has ended first and in whichever attempt", func(c *stepCase) {
		inFlight, endFlight := c.gate("in flight")
		beforeHotel, beginHotel := c.gate("before hotel")
		j := c.run(together(plainStep("flight", inFlight, failTimes("flaky", 1)), series("branch", beforeHotel, transaction("hotel"))),
			onRun("end", 1, dead("no")))
		j.reaches("in flight")
		beginHotel()
		j.reaches("hotel")
		endFlight()
		j.fails(`no`)
		j.rewind("flight")
		j.ends("completed")
		require.Equal(c, []int{3, 2}, mapped([]string{"(flight)", "(hotel)"}, j.count))
	}},
	{"a rewound job waits until its forgotten children have ended", func(c *stepCase) {
		inHook, endHook := c.gate("in hook")
		child := c.newJob("hooked", onRun("first", 1, waitForSignal("never")))
		hook := child.cancelHook(inHook)
		j := c.run(plainStep("a"), spawn("hooked", "part", child.name), onRun("end", 1, dead("no")), resultOf("part"))
		j.children("part", child)
		child.waitsFor("never")
		j.fails(`no`)
		j.rewind("a")
		hook.reaches("in hook")
		c.eventually("the postponement", func() bool { return j.runCount() > 1 && j.status().State != "running" })
		require.Equal(c, 1, j.count("(a)"))
		endHook()
		j.ends("completed")
		require.Equal(c, []int{2, 2}, []int{j.count("(a)"), child.runCount()})
	}},
}
