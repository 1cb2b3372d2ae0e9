package integration

import (
	"strings"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A misuse makes a dead letter at once, even if the function catches the error. Its last call is the wrong one.
type misuse struct {
	name, task string
	calls      []op
	// pattern matches the error in every language.
	pattern string
}

const (
	needsSteps  = `steps, sleeps, signals and child jobs need a task with (?i:.*steps)`
	nestedCall  = `step .outer. cannot contain another step, a wait or a spawn`
	badName     = `name must have 1 to 255 characters and no control character`
	waitIsAlone = `cannot begin while .* is in progress`
)

var misuses = []misuse{
	{"a step in a task without steps", "plain", []op{plainStep("a")}, needsSteps},
	{"a wait in a task without steps", "plain", []op{sleep("a")}, needsSteps},
	{"a spawn in a task without steps", "plain", []op{spawn("plain", "a", "any")}, needsSteps},
	{"a patch in a task without steps", "plain", []op{patched("a", note("(never)")).otherwise(note("(never)"))}, needsSteps},
	{"a patch inside a step", "flow", []op{plainStep("outer", patched("a", note("(inner)")).caught())}, nestedCall},
	{"a patch without a name", "flow", []op{patched("", note("(never)"))}, badName},
	{"a patch with a control character", "flow", []op{patched("a\nb", note("(never)"))}, badName},
	{"a repeated step", "flow", []op{plainStep("charge"), transaction("charge", write("charge"))}, `the name .charge. is used for more than one step`},
	{"a repeated sleep", "flow", []op{sleep("nap").withMs(0), sleep("nap")}, `the name .nap. is used for more than one sleep`},
	{"a repeated spawn", "flow", []op{spawn("plain", "parts", "any"), spawn("plain", "parts", "any")}, `the name .parts. is used for more than one spawn`},
	{"a step inside a step", "flow", []op{plainStep("outer", plainStep("inner").caught())}, nestedCall},
	{"a wait inside a step", "flow", []op{transaction("outer", write("outer"), sleep("inner").caught())}, nestedCall},
	{"a spawn inside a step", "flow", []op{plainStep("outer", spawn("plain", "inner", "any").caught())}, nestedCall},
	{"an empty name", "flow", []op{{Do: "step", Calls: []op{note("(never)")}}}, badName},
	{"a long name", "flow", []op{{Do: "step", Name: strings.Repeat("é", 256), Calls: []op{note("(never)")}}}, badName},
	{"a name with a control character", "flow", []op{{Do: "step", Name: "a\nb", Calls: []op{note("(never)")}}}, badName},
	{"the job's own ack", "flow", []op{plainStep("a"), {Do: "ack"}}, `a task with steps cannot acknowledge its own job`},
	{"a result that is no JSON", "flow", []op{plainStep("odd", op{Do: "unencodable"})}, `the result of step .odd.`},
	{"a result that is no JSON in a transaction", "flow", []op{transaction("odd", write("odd"), op{Do: "unencodable"})}, `the result of step .odd.`},
	{"a result of more than 1 MiB", "flow", []op{plainStep("large", value(strings.Repeat("x", 1<<20)))}, `the value of step "large" is larger than 1 MiB`},
	{"a result of more than 1 MiB in a transaction", "flow", []op{transaction("large", write("large"), value(strings.Repeat("x", 1<<20)))}, `the value of step "large" is larger than 1 MiB`},
	{"a wait beside a step", "flow", []op{together(plainStep("a"), waitForSignal("go"))}, waitIsAlone},
	{"a step beside a wait", "flow", []op{together(sleep("nap").withMs(hourMs), plainStep("a"))}, waitIsAlone},
	{"a wait beside a spawn", "flow", []op{together(spawn("plain", "part", "any"), waitForSignal("go"))}, waitIsAlone},
	{"two waits at once", "flow", []op{together(waitForSignal("go"), sleep("nap").withMs(hourMs))}, waitIsAlone},
	{"a wait for children beside a step", "flow", []op{spawn("plain", "part", "any"), together(resultOf("part"), plainStep("a"))}, waitIsAlone},
	{"a wait for children of the job's own ordered task", "ordered", []op{spawn("ordered", "part", "another key"), resultOf("part")}, `ordered`},
}

func misuseScenarios() []stepScenario {
	return append(mapped(misuses, func(m misuse) stepScenario {
		return stepScenario{"misuse: " + m.name, func(c *stepCase) { c.newJob(m.task).requireMisuse(m.pattern, m.calls...) }}
	}), otherMisuseScenarios...)
}

func (j *scriptedJob) requireMisuse(pattern string, calls ...op) {
	last := len(calls) - 1
	j.replace(append(calls[:last:last], calls[last].caught(), plainStep("never").caught())...)
	j.enqueue().fails(pattern)
	require.Equal(j.c, 1, j.runCount())
	require.Zero(j.c, j.count("(never)")+j.count("(inner)"))
	require.Empty(j.c, j.effects())
}

var otherMisuseScenarios = []stepScenario{
	{"misuse: a wait that begins during a long step", func(c *stepCase) {
		inStep, endStep := c.gate("in step")
		beforeWait, beginWait := c.gate("before wait")
		j := c.run(together(plainStep("a", inStep), series("branch", beforeWait, waitForSignal("go").caught())))
		j.reaches("in step")
		beginWait()
		c.eventually("the refusal", func() bool { return strings.Contains(j.trace(), "go:") })
		endStep()
		j.fails(waitIsAlone)
		require.Equal(c, 1, j.runCount())
	}},
	{"misuse: a child with the key of an ancestor", func(c *stepCase) {
		for _, task := range []string{"unique", "ordered"} {
			j := c.newJob(task)
			child := c.newJob("flow", spawn(task, "cycle", j.withSameKey().name), resultOf("cycle"))
			j.replace(spawn("flow", "part", child.name), resultOf("part"))
			j.enqueue().children("part", child)
			child.fails(`has the task and key of its parent or another ancestor`)
			require.Equal(c, 1, child.runCount())
			j.fails(`part`)
		}
	}},
	{"misuse: more than 16 MiB in a journal", func(c *stepCase) {
		j := c.newJob("flow")
		j.requireMisuse(`more than 16 MiB in all`, do("fill", func() {
			_, err := c.db.Pool.Exec(c.Context(), `SELECT queen.signal_job_v1($1, i::text, to_json(repeat('x', 1048576 - 100))) FROM generate_series(1, 16) i`, j.reference())
			assert.NoError(c, err)
		}), plainStep("fits", value(strings.Repeat("x", 1000))), plainStep("excess", value(strings.Repeat("x", 1000))))
		require.Len(c, j.valuesOf("fits"), 1)
	}},
}
