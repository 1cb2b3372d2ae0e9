package main

import (
	"bufio"
	"encoding/json"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

func TestTemporaryServerIgnoresSettingsAndLeavesNothing(t *testing.T) {
	t.Parallel()
	dir, err := clitest.NewDir()
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	cmd := clitest.Program(t, "dev", "--temporary")
	cmd.Env = append(cmd.Env, "TMPDIR="+dir, "PORT=none", "REGENT_API_KEYS=true", "QUEEN_S3_QUEUES=*", "PGSERVICE=missing",
		"FILE_BUFFER_DIR="+filepath.Join(dir, "spool"))
	var errOut clitest.SyncBuffer
	cmd.Stderr = &errOut
	input, err := cmd.StdinPipe()
	require.NoError(t, err)
	output, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	line, err := bufio.NewReader(output).ReadBytes('\n')
	require.NoError(t, err, "%s", &errOut)
	var server struct{ URL, DSN string }
	require.NoError(t, json.Unmarshal(line, &server))

	pushed := clitest.Call(t, "1\n", "push", "orders", "--dsn", server.DSN)
	require.Equal(t, 0, pushed.Code, pushed.Err)
	require.Equal(t, http.StatusOK, status(server.URL+"/api/v1/pop/queue/orders"))

	unfinished, err := net.Dial("tcp", strings.TrimPrefix(server.URL, "http://"))
	require.NoError(t, err)
	defer unfinished.Close()
	_, err = unfinished.Write([]byte("POST /api/v1/push HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n{"))
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, status(server.URL+"/livez"))

	require.NoError(t, input.Close())
	require.NoError(t, cmd.Wait(), "%s", &errOut)
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)
	_, err = pgx.Connect(t.Context(), server.DSN)
	require.Error(t, err, "PostgreSQL is stopped")
}

func TestTemporaryServerRejectsADataDirectory(t *testing.T) {
	t.Parallel()
	out, err := clitest.Program(t, "dev", "--temporary", "--data-dir", t.TempDir()).CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(out), "data-dir")
}
