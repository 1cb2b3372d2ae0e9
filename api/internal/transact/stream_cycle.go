package transact

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/dberr"
)

// CommitCycle commits a stream cycle. subject is stored as the producer of each message.
func (c *Committer) CommitCycle(ctx context.Context, cycle *Cycle, tenant uuid.UUID, subject *string) (*wire.StreamCycleResult, error) {
	cycle.args.TenantID, cycle.args.ProducerSub = tenant, subject
	if err := c.encryptState(ctx, &cycle.args); err != nil {
		return nil, err
	}
	var document []byte
	err := c.withEncryption(ctx, tenant, cycle.args.Queues, func(encrypted encryption.Encrypted[string]) error {
		args := cycle.arguments(c.keyring, encrypted)
		return c.pool.CallLocking(ctx, func(ctx context.Context, conn *pgx.Conn, lockTimeoutMs int32) (err error) {
			args.LockTimeoutMs = lockTimeoutMs
			document, err = db.New(connect.UTF8(conn)).StreamCycle(ctx, args)
			// A conflict may result from an earlier attempt that committed.
			if err != nil && errors.Is(dberr.From(err), dberr.ErrConflict) {
				return cmp.Or(c.pool.AwaitReplication(ctx, conn), err)
			}
			return err
		})
	})
	if err != nil {
		return nil, err
	}
	var result wire.StreamCycleResult
	if err := json.Unmarshal(document, &result); err != nil {
		return nil, fmt.Errorf("decode cycle result: %w", err)
	}
	c.finishCycle(&cycle.args, &result)
	return &result, nil
}

// encryptState encrypts the values of a cycle if its source is encrypted. The database still needs the end of each window.
func (c *Committer) encryptState(ctx context.Context, args *db.StreamCycleParams) error {
	if codec.NilIfAllNil(args.StateValues) == nil {
		return nil
	}
	sources, err := c.keyring.EncryptedPartitions(ctx, args.TenantID, []uuid.UUID{args.PartitionID})
	if err == nil && sources[args.PartitionID] {
		err = c.keyring.RequireKey()
	}
	if err != nil {
		return err
	}
	windows := make([]*string, len(args.StateValues))
	for i, value := range args.StateValues {
		if value == nil {
			continue
		}
		if stored := c.keyring.For(args.TenantID).Prepare(*value, sources[args.PartitionID]); stored != *value {
			args.StateValues[i], windows[i] = &stored, windowOf(*value)
		}
	}
	args.StateWindows = codec.NilIfAllNil(windows)
	return nil
}

// windowOf returns an object with only the member windowEnd of a value, or nil unless that is a number.
func windowOf(value string) *string {
	var members map[string]json.RawMessage
	_ = json.Unmarshal([]byte(value), &members) // other values have no members
	end := string(members["windowEnd"])
	if end == "" || !strings.Contains("-0123456789", end[:1]) {
		return nil
	}
	return new(`{"windowEnd":` + end + `}`)
}

// arguments adds the messages to the arguments, encrypted where their queue requires it.
func (c *Cycle) arguments(keyring *encryption.Keyring, queues encryption.Encrypted[string]) db.StreamCycleParams {
	args := c.args
	for i, items := range c.groups {
		encrypted := queues[args.Queues[i]]
		args.Sealed, args.Counts = append(args.Sealed, encrypted), append(args.Counts, int32(len(items)))
		for _, item := range items {
			payload := cmp.Or(string(item.Payload), string(item.Data), "{}")
			args.Payloads = append(args.Payloads, keyring.For(args.TenantID).Prepare(payload, encrypted))
			args.TransactionIds = append(args.TransactionIds, codec.NilIfEmpty(cmp.Or(item.TransactionID, item.MessageID)))
			args.Keys, args.Headers = append(args.Keys, item.Key), append(args.Headers, item.headers)
		}
	}
	args.TransactionIds, args.Keys, args.Headers = codec.NilIfAllNil(args.TransactionIds), codec.NilIfAllNil(args.Keys), codec.NilIfAllNil(args.Headers)
	return args
}

// finishCycle counts a committed cycle and wakes the pops that wait for its messages or its lease.
func (c *Committer) finishCycle(args *db.StreamCycleParams, result *wire.StreamCycleResult) {
	for _, pushed := range result.PushResults {
		if pushed.Count > 0 {
			sink := ident.QueueKey{Tenant: args.TenantID, Queue: pushed.Queue}
			c.producer.Wake(sink)
			c.counters.AddPushed(metrics.ByName(sink), pushed.Count)
		}
	}
	if result.AckResult == nil {
		return
	}
	source := ident.QueueKey{Tenant: args.TenantID, Queue: result.QueueName}
	var acks metrics.AckTotals
	for range result.AckResult.Count {
		acks.Add(true, false)
	}
	if !args.AckOk {
		acks.Add(false, false)
	}
	c.counters.AddAcks(metrics.ByName(source), acks)
	if result.AckResult.LeaseReleased {
		c.waiting.Released(args.ConsumerGroup, args.PartitionID, "", false)
	}
}
