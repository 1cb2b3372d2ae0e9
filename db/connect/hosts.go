package connect

import (
	"cmp"
	"context"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	// checkInterval is the pause between two checks of a host.
	checkInterval = 500 * time.Millisecond
	// checkTimeout limits one check, including the login.
	checkTimeout = 3 * time.Second
	// checkMaxAge is how long the result of a check is used.
	checkMaxAge = 5 * time.Second
)

// host is one of several hosts of a connection string, with the result of its last check. The
// follower's mutex guards the fields from watched on.
type host struct {
	config   *pgconn.Config
	idle     chan struct{} // ends the pause between checks when the last socket closes
	watched  bool
	checked  time.Time
	address  string // as dialed
	passed   bool   // it responded and matches target_session_attrs
	timeline timeline
}

// severalHosts ignores the fallbacks that differ only in their use of TLS.
func severalHosts(config *pgconn.Config) bool {
	return slices.ContainsFunc(config.Fallbacks, func(f *pgconn.FallbackConfig) bool {
		return f.Host != config.Host || f.Port != config.Port
	})
}

// splitHosts gives each host a configuration that connects to it alone, whatever its role.
func splitHosts(config *pgconn.Config) (hosts []*host) {
	var own *pgconn.Config
	first := &pgconn.FallbackConfig{Host: config.Host, Port: config.Port, TLSConfig: config.TLSConfig}
	for _, next := range append([]*pgconn.FallbackConfig{first}, config.Fallbacks...) {
		if own != nil && own.Host == next.Host && own.Port == next.Port {
			own.Fallbacks = append(own.Fallbacks, next)
			continue
		}
		own = config.Copy()
		own.Host, own.Port, own.TLSConfig, own.Fallbacks = next.Host, next.Port, next.TLSConfig, nil
		own.ValidateConnect, own.AfterConnect = nil, nil
		own.RuntimeParams["application_name"] = cmp.Or(own.RuntimeParams["application_name"], "regent") + " check"
		hosts = append(hosts, &host{config: own, idle: make(chan struct{}, 1)})
	}
	return hosts
}

// avoids reports whether address failed its last check while another passed. Without an alternative
// no host is avoided, so a slow primary keeps its connections. The caller holds mu.
func (f *follower) avoids(address string) bool {
	var failed, alternative bool
	for _, h := range f.hosts {
		usable := h.passed && !f.replaced(h.timeline)
		switch {
		case time.Since(h.checked) > checkMaxAge:
		case h.address == address:
			failed = !usable
		case usable:
			alternative = true
		}
	}
	return failed && alternative
}

// watch checks a host, on a connection of its own, for as long as the follower has sockets. A frozen
// or isolated primary reports no error, so only the promoted host can show that it was replaced.
func (f *follower) watch(h *host) {
	c := &checker{config: &pgxpool.Config{ConnConfig: &pgx.ConnConfig{Config: *h.config.Copy()}, BeforeConnect: f.beforeConnect}}
	c.config.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		c.address.Store(address)
		return f.base.DialFunc(ctx, network, address)
	}
	defer c.close()
	for watched := true; watched; {
		at, err := c.check(f.checkAttrs)
		f.mu.Lock()
		h.address, _ = c.address.Load().(string)
		h.checked, h.passed, h.timeline = time.Now(), err == nil, at
		f.observe(at)
		f.mu.Unlock()

		select {
		case <-time.After(checkInterval):
		case <-h.idle:
		}
		f.mu.Lock()
		watched = len(f.sockets) > 0
		h.watched = watched
		f.mu.Unlock()
	}
}

// checker keeps the connection that checks one host.
type checker struct {
	config  *pgxpool.Config
	conn    *pgconn.PgConn
	address atomic.Value // string; the driver also dials in the background, to cancel a query
}

// check returns the host's timeline, and an error if it does not respond or validate rejects it.
func (c *checker) check(validate pgconn.ValidateConnectFunc) (at timeline, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), checkTimeout)
	defer cancel()
	if c.conn == nil || c.conn.IsClosed() {
		config, err := Single(ctx, c.config)
		if err != nil {
			return at, err
		}
		if c.conn, err = pgconn.ConnectConfig(ctx, &config.Config); err != nil {
			return at, err
		}
	}
	if at, err = readTimeline(ctx, c.conn); err != nil {
		return at, err
	}
	return at, validate(ctx, c.conn)
}

func (c *checker) close() {
	if c.conn != nil {
		ctx, cancel := context.WithTimeout(context.Background(), checkTimeout)
		defer cancel()
		_ = c.conn.Close(ctx)
	}
}
