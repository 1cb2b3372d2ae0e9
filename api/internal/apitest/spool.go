package apitest

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
)

// PushBuffered pushes one message for each payload. All must go to the spool.
func (ts *Server) PushBuffered(queue, partition string, payloads ...string) {
	ts.T.Helper()
	for _, payload := range payloads {
		results := ts.Push(fmt.Sprintf(`{"items":[{"queue":%q,"partition":%q,"payload":%s}]}`, queue, partition, payload))
		require.Equal(ts.T, "buffered", results[0].Status)
	}
}

// Glob returns the paths in dir that match pattern.
func Glob(t testing.TB, dir, pattern string) []string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(dir, pattern))
	require.NoError(t, err)
	return found
}

// NewSpoolServer is NewServerWithLink for a server with a spool in dir. Nothing replays the spool unless the test does.
func NewSpoolServer(t testing.TB, dir string, change ...func(*api.Config)) (*Server, *Link) {
	t.Helper()
	ts, link := NewServerWithLink(t, withSpool(dir, change)...)
	// The read at the start has a short timeout. Without its result, a server spools nothing during an outage.
	ts.Await("the server knows the encrypted queues", func() bool { return ts.Pause.Read(t.Context()) == nil })
	return ts, link
}

// Restart stops the server and starts another one on its database and spool directory.
func (ts *Server) Restart(change ...func(*api.Config)) *Server {
	ts.T.Helper()
	ts.Shutdown()
	return NewServerOn(ts.T, ts.DB, withSpool(ts.Config.BufferDir, change)...)
}

func withSpool(dir string, change []func(*api.Config)) []func(*api.Config) {
	return append([]func(*api.Config){WithoutListener, func(c *api.Config) { c.BufferDir = dir }}, change...)
}
