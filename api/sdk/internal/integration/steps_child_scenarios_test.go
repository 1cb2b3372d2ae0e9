package integration

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
)

var childScenarios = []stepScenario{
	{"results have the order of the items, in chunks of 1,000", func(c *stepCase) {
		names := make([]string, 1010)
		for i := range names {
			names[i] = fmt.Sprint("=", i)
		}
		j := c.run(spawnList("observed", "parts", names...), resultsOf("parts"), value(nil))
		j.ends("completed")
		require.Equal(c, mapped(names, func(name string) any { return name }), j.valuesOf("parts")[0])
		require.Equal(c, []string{"chunk 1000", "chunk 10"}, c.env.shared.linesExcept("say", "postponed"), "the calls of push middleware")
		require.Equal(c, []string{"2"}, c.query(`SELECT count(*)::text FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id,
			unnest('{0,1000}'::bigint[]) page, queen.read_v2(q.name, p.name, page, 1000) m WHERE q.name = 'observed' AND m.headers ->> 'via' = 'middleware'`))
	}},
	{"a child that ends late keeps its place among the results", func(c *stepCase) {
		slow, quick, empty := c.newJob("flow", waitForSignal("go"), value("slow")), c.newJob("flow", value("quick")), c.newJob("flow", value(nil))
		j := c.run(spawnList("flow", "parts", slow.name, quick.name, quick.name, empty.name), resultsOf("parts"))
		j.children("parts", slow, quick)
		quick.ends("completed")
		j.waitsFor("parts")
		require.Equal(c, j.reference(), slow.explained().Details.Parent)
		slow.signal("go", nil)
		require.JSONEq(c, `["slow", "quick", "quick", null]`, string(j.ends("completed").Output))
		require.Equal(c, 2, quick.runCount(), "equal items are separate children")
	}},
	{"the requests for outputs grow with the turns of a job, and not with their square", func(c *stepCase) {
		const turns = 20
		j := c.newJob("flow")
		var names []string
		var calls []op
		for i := range turns {
			names = append(names, fmt.Sprint(j.name, "-turn-", i))
			calls = append(calls, spawn("plain", names[i], fmt.Sprint("=", i)), resultOf(names[i]))
		}
		j.replace(calls...)
		j.enqueue()
		for i, name := range names { // the limit on a wait is meant for one turn
			j.reaches(fmt.Sprintf(`%s="=%d"`, name, i))
		}
		j.ends("completed")
		requests := 0
		for i, name := range names {
			require.Contains(c, j.lastRun(), fmt.Sprintf(`%s="=%d"`, name, i))
			requests += c.env.requests.count(name)
		}
		require.LessOrEqual(c, requests, turns)
	}},
	{"a spawn without items has no results", func(c *stepCase) {
		c.run(spawnList("plain", "list"), resultsOf("list"), spawnFrom("plain", "generator"), resultsOf("generator")).
			completes(`list list=[] generator generator=[]`)
	}},
	{"each child has its own options", func(c *stepCase) {
		delayed, prompt := c.newJob("plain"), c.newJob("plain")
		j := c.run(spawnFrom("plain", "parts", item(delayed.name).withMs(hourMs), item(prompt.name).withID(prompt.name)),
			spawning("spawn", "plain", "one", item(prompt.name).withMs(300)), resultOf("one"))
		j.children("parts", delayed, prompt)
		require.Equal(c, "scheduled", delayed.status().State)
		prompt.ends("completed")
		require.JSONEq(c, `"`+prompt.name+`"`, string(j.ends("completed").Output))
	}},
	{"a spawn that has ended does not read its items again", func(c *stepCase) {
		child := c.newJob("plain")
		c.run(spawnFrom("plain", "parts", note("read"), item(child.name)), sleep("nap")).completes(`read parts | parts nap`)
	}},
	{"a generator may use steps and waits, and its children start meanwhile", func(c *stepCase) {
		first, second := c.newJob("plain", value(1)), c.newJob("plain", value(2))
		j := c.run(spawnFrom("plain", "parts", plainStep("page 1"), item(first.name), waitForSignal("more"), plainStep("page 2"), item(second.name)), resultsOf("parts"))
		j.children("parts", first)
		first.ends("completed")
		j.signal("more", nil)
		require.JSONEq(c, `[1, 2]`, string(j.ends("completed").Output))
		require.Equal(c, []int{1, 1, 1, 1}, []int{first.runCount(), second.runCount(), j.count("(page 1)"), j.count("(page 2)")})
	}},
	{"a generator that swallows a suspension has not ended", func(c *stepCase) {
		first, second := c.newJob("plain", value(1)), c.newJob("plain", value(2))
		j := c.newJob("flow")
		j.replace(spawnFrom("plain", "parts", item(first.name), sleep("nap").caught(), ask("rest", func(int) []op {
			return []op{item(second.name)}[:min(j.runCount()-1, 1)]
		})), resultsOf("parts"))
		require.JSONEq(c, `[1, 2]`, string(j.enqueue().ends("completed").Output))
	}},
	{"a slow generator sends its items after a second", func(c *stepCase) {
		gate, open := c.gate("gate")
		first := c.newJob("plain")
		j := c.run(spawnFrom("plain", "parts", item(first.name), do("pause", func() { time.Sleep(1100 * time.Millisecond) }), item("any"), gate))
		j.children("parts", first)
		first.ends("completed")
		open()
		j.completes(`pause gate parts`)
	}},
	{"a chunk ends at 1 MiB", func(c *stepCase) {
		gate, open := c.gate("gate")
		large := item(strings.Repeat("x", 600_000)).withMs(hourMs)
		j := c.run(spawnFrom("plain", "parts", large, large, large, gate))
		j.children("parts", c.newJob("plain"))
		open()
		j.completes(`gate parts`)
	}},
	{"an interrupted spawn recognizes its items in any order", func(c *stepCase) {
		kept, gone, twice, added := c.newJob("plain", value("kept")), c.newJob("plain", value("gone")), c.newJob("plain", value("twice")), c.newJob("plain", value("added"))
		stamped, restamped := c.newJob("plain", value("stamped")), c.newJob("plain")
		j := c.run(spawnFrom("plain", "parts", item(kept.name), item(gone.name), item(twice.name), item(stamped.name).withID(stamped.name), waitForSignal("deployed")))
		j.waitsFor("deployed")
		j.replace(spawnFrom("plain", "parts", item(restamped.name).withID(stamped.name), item(twice.name), item(added.name), item(twice.name), item(kept.name)),
			resultsOf("parts"))
		j.signal("deployed", nil)
		require.JSONEq(c, `["kept", "gone", "twice", "stamped", "added", "twice"]`, string(j.ends("completed").Output))
		require.Equal(c, []int{1, 1, 2, 1, 1, 0}, mapped([]*scriptedJob{kept, gone, twice, added, stamped, restamped}, (*scriptedJob).runCount))
	}},
	{"a generator that fails is read again", func(c *stepCase) {
		first, second := c.newJob("plain", value(1)), c.newJob("plain", value(2))
		j := c.run(spawnFrom("plain", "parts", item(first.name), sleep("nap"), item(second.name), failTimes("flaky", 1), item(first.name)), resultsOf("parts"))
		require.JSONEq(c, `[1, 2, 1]`, string(j.ends("completed").Output))
		require.Equal(c, []int{2, 1}, []int{first.runCount(), second.runCount()})
	}},
	{"a wait lasts until every child has ended, and then reports the failed ones", func(c *stepCase) {
		good, bad, canceled := c.newJob("flow", value(1)), c.newJob("flow", fail("page 2 is torn")), c.newJob("flow", waitForSignal("never"))
		j := c.run(spawnList("flow", "parts", good.name, bad.name, canceled.name), waitForChildren("parts").caught(), resultsOf("parts").caught(), outcomesOf("parts"))
		j.children("parts", good, bad, canceled)
		good.ends("completed")
		bad.fails("torn")
		j.waitsFor("parts")
		canceled.cancel()
		var got [][4]any
		require.NoError(c, json.Unmarshal(j.ends("completed").Output, &got))
		require.Contains(c, j.lastRun(), `parts parts:ChildFailed(1 completed, 2 failed) parts:ChildFailed(1 completed, 2 failed) `)
		require.Len(c, got, 3)
		require.Equal(c, [4]any{good.reference(), "completed", 1.0, ""}, got[0])
		require.Equal(c, []any{bad.reference(), "dead_letter", nil}, got[1][:3])
		require.Contains(c, got[1][3], "page 2 is torn")
		require.Equal(c, []any{canceled.reference(), "canceled", nil}, got[2][:3])
	}},
	{"the children continue after a timeout", func(c *stepCase) {
		child := c.newJob("flow", waitForSignal("go"))
		j := c.run(spawnList("flow", "parts", child.name), waitForChildren("parts").withMs(briefMs).caught(), ask("look", func(n int) []op {
			return []op{outcomesOf("parts").caught()}
		}), plainStep("warn"), resultsOf("parts"))
		j.children("parts", child)
		j.reaches("warn")
		require.Contains(c, j.trace(), `"unfinished"`)
		child.signal("go", "late")
		require.JSONEq(c, `["late"]`, string(j.ends("completed").Output))
		require.Contains(c, j.lastRun(), `parts parts:ChildTimeout `)
	}},
	{"an uncaught ChildTimeout is not retried, and the children continue", func(c *stepCase) {
		child := c.newJob("flow", waitForSignal("go"))
		j := c.run(spawn("flow", "part", child.name), resultOf("part").withMs(briefMs))
		j.fails(`part`)
		require.Equal(c, `part | part`, j.trace())
		j.children("part", child)
		child.signal("go", 1)
		child.ends("completed")
	}},
	{"a lost output fails only the results", func(c *stepCase) {
		child := c.newJob("plain", value(strings.Repeat("x", 70_000)))
		j := c.run(spawnList("plain", "parts", child.name, "any"), waitForChildren("parts"), resultsOf("parts").caught())
		j.ends("completed")
		require.Regexp(c, `^parts parts parts:ChildFailed\(`, j.lastRun())
	}},
	{"a redrive of a child and then of its parent completes both", func(c *stepCase) {
		good, bad := c.newJob("flow", value(1)), c.newJob("flow", plainStep("a"), failTimes("flaky", 3), value(2))
		j := c.run(transaction("before", write("before")), spawnList("flow", "parts", good.name, bad.name), resultsOf("parts"))
		j.fails(`parts`)
		require.LessOrEqual(c, j.runCount(), 2, "ChildFailed is not retried")
		j.children("parts", good, bad)
		bad.redrive()
		j.redrive()
		require.JSONEq(c, `[1, 2]`, string(j.ends("completed").Output))
		require.Equal(c, []int{1, 1}, []int{good.runCount(), bad.count("(a)")})
		require.Equal(c, "before", j.effects())
	}},
	{"a cancellation reaches children and grandchildren", func(c *stepCase) {
		grandchild, delayed := c.newJob("flow", waitForSignal("never")), c.newJob("flow")
		child, finished := c.newJob("flow", spawn("flow", "part", grandchild.name), resultOf("part")), c.newJob("flow")
		j := c.run(spawnFrom("flow", "parts", item(child.name), item(delayed.name).withMs(hourMs), item(finished.name)), waitForChildren("parts"))
		j.children("parts", child, delayed, finished)
		child.children("part", grandchild)
		finished.ends("completed")
		j.cancel()
		for _, each := range []*scriptedJob{j, child, delayed, grandchild} {
			each.ends("canceled")
		}
		finished.ends("completed")
	}},
	{"a cancellation reaches the children of a job that is in a long step", func(c *stepCase) {
		gate, open := c.gate("gate")
		child := c.newJob("flow", waitForSignal("never"))
		j := c.run(spawn("flow", "part", child.name), plainStep("long", gate), plainStep("next"))
		j.children("part", child)
		j.reaches("gate")
		j.cancel()
		child.ends("canceled")
		open()
		j.ends("canceled")
	}},
	{"a cancellation reaches the children of a dead letter", func(c *stepCase) {
		child := c.newJob("flow", waitForSignal("never"))
		j := c.run(spawn("flow", "part", child.name), dead("no"))
		j.children("part", child)
		j.fails("no")
		j.cancel()
		child.ends("canceled")
	}},
	{"an id identifies an item only within its spawn", func(c *stepCase) {
		page := func(text string) op { return item(c.newJob("plain", value(text)).name).withID("page-0") }
		first := c.run(spawnFrom("plain", "pages", page("first")), resultsOf("pages"))
		require.JSONEq(c, `["first"]`, string(first.ends("completed").Output))
		second := c.run(spawnFrom("plain", "pages", page("second"), page("equal id")), resultsOf("pages"),
			spawnFrom("plain", "more", page("third")), resultsOf("more"))
		require.JSONEq(c, `["third"]`, string(second.ends("completed").Output))
		require.Equal(c, []any{"second", "second"}, second.valuesOf("pages")[0])
	}},
	{"a child of a unique task is a job of its own, which starts when the key is free", func(c *stepCase) {
		holder := c.newJob("unique", waitForSignal("go")).enqueue()
		holder.waitsFor("go")
		own, unwanted := holder.withSameKey(value("own")), holder.withSameKey()
		j, canceled := c.run(spawn("unique", "part", own.name), resultOf("part")), c.run(spawn("unique", "part", unwanted.name), resultOf("part"))
		j.waitsFor("part")
		canceled.waitsFor("part")
		canceled.children("part", unwanted)
		canceled.cancel()
		canceled.ends("canceled")
		unwanted.ends("canceled")
		require.Zero(c, own.runCount())
		holder.signal("go", "holder")
		holder.ends("completed")
		require.JSONEq(c, `"own"`, string(j.ends("completed").Output))
		require.Zero(c, unwanted.runCount())
	}},
	{"a parent's error names the task and the error of the first failed child", func(c *stepCase) {
		j := c.run(spawnList("plain", "parts", "any", c.newJob("plain", dead("page 2 is torn")).name), resultsOf("parts"))
		j.fails(`plain.*page 2 is torn`)
	}},
	{"waits for children overlap each other and spawns", func(c *stepCase) {
		gate, open := c.gate("gate")
		first, second := c.newJob("flow", waitForSignal("go")), c.newJob("flow", value(2))
		j := c.run(spawn("flow", "first", first.name), together(
			spawnFrom("flow", "second", gate, item(second.name)), resultOf("first")), together(resultOf("first"), resultsOf("second")))
		j.children("first", first)
		j.reaches("gate")
		open()
		j.children("second", second)
		second.ends("completed")
		first.signal("go", 1)
		j.ends("completed")
		require.Equal(c, 1, j.count("gate"), "the wait has let the spawn end")
		require.Contains(c, j.lastRun(), "first=1")
		require.Contains(c, j.lastRun(), "second=[2]")
	}},
	{"concurrent branches each spawn a child and wait for it", func(c *stepCase) {
		var branches []op
		for i := range 4 {
			name := fmt.Sprint("part", i)
			branches = append(branches, series("branch "+name, spawn("flow", name, c.newJob("flow", sleep("nap"), value(i)).name), resultOf(name)))
		}
		j := c.run(together(branches...))
		j.ends("completed")
		for i := range branches {
			require.Contains(c, j.lastRun(), fmt.Sprint("part", i, "=", i))
		}
	}},
	{"a child that ends after the deadline does not count, although the parent has not run meanwhile", func(c *stepCase) {
		gate, open := c.gate("gate")
		child := c.newJob("flow", waitForSignal("go"))
		j := c.run(onRun("start", 2, gate), spawn("flow", "part", child.name), try(resultOf("part").withMs(briefMs)).except(note("timeout")))
		j.children("part", child)
		j.reaches("gate")
		child.signal("go", "late")
		child.ends("completed")
		open()
		j.completes(`start part | start gate part timeout`)
	}},
	{"the children of a completed job continue", func(c *stepCase) {
		child := c.newJob("flow", waitForSignal("go"))
		j := c.run(spawn("flow", "part", child.name))
		j.completes(`part`)
		j.children("part", child)
		child.waitsFor("go")
		child.signal("go", nil)
		child.ends("completed")
	}},
}
