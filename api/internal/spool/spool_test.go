package spool

import (
	"log/slog"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// A process that the application is starting has a copy of every descriptor until it executes its program.
func TestCloseUnlocksTheDirectoryWhileAProcessStarts(t *testing.T) {
	cfg, log := Config{Dir: t.TempDir()}, slog.New(slog.DiscardHandler)
	first, err := Open(cfg, log)
	require.NoError(t, err)
	inherited, err := syscall.Dup(int(first.lock.Fd()))
	require.NoError(t, err)
	defer syscall.Close(inherited)
	for range 2 { // a refused server leaves the lock in place
		_, err = Open(cfg, log)
		require.ErrorContains(t, err, "another server uses this folder")
	}
	require.NoError(t, first.Close())

	second, err := Open(cfg, log)
	require.NoError(t, err)
	require.NoError(t, second.Close())
}
