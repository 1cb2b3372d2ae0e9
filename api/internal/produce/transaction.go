package produce

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// shortLockTimeout is how long the first attempt of a transaction waits for locks. An ordinary call
// of another server ends within it.
const shortLockTimeout = 50 * time.Millisecond

// errLocked reports that shortLockTimeout expired. Its code keeps the pool from retrying the call
// and from counting it as a database error.
var errLocked = &pgconn.PgError{Code: "QN409", Message: "a lock was not free in time"}

// Transact runs all operations in one database transaction. subject is stored as the producer of
// each message.
func (p *Producer) Transact(ctx context.Context, t *Transaction, tenant uuid.UUID, subject *string) error {
	t.tenant, t.producer = tenant, subject
	rows, err := p.transact(ctx, t)
	if err != nil {
		return err
	}
	if err := t.applyRows(rows); err != nil {
		return err
	}
	p.wakeTransaction(t)
	p.countTransaction(t)
	return nil
}

// transact makes the call and retries it for each queue whose encryption setting it assumed
// wrongly.
func (p *Producer) transact(ctx context.Context, t *Transaction) (rows []db.TransactionRow, err error) {
	for range 1 + len(t.partitions) {
		args, err := t.arguments(p.keyring)
		if err != nil {
			return nil, err
		}
		args.RequireLease = p.cfg.AckRequireLease
		rows, err = p.transactWaiting(ctx, args)
		list, k := element(dberr.From(err))
		if list != "p_sealed" || k >= len(t.partitions) {
			return rows, err
		}
		p.keyring.Queues.Correct(ident.QueueKey{Tenant: t.tenant, Queue: t.partitions[k].queue}, args.Sealed[k])
		if err := p.keyring.RequireKey(); err != nil && !args.Sealed[k] {
			return nil, err
		}
	}
	return nil, batch.ErrBusy // the encryption settings keep changing
}

// transactWaiting tries with a short lock timeout, then waits in one of the limited slots for lock
// waits, so that blocked transactions cannot exhaust the pool.
func (p *Producer) transactWaiting(ctx context.Context, args db.TransactionParams) ([]db.TransactionRow, error) {
	args.LockTimeoutMs = int32(shortLockTimeout.Milliseconds())
	rows, err := p.transactOnce(ctx, args)
	if !errors.Is(err, errLocked) {
		return rows, err
	}
	if !p.pushes.AcquireWaitSlot() {
		return nil, batch.ErrBusy
	}
	defer p.pushes.ReleaseWaitSlot()
	args.LockTimeoutMs = 0
	return p.transactOnce(ctx, args)
}

func (p *Producer) transactOnce(ctx context.Context, args db.TransactionParams) (rows []db.TransactionRow, err error) {
	err = p.pool.CallConn(ctx, func(ctx context.Context, conn *pgx.Conn) (err error) {
		rows, err = db.New(conn).Transaction(ctx, args)
		// Clients take a duplicate as proof of an earlier commit, and repeated acks may write nothing.
		if err != nil && errors.Is(dberr.From(err), dberr.ErrDuplicate) || err == nil && len(args.Payloads) == 0 {
			return cmp.Or(p.pool.AwaitReplication(ctx, conn), err)
		}
		if err != nil && args.LockTimeoutMs > 0 && dberr.From(err).Code == "55P03" {
			return errLocked
		}
		return err
	})
	return rows, err
}

// arguments flattens the operations into arrays and records their positions.
func (t *Transaction) arguments(keyring *encryption.Keyring) (db.TransactionParams, error) {
	nonces, err := randomNonces(len(t.partitions))
	args := db.TransactionParams{Nonces: nonces, RequiredLeases: t.required, TenantID: t.tenant, ProducerSub: t.producer}
	t.pushes, t.acks = nil, nil
	for _, g := range t.partitions {
		encrypted := keyring.ShouldEncrypt(ident.QueueKey{Tenant: t.tenant, Queue: g.queue})
		args.Sealed = append(args.Sealed, encrypted)
		args.Queues, args.Partitions = append(args.Queues, g.queue), append(args.Partitions, g.partition)
		args.Counts = append(args.Counts, int32(len(g.items)))
		for _, at := range g.items {
			r := &t.operations[at]
			t.pushes = append(t.pushes, at)
			args.Payloads, args.TransactionIds = append(args.Payloads, keyring.For(t.tenant).Prepare(r.payload, encrypted)), append(args.TransactionIds, codec.NilIfEmpty(r.id))
			args.Keys, args.TraceIds = append(args.Keys, r.key), append(args.TraceIds, r.trace)
		}
	}
	args.Keys, args.TraceIds = nilIfAllNil(args.Keys), nilIfAllNil(args.TraceIds)
	for _, g := range t.groups {
		args.AckPartitionIds, args.AckGroups = append(args.AckPartitionIds, g.partition), append(args.AckGroups, g.name)
		args.AckLeaseIds, args.AckCounts = append(args.AckLeaseIds, g.lease), append(args.AckCounts, int32(len(g.items)))
		for _, at := range g.items {
			r := &t.operations[at]
			t.acks = append(t.acks, at)
			args.AckTransactionIds, args.AckStatuses = append(args.AckTransactionIds, r.id), append(args.AckStatuses, r.status)
			args.AckErrors = append(args.AckErrors, r.reason)
		}
	}
	return args, err
}

// nilIfAllNil returns nil if all elements are nil, which is how the database stores such an array.
func nilIfAllNil(texts []*string) []*string {
	for _, text := range texts {
		if text != nil {
			return texts
		}
	}
	return nil
}

// wakeTransaction wakes the pops that wait for the pushed messages or a released lease.
func (p *Producer) wakeTransaction(t *Transaction) {
	for _, g := range t.partitions {
		p.wake(ident.QueueKey{Tenant: t.tenant, Queue: g.queue}, g.partition)
	}
	for i := range t.operations {
		r := &t.operations[i]
		if r.ack == nil || !r.row.LeaseReleased {
			continue
		}
		if queue, known := p.waiters.Owner(r.ack.partition); known {
			p.waiters.Released(queue, r.ack.name)
		}
	}
}
