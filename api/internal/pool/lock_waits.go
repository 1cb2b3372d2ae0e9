package pool

import (
	"context"
	"math"
	"time"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/db"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/dberr"
	"regent.local/regent/db/session"
)

// shortLockTimeout is how long a call without a slot waits for a lock. An ordinary call of another server ends within it.
const shortLockTimeout = 50 * time.Millisecond

// WaitSlots returns how many connections may wait for locks: a quarter of the pool.
func (p *Pool) WaitSlots() int {
	if p.pgx == nil {
		return 1
	}
	return max(1, int(p.pgx.Config().MaxConns)/4)
}

// CallLocking is CallConn for work that may wait for a lock, which an application's transaction can hold for any time.
// fn must apply lockTimeoutMs, unless it is 0. Only the calls in the WaitSlots wait for the configured lock timeout, and
// any other gets a short one. If that expires, the call waits for a slot without a connection, so blocked
// calls cannot fill the pool, and do not delay calls that need no lock.
func (p *Pool) CallLocking(ctx context.Context, fn func(ctx context.Context, conn *pgx.Conn, lockTimeoutMs int32) error) error {
	if !p.takeSlot(ctx) {
		var locked error
		err := p.CallConn(ctx, func(ctx context.Context, conn *pgx.Conn) error {
			err := fn(ctx, conn, int32(shortLockTimeout.Milliseconds()))
			if err != nil && dberr.From(err).Code == "55P03" {
				locked = err
				return nil // CallConn would repeat the call at once, and count it as a failure
			}
			return err
		})
		if err != nil || locked == nil {
			return err
		}
		waiting, cancel := context.WithTimeout(ctx, p.cfg.AcquireTimeout)
		defer cancel()
		if p.waitSlots.Acquire(waiting, 1) != nil {
			return locked
		}
	}
	defer p.waitSlots.Release(1)
	return p.CallConn(ctx, func(ctx context.Context, conn *pgx.Conn) error { return fn(ctx, conn, p.pooledLockTimeout(conn)) })
}

// pooledLockTimeout returns the lock timeout in milliseconds that a statement must set for itself, or 0 if its session has it.
// Without one, a blocked statement would wait until the server abandons it, and could commit after that.
func (p *Pool) pooledLockTimeout(conn *pgx.Conn) int32 {
	if connect.Direct(conn.PgConn()) {
		return 0
	}
	return int32(min(p.cfg.LockTimeout.Milliseconds(), math.MaxInt32))
}

// LimitLockWaits applies the configured lock timeout to the statements of a CallConn, even behind a pooler.
func (p *Pool) LimitLockWaits(conn *pgx.Conn) connect.Conn {
	return withLockTimeout(conn, p.pooledLockTimeout(conn))
}

type contendedKey struct{}

// Contended marks calls that often wait briefly for each other, such as those of the members of a Kafka group. They wait for
// a slot first, because PostgreSQL logs each short timeout that expires as an error.
func Contended(ctx context.Context) context.Context {
	return context.WithValue(ctx, contendedKey{}, true)
}

// contendedWait ends that wait. If no such call has got a slot for this long, something else blocks the slots.
const contendedWait = time.Second

// takeSlot reports whether it has acquired one of the WaitSlots.
func (p *Pool) takeSlot(ctx context.Context) bool {
	taken := p.waitSlots.TryAcquire(1)
	if ctx.Value(contendedKey{}) == nil {
		return taken
	}
	for began := time.Now(); !taken; {
		last := p.contendedAt.Load()
		if last == nil || time.Since(*last) >= contendedWait || time.Since(began) > p.cfg.AcquireTimeout || ctx.Err() != nil {
			return false
		}
		waiting, cancel := context.WithDeadline(ctx, last.Add(contendedWait))
		taken = p.waitSlots.Acquire(waiting, 1) == nil
		cancel()
	}
	p.contendedAt.Store(new(time.Now()))
	return true
}

// queries returns the generated queries with a lock timeout. 0 keeps that of the session.
func queries(conn *pgx.Conn, lockTimeoutMs int32) db.Querier {
	return db.New(connect.UTF8(withLockTimeout(conn, lockTimeoutMs)))
}

func withLockTimeout(conn *pgx.Conn, millis int32) connect.Conn {
	if millis == 0 {
		return conn
	}
	return session.LockTimeout{Conn: conn, Millis: millis}
}
