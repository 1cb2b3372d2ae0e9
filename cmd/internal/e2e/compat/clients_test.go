package compat

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// The programs of each release run with that release's client against the current server, and with the current client
// against every server. The workers also run on an unordered queue, through the current server and those that can start
// on its schema. Subtests are named language, client, program and server.
//
// Unless the run is long, the released server gets only the programs that store jobs, and the test helpers.
func TestClients(t *testing.T) {
	t.Parallel()
	servers := map[*tree]*installation{}
	for _, r := range withCurrent(selected) {
		servers[r] = install(t, r)
		servers[r].serve(r)
	}
	onCurrentSchema := map[*tree]*installation{current: servers[current]}
	for _, r := range selectedFrom(4) {
		onCurrentSchema[r] = servers[current].addServer(r)
	}
	for _, l := range languages {
		for _, client := range withCurrent(selected) {
			t.Run(l.name+"/client="+client.name, func(t *testing.T) {
				t.Parallel()
				for _, p := range l.programs(t, client) {
					omitted := func(server *tree) bool {
						return server != current && !dbtest.IsLong() && !p.storesJobs() && p.kind() != "helpers"
					}
					for _, server := range slices.DeleteFunc(serversFor(p, client), omitted) {
						t.Run(p.name()+"/server="+server.name, func(t *testing.T) {
							t.Parallel()
							servers[server].session(t).runProgram(p, server)
						})
					}
					for _, server := range slices.DeleteFunc(unorderedServersFor(p, client), omitted) {
						t.Run(p.name()+"/server="+server.name+",unordered", func(t *testing.T) {
							t.Parallel()
							onCurrentSchema[server].session(t).runUnordered(p)
						})
					}
				}
			})
		}
	}
}

// serversFor returns the servers against which a program runs with a client.
func serversFor(p program, client *tree) []*tree {
	switch {
	case p.kind() == "batch_worker":
		return nil // features has a batch handler for ordered queues
	case client != current:
		return []*tree{current}
	case p.kind() == "helpers":
		// Each run starts a PostgreSQL, and the clients' own tests cover the current helpers with the current server.
		return []*tree{latest}
	}
	return withCurrent(selectedFrom(scripts[p.kind()].oldestServer))
}

// unorderedServersFor returns the servers through which a program consumes an unordered queue with a client.
func unorderedServersFor(p program, client *tree) []*tree {
	switch _, isScript := scripts[p.kind()]; {
	case isScript:
		return nil
	case client.release < 4:
		return []*tree{current}
	case strings.HasPrefix(p.name(), "release1/"):
		return nil // it would use the client like the program of release 2, with less concurrency
	}
	return withCurrent(slices.DeleteFunc(selectedFrom(4), func(server *tree) bool { return client != current && client != server }))
}

func TestCLIRefusesWhatAnOldServerWouldIgnore(t *testing.T) {
	t.Parallel()
	forEach(t, []*tree{releases[0], releases[1], releases[3]}, func(t *testing.T, released *tree) {
		in := install(t, released)
		in.serve(released)
		if released.release <= 2 {
			in.requireNewerFeaturesFail()
		} else {
			in.requireRecentHeadersFail()
		}
	})
}

// requireNewerFeaturesFail checks that the current CLI sends nothing that a server of release 1 or 2 would ignore.
func (in *installation) requireNewerFeaturesFail() {
	for _, args := range []string{
		"push refused --header a=b", "timer schedule refused 1 --in 1s --header a=b", "dlq redrive --all --only-group --yes",
		"dlq replay 0198c0de-0000-7000-8000-000000000001 --only-group", "group pause g refused", "queue pause refused",
		"group dead-letter g refused --yes", "message retry 0198c0de-0000-7000-8000-000000000001 t --only-group",
	} {
		cmd := in.command(current, append(strings.Fields(args), "--url", in.url())...)
		cmd.Env, cmd.Stdin = append(cmd.Env, "REGENT_TOKEN="+in.token), strings.NewReader("1\n")
		out, err := cmd.CombinedOutput()
		require.Error(in.t, err, args)
		require.Contains(in.t, string(out), "the server is too old", args)
	}
	require.Empty(in.t, in.query(`SELECT name FROM queen.queues WHERE name = 'refused'`))
}

// requireRecentHeadersFail checks that the current CLI sends nothing that release 4 would store without acting on it.
func (in *installation) requireRecentHeadersFail() {
	for _, args := range []string{
		"push refused --priority high", "timer schedule refused 1 --in 1s --message-key k", "schedule set refused s @daily 1 --priority low",
	} {
		for _, target := range [][]string{{"--url", in.url()}, {"--dsn", in.dsn}} {
			cmd := in.command(current, append(strings.Fields(args), target...)...)
			cmd.Env, cmd.Stdin = append(cmd.Env, "REGENT_TOKEN="+in.token), strings.NewReader("1\n")
			out, err := cmd.CombinedOutput()
			require.Error(in.t, err, args)
			require.Contains(in.t, string(out), "is too old for", args)
		}
	}
}

// scripts describes, by kind, the programs that run without input. All others are workers.
var scripts = map[string]struct {
	oldestServer int
	output       string
}{
	// The stream adds the message of a transaction, 5, and then that of a timer, 7.
	"state": {2, "count 42\nconflict exists\ntimers later\nrepeated kv_precondition\ntotal 5\ntotal 12\n"},
	// Handler middleware prints each attempt with the header that push middleware or the schedule has set.
	"features": {3, `paused 2 100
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
`},
	"helpers": {3, "PASS\n"},
	// A feed copies two bytes to the partition of their key, and their handler fires a schedule.
	"embedded": {4, "copied 00ff customer-17 Default-4\nfired 7\n"},
	// Each task doubles a number. The jobs with the number 0 are canceled, replaced or duplicates, and must not run.
	"tasks": {5, `states completed dead_letter canceled scheduled pending pending
priority low
priority high
failed 2 times
canceled canceled
outputs 42 2 4 6 8 14 16
urgent 1 2
ordered 3 4
latest 6
fair 7 8
`},
	// Each unique job is enqueued again in another way, together with one new job. The hook waits for the second half.
	"task_options": {6, `ended completed 1 21
ended dead_letter 1 -1
expired canceled
duplicates true true true true false true true true
outputs 2 4 6 10 12
failure dead_letter
paused 0 6 29 2 * Europe/Berlin
duplicate false
`},
	"arguments": {6, "duplicates True True\nZoë 2001 3.00\nBen 2001 0.20\nAda en\nCho de\n"},
}

var queues atomic.Int64

func newQueueName() string { return fmt.Sprintf("queue-%d", queues.Add(1)) }

// runProgram runs a program against the installation, whose server is that of the given tree.
func (in *installation) runProgram(p program, server *tree) {
	script, ok := scripts[p.kind()]
	if !ok {
		in.startWorker(p).finish()
		return
	}
	if p.kind() == "embedded" && server != current {
		// The current Go program upgrades the database, which other programs must find as the release installs it.
		in = install(in.t, server)
	}
	require.Equal(in.t, script.output, in.runScript(p, server, newQueueName()))
}

// runScript returns the output of a program that needs no input. If it starts a server, that is of the given tree.
func (in *installation) runScript(p program, server *tree, queue string, args ...string) string {
	in.t.Helper()
	cmd := p.command(in.t, append([]string{in.url(), in.token, queue}, args...)...)
	cmd.Env = append(cmd.Env, "DATABASE_URL="+in.dsn, "REGENT_BIN="+server.binary())
	return output(in.t, cmd)
}
