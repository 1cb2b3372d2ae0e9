package main

import (
	"context"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/db/embedded"
)

func TestServeStartsAndSpoolsDuringAnOutage(t *testing.T) {
	t.Parallel()
	root, err := os.MkdirTemp("", "regent-outage-")
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(root) })
	require.NoError(t, os.Chmod(root, 0o755))
	options := embedded.Options{DataDir: root + "/db"}
	pg, err := embedded.Start(t.Context(), options)
	require.NoError(t, err)
	options.PreferPort = pg.Port()
	require.NoError(t, pg.Stop(t.Context()))

	serve := func(dsn string) *exec.Cmd {
		cmd := clitest.Program(t, "serve", "--port", "0", "--dsn", dsn, "--migrate")
		cmd.Env = append(cmd.Env, "FILE_BUFFER_DIR="+root+"/spool", "QUEEN_ENCRYPTION_KEY="+strings.Repeat("a1", 32))
		return cmd
	}
	s := clitest.LaunchCmd(t, serve(pg.DSN()))
	response, err := http.Post(s.URL+"/api/v1/push", "application/json", strings.NewReader(`{"items":[{"queue":"q","payload":1}]}`))
	require.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Contains(t, string(body), `"buffered"`)

	pg, err = embedded.Start(t.Context(), options)
	require.NoError(t, err)
	defer pg.Stop(context.Background())
	require.Eventually(t, func() bool {
		return status(s.URL+"/api/v1/pop/queue/q?subscriptionMode=all") == http.StatusOK
	}, 2*time.Minute, 50*time.Millisecond, "the server migrates and replays")
	s.Signal(t, os.Interrupt)
	require.Equal(t, 0, s.Code, s.ErrOut)

	out, err := serve(pg.DSN() + "&dbname=missing").CombinedOutput()
	require.Error(t, err, "a rejected login is not an outage")
	require.Contains(t, string(out), "does not exist")
}
