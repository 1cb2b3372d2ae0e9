package integration

import (
	"context"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/loopback"
	"regent.local/regent/db/dbtest/prerequisite"
)

const shopDir = "docs/examples/shop"

// shop runs shell commands in a copy of the example application.
type shop struct {
	*testing.T
	dir, path string
	ports     *strings.Replacer // from those of the README to free ones
	output    transcript
}

// TestPythonShopExample follows the README of the example application from top to bottom.
//
//test:slow
func TestPythonShopExample(t *testing.T) {
	requireTools(t, &python)
	if _, err := exec.LookPath("curl"); err != nil {
		prerequisite.Missing(t, "%s", err)
	}
	s := newShop(t)
	readme := filepath.Join(s.dir, "README.md")
	blocks := codeBlocks(t, readme, "sh")
	require.Len(t, blocks, 6)
	install, server, web, worker, order, points := blocks[0], blocks[1], blocks[2], blocks[3], blocks[4], blocks[5]

	require.Regexp(t, `= \d+ passed in `, s.run(install))
	t.Parallel()
	s.start(server, "http://127.0.0.1:6632/readyz")
	s.start(web, "http://127.0.0.1:8000/customers/customer-4")
	s.start(worker, "http://127.0.0.1:6632/api/v1/schedules/sales-reports/daily")
	require.Contains(t, s.run(order), `{"id":1,"product":"kettle","status":"paid"}`)
	for line := range strings.Lines(codeBlocks(t, readme, "text")[0]) {
		s.await(line, func() bool { return strings.Contains(s.output.String(), line) })
	}
	s.await("the points", func() bool { return s.run(points) == `{"points":49}`+"\n" })
}

func newShop(t *testing.T) *shop {
	program, err := regentCommand()
	require.NoError(t, err)
	// PostgreSQL does not run as root, so it cannot use a directory of t.TempDir.
	root, err := os.MkdirTemp("", "shop")
	require.NoError(t, err)
	s := &shop{T: t, dir: filepath.Join(root, shopDir), path: filepath.Dir(program)}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(s.output.String())
		}
		require.NoError(t, os.RemoveAll(root))
	})
	require.NoError(t, os.Chmod(root, 0o755))
	// pip builds inside the client's directory, so that is copied too.
	copying := exec.Command("sh", "-ec", `tar -c --exclude='.?*' --exclude=__pycache__ --exclude=build "$@" | tar -x -C "$0"`,
		root, shopDir, "api/sdk/python")
	copying.Dir = "../.."
	out, err := copying.CombinedOutput()
	require.NoError(t, err, "%s", out)

	s.ports = strings.NewReplacer("6632", strconv.Itoa(loopback.Port(t)), "8000", strconv.Itoa(loopback.Port(t)))
	return s
}

func (s *shop) command(ctx context.Context, script string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-ec", s.ports.Replace(script))
	cmd.Dir, cmd.WaitDelay = s.dir, waitLimit
	cmd.Env = append(cmd.Environ(), "PATH="+s.path+":"+os.Getenv("PATH"), "REGENT_BIN=")
	return cmd
}

// run returns the output of commands that must succeed.
func (s *shop) run(script string) string {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.Context(), 10*time.Minute)
	defer cancel()
	out, err := s.command(ctx, script).CombinedOutput()
	require.NoError(s, err, "%s", out)
	return string(out)
}

// start runs commands of which the last continues until the test ends, and waits until a GET of url succeeds.
func (s *shop) start(script, url string) {
	s.Helper()
	last := strings.LastIndex(strings.TrimSpace(script), "\n") + 1
	ctx, stop := context.WithCancel(context.Background()) // the processes must stop in reverse order
	cmd := s.command(ctx, script[:last]+"exec "+script[last:])
	cmd.Stdout, cmd.Stderr = &s.output, &s.output
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	s.Cleanup(stop)
	require.NoError(s, cmd.Start())
	s.Cleanup(func() {
		stop()
		// Wait returns the context's error after exit status 0. Flask's development server does not handle the signal.
		if err := cmd.Wait(); !strings.Contains(script, "flask") {
			require.ErrorIs(s, err, context.Canceled, script)
		}
	})
	s.await(url, func() bool {
		response, err := http.Get(s.ports.Replace(url))
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	})
}

func (s *shop) await(what string, condition func() bool) {
	s.Helper()
	for deadline := time.Now().Add(2 * waitLimit); !condition(); time.Sleep(100 * time.Millisecond) {
		require.True(s, time.Now().Before(deadline), "waiting for %s", what)
	}
}
