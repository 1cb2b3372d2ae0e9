package transact

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db/dberr"
)

// shortLockTimeout is how long the first attempt of a call waits for locks. An ordinary call
// of another server ends within it.
const shortLockTimeout = 50 * time.Millisecond

// errLocked reports that shortLockTimeout expired. Its code keeps the pool from retrying the call
// and from counting it as a database error.
var errLocked = &pgconn.PgError{Code: "QN409", Message: "a lock was not free in time"}

// withEncryptionRetries repeats an all-or-nothing call for each queue whose encryption setting it assumed wrongly.
// queues has the queue of each group of messages, and call reports which groups it encrypted.
func (c *Committer) withEncryptionRetries(tenant uuid.UUID, queues []string, call func() (encrypted []bool, err error)) error {
	for range 1 + len(queues) {
		encrypted, err := call()
		list, k := element(dberr.From(err))
		if list != "p_sealed" || k >= len(queues) {
			return err
		}
		c.keyring.Queues.Correct(ident.QueueKey{Tenant: tenant, Queue: queues[k]}, encrypted[k])
		if err := c.keyring.RequireKey(); err != nil && !encrypted[k] {
			return err
		}
	}
	return batch.ErrBusy // the encryption settings keep changing
}

// withLockWait tries a call with a short lock timeout. It then repeats it with 0, the session's timeout, in one of
// the limited slots for lock waits, so that blocked calls cannot exhaust the pool.
func (c *Committer) withLockWait(ctx context.Context, call func(ctx context.Context, conn *pgx.Conn, lockTimeoutMs int32) error) error {
	err := c.pool.CallConn(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		err := call(ctx, conn, int32(shortLockTimeout.Milliseconds()))
		if err != nil && dberr.From(err).Code == "55P03" {
			return errLocked
		}
		return err
	})
	if !errors.Is(err, errLocked) {
		return err
	}
	return c.producer.WithWaitSlot(func() error {
		return c.pool.CallConn(ctx, func(ctx context.Context, conn *pgx.Conn) error { return call(ctx, conn, 0) })
	})
}
