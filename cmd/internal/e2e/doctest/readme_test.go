package doctest

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/db/dbtest/prerequisite"
)

// installPython runs the README's command that installs the Python client, and returns the virtual environment.
func installPython(t *testing.T) string {
	t.Helper()
	if err := exec.Command("python3", "-c", "import ensurepip, sys; assert sys.version_info >= (3, 15)").Run(); err != nil {
		prerequisite.Missing(t, "Python 3.15 with venv is not installed: %v", err)
	}
	install := regexp.MustCompile(`(?m)^.*pip install.*$`).FindString(read(t, root+"README.md"))
	require.Contains(t, read(t, root+"docs/start/tutorial.md"), install)

	// pip builds in the source directory, so it gets a copy.
	const client = "api/sdk/python"
	checkout := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(checkout, client), os.DirFS(root+client)))
	cmd := exec.CommandContext(t.Context(), "sh", "-c", install)
	cmd.Dir, cmd.Stderr = checkout, t.Output()
	require.NoError(t, cmd.Run(), "install the Python client")
	return filepath.Join(checkout, ".venv")
}

// runReadmeWorker starts the README's program with the README's command.
func runReadmeWorker(t *testing.T, venv string) {
	readme, dir := read(t, root+"README.md"), t.TempDir()
	source := strings.ReplaceAll(blocks(readme, "python"), defaultURL, clitest.Shared(t).URL)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "worker.py"), []byte(source), 0o600))
	require.NoError(t, os.Symlink(venv, filepath.Join(dir, ".venv")))

	ctx, stop := context.WithTimeout(t.Context(), 5*time.Minute)
	defer stop()
	worker := exec.CommandContext(ctx, "sh", "-c", "exec "+regexp.MustCompile(`(?m)^.*python worker\.py$`).FindString(readme))
	worker.Dir, worker.Stderr, worker.Env = dir, t.Output(), append(os.Environ(), "PYTHONUNBUFFERED=1")
	stdout, err := worker.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, worker.Start())
	var printed []string
	for lines := bufio.NewScanner(stdout); len(printed) < 3 && lines.Scan(); {
		printed = append(printed, lines.Text())
	}
	stop()
	require.Error(t, worker.Wait(), "the worker runs until it is stopped")
	require.Equal(t, []string{"one coupon for user@example.com", "attempt 1 for user@example.com", "attempt 2 for user@example.com"}, printed)
}
