package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

// When the LISTEN connection silently drops packets, polling still delivers another server's push
// to a waiting pop, and the listener reconnects.
func TestStalledListenerFallsBackToPolling(t *testing.T) {
	t.Parallel()
	s := newSpooling(t)
	proxied, err := url.Parse(s.dsn)
	require.NoError(t, err)
	proxied.Host = s.proxy.listener.Addr().String()
	serve := func(env ...string) *clitest.Server {
		cmd := clitest.Program(t, "serve", "--dsn", s.dsn, "--migrate", "--port", "0")
		cmd.Env = append(append(cmd.Env, "DB_POOL_SIZE=4"), env...)
		server := clitest.LaunchCmd(t, cmd)
		t.Cleanup(func() { _ = server.Cmd.Process.Kill(); <-server.Exited })
		return server
	}
	stalled, other := serve("REGENT_LISTEN="+proxied.String()), serve()
	const both = `SELECT count(*) = 2 FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'regent listen'`
	require.Eventually(t, func() bool { return s.is(both) }, 20*time.Second, 10*time.Millisecond, "both listen")
	s.proxy.holdWhen(func() bool { return true })
	s.requireDelivery(stalled, other)
	require.Eventually(t, func() bool { return strings.Contains(stalled.ErrOut.String(), "lost the listening connection") }, time.Minute, 50*time.Millisecond, "the log tells: %s", stalled.ErrOut)
	s.proxy.holdWhen(nil)
	s.proxy.holding.Store(false)
	require.Eventually(t, func() bool { return s.is(both) }, time.Minute, 50*time.Millisecond, "it listens again: %s", stalled.ErrOut)
}

// requireDelivery checks that a push on one server reaches a waiting pop on another.
func (s *spooling) requireDelivery(stalled, other *clitest.Server) {
	t := s.t
	t.Helper()
	got := make(chan bool, 1)
	go func() {
		response, err := http.Get(stalled.URL + "/api/v1/pop/queue/q?wait=true&timeout=30000&autoAck=true")
		got <- err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	}()
	require.Eventually(t, func() bool { return s.is(`SELECT count(*) = 1 FROM queen.consumer_groups_metadata`) }, 20*time.Second, 10*time.Millisecond, "parked")
	require.Contains(t, s.push(other, 1), `"status":"queued"`)
	require.True(t, <-got, "%s", stalled.ErrOut)
}
