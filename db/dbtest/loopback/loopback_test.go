package loopback

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyAServerThatAsksForTheAddressGetsIt(t *testing.T) {
	listen := func(address string) string {
		listener, err := net.Listen("tcp", address)
		require.NoError(t, err)
		require.NoError(t, listener.Close())
		return listener.Addr().String()
	}
	reserved := map[string]bool{}
	for range 100 {
		address := Address(t)
		_, err := net.Dial("tcp", address)
		require.Error(t, err)
		reserved[listen(address)] = true
	}
	for range 1000 {
		require.False(t, reserved[listen("127.0.0.1:0")])
	}
}
