package compat

import (
	"testing"

	"regent.local/regent/db/dbtest"
)

// Jobs of release 6 use their process's children, threads, signals and terminal. That release's client shows that the
// expectations are its behavior. The client of release 7 does not meet them.
func TestAProgramOwnsItsProcess(t *testing.T) {
	partOfCI(t)
	t.Parallel()
	written := releases[5]
	clients := []*tree{current}
	if dbtest.IsExploring() {
		clients = append(clients, written)
	}
	in := install(t, current)
	in.serve(current)
	forEach(t, clients, func(t *testing.T, client *tree) {
		checks := preparePython(t, client, source(written.fixture("own_process/checks.py")))[0]
		cmd := checks.command(t, "--failfast")
		cmd.Env = append(cmd.Env, "REGENT_URL="+in.url(), "REGENT_TOKEN="+in.token)
		output(t, cmd)
	})
}
