package transact

import (
	"context"
	jsonv2 "encoding/json/v2"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/quota"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/dberr"
)

// ApplyTimers schedules and cancels timers, all or nothing. subject becomes the producer of their messages.
func (c *Committer) ApplyTimers(ctx context.Context, t *Timers, tenant uuid.UUID, subject *string) ([]wire.TimerResult, error) {
	refund, err := c.admit(ctx, tenant, quota.Call{}, t)
	if err != nil {
		return nil, err
	}
	rows, err := c.applyTimers(ctx, t, db.ApplyTimersParams{TenantID: tenant, ProducerSub: subject})
	if err != nil && pool.NotCommitted(err) {
		refund()
	}
	results := make([]wire.TimerResult, len(rows))
	for i, row := range rows {
		results[i] = TimerResult(row, t.operations[i].Partition)
	}
	return results, err
}

// admit checks a call and its timers against the switches and the tenant's quota. Call refund if nothing is committed.
func (c *Committer) admit(ctx context.Context, tenant uuid.UUID, call quota.Call, t *Timers) (refund func(), err error) {
	schedules, _ := t.Counts()
	call.Timers = int64(schedules)
	if refund, err = c.quota.Admit(ctx, tenant, call); err != nil || schedules == 0 {
		return refund, err
	}
	if err = t.checkHorizon(c.quota.Horizon(tenant)); err != nil {
		refund()
	}
	return refund, err
}

func (c *Committer) applyTimers(ctx context.Context, t *Timers, args db.ApplyTimersParams) (rows []db.TimerResultRow, err error) {
	err = c.withEncryption(ctx, args.TenantID, t.queues(), func(encrypted encryption.Encrypted[string]) (err error) {
		if args.Operations, err = t.argument(c.keyring.For(args.TenantID), encrypted, 0); err != nil {
			return err
		}
		err = c.pool.CallLocking(ctx, func(ctx context.Context, conn *pgx.Conn, lockTimeoutMs int32) (err error) {
			args.LockTimeoutMs = lockTimeoutMs
			rows, err = db.New(connect.UTF8(conn)).ApplyTimers(ctx, args)
			if schedules, _ := t.Counts(); err == nil && schedules == 0 {
				return c.pool.AwaitReplication(ctx, conn) // a repeated cancel writes nothing
			}
			return err
		})
		return t.rejectEncrypted(err, 0)
	})
	return rows, err
}

// queues returns the queue of each operation, or "" for one that has no payload to encrypt.
func (t *Timers) queues() []string {
	queues := make([]string, len(t.operations))
	for i, op := range t.operations {
		if !op.Cancel && !op.Encrypted {
			queues[i] = op.Queue
		}
	}
	return queues
}

// argument encodes the operations for the database, numbered from firstGroup. It returns nil if there are none.
func (t *Timers) argument(cipher encryption.Cipher, encrypted encryption.Encrypted[string], firstGroup int) ([]byte, error) {
	if len(t.operations) == 0 {
		return nil, nil
	}
	sent := slices.Clone(t.operations)
	for i, queue := range t.queues() {
		op := &sent[i]
		op.Group, op.Sealed, op.Payload = firstGroup+i, encrypted[queue], cipher.Prepare(op.Payload, encrypted[queue])
	}
	return jsonv2.Marshal(sent)
}

// rejectEncrypted returns err, or a 400 error if it shows that a payload marked as encrypted is for an encrypted queue.
func (t *Timers) rejectEncrypted(err error, firstGroup int) error {
	list, group := element(dberr.From(err))
	if i := group - firstGroup; list == "p_sealed" && i >= 0 && i < len(t.operations) && t.operations[i].Encrypted {
		return BadTimer(t.where(i)+".encrypted", "must not be set for an encrypted queue, whose payloads the server encrypts")
	}
	return err
}

// TimerResult converts the result of an operation on a timer of the partition.
func TimerResult(row db.TimerResultRow, partition string) wire.TimerResult {
	result := wire.TimerResult{OK: row.Status != "absent", Status: row.Status, Queue: row.Queue, TimerKey: row.TimerKey, Txn: row.TransactionID}
	if row.MessageID != nil && row.DeliverAt != nil {
		result.MessageID, result.DeliverAt = row.MessageID.String(), row.DeliverAt.UTC().Format(codec.TimeLayout)
		result.Reference = wire.Reference(row.Queue, partition, codec.Deref(row.TransactionID), wire.NotBefore(*row.DeliverAt))
	}
	return result
}

// TimersFired counts the results of a firing step and wakes the pops that wait for its messages.
func (c *Committer) TimersFired(rows []db.TimerFireRow) {
	for _, row := range rows {
		c.counters.AddFired(row)
		if row.Result == "fired" {
			c.producer.Wake(ident.QueueKey{Tenant: row.TenantID, Queue: row.Queue})
		}
	}
}
