package regent

import (
	"context"
	"sync"
	"time"
)

const (
	checkUnencryptedStatement = `SELECT queen.check_unencrypted_v1($1, $2)`
	// unencryptedFor is how long an answer of that statement is trusted.
	unencryptedFor = 30 * time.Second
	maxTargets     = 10_000
)

// A valueTarget is where a statement stores a value, as the arguments of checkUnencryptedStatement.
type valueTarget struct{ kind, name string }

// unencrypted belongs to the process, because a transaction needs no client.
var unencrypted = unencryptedTargets{checked: map[valueTarget]time.Time{}}

// unencryptedTargets records when the database last said of each target that it is not encrypted.
type unencryptedTargets struct {
	mu      sync.Mutex
	checked map[valueTarget]time.Time
}

func (u *unencryptedTargets) has(target valueTarget) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return time.Since(u.checked[target]) <= unencryptedFor
}

func (u *unencryptedTargets) set(target valueTarget, checked time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if len(u.checked) >= maxTargets {
		clear(u.checked)
	}
	u.checked[target] = checked
}

// unlessEncrypted returns a querier for statements that send a value. It sends none to an encrypted queue, because
// PostgreSQL would refuse the value, but log it.
func (q querier) unlessEncrypted(kind, name string) querier {
	target := valueTarget{kind, name}
	return func(ctx context.Context, statement string, args ...any) Row {
		return rowFunc(func(dest ...any) error {
			if !unencrypted.has(target) {
				now := time.Now()
				if err := q(ctx, checkUnencryptedStatement, kind, name).Scan(new(bool)); err != nil {
					return err
				}
				unencrypted.set(target, now)
			}
			err := q(ctx, statement, args...).Scan(dest...)
			if err != nil {
				unencrypted.set(target, time.Time{}) // the queue may have become encrypted
			}
			return err
		})
	}
}

// forValue is unlessEncrypted for the value of a step or signal, which may be null in an encrypted queue.
func (q querier) forValue(value []byte, kind, name string) querier {
	if string(value) == "null" {
		return q
	}
	return q.unlessEncrypted(kind, name)
}

type rowFunc func(dest ...any) error

func (f rowFunc) Scan(dest ...any) error { return f(dest...) }
