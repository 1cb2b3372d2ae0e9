//go:build unix

package pool

import (
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The driver leaves a reader on a connection after a slow write.
func TestHasPendingReadDoesNotWaitForAReader(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	client, err := net.Dial("tcp", listener.Addr().String())
	require.NoError(t, err)
	server, err := listener.Accept()
	require.NoError(t, err)
	defer server.Close()
	reading, read := make(chan struct{}), make(chan struct{})
	go func() {
		close(reading)
		_, _ = client.Read(make([]byte, 1))
		close(read)
	}()
	<-reading
	time.Sleep(20 * time.Millisecond) // lets the reader block; a late reader cannot fail the test
	checked := make(chan bool, 1)
	go func() { checked <- hasPendingRead(client) }()
	select {
	case pending := <-checked:
		require.False(t, pending)
	case <-time.After(time.Minute):
		t.Error("it waits for the reader")
	}
	client.Close()
	<-read
}
