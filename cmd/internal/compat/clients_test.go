package compat

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
)

// The programs of each release run with that release's client against the current server, and with the current client
// against every server. Subtests are named language, client, program and server.
func TestClients(t *testing.T) {
	t.Parallel()
	servers := map[*tree]*installation{}
	for _, r := range allTrees() {
		servers[r] = install(t, r)
		servers[r].serve(r)
	}
	for _, r := range releases {
		t.Run("cli/client=current/server="+r.name, func(t *testing.T) { servers[r].session(t).requireNewerFeaturesFail() })
	}
	for _, l := range languages {
		for _, client := range allTrees() {
			written, targets := []*tree{client}, []*tree{current}
			if client == current {
				written, targets = releases, allTrees()
			}
			t.Run(l.name+"/client="+client.name, func(t *testing.T) {
				t.Parallel()
				for _, p := range l.programs(t, client, written...) {
					for _, server := range targets {
						if p.usesState() && server.release < 2 {
							continue // release 1 has no routes for keys, timers and streams
						}
						t.Run(p.name()+"/server="+server.name, func(t *testing.T) {
							t.Parallel()
							servers[server].session(t).runProgram(p)
						})
					}
				}
			})
		}
	}
}

// requireNewerFeaturesFail checks that the current CLI sends nothing that this released server would ignore.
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

func (p program) usesState() bool { return strings.Contains(p.name(), "/state") }

var queues atomic.Int64

func newQueueName() string { return fmt.Sprintf("queue-%d", queues.Add(1)) }

func (in *installation) runProgram(p program) {
	if p.usesState() {
		// The stream adds the message of a transaction, 5, and then that of a timer, 7.
		require.Equal(in.t, "count 42\nconflict exists\ntimers later\nrepeated kv_precondition\ntotal 5\ntotal 12\n",
			output(in.t, p.command(in.t, in.url(), in.token, newQueueName())))
	} else {
		in.startWorker(p).finish()
	}
}
