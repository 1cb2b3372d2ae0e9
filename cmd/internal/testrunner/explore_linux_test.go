package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// explore runs the script of "make explore" in an empty folder. A part can end the run by signaling $PPID.
func explore(t *testing.T, minutes string, parts ...string) (output, dir string, err error) {
	script, err := filepath.Abs("../../../.tools/test/explore")
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), script, minutes)
	cmd.Dir, cmd.Stdin = t.TempDir(), strings.NewReader(strings.Join(parts, "\n"))
	out, err := cmd.CombinedOutput()
	return string(out), cmd.Dir, err
}

//test:slow
func TestExplore(t *testing.T) {
	t.Run("the end of the time is no failure", func(t *testing.T) {
		out, _, err := explore(t, "0.17", "a trap 'echo --- FAIL' TERM; sleep 3600")
		require.NoError(t, err, out)
		require.Contains(t, out, "0 passed, 0 failed, 1 stopped")
	})
	t.Run("a failure before a stop is reported", func(t *testing.T) {
		out, dir, err := explore(t, "10", "a echo '--- FAIL: seed=7'; printf $TMPDIR >scratch; kill $PPID; sleep 3600")
		require.Error(t, err)
		require.Contains(t, out, "\n--- FAIL: seed=7\n")
		scratch, err := os.ReadFile(filepath.Join(dir, "scratch"))
		require.NoError(t, err)
		require.NoDirExists(t, string(scratch))
	})
	t.Run("a database server in another session is ended", func(t *testing.T) {
		out, dir, err := explore(t, "10", `a setsid sh -c 'echo $$ >pid; cp pid $TMPDIR/postmaster.pid; cd $TMPDIR; kill $0; exec sleep 120' $PPID & wait`)
		require.NoError(t, err, out)
		pid, err := os.ReadFile(filepath.Join(dir, "pid"))
		require.NoError(t, err)
		require.Eventually(t, func() bool {
			_, err := os.Readlink("/proc/" + strings.TrimSpace(string(pid)) + "/cwd")
			return err != nil
		}, 20*time.Second, 10*time.Millisecond)
	})
	t.Run("only a part that passes is repeated", func(t *testing.T) {
		out, dir, err := explore(t, "10", "a false", "b echo >>runs; test $(wc -l <runs) -lt 3")
		require.Error(t, err)
		require.Contains(t, out, "2 passed, 2 failed, 0 stopped")
		logs, err := filepath.Glob(dir + "/.cache/explore/*/*.log")
		require.NoError(t, err)
		require.Len(t, logs, 2)
	})
	t.Run("bad arguments are named", func(t *testing.T) {
		for minutes, want := range map[string]string{"an hour": "MINUTES must be", "0": "MINUTES must be", "1": "ONLY matches none"} {
			out, _, err := explore(t, minutes)
			require.Error(t, err)
			require.Contains(t, out, want)
		}
	})
}
