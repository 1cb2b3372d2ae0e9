package regent

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const outputStatement = `SELECT queen.set_output_v1($1::text::uuid, $2, $3, $4::text::json, $5, $6)::text`

// SetOutput stores up to 64 KiB of JSON as the output of a delivered message, in place of any earlier one. The job's
// status has it for ttl, or for a day if that is 0. It is durable when SetOutput returns. If the lease is lost or the
// message is already acknowledged, the error is an *Error with status 409.
func SetOutput(ctx context.Context, c *Client, m rest.PoppedMessage, value any, ttl time.Duration) error {
	request, err := outputRequest(&m, value, ttl)
	if err != nil {
		return err
	}
	noteOutput(&m, request.Output)
	_, err = post[any](ctx, c, transient, c.SetOutputWithBody, request)
	return err
}

// SetOutput is like the function SetOutput, but commits with the transaction. Call it before Ack, which ends the lease.
func (t *DatabaseTransaction) SetOutput(ctx context.Context, m rest.PoppedMessage, value any, ttl time.Duration) error {
	if t.client.isCaptured() {
		return SetOutput(ctx, t.client, m, value, ttl)
	}
	r, err := outputRequest(&m, value, ttl)
	if err != nil {
		return err
	}
	noteOutput(&m, r.Output)
	query := t.query.unlessEncrypted("output", r.PartitionID)
	return query(ctx, outputStatement, r.PartitionID, r.Offset, r.LeaseID, string(r.Output), r.ConsumerGroup, r.TTLSeconds).Scan(new(string))
}

func outputRequest(m *rest.PoppedMessage, value any, ttl time.Duration) (r rest.OutputRequest, err error) {
	if m.Offset == nil {
		return r, errors.New("the message has no Offset, so it cannot have an output")
	}
	r = rest.OutputRequest{PartitionID: m.PartitionID.String(), Offset: *m.Offset, LeaseID: m.LeaseID, ConsumerGroup: optional(m.ConsumerGroup)}
	if ttl != 0 {
		r.TTLSeconds = new(int32(min(max(wholeSeconds(ttl), 0), math.MaxInt32))) // the server refuses what is out of range
	}
	if r.Output, err = encodeJSON(value); err != nil {
		return r, fmt.Errorf("encode output: %w", err)
	}
	return r, nil
}
