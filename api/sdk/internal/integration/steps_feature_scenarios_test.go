package integration

import (
	"log/slog"
	"net/http"
	"os/exec"
	"strings"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/regentserver"
	"regent.local/regent/api/wire"
)

// stepFeatureScenarios combine steps with other features. The test of pairs has those that need the clock: expiry,
// retention, rates and crashes.
var stepFeatureScenarios = []stepScenario{
	{"a deployment hands a job over, and code without steps refuses it", func(c *stepCase) {
		start := func(steps bool) *exec.Cmd {
			return c.env.startWorker(c.fixture, scriptTask{Name: "deployed", Steps: steps})
		}
		gate, open := c.gate("gate")
		start(true)
		j := c.newJob("deployed", plainStep("a", gate), plainStep("b").caught()).enqueue()
		j.reaches("gate")
		c.terminate()
		c.await(1, "stopping")
		open()
		c.requireExit(0)
		require.Regexp(c, `^\(a\) gate a( b:\w+)?$`, j.trace())
		require.Nil(c, j.status().LastError)

		signaled := c.newJob("deployed").enqueue()
		signaled.signal("unused", nil)
		start(false)
		signaled.ends("completed")
		c.eventually("the refusal", func() bool { return j.status().LastError != nil })
		require.Contains(c, *j.status().LastError, "the job has recorded steps, but this version of the task has none")
		c.terminate()
		c.requireExit(0)
		require.Equal(c, 1, j.runCount())
		// A pop that the stopping worker has abandoned can still have leased the job, and leases last an hour here.
		c.expireLeasesWhere("partition_id = '" + *j.status().PartitionID + "'")

		start(true)
		c.request("POST", "/jobs/"+j.reference()+"/retry", struct{}{}, nil)
		j.ends("completed")
		require.Equal(c, `a (b) b`, j.lastRun())
	}},
	{"a waiting job is postponed, and a retry does not end its wait", func(c *stepCase) {
		child := c.newJob("flow", waitForSignal("never"))
		for cause, script := range map[string][]op{
			"sleep":    {sleep("the wait").withMs(hourMs)},
			"signal":   {waitForSignal("the wait")},
			"children": {spawn("flow", "the wait", child.name), resultOf("the wait")},
		} {
			j := c.run(script...)
			job := j.waitsFor("the wait")
			require.Equal(c, cause, job.Why.Cause)
			require.Contains(c, job.Why.Text, "the wait")
			require.Equal(c, []string{"postponed"}, c.query(`SELECT state FROM queen.jobs WHERE task = 'flow' AND reference = $1`, j.reference()))
			c.request("POST", "/jobs/"+j.reference()+"/retry", struct{}{}, new(any))
			j.waitsFor("the wait")
		}
	}},
	{"every call notices a cancellation", func(c *stepCase) {
		for _, next := range []op{plainStep("next"), transaction("next", write("next")), sleep("next"), waitForSignal("next"), spawn("plain", "next", "any")} {
			gate, open := c.gate("gate")
			j := c.run(plainStep("a", gate).caught(), next.caught())
			j.reaches("gate")
			j.cancel()
			open()
			j.ends("canceled")
			require.Regexp(c, `^\(a\) gate a(:\w+)?( next:\w+)?$`, j.trace())
			require.Empty(c, j.effects())
		}
	}},
	{"retries count anew from each wait", func(c *stepCase) {
		j := c.run(failTimes("first", 2), sleep("nap"), failTimes("second", 2), waitForSignal("go"), failTimes("third", 3))
		j.waitsFor("go")
		j.signal("go", nil)
		j.fails("it has failed")
		require.Equal(c, 3, j.count("third"))
	}},
	{"a waiting job holds no slot", func(c *stepCase) {
		j := c.newJob("limited")
		grandchild := j.withSameKey(value(1))
		child := j.withSameKey(spawn("limited", "part", grandchild.name), resultOf("part"))
		j.replace(spawnList("limited", "parts", child.name, child.name), resultsOf("parts"))
		require.JSONEq(c, `[1, 1]`, string(j.enqueue().ends("completed").Output))
	}},
	{"a child inherits the priority of its parent", func(c *stepCase) {
		heir, low, withID, keyed := c.newJob("plain"), c.newJob("plain"), c.newJob("plain"), c.newJob("ordered")
		j := c.newJob("flow", spawnFrom("plain", "parts", item(heir.name), item(low.name).withPriority("low"), item(withID.name).withID(withID.name)),
			spawn("ordered", "keyed", keyed.name), waitForChildren("parts"), resultOf("keyed"))
		j.enqueueWith(wire.NewJob{Priority: new("high")})
		j.ends("completed")
		require.Equal(c, []string{"high", "low", "high", "normal"}, mapped([]*scriptedJob{heir, low, withID, keyed}, func(child *scriptedJob) string {
			return c.query(`SELECT priority FROM queen.jobs WHERE task = $1 AND payload = to_jsonb($2::text)`, child.task, child.name)[0]
		}))
	}},
	{"a waiting job keeps its unique key", func(c *stepCase) {
		j := c.newJob("unique", waitForSignal("go")).enqueue()
		j.waitsFor("go")
		require.True(c, j.withSameKey().enqueueWith(wire.NewJob{}))
		j.signal("go", nil)
		j.ends("completed")
		require.False(c, j.withSameKey().enqueueWith(wire.NewJob{}))
	}},
	{"a waiting job keeps its place in an order", func(c *stepCase) {
		j := c.newJob("ordered", waitForSignal("go"), sleep("nap")).enqueue()
		var before string
		next := j.withSameKey(plainStep("a", do("look", func() { before = j.trace() })), sleep("nap")).enqueue()
		j.waitsFor("go")
		c.newJob("ordered", sleep("nap")).enqueue().completes(` | nap`)
		j.signal("go", nil)
		next.completes(`(a) look a | a nap`)
		require.Equal(c, ` | go | go nap`, before)
	}},
	{"a failure hook has its own journal", func(c *stepCase) {
		j := c.newJob("hooked", plainStep("a", value("job")), fail("no"))
		hook := c.namedJob("hooked.on_failure", j.name+"/hook", plainStep("a", value("hook")), sleep("nap"))
		j.enqueue().fails("no")
		hook.reaches("nap")
		require.Equal(c, `(a) a="hook" | a="hook" nap`, hook.trace())
	}},
	{"handler middleware sees a wait as a postponement", func(c *stepCase) {
		c.newJob("observed", sleep("nap")).enqueue().completes(` | nap`)
		require.Positive(c, c.env.shared.count("say", "postponed"))
	}},
	{"a job whose journal the server cannot decrypt waits, and uses no attempt", func(c *stepCase) {
		keyless := must(regentserver.Start(c.Context(), regentserver.Options{DSN: c.db.DSN, Logger: slog.New(slog.DiscardHandler),
			Configure: func(cfg *api.Config) { cfg.PoolSize, cfg.EncryptionKey = 2, strings.Repeat("6b", 32) }}))
		defer func() { require.NoError(c, keyless.Close()) }()
		c.exec(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
		j := c.newJob("secret")
		j.replace(j.intercept(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			if j.runCount() == 3 {
				server = keyless.Handler("")
			}
			server.ServeHTTP(w, r)
		}), plainStep("a", value("classified")), failTimes("flaky", 2))
		j.enqueue()
		c.eventually("the postponement", func() bool { return j.runCount() > 3 || j.runCount() == 3 && j.status().State != "running" })
		c.request("POST", "/jobs/"+j.reference()+"/retry", struct{}{}, nil)
		j.ends("completed")
		require.Equal(c, 4, j.runCount(), "the third run was the last attempt")
	}},
	{"an encrypted queue stores no value as plain text", func(c *stepCase) {
		c.exec(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
		child := c.newJob("secret", value("classified output"))
		j := c.newJob("secret", plainStep("a", value("classified result")), transaction("b", write("b")), waitForSignal("go"),
			spawn("secret", "part", child.name), resultOf("part"), sleep("nap")).enqueue()
		j.signal("go", "classified signal")
		j.ends("completed")
		require.Equal(c, `a="classified result" b go="classified signal" part part="classified output" nap`, j.lastRun())
		stored := strings.Join(c.query(`SELECT queen.get_journal_v1($1)::text || queen.list_children_v1($1, 'part')::text`, j.reference()), "")
		require.Contains(c, stored, `"value"`)
		require.NotContains(c, stored, "classified")

		j = c.newJob("secret", transaction("a", write("a"), value("classified"))).enqueue()
		j.fails(`encrypted`)
		require.Equal(c, `(a)`, j.trace())
		require.Empty(c, j.effects())
	}},
}
