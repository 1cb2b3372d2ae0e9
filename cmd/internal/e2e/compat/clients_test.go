package compat

import (
	"fmt"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The programs of the latest release run on the current server, with the current client and with their own.
func TestClients(t *testing.T)        { testClients(t, current) }
func TestFurtherClients(t *testing.T) { testClients(t, latest) }

func testClients(t *testing.T, client *tree) {
	t.Parallel()
	in := install(t, current)
	in.serve(current)
	for _, l := range languages {
		for _, s := range l.sources(t, latest) {
			subtest := func(suffix string, run func(*installation, program)) {
				t.Run(l.name+"/"+s.kind()+suffix, func(t *testing.T) {
					t.Parallel()
					run(in.session(t), ofKind(l.programs(t, latest, client), s.kind()))
				})
			}
			if _, isScript := scripts[s.kind()]; !isScript {
				subtest(",unordered", (*installation).runUnordered)
			}
			// TestTasksSurviveUpgrade runs both halves of the programs that store jobs with the current client.
			if s.kind() != "batch_worker" && (client == latest || !s.storesJobs()) {
				subtest("", (*installation).runProgram)
			}
		}
	}
}

// The schema has been upgraded, but not yet the server.
func TestClientsRefuseTheReleasedServer(t *testing.T) {
	t.Parallel()
	in := install(t, current)
	in.serve(latest)
	commands := map[string]*exec.Cmd{
		"push":        in.command(current, "push", "refused", "-"),
		"job enqueue": in.command(current, "job", "enqueue", "refused", "1"),
	}
	for _, cmd := range commands {
		cmd.Args = append(cmd.Args, "--url", in.url())
		cmd.Env = append(cmd.Env, "REGENT_TOKEN="+in.token)
		cmd.Stdin = strings.NewReader("1\n")
	}
	for _, l := range languages {
		for _, p := range l.programs(t, latest, current) {
			if p.kind() == "tasks" || p.kind() == "arguments" { // the latter has Python's asynchronous client
				commands[p.name] = p.command(t, in.url(), in.token, "refused", "store")
			}
		}
	}
	require.Len(t, commands, 6)
	refusal := fmt.Sprintf("the server is Regent 0.%d.0, but this client needs 0.%d.0 or later; upgrade the server first",
		latest.release, current.release)
	for name, cmd := range commands {
		out, err := cmd.CombinedOutput()
		assert.Error(t, err, name)
		assert.Contains(t, string(out), refusal, name)
	}
	require.Empty(t, in.query(`SELECT name::text FROM queen.queues UNION ALL SELECT queue::text FROM queen.task_definitions`))
}

// scripts has the output of each kind of program that runs without input. All others are workers.
var scripts = map[string]string{
	// The stream adds the message of a transaction, 5, and then that of a timer, 7.
	"state": "count 42\nconflict exists\ntimers later\nrepeated kv_precondition\ntotal 5\ntotal 12\n",
	// Handler middleware prints each attempt with the header that push middleware or the schedule has set.
	"features": `paused 2 100
attempt 1 acme
attempt 1 acme
attempt 2 acme
first Default-1 grün
pushed queued
attempt 1 acme
timeout
redriven 1
attempt 1 acme acme
slow next app
schedules leap Europe/Berlin
deleted
attempt 1 cron
state 7
`,
	"helpers": "PASS\n",
	// A feed copies two bytes to the partition of their key, and their handler fires a schedule.
	"embedded": "copied 00ff customer-17 Default-4\nfired 7\n",
	// Each task doubles a number. The jobs with the number 0 are canceled, replaced or duplicates, and must not run.
	"tasks": `states completed dead_letter canceled scheduled pending pending
priority low
priority high
failed 2 times
canceled canceled
outputs 42 2 4 6 8 14 16
urgent 1 2
ordered 3 4
latest 6
fair 7 8
`,
	// Each unique job is enqueued again in another way, together with one new job. The hook waits for the second half.
	"task_options": `ended completed 1 21
ended dead_letter 1 -1
expired canceled
duplicates true true true true false true true true
outputs 2 4 6 10 12
failure dead_letter
paused 0 6 29 2 * Europe/Berlin
duplicate false
`,
	"arguments": "duplicates True True\nZoë 2001 3.00\nBen 2001 0.20\nAda en\nCho de\n",
	// A job from SQL is a duplicate of a schedule's, and the last of three debounced jobs gives its output to the others.
	"task_rules": "duplicates true true\ncanceling false\noutput pending false\noutputs 10 10 6 8 12\nfailure Köln\n",
	// The decorator of ship adds the number of positional arguments and the keywords that it has received.
	"calls": `duplicates True True True True True
7-en
8-de
session Zoë 2001
session Ben 2001
Bonn 2001 False 2 []
Köln 2001 True 1 ['due', 'express']
abcdef
9-fr
`,
	// Of five orders, one goes on sleeping and is canceled. Only the step book of the order that has failed runs twice.
	"steps": `early signal true
retried 1
Köln 1.5 uninsured Ada
Köln 1.5 uninsured Zoë
Köln 1.5 uninsured Ada
Köln 1.5 uninsured Ada
2 -4 200 202
200 6
8 -10
12 14
step charge completed
step save completed
step insure failed
sleep cool-off waiting
found asleep postponed
completed 10 napping retrying signaled waiting
canceled 1
charge ran 5 times with 5 keys
save ran 5 times with 5 keys
insure ran 5 times with 5 keys
book ran 5 times with 4 keys
ship ran 4 times with 4 keys
`,
	// Each line has the steps of a trip and of its hook. Only a step that is retried repeats its key.
	"sagas": `undoing: hotel flight undo-flight undo-hotel with 4 keys
refused: hotel flight undo-flight undo-hotel with 4 keys
enqueued: hotel flight undo-flight undo-hotel with 4 keys
unchecked: hotel flight undo-flight undo-hotel with 4 keys
running: hotel flight undo-flight undo-hotel with 4 keys
dead: hotel flight undo-hotel hotel flight with 5 keys
rewound: hotel flight undo-hotel hotel flight with 5 keys
retrying: hotel flight flight undo-hotel with 3 keys
child: hotel flight undo-flight undo-hotel with 4 keys
`,
}

var queues atomic.Int64

func newQueueName() string { return fmt.Sprintf("queue-%d", queues.Add(1)) }

// runProgram runs a program against the installation, and checks what it does.
func (in *installation) runProgram(p program) {
	if want, isScript := scripts[p.kind()]; isScript {
		require.Equal(in.t, want, in.runScript(p, current, newQueueName()))
	} else {
		in.startWorker(p).finish()
	}
}

// withSharedChild returns the output of a program whose jobs release 8 has stored. Two parents in steps spawn a child with one
// unique key, which that release lets them share.
func withSharedChild(output string) string {
	return strings.Replace(output, "completed 10 napping", "completed 9 napping", 1)
}

// runScript returns the output of a program that needs no input. If it starts a server, that is of the given tree.
func (in *installation) runScript(p program, server *tree, queue string, args ...string) string {
	in.t.Helper()
	cmd := p.command(in.t, append([]string{in.url(), in.token, queue}, args...)...)
	cmd.Env = append(cmd.Env, "DATABASE_URL="+in.dsn, "REGENT_BIN="+server.binary())
	return output(in.t, cmd)
}
