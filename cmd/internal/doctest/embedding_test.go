package doctest

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/embedded"
)

func TestGoProgramThatEmbedsTheServer(t *testing.T) {
	dbtest.Slow(t)
	dir := t.TempDir()
	source := regexp.MustCompile("(?s)```go\n(package main.*?)```").FindStringSubmatch(read(t, root+"docs/embedding.md"))[1]
	require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte(source), 0o600))
	out, err := exec.Command("go", "build", "-o", filepath.Join(dir, "app"), filepath.Join(dir, "main.go")).CombinedOutput()
	require.NoError(t, err, "%s", out)

	data, err := os.MkdirTemp("", "regent-") // PostgreSQL may run as a user who cannot enter dir
	require.NoError(t, err)
	defer os.RemoveAll(data)
	postgres, err := embedded.Start(t.Context(), embedded.Options{DataDir: data})
	require.NoError(t, err)
	defer func() { require.NoError(t, postgres.Stop(t.Context())) }()

	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	app := exec.CommandContext(ctx, filepath.Join(dir, "app"))
	app.Env, app.Stderr = append(os.Environ(), "DATABASE_URL="+postgres.SocketDSN()), t.Output()
	stdout, err := app.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, app.Start())
	var printed []string
	for lines := bufio.NewScanner(stdout); len(printed) < 2 && lines.Scan(); {
		printed = append(printed, lines.Text())
	}
	_ = app.Process.Signal(os.Interrupt) // Wait reports a program that has already failed
	require.NoError(t, app.Wait())
	require.Equal(t, []string{"sending welcome", "sending reminder"}, printed)
}
