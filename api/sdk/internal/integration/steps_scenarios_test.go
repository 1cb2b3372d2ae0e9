package integration

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// stepScenarios are about steps and sleeps.
var stepScenarios = []stepScenario{
	{"a retry returns the recorded results", func(c *stepCase) {
		j := c.run(plainStep("a", countCalls("count")), plainStep("nothing"), failTimes("flaky", 1), plainStep("b", value("done")))
		j.completes(`(a) count a=1 (nothing) nothing flaky | a=1 nothing flaky (b) b="done"`)
		require.JSONEq(c, `"done"`, string(j.status().Output))
	}},
	{"the first result passes through JSON as later ones do", func(c *stepCase) {
		document := map[string]any{"text": "é\"\\\x00😀", "list": []any{1.5, nil, false, map[string]any{}}, "whole": float64(1<<53 - 1)}
		j := c.run(plainStep("time", op{Do: "time"}), transaction("tx time", op{Do: "time"}), plainStep("document", value(document)),
			transaction("tx document", value(document)), plainStep("zero", value(0)), plainStep("no", value(false)), sleep("nap"))
		j.ends("completed")
		for _, prefix := range []string{"", "tx "} {
			require.Equal(c, []any{document, document}, j.valuesOf(prefix+"document"))
			times := j.valuesOf(prefix + "time")
			require.Regexp(c, `^1970-01-01T00:00:00`, times[0])
			require.Equal(c, []any{times[0], times[0]}, times)
		}
		require.Equal(c, []any{0.0, 0.0}, j.valuesOf("zero"))
		require.Equal(c, []any{false, false}, j.valuesOf("no"))
	}},
	{"a step commits once with the application's writes", func(c *stepCase) {
		j := c.run(transaction("a", write("a"), failTimes("inside", 1), value(1)), failTimes("after", 1), transaction("b", write("b")))
		j.completes(`(a) inside | (a) inside a=1 after | a=1 after (b) b`)
		require.Equal(c, "a b", j.effects())
	}},
	{"a step commits once although its run loses the lease", func(c *stepCase) {
		gate, open := c.gate("gate")
		j := c.newJob("ordered", transaction("a", write("a"), gate), transaction("b", write("b"))).enqueue()
		j.reaches("gate")
		c.expireLeasesWhere(fmt.Sprintf(`lease IN (SELECT worker_id FROM queen.log_consumers WHERE partition_id = '%s')`, *j.status().PartitionID))
		open()
		j.ends("completed")
		require.Equal(c, "a b", j.effects())
	}},
	{"a key belongs to one step of one job, and survives retries and redrives", func(c *stepCase) {
		key := func(name string) op { return op{Do: "key", Name: name} }
		script := []op{plainStep("a", key("first"), failTimes("flaky", 3)), transaction("b", key("second"))}
		j, other := c.run(script...), c.run(plainStep("a", key("first")))
		j.fails("it has failed")
		j.redrive()
		j.ends("completed")
		other.ends("completed")
		keys := j.valuesOf("first")
		require.Equal(c, []any{keys[0], keys[0], keys[0], keys[0]}, keys)
		require.Len(c, map[any]bool{keys[0]: true, j.valuesOf("second")[0]: true, other.valuesOf("first")[0]: true}, 3)
	}},
	{"new code may add, remove and reorder entries", func(c *stepCase) {
		j := c.run(plainStep("a", value(1)), plainStep("removed"), sleep("nap"), plainStep("b", value(2)), waitForSignal("deployed"))
		j.waitsFor("deployed")
		j.replace(waitForSignal("deployed"), plainStep("b", value("new")), plainStep("added", value(3)), sleep("nap"), transaction("a", value("new")))
		j.signal("deployed", nil)
		j.completes(`(a) a=1 (removed) removed | a=1 removed nap (b) b=2 | deployed b=2 (added) added=3 nap a=1`)
	}},
	{"entries of different kinds may share a name", func(c *stepCase) {
		child := c.newJob("plain", value(3))
		j := c.run(plainStep("x", value(1)), sleep("x"), waitForSignal("x"), spawn("plain", "x", child.name), resultOf("x"))
		j.signal("x", 2)
		j.ends("completed")
		require.Equal(c, `x=1 x x=2 x x=3`, j.lastRun())
	}},
	{"steps run concurrently", func(c *stepCase) {
		gate, open := c.gate("gate")
		j := c.run(together(plainStep("a", gate, op{Do: "key", Name: "key a"}), transaction("b", gate, write("b"), op{Do: "key", Name: "key b"})), sleep("nap"))
		j.reaches("(a)")
		j.reaches("(b)")
		open()
		j.ends("completed")
		require.Equal(c, []int{1, 1}, mapped([]string{"(a)", "(b)"}, j.count))
		require.NotEqual(c, j.valuesOf("key a"), j.valuesOf("key b"))
		require.Equal(c, "b", j.effects())
	}},
	{"a function cannot swallow a suspension", func(c *stepCase) {
		j := c.run(sleep("nap").caught(), plainStep("a", value(1)).caught(), spawn("plain", "child", "any").caught())
		j.completes(`nap:Suspended a:Suspended child:Suspended | nap (a) a=1 child`)
	}},
	{"a function cannot replace a suspension with an error", func(c *stepCase) {
		j := c.newJob("flow")
		j.replace(waitForSignal("go").caught(), j.inFirstRun("after", fail("another error")))
		require.Nil(c, j.enqueue().waitsFor("go").LastError)
		j.signal("go", nil)
		j.completes(`go:Suspended after | go after`)
	}},
	{"a function cannot swallow an error of the journal", func(c *stepCase) {
		j := c.newJob("flow")
		j.replace(j.intercept(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			if j.runCount() == 1 && actionOf(r) == "record" {
				http.Error(w, "a proxy's page", http.StatusForbidden)
			} else {
				server.ServeHTTP(w, r)
			}
		}), plainStep("a").caught(), plainStep("b").caught())
		j.enqueue().ends("completed")
		caught := ` a:\w+ b:\w+`
		if c.haltsRuns() {
			caught = ""
		}
		require.Regexp(c, `^start \(a\)`+caught+` \| start \(a\) a \(b\) b$`, j.trace())
	}},
	{"each request is safe to repeat after a lost response", func(c *stepCase) {
		j, child := c.newJob("flow"), c.newJob("plain", value(2))
		var seen sync.Map
		j.replace(j.intercept(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			if _, isRepeated := seen.LoadOrStore(actionOf(r), true); !isRepeated {
				server.ServeHTTP(httptest.NewRecorder(), r)
				panic(http.ErrAbortHandler)
			}
			server.ServeHTTP(w, r)
		}), plainStep("a", countCalls("count")), sleep("nap"), spawnList("plain", "parts", child.name, child.name), resultsOf("parts"))
		j.enqueue().ends("completed")
		require.Contains(c, j.lastRun(), `a=1 nap parts parts=[2,2]`)
		require.Equal(c, 1, j.count("(a)"))
		require.Equal(c, 2, child.runCount())
	}},
	{"a proxy's JSON is no result, but a response without the release is", func(c *stepCase) {
		j, child := c.newJob("flow"), c.newJob("plain", value(2))
		var seen sync.Map
		j.replace(j.intercept(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			if _, isRepeated := seen.LoadOrStore(actionOf(r), true); isRepeated {
				withoutRelease(server).ServeHTTP(w, r)
				return
			}
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, `{"success": true, "retry": true}`)
		}), plainStep("a", countCalls("count")), sleep("nap").withMs(100), spawnList("plain", "parts", child.name, child.name), resultsOf("parts"))
		j.enqueue().ends("completed")
		require.Contains(c, j.lastRun(), `a=1 nap parts parts=[2,2]`)
		require.Equal(c, 1, j.count("(a)"))
		require.Equal(c, 2, child.runCount())
	}},
	{"a sleep lasts for its duration, or until its time", func(c *stepCase) {
		began := time.Now()
		until := began.Add(1500 * time.Millisecond)
		j := c.run(sleep("duration").withMs(700), do("first", func() { assert.Greater(c, time.Since(began), 700*time.Millisecond) }),
			op{Do: "sleepUntil", Name: "time", Ms: int(until.UnixMilli())}, do("second", func() { assert.Less(c, time.Until(until), 5*time.Millisecond) }),
			op{Do: "sleepUntil", Name: "past", Ms: int(began.UnixMilli())}, sleep("negative").withMs(-1000), sleep("zero").withMs(0))
		j.ends("completed")
		require.Equal(c, `duration first time second past negative zero`, j.lastRun())
	}},
	{"a task without steps makes no request and stores nothing", func(c *stepCase) {
		var requests atomic.Int32
		for _, task := range []string{"plain", "flow"} { // the second has the option, but makes no call
			j := c.newJob(task)
			j.replace(j.intercept(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
				requests.Add(1)
				server.ServeHTTP(w, r)
			}), failTimes("flaky", 1))
			j.enqueue().completes(`start flaky | start flaky`)
			require.False(c, j.explained().Details.HasJournal)
		}
		require.Zero(c, requests.Load())
	}},
}
