package transact

import (
	"cmp"
	"context"
	"errors"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/kv"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/produce"
	"regent.local/regent/db"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/dberr"
)

// Transact runs all operations in one database transaction. subject is stored as the producer of
// each message.
func (c *Committer) Transact(ctx context.Context, t *Transaction, tenant uuid.UUID, subject *string) error {
	t.tenant, t.producer = tenant, subject
	refund, err := c.admitTransaction(ctx, t)
	if err != nil {
		return err
	}
	rows, err := c.transact(ctx, t)
	if err == nil {
		err = t.applyRows(rows)
	} else if pool.NotCommitted(err) {
		refund()
	}
	if t.kv != nil {
		c.kv.Count(t.kv, t.kvResults, err)
	}
	if err != nil {
		return err
	}
	c.wakeTransaction(t)
	c.countTransaction(t)
	return nil
}

func (c *Committer) transact(ctx context.Context, t *Transaction) (rows []db.TransactionResultRow, err error) {
	var failures []encryption.Failure
	for i := range t.operations {
		if r := &t.operations[i]; r.reason != nil {
			failures = append(failures, encryption.Failure{Partition: r.ack.partition, Error: r.reason})
		}
	}
	if err := c.keyring.EncryptFailures(ctx, t.tenant, failures...); err != nil {
		return nil, err
	}
	var queues []string
	for _, g := range t.partitions {
		queues = append(queues, g.queue)
	}
	err = c.withEncryption(ctx, t.tenant, append(queues, t.timers.queues()...), func(encrypted encryption.Encrypted[string]) (err error) {
		args, err := t.arguments(c.keyring, encrypted)
		if err == nil {
			args.Timers, err = t.timers.argument(c.keyring.For(t.tenant), encrypted, len(queues))
		}
		if err != nil {
			return err
		}
		err = c.pool.CallLocking(ctx, func(ctx context.Context, conn *pgx.Conn, lockTimeoutMs int32) (err error) {
			args.RequireLease, args.LockTimeoutMs = c.cfg.AckRequireLease, lockTimeoutMs
			rows, err = db.New(connect.UTF8(conn)).TransactionV2(ctx, args)
			// Clients take a duplicate or a failed precondition as proof of an earlier commit, and a call without
			// pushes may write nothing.
			repeated := err != nil && (errors.Is(dberr.From(err), dberr.ErrDuplicate) || kv.Precondition(err) != nil)
			if repeated || err == nil && len(args.Payloads) == 0 {
				return cmp.Or(c.pool.AwaitReplication(ctx, conn), err)
			}
			return err
		})
		return t.timers.rejectEncrypted(err, len(queues))
	})
	return rows, err
}

// arguments flattens the operations into arrays and records their positions.
func (t *Transaction) arguments(keyring *encryption.Keyring, queues encryption.Encrypted[string]) (db.TransactionV2Params, error) {
	nonces, err := produce.RandomNonces(len(t.partitions))
	args := db.TransactionV2Params{Nonces: nonces, RequiredLeases: t.required, TenantID: t.tenant, ProducerSub: t.producer}
	if t.kv != nil {
		args.Kv, args.KvLimits = t.kv.Operations, t.kv.Limits
	}
	t.pushes, t.acks = nil, nil
	for _, g := range t.partitions {
		encrypted := queues[g.queue]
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
	args.Keys, args.TraceIds, args.Headers = codec.NilIfAllNil(args.Keys), codec.NilIfAllNil(args.TraceIds), codec.NilIfAllNil(args.Headers)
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

// wakeTransaction wakes the pops that wait for the pushed messages or a released lease.
func (c *Committer) wakeTransaction(t *Transaction) {
	for _, g := range t.partitions {
		c.producer.Wake(ident.QueueKey{Tenant: t.tenant, Queue: g.queue})
	}
	for i := range t.operations {
		if r := &t.operations[i]; r.ack != nil && r.row.LeaseReleased {
			c.waiting.Released(r.ack.name, r.ack.partition, "", false)
		}
	}
}

// countTransaction counts a committed transaction.
func (c *Committer) countTransaction(t *Transaction) {
	c.counters.Add(metrics.Transactions, 1)
	stored, acked := map[metrics.Key]int{}, map[metrics.Key]*metrics.AckTotals{}
	for i := range t.operations {
		r := &t.operations[i]
		switch {
		case r.ack == nil && !r.row.Duplicate:
			stored[metrics.ByName(ident.QueueKey{Tenant: t.tenant, Queue: r.push.queue})]++
		case r.ack != nil:
			key := metrics.ByPartition(c.waiting.Owner, t.tenant, r.ack.partition)
			if acked[key] == nil {
				acked[key] = &metrics.AckTotals{}
			}
			acked[key].Add(r.row.Success && r.status == "completed", r.row.Dlq)
		}
	}
	for key, n := range stored {
		c.counters.AddPushed(key, n)
		c.counters.Queue(key).Add(metrics.QueueTransactions, 1)
	}
	for key, v := range acked {
		c.counters.AddAcks(key, *v)
		if stored[key] == 0 {
			c.counters.Queue(key).Add(metrics.QueueTransactions, 1)
		}
	}
}
