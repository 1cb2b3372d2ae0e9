package integration

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// TestManualRestartsAChangedWorker runs the commands with which docs/jobs/workers.md restarts a worker in development.
//
//test:slow
func TestManualRestartsAChangedWorker(t *testing.T) {
	page := string(must(os.ReadFile("../../docs/jobs/workers.md")))
	programs := filepath.Dir(pythonProgram)
	for _, c := range []struct {
		tools                 *toolChain
		watcher, file, source string
	}{
		{&python, "watchfiles", "worker.py", `import os, regent
client = regent.Regent(os.environ["REGENT_URL"])
@client.task("q")
def run(n: int) -> None:
    print("version %[1]d ran", n, flush=True)
client.work()
print("version %[1]d stopped", flush=True)
`},
		{&node, "node --watch", "worker.js", `import('regent-client').then(async ({ Regent }) => {
  const client = new Regent(process.env.REGENT_URL);
  client.task('q', {}, async (n) => console.log('version %[1]d ran ' + n));
  await client.work();
  console.log('version %[1]d stopped');
});
`},
	} {
		t.Run(c.file, func(t *testing.T) {
			requireTools(t, c.tools)
			if _, err := os.Stat(filepath.Join(programs, c.watcher)); err != nil && c.tools == &python {
				requireSuccess(t, exec.CommandContext(t.Context(), tool("install/python"), "watchfiles==1.3.0"))
			}
			command := regexp.MustCompile(`(?m)^` + c.watcher + ` .*$`).FindString(page)
			require.NotEmpty(t, command)
			f := &fixture{T: t, db: dbtest.Reused(t)}
			f.url = listen(t, startKeptServer(t, f.db), http.Handler.ServeHTTP)
			dir := t.TempDir()
			require.NoError(t, os.Mkdir(filepath.Join(dir, "node_modules"), 0o700))
			require.NoError(t, os.Symlink(must(filepath.Abs(node.dir)), filepath.Join(dir, "node_modules", "regent-client")))
			writeFile(t, dir, c.file, fmt.Sprintf(c.source, 1))

			var output transcript
			cmd := exec.CommandContext(t.Context(), "sh", "-c", "exec "+command)
			cmd.Dir, cmd.Stdout, cmd.Stderr = dir, output.file(t), output.file(t)
			cmd.Env = clientEnv("REGENT_URL="+f.url, "PYTHONPATH="+must(filepath.Abs(python.dir)), "PATH="+programs+":"+os.Getenv("PATH"))
			cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
			cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) } // with the worker
			require.NoError(t, cmd.Start())
			t.Cleanup(func() { _ = cmd.Wait() })
			await := func(line string) {
				require.Eventually(t, func() bool { return strings.Contains(output.String(), line) }, waitLimit, 20*time.Millisecond,
					"%q is missing from:\n%s", line, &output)
			}

			f.exec(`SELECT queen.enqueue_v2('q', '1')`)
			await("version 1 ran 1")
			writeFile(t, dir, c.file, fmt.Sprintf(c.source, 2))
			await("version 1 stopped")
			f.exec(`SELECT queen.enqueue_v2('q', '2')`)
			await("version 2 ran 2")
		})
	}
}
