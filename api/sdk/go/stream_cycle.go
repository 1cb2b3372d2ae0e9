package regent

import (
	"cmp"
	"fmt"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// Cycle is one step of a stream query in one partition.
type Cycle[T, S any] struct {
	PartitionID string
	Messages    []Message[T]
	// State is the partition's state. Change it only with Put and Delete.
	State map[string]S

	changed   map[string]bool
	updatedAt map[string]string // of the stored keys, as this cycle last saw them
	pushes    []rest.StreamPushItem
	ack       *rest.StreamAck
	following *rest.PoppedMessage // the next message of the lease, if the cycle does not have all of them
	err       error
}

// Put stores a key of the state.
func (c *Cycle[T, S]) Put(key string, value S) { c.State[key], c.changed[key] = value, true }

// Delete deletes a key of the state.
func (c *Cycle[T, S]) Delete(key string) {
	delete(c.State, key)
	c.changed[key] = true
}

// Push adds output messages. Commit reports encoding errors.
func (c *Cycle[T, S]) Push(queue string, items ...Item[any]) {
	encoded, err := encodeItems(queue, items)
	c.err = cmp.Or(c.err, err)
	for _, m := range encoded {
		c.pushes = append(c.pushes, rest.StreamPushItem{
			Queue: queue, Partition: m.Partition, Payload: &m.Payload, TransactionID: m.TransactionID, Key: m.Key, Headers: m.Headers,
		})
	}
}

func (c *Cycle[T, S]) stateOps() (ops []rest.StreamStateOp, err error) {
	for key := range c.changed {
		op := rest.StreamStateOp{Type: "delete", Key: key}
		if at, stored := c.updatedAt[key]; stored {
			op.IfUpdatedAt = &at
		} else {
			op.IfAbsent = new(true)
		}
		if value, exists := c.State[key]; exists {
			op.Type = "upsert"
			if op.Value, err = encodeJSON(value); err != nil {
				return nil, fmt.Errorf("encode state key %q: %w", key, err)
			}
		}
		ops = append(ops, op)
	}
	return ops, nil
}

// committed notes the cycle's own writes, so that it can be changed and committed again.
func (c *Cycle[T, S]) committed(at time.Time) {
	for key := range c.changed {
		if _, exists := c.State[key]; exists {
			c.updatedAt[key] = at.Format(time.RFC3339Nano)
		} else {
			delete(c.updatedAt, key)
		}
	}
}
