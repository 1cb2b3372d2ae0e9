package main

import (
	"net"
	"os"
	"strconv"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/db/dbtest/loopback"
)

func TestDevKeepsItsConnectionStringWithAFixedPort(t *testing.T) {
	t.Parallel()
	dir, err := clitest.NewDir()
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	other, err := net.Listen("tcp4", loopback.Address(t))
	require.NoError(t, err)
	defer other.Close()
	port := strconv.Itoa(other.Addr().(*net.TCPAddr).Port)
	args := []string{"dev", "--port", "0", "--data-dir", dir, "--pg-port", port}

	refused := clitest.Program(t, args...)
	out, _ := refused.CombinedOutput()
	require.Equal(t, 1, refused.ProcessState.ExitCode(), "%s", out)
	require.Contains(t, string(out), "choose another --pg-port")
	require.NoError(t, other.Close())

	start := func() *clitest.Server {
		s := clitest.Launch(t, args...)
		s.Dir = dir
		t.Cleanup(func() {
			_ = s.Cmd.Process.Signal(syscall.SIGTERM)
			<-s.Exited
		})
		return s
	}
	first := start()
	dsn := first.DSN(t)
	require.Contains(t, dsn, "@127.0.0.1:"+port+"/")
	first.Signal(t, syscall.SIGTERM)
	start()
	pushed := clitest.Call(t, "1\n", "push", "orders", "--dsn", dsn)
	require.Equal(t, 0, pushed.Code, pushed.Err)
}

func TestDevRejectsAnImpossibleDatabasePort(t *testing.T) {
	t.Parallel()
	for port, want := range map[string]string{
		"-1":               "--pg-port must be between 0 and 65535",
		"65536":            "--pg-port must be between 0 and 65535",
		clitest.ClosedPort: "is also the HTTP port",
	} {
		got := clitest.Call(t, "", "dev", "--data-dir", t.TempDir(), "--port", clitest.ClosedPort, "--pg-port", port)
		require.Equal(t, 1, got.Code)
		require.Contains(t, got.Err, want)
	}
}
