package cluster

import (
	"context"
	"maps"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// counts holds numbers of events by name.
type counts struct {
	mu     sync.Mutex
	byName map[string]int
}

func newCounts() *counts { return &counts{byName: map[string]int{}} }

func (c *counts) add(name string, n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.byName[name] += n
}

func (c *counts) snapshot() map[string]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.byName)
}

type relay func(client, server net.Conn) (request, respond func())

// forward listens until the test ends. It connects each client to the first of the targets that accepts, and runs the
// two functions that relay returns for the two directions. When either ends, it closes both connections.
func forward(t *testing.T, targets func() []string, relay relay) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	serve := func(client net.Conn) {
		defer client.Close()
		for _, target := range targets() {
			if server, err := net.Dial("tcp", target); err == nil {
				defer server.Close()
				open, end := context.WithCancel(context.Background())
				request, respond := relay(client, server)
				go func() { request(); end() }()
				go func() { respond(); end() }()
				<-open.Done()
				return
			}
		}
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go serve(client)
		}
	}()
	return listener.Addr().String()
}

// forwardToPrimary returns an address whose new connections go to the node that Patroni calls the primary. Those that
// exist stay where they are, as with HAProxy's defaults.
func (c *cluster) forwardToPrimary(relay relay) string {
	return forward(c.t, func() []string {
		found := make(chan []string, len(c.nodes))
		for _, n := range c.nodes {
			go func() { // a frozen node does not answer
				if succeeds(n.API, "/primary", "") {
					found <- []string{n.Address}
				}
			}()
		}
		select {
		case primary := <-found:
			return primary
		case <-time.After(2 * time.Second):
			return nil
		}
	}, relay)
}
