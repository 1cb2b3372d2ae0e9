package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// SendValue implements Backend. It inserts the value into the request as it is, because an encoder would reformat it.
func (c *HTTP) SendValue(ctx context.Context, reference, id string, value json.RawMessage) (wire.SendResponse, error) {
	request := fmt.Appendf(nil, `{"id":%s,"value":%s}`, JSONText(id), value)
	return Decoded[wire.SendResponse](c.control(ctx, RetryIdempotent, []string{reference}, func(ctx context.Context) (*http.Response, error) {
		return c.SendToJobWithBody(ctx, reference, JSONType, bytes.NewReader(request))
	}))
}

// SendValue implements Backend.
func (c *SQL) SendValue(ctx context.Context, reference, id string, value json.RawMessage) (response wire.SendResponse, err error) {
	if err := c.checkUnencrypted(ctx, "mailbox entry", reference, value); err != nil {
		return response, err
	}
	err = c.write(ctx, RetryIdempotent, func() (err error) {
		response.Duplicate, err = c.Queries.SendToJob(ctx, db.SendToJobParams{Reference: reference, ID: id, Value: value})
		return err
	})
	return response, err
}
