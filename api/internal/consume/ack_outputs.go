package consume

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// MaxOutput is the size limit of an output or progress before encryption.
const MaxOutput = 64 << 10

// ackOutput is what a completion says about the result of its job.
type ackOutput struct {
	value  string // JSON, or empty
	reason string
}

func (o *ackOutput) size() int {
	if o == nil {
		return 0
	}
	return len(o.value) + len(o.reason)
}

// sentOutput is a wire.AckOutputItem whose output keeps its text.
type sentOutput struct {
	wire.AckOutputItem
	Output codec.Raw `json:"output"`
}

func (r *AckRequest) addWithOutput(at codec.Position, sent *sentOutput) error {
	var output *ackOutput
	if sent.Output != "" || sent.OutputError != nil {
		output = &ackOutput{value: string(sent.Output), reason: codec.Deref(sent.OutputError)}
	}
	return r.add(at, &sent.AckItem, output)
}

// checkOutputs refuses an output whose lease is not completed by offset.
func (r *AckRequest) checkOutputs() error {
	for i := range r.items {
		if item := &r.items[i]; item.output.size() > 0 && item.group != nil && !item.group.byOffset {
			return wire.BadField(fmt.Sprintf("acknowledgments[%d].output", i), "needs leaseId, offset and the status completed in every acknowledgment of its lease")
		}
	}
	return nil
}

// outputArgument is an element of the stored function's p_outputs.
type outputArgument struct {
	Item      int       `json:"item"` // the position of its lease in the call
	Partition uuid.UUID `json:"partition_id"`
	Group     string    `json:"consumer_group"`
	Lease     string    `json:"lease_id"`
	Offset    int64     `json:"offset"`
	Output    string    `json:"output,omitempty"`
	Error     string    `json:"error,omitempty"`
}

func outputsOf(groups []*ackGroup) (outputs []outputArgument) {
	for i, g := range groups {
		for _, at := range g.items {
			if item := &g.request.items[at]; item.output.size() > 0 {
				outputs = append(outputs, outputArgument{
					Item: i, Partition: g.partition, Group: g.request.group, Lease: g.lease, Offset: item.offset,
					Output: item.output.value, Error: codec.EscapeNUL(item.output.reason),
				})
			}
		}
	}
	return outputs
}

// encodeOutputs returns p_outputs for one call, or nil if it has none. The reason takes the place of an output that must
// not be sent to the database.
func (c *Consumer) encodeOutputs(tenant uuid.UUID, groups []*ackGroup) ([]byte, error) {
	outputs := outputsOf(groups)
	if outputs == nil {
		return nil, nil
	}
	partitions := make([]uuid.UUID, len(outputs))
	for i := range outputs {
		partitions[i] = outputs[i].Partition
	}
	encrypted, err := c.keyring.EncryptedPartitions(context.Background(), tenant, partitions)
	if err != nil {
		return nil, err
	}
	for i := range outputs {
		o := &outputs[i]
		if encrypted[o.Partition] {
			o.Error = c.keyring.For(tenant).EncryptError(o.Error, "")
		}
		switch {
		case o.Output == "":
		case len(o.Output) > MaxOutput:
			o.Output, o.Error = "", "the output is larger than 64 KiB"
		case encrypted[o.Partition] && c.keyring.RequireKey() != nil:
			o.Output, o.Error = "", "the queue is encrypted, but the server that received the output has no key"
		default:
			o.Output = c.keyring.For(tenant).Prepare(o.Output, encrypted[o.Partition])
		}
	}
	return json.Marshal(outputs)
}

// callComplete uses the cheaper function unless there are outputs.
func callComplete(ctx context.Context, q db.Querier, a db.CompleteParams, outputs []byte) ([]db.CompletionRow, error) {
	if outputs == nil {
		return q.Complete(ctx, a)
	}
	return q.CompleteWithOutputs(ctx, db.CompleteWithOutputsParams{
		Outputs: outputs, PartitionIds: a.PartitionIds, ConsumerGroups: a.ConsumerGroups, LeaseIds: a.LeaseIds, Offsets: a.Offsets,
		SkipLocked: a.SkipLocked, TenantID: a.TenantID,
	})
}
