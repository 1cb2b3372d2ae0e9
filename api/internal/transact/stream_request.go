package transact

import (
	"cmp"
	"fmt"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// Cycle is a validated stream cycle.
type Cycle struct {
	args   db.StreamCycleParams // without the messages
	groups [][]cycleMessage     // the messages for each element of args.Queues and args.Partitions
}

// cycleMessage is a message of a cycle with its headers as they are stored.
type cycleMessage struct {
	wire.StreamPushItem
	headers *string
}

// NewCycle validates a cycle of the given query and source partition.
func NewCycle(query, partition uuid.UUID, r *wire.StreamCycleRequest, maxItems int) (*Cycle, error) {
	if err := cmp.Or(
		codec.CheckCount("state_ops", len(r.StateOps), maxItems),
		codec.CheckCount("push_items", len(r.PushItems), maxItems),
		fieldError(codec.CheckName(r.ConsumerGroup), "consumer_group"),
	); err != nil {
		return nil, err
	}
	c := &Cycle{args: db.StreamCycleParams{
		QueryID: query, PartitionID: partition, ConsumerGroup: cmp.Or(r.ConsumerGroup, ident.QueueMode),
		ReleaseLease: r.ReleaseLease == nil || *r.ReleaseLease,
	}}
	return c, cmp.Or(c.addState(r.StateOps), c.addPushes(r.PushItems), c.addAck(r.Ack))
}

func (c *Cycle) addState(ops []wire.StreamStateOp) error {
	for i, op := range ops {
		var value *string
		switch {
		case op.Key == nil:
			return fieldError("is required", "state_ops[%d].key", i)
		case op.Type == "upsert":
			value = new(cmp.Or(string(op.Value), "{}"))
		case op.Type != "delete":
			return fieldError("must be upsert or delete", "state_ops[%d].type", i)
		}
		if err := fieldError(codec.CheckStateKey(*op.Key), "state_ops[%d].key", i); err != nil {
			return err
		}
		condition, reason := stateCondition(op)
		if reason != "" {
			return fieldError(reason, "state_ops[%d].if_updated_at", i)
		}
		c.args.StateKeys, c.args.StateValues = append(c.args.StateKeys, *op.Key), append(c.args.StateValues, value)
		c.args.IfUpdatedAt = append(c.args.IfUpdatedAt, condition)
	}
	c.args.IfUpdatedAt = codec.NilIfAllNil(c.args.IfUpdatedAt)
	return nil
}

// stateCondition returns an operation's element of p_if_updated_at, or the reason why it is invalid.
func stateCondition(op wire.StreamStateOp) (condition *string, reason string) {
	switch {
	case op.IfAbsent && op.IfUpdatedAt != "":
		return nil, "cannot be combined with if_absent"
	case op.IfAbsent:
		return new("-infinity"), ""
	case op.IfUpdatedAt == "":
		return nil, ""
	}
	at, err := time.Parse(time.RFC3339Nano, op.IfUpdatedAt)
	if err != nil || at.Before(time.Unix(0, 0)) {
		return nil, "must be the updated_at of a state row"
	}
	return new(at.UTC().Format(time.RFC3339Nano)), ""
}

func (c *Cycle) addPushes(items []wire.StreamPushItem) error {
	groupOf := map[[2]string]int{}
	for i, item := range items {
		if item.Queue == "" {
			continue
		}
		partition := "Default"
		if item.Partition != nil {
			partition = *item.Partition
		}
		headers, invalid := codec.EncodeHeaders(item.Headers)
		if err := cmp.Or(
			fieldError(invalid, "push_items[%d].headers", i),
			fieldError(codec.CheckName(item.Queue), "push_items[%d].queue", i),
			fieldError(codec.CheckName(partition), "push_items[%d].partition", i),
			fieldError(codec.CheckID(item.TransactionID), "push_items[%d].transactionId", i),
			fieldError(codec.CheckID(item.MessageID), "push_items[%d].messageId", i),
			fieldError(codec.CheckKey(codec.Deref(item.Key)), "push_items[%d].key", i),
		); err != nil {
			return err
		}
		key := [2]string{item.Queue, partition}
		if _, known := groupOf[key]; !known {
			groupOf[key], c.groups = len(c.groups), append(c.groups, nil)
			c.args.Queues, c.args.Partitions = append(c.args.Queues, item.Queue), append(c.args.Partitions, partition)
		}
		c.groups[groupOf[key]] = append(c.groups[groupOf[key]], cycleMessage{item, headers})
	}
	return nil
}

func (c *Cycle) addAck(ack *wire.StreamAck) error {
	if ack == nil {
		return nil
	}
	c.args.LeaseID, c.args.AckCount, c.args.AckTransactionID = &ack.LeaseID, ack.Count, ack.TransactionID
	c.args.AckOk = ack.Status == "" || codec.AckStatus(ack.Status) == "completed"
	return cmp.Or(fieldError(codec.CheckID(ack.LeaseID), "ack.leaseId"), fieldError(codec.CheckID(ack.TransactionID), "ack.transactionId"))
}

// fieldError returns a 400 error about the formatted field name, or nil if reason is empty.
func fieldError(reason, format string, args ...any) error {
	if reason == "" {
		return nil
	}
	return wire.BadField(fmt.Sprintf(format, args...), reason)
}
