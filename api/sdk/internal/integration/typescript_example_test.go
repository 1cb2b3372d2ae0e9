package integration

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestApplicationFromBullMQ checks the types of the example, and runs its unit test and then its worker.
//
//test:slow
func TestApplicationFromBullMQ(t *testing.T) {
	must(regentCommand())
	requireTools(t, &node, &nodePackages)
	dir := must(os.MkdirTemp(nodePackages.dir, "manual-")) // below the packages that it imports
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	require.NoError(t, os.CopyFS(dir, os.DirFS("../../docs/examples/from-bullmq")))
	requireSuccess(t, exec.CommandContext(t.Context(), filepath.Join(node.dir, "node_modules/.bin/tsc"), "-p", dir))
	programs := filepath.Join("..", filepath.Base(dir), "build", "regent")

	p := newNodeProject(t).withProgram()
	unitTest := p.command(t.Context(), filepath.Join(programs, "tasks.test"))
	unitTest.Env = append(unitTest.Env, "DATABASE_URL=")
	requireSuccess(t, unitTest)

	p.worker = p.command(t.Context(), filepath.Join(programs, "worker"))
	p.worker.Env = append(p.worker.Env, "MAIL_SERVER=busy")
	p.worker.Stdout, p.worker.Stderr = &p.output, &p.output
	require.NoError(t, p.worker.Start())
	require.Eventually(t, func() bool { return len(p.query(`SELECT name FROM queen.schedules`)) > 0 }, waitLimit, waitLimit/1000)
	p.exec(`SELECT queen.fire_schedule_v1('bill', 'cron')`)
	p.await(1, "no invoice for 8: Error: no address")
	p.await(1, "sent 2027-01.de.pdf to 7")
	p.terminate()
	p.requireExit(0)
	require.Len(t, p.lines("sent"), 1)
}
