package apitest

import (
	"context"
	"net"
	"sync"
	"syscall"
	"testing"

	"regent.local/regent/api"
)

// Link is the network between a server's pool and its database, which a test can interrupt.
type Link struct {
	mu      sync.Mutex
	down    bool
	refused int
	conns   []net.Conn
}

// NewServerWithLink starts a server whose database can be made unavailable.
func NewServerWithLink(t testing.TB, change ...func(*api.Config)) (*Server, *Link) {
	t.Helper()
	link := &Link{}
	return openWithDial(t, link.dial, 4, change), link
}

// SetDown interrupts or restores the link. An interruption closes all connections and refuses new ones.
func (l *Link) SetDown(down bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.down = down
	for _, conn := range l.conns {
		if down && conn != nil {
			conn.Close()
		}
	}
}

// Refused returns the number of attempts to connect while the link was down.
func (l *Link) Refused() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.refused
}

func (l *Link) dial(ctx context.Context, network, address string) (net.Conn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.down {
		l.refused++
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
	l.conns = append(l.conns, conn)
	return conn, err
}
