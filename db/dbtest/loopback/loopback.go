// Package loopback reserves ports for servers that a test starts later, or restarts.
package loopback

import (
	"errors"
	"net"
	"net/netip"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Address returns an address on which nothing listens. An open connection keeps the kernel from assigning its port to
// another socket until the test ends. A server can still bind it with SO_REUSEADDR, which servers usually set.
func Address(t testing.TB) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	hold := func(conn net.Conn, err error) {
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
	}
	hold(net.Dial("tcp", listener.Addr().String()))
	hold(listener.Accept())
	require.NoError(t, listener.Close())
	// A process that another test is starting has a copy of the listener until it executes its program.
	require.Eventually(t, func() bool {
		conn, err := net.Dial("tcp", listener.Addr().String())
		if err == nil {
			_ = conn.Close()
		}
		return errors.Is(err, syscall.ECONNREFUSED)
	}, time.Minute, time.Millisecond, "the listener is still open")
	return listener.Addr().String()
}

// Port is like Address, but returns only the port.
func Port(t testing.TB) int {
	t.Helper()
	return int(netip.MustParseAddrPort(Address(t)).Port())
}
