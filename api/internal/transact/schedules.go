package transact

import (
	"context"
	"errors"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/quota"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// SetSchedule creates or replaces a schedule, and encrypts its payload if the queue requires it.
func (c *Committer) SetSchedule(ctx context.Context, args db.StoreScheduleParams) (row db.ScheduleRow, err error) {
	var existing []db.ScheduleRow
	err = c.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		existing, err = q.GetSchedule(ctx, db.GetScheduleParams{Queue: args.Queue, Name: args.Name, TenantID: &args.TenantID})
		return err
	})
	if err != nil {
		return row, err
	}
	refund, err := c.admitSchedule(ctx, args.TenantID, len(existing) > 0)
	if err != nil {
		return row, err
	}
	err = c.withEncryption(ctx, args.TenantID, []string{args.Queue}, func(encrypted encryption.Encrypted[string]) error {
		args := args // another attempt starts with the keys as they were given
		args.Sealed = encrypted[args.Queue]
		if args.Sealed {
			if err := c.hashScheduleKeys(ctx, &args); err != nil {
				return err
			}
		}
		payload, cipher := string(args.Payload), c.keyring.For(args.TenantID)
		// Every envelope is different. Sending the stored one again lets the database see that nothing has changed.
		if len(existing) > 0 && existing[0].Encrypted == args.Sealed && cipher.IsCurrentEnvelope(string(existing[0].Payload), payload) {
			args.Payload = existing[0].Payload
		} else {
			args.Payload = []byte(cipher.Prepare(payload, args.Sealed))
		}
		return c.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
			row, err = q.StoreSchedule(ctx, args)
			return err
		})
	})
	if err != nil && pool.NotCommitted(err) || err == nil && *row.Status != "created" {
		refund()
	}
	return row, err
}

// admitSchedule counts a schedule as one timer. One that exists needs no more room, so that the workers of a tenant
// whose quota is full can still declare their schedules when they start.
func (c *Committer) admitSchedule(ctx context.Context, tenant uuid.UUID, exists bool) (refund func(), err error) {
	refund, err = c.quota.Admit(ctx, tenant, quota.Call{Timers: 1})
	if e, ok := errors.AsType[*wire.Error](err); ok && exists && e.Code == "timers_quota_exceeded" {
		return func() {}, nil
	}
	return refund, err
}

// FireSchedule creates a timer with the message of a schedule, due now.
func (c *Committer) FireSchedule(ctx context.Context, tenant uuid.UUID, queue, name string) (row db.TimerResultRow, err error) {
	refund, err := c.quota.Admit(ctx, tenant, quota.Call{Timers: 1})
	if err != nil {
		return row, err
	}
	err = c.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		row, err = q.FireSchedule(ctx, db.FireScheduleParams{Queue: queue, Name: name, TenantID: &tenant})
		return err
	})
	if err != nil && pool.NotCommitted(err) {
		refund()
	}
	return row, err
}
