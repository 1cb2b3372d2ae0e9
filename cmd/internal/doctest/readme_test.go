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
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/prerequisite"
)

// saveReadmeProgram writes the README's program in the given language to path, and returns its source.
func saveReadmeProgram(t *testing.T, language, path string) string {
	t.Helper()
	source := strings.ReplaceAll(blocks(read(t, root+"README.md"), language), defaultURL, clitest.Shared(t).URL)
	require.NoError(t, os.WriteFile(path, []byte(source), 0o600))
	return source
}

func TestGoProgramOfTheReadme(t *testing.T) {
	path := filepath.Join(t.TempDir(), "example.go")
	source := saveReadmeProgram(t, "go", path)
	cmd := exec.Command("go", "run", path)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	require.NoError(t, err)
	require.Equal(t, regexp.MustCompile(`// Output: (.*\n)`).FindStringSubmatch(source)[1], string(out))
}

// TestPythonWorkerOfTheReadme installs the client and starts the worker with the README's two commands.
func TestPythonWorkerOfTheReadme(t *testing.T) {
	dbtest.Slow(t)
	if err := exec.Command("python3", "-c", "import ensurepip, sys; assert sys.version_info >= (3, 11)").Run(); err != nil {
		prerequisite.Missing(t, "Python 3.11 with venv is not installed: %v", err)
	}
	commands := regexp.MustCompile(`(?m)^(.*pip install.*)\n(.*worker\.py)$`).FindStringSubmatch(read(t, root+"README.md"))
	require.Len(t, commands, 3)

	// pip builds in the source directory, so it gets a copy.
	const client = "api/sdk/python"
	checkout := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(checkout, client), os.DirFS(root+client)))
	saveReadmeProgram(t, "python", filepath.Join(checkout, "worker.py"))

	ctx, stop := context.WithTimeout(t.Context(), 8*time.Minute)
	defer stop()
	command := func(script string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, "sh", "-c", script)
		cmd.Dir, cmd.Stderr, cmd.Env = checkout, t.Output(), append(os.Environ(), "PYTHONUNBUFFERED=1")
		return cmd
	}
	if err := command(commands[1]).Run(); err != nil {
		prerequisite.Missing(t, "installing the Python client needs a package registry: %v", err)
	}
	worker := command("exec " + commands[2])
	stdout, err := worker.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, worker.Start())
	var printed []string
	for lines := bufio.NewScanner(stdout); len(printed) < 2 && lines.Scan(); {
		printed = append(printed, lines.Text())
	}
	stop()
	require.Error(t, worker.Wait(), "the worker runs until it is stopped")
	require.Equal(t, []string{"sending welcome", "sending receipt"}, printed)
}
