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

// pairing is a client with the server against which it runs a program.
type pairing struct {
	client, server *tree
	// unordered makes a worker consume an unordered queue. The server then runs on the current schema.
	unordered bool
}

func (p pairing) String() string {
	name := "client=" + p.client.name + ",server=" + p.server.name
	if p.unordered {
		name += ",unordered"
	}
	return name
}

// Subtests are named after the release, the language, the program's folder and file, and the pairing.
func TestClients(t *testing.T) {
	t.Parallel()
	upgraded := install(t, current)
	upgraded.serve(current)
	forEach(t, selected, func(t *testing.T, released *tree) {
		servers := map[*tree]*installation{current: upgraded, released: install(t, released)}
		servers[released].serve(released)
		onCurrentSchema := map[*tree]*installation{current: upgraded}
		if servesUnordered(released) {
			onCurrentSchema[released] = upgraded.session(t).addServer(released)
		}
		for _, l := range languages {
			for _, s := range l.sources(t, current) {
				for _, pair := range l.pairings(t, s, released) {
					t.Run(fmt.Sprintf("%s/%s,%s", l.name, strings.TrimSuffix(s.name(), "/main.go"), pair), func(t *testing.T) {
						t.Parallel()
						programs := l.programs(t, pair.client)
						p := programs[slices.IndexFunc(programs, func(p program) bool { return p.source == s })]
						if pair.unordered {
							onCurrentSchema[pair.server].session(t).runUnordered(p)
						} else {
							servers[pair.server].session(t).runProgram(p, pair.server)
						}
					})
				}
			}
		}
	})
}

// servesUnordered reports whether workers consume an unordered queue through the server of a release. That of release 4
// knows nothing of such queues, and earlier ones cannot start on the current schema.
func servesUnordered(r *tree) bool { return r.release == 4 || r.release > 4 && dbtest.IsExploring() }

// pairings returns the runs of a program that belong to the tests of a release. No run belongs to two releases.
func (l language) pairings(t *testing.T, s source, released *tree) (pairs []pairing) {
	script, isScript := scripts[s.kind()]
	add := func(client, server *tree) {
		if s.kind() != "batch_worker" && (client == current || server == current) { // features has an ordered batch handler
			pairs = append(pairs, pairing{client, server, false})
		}
		if !isScript && (server == current || servesUnordered(server)) {
			pairs = append(pairs, pairing{client, server, true})
		}
	}
	usedBy := func(r *tree) bool { return slices.Contains(l.sources(t, r), s) }
	all := dbtest.IsExploring()

	// The server is upgraded first. A program that starts a server is slow to build and to run.
	if usedBy(released) && (all || released == latest || s.isOf(released) || !s.startsServer()) {
		add(released, current)
		add(released, released)
	}
	// Both are upgraded. TestTasksSurviveUpgrade runs both halves of the programs that store jobs in this way, and the
	// clients' own tests cover their helpers.
	if usedBy(released) && !slices.ContainsFunc(releases[released.release:], usedBy) && (all || !s.storesJobs() && s.kind() != "helpers") {
		add(current, current)
	}
	// The client is upgraded first. The oldest server that can run a program needs the most fallbacks.
	switch {
	case s.kind() == "helpers":
		if released == latest {
			add(current, released)
		}
	case s.isOf(released), released == latest && s.storesJobs(), all && script.oldestServer <= released.release:
		add(current, released)
	}
	return pairs
}

func TestCLIRefusesWhatAnOldServerWouldIgnore(t *testing.T) {
	dbtest.Long(t)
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
	// A job from SQL is a duplicate of a schedule's, and the last of three debounced jobs gives its output to the others.
	"task_rules": {7, "duplicates true true\ncanceling true\noutput pending false\noutputs 10 10 6 8 12\nfailure Köln\n"},
	// The decorator of ship adds the number of positional arguments and the keywords that it has received.
	"calls": {7, `duplicates True True True True True
7-en
8-de
session Zoë 2001
session Ben 2001
Bonn 2001 False 2 []
Köln 2001 True 1 ['due', 'express']
abcdef
9-fr
`},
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
