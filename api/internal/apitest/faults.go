package apitest

import (
	"bytes"
	"context"
	"io"
	"net"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"regent.local/regent/api"
)

// Transfer is one direction of a database call.
type Transfer string

// The transfers that a FaultInjector can drop.
const (
	CallRequest  Transfer = "request"
	CallResponse Transfer = "response"
)

// FaultInjector is a Link that can also drop the request or the response of a push or of a replay of the spool.
type FaultInjector struct {
	Link

	mu      sync.Mutex
	drop    Transfer
	dropped func()
}

// NewFaultyServer starts a server whose database connections have a FaultInjector.
func NewFaultyServer(t testing.TB, change ...func(*api.Config)) (*Server, *FaultInjector) {
	t.Helper()
	faults := &FaultInjector{}
	return openWithDial(t, faults.dial, 2, append([]func(*api.Config){WithoutListener}, change...)), faults
}

// DropNext drops one transfer of the next push or replay, calls dropped unless it is nil, and closes the connection.
func (f *FaultInjector) DropNext(transfer Transfer, dropped func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.drop, f.dropped = transfer, dropped
}

// drops reports whether this is the transfer to drop.
func (f *FaultInjector) drops(transfer Transfer) bool {
	f.mu.Lock()
	if f.drop != transfer {
		f.mu.Unlock()
		return false
	}
	f.drop = ""
	f.mu.Unlock()
	if f.dropped != nil {
		f.dropped()
	}
	return true
}

func (f *FaultInjector) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := f.Link.dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &faultyConn{Conn: conn, faults: f}, nil
}

type faultyConn struct {
	net.Conn
	faults  *FaultInjector
	pushes  [][]byte    // the names of the prepared statements that push
	pushing atomic.Bool // the last request executes one of them, and is not a ping or a background query
}

var preparedPush = regexp.MustCompile(`(stmtcache_\w+)\x00[^\x00]*queen\.log_(push|produce|replay_spool)_v\d`)

func (c *faultyConn) Write(p []byte) (int, error) {
	c.pushing.Store(slices.ContainsFunc(c.pushes, func(name []byte) bool { return bytes.Contains(p, name) }))
	if match := preparedPush.FindSubmatch(p); match != nil {
		c.pushes = append(c.pushes, bytes.Clone(match[1]))
	}
	if c.pushing.Load() && c.faults.drops(CallRequest) {
		c.Close()
		return len(p), nil // The kernel accepted the bytes, and the network lost them.
	}
	return c.Conn.Write(p)
}

func (c *faultyConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err == nil && c.pushing.Load() && c.faults.drops(CallResponse) {
		c.Close()
		return 0, io.ErrUnexpectedEOF
	}
	return n, err
}
