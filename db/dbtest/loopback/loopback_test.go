package loopback

import (
	"net"
	"os/exec"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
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

func TestTheAddressIsFreeWhileOtherTestsStartProcesses(t *testing.T) {
	var starters sync.WaitGroup
	t.Cleanup(starters.Wait)
	starters.Go(func() {
		for t.Context().Err() == nil && assert.NoError(t, exec.Command("true").Run()) {
		}
	})
	for range 300 {
		listener, err := net.Listen("tcp", Address(t))
		require.NoError(t, err)
		require.NoError(t, listener.Close())
	}
}
