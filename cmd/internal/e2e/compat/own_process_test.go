package compat

import "testing"

// Jobs use their process's children, threads, signals and terminal.
func TestAProgramOwnsItsProcess(t *testing.T) {
	t.Parallel()
	in := install(t, current)
	in.serve(current)
	checks := preparePython(t, current, source{latest.programsDir(), "own_process/checks.py"})[0]
	cmd := checks.command(t, "--failfast")
	cmd.Env = append(cmd.Env, "REGENT_URL="+in.url(), "REGENT_TOKEN="+in.token)
	output(t, cmd)
}
