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
