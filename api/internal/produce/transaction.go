package produce

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/kv"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
	"regent.local/regent/db/connect"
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
	refund, err := p.admitTransaction(ctx, t)
	if err != nil {
		return err
	}
	rows, err := p.transact(ctx, t)
	if err == nil {
		err = t.applyRows(rows)
	} else if pool.NotCommitted(err) {
		refund()
	}
	if t.kv != nil {
		p.kv.Count(t.kv, t.kvResults, err)
	}
	if err != nil {
		return err
	}
	p.wakeTransaction(t)
	p.countTransaction(t)
	return nil
}

func (p *Producer) transact(ctx context.Context, t *Transaction) (rows []db.TransactionResultRow, err error) {
	var queues []string
	for _, g := range t.partitions {
		queues = append(queues, g.queue)
	}
	err = p.withEncryptionRetries(t.tenant, append(queues, t.timers.queues()...), func() (encrypted []bool, err error) {
		args, err := t.arguments(p.keyring)
		if err == nil {
			args.Timers, encrypted, err = t.timers.argument(p.keyring, t.tenant, len(queues))
		}
		if err != nil {
			return nil, err
		}
		err = p.withLockWait(ctx, func(ctx context.Context, conn *pgx.Conn, lockTimeoutMs int32) (err error) {
			args.RequireLease, args.LockTimeoutMs = p.cfg.AckRequireLease, lockTimeoutMs
			rows, err = db.New(connect.UTF8(conn)).TransactionV2(ctx, args)
			// Clients take a duplicate or a failed precondition as proof of an earlier commit, and a call without
			// pushes may write nothing.
			repeated := err != nil && (errors.Is(dberr.From(err), dberr.ErrDuplicate) || kv.Precondition(err) != nil)
			if repeated || err == nil && len(args.Payloads) == 0 {
				return cmp.Or(p.pool.AwaitReplication(ctx, conn), err)
			}
			return err
		})
		return slices.Concat(args.Sealed, encrypted), t.timers.rejectEncrypted(err, len(queues))
	})
	return rows, err
}

// arguments flattens the operations into arrays and records their positions.
func (t *Transaction) arguments(keyring *encryption.Keyring) (db.TransactionV2Params, error) {
	nonces, err := randomNonces(len(t.partitions))
	args := db.TransactionV2Params{Nonces: nonces, RequiredLeases: t.required, TenantID: t.tenant, ProducerSub: t.producer}
	if t.kv != nil {
		args.Kv, args.KvLimits = t.kv.Operations, t.kv.Limits
	}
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
			args.Keys, args.TraceIds, args.Headers = append(args.Keys, r.key), append(args.TraceIds, r.trace), append(args.Headers, r.headers)
		}
	}
	args.Keys, args.TraceIds, args.Headers = nilIfAllNil(args.Keys), nilIfAllNil(args.TraceIds), nilIfAllNil(args.Headers)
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
			p.released(queue, r.ack.name, r.ack.partition)
		}
	}
}
