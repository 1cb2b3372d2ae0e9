package connect

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"syscall"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// follower moves the connections of one configuration, and of its copies, away from a primary that
// has been replaced. It closes their sockets, which also ends calls that wait for a frozen server.
// It takes no part in electing or fencing a primary.
type follower struct {
	base *pgconn.Config // without the follower's hooks
	// beforeConnect is the pool's hook, or nil. The checks of the hosts need the credentials that it may supply.
	beforeConnect func(context.Context, *pgx.ConnConfig) error

	mu      sync.Mutex
	newest  map[string]uint64 // the highest timeline seen, by system
	sockets map[*socket]struct{}
	hosts   []*host // empty unless there are several
}

// follow installs a follower in config.
func follow(config *pgconn.Config, beforeConnect func(context.Context, *pgx.ConnConfig) error) {
	f := &follower{base: config.Copy(), beforeConnect: beforeConnect, newest: map[string]uint64{}, sockets: map[*socket]struct{}{}}
	if severalHosts(config) {
		f.hosts = splitHosts(config)
	}
	config.DialFunc, config.ValidateConnect = f.dial, f.validate
}

var errAvoided = errors.New("skipped, because it failed its last check and another host passed")

// dial opens a socket that the follower can close at any time.
func (f *follower) dial(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s := &socket{follower: f, address: address, abort: cancel}
	if !f.register(s) {
		return nil, errAvoided
	}
	conn, err := f.base.DialFunc(ctx, network, address)
	if err != nil {
		f.unregister(s)
		return nil, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	s.Conn, s.abort = conn, func() { _ = conn.Close() }
	return s, nil
}

// register starts the host checks and tracks s. It returns false if its address is to be avoided.
func (f *follower) register(s *socket) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, h := range f.hosts {
		if !h.watched {
			h.watched = true
			go f.watch(h)
		}
	}
	if f.avoids(s.address) {
		return false
	}
	f.sockets[s] = struct{}{}
	return true
}

// unregister stops tracking s. The host checks end with the last socket.
func (f *follower) unregister(s *socket) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if delete(f.sockets, s); len(f.sockets) > 0 {
		return
	}
	for _, h := range f.hosts {
		select {
		case h.idle <- struct{}{}:
		default:
		}
	}
}

// validate rejects a new connection to a replaced primary, and then applies target_session_attrs.
func (f *follower) validate(ctx context.Context, conn *pgconn.PgConn) error {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(f.base.ConnectTimeout, setupTimeout))
	defer cancel()
	at, err := readTimeline(ctx, conn)
	if err == nil {
		err = f.admit(conn.Conn(), at)
	}
	if err != nil {
		return explainFullPooler(err)
	}
	return f.checkAttrs(ctx, conn)
}

// FullPoolerHelp is the remedy if new connections are accepted but their first statement gets no response.
const FullPoolerHelp = "if a pooler such as PgBouncer is in session mode, raise its pool size above the number of all connections, or use transaction mode"

// explainFullPooler adds the remedy to the error of a connection's first statement, if that has waited in vain.
func explainFullPooler(err error) error {
	if errors.Is(err, context.DeadlineExceeded) || strings.Contains(err.Error(), "query_wait_timeout") {
		return fmt.Errorf("%w; %s", err, FullPoolerHelp)
	}
	return err
}

// checkAttrs returns an error unless the server matches target_session_attrs.
func (f *follower) checkAttrs(ctx context.Context, conn *pgconn.PgConn) error {
	if f.base.ValidateConnect == nil {
		return nil
	}
	return f.base.ValidateConnect(ctx, conn)
}

// admit records the timeline of a new connection.
func (f *follower) admit(conn net.Conn, at timeline) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.replaced(at) {
		return fmt.Errorf("this primary is on timeline %d and was replaced by timeline %d; "+
			"if it was restored on purpose, restart Regent", at.number, f.newest[at.system])
	}
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	if s, ok := conn.(*socket); ok {
		s.timeline = at
	}
	f.observe(at)
	return nil
}

// observe records a timeline and closes the sockets that must no longer be used. The caller holds mu.
func (f *follower) observe(at timeline) {
	f.newest[at.system] = max(f.newest[at.system], at.number)
	for s := range f.sockets {
		if f.replaced(s.timeline) || f.avoids(s.address) {
			s.abort()
		}
	}
}

// replaced reports whether a newer timeline has been seen. The caller holds mu.
func (f *follower) replaced(at timeline) bool { return at.number < f.newest[at.system] }

// socket is a connection, or an attempt at one, that a follower tracks until the driver closes it.
type socket struct {
	net.Conn
	follower *follower
	address  string
	timeline timeline
	abort    func()
}

// Close implements net.Conn.
func (s *socket) Close() error {
	s.follower.unregister(s)
	return s.Conn.Close()
}

// SyscallConn implements syscall.Conn, which the server's pool uses to detect a closed connection.
func (s *socket) SyscallConn() (syscall.RawConn, error) {
	if conn, ok := s.Conn.(syscall.Conn); ok {
		return conn.SyscallConn()
	}
	return nil, errors.ErrUnsupported
}
