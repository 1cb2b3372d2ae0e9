package regent

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
)

const signalStatement = `SELECT queen.signal_job_v1($1, $2, $3::text::json)`

// SendSignal stores a value of up to 1 MiB for the job's [WaitForSignal] with this name, whether or not the job waits yet.
// The first signal of each name counts. A later one is a duplicate, and so is one whose request had to be repeated after it
// had arrived.
//
// A new signal gets an [*Error] with the status 409 if the job is completed or canceled, and 404 if it is unknown.
func (j *Job[R]) SendSignal(ctx context.Context, name string, value any) (duplicate bool, err error) {
	if j.client == nil {
		return false, errNoClient
	}
	return j.client.sendSignal(ctx, j.reference, name, value)
}

// SendSignal is [Job.SendSignal] inside the transaction, for the job with a reference. It fails with SQLSTATE QN409 or QN404
// in place of those statuses. On an encrypted queue, the value must be nil.
func (t *DatabaseTransaction) SendSignal(ctx context.Context, reference, name string, value any) (duplicate bool, err error) {
	if t.client.isCaptured() {
		return t.client.sendSignal(ctx, reference, name, value)
	}
	text, err := encodeSignal(name, value)
	if err == nil {
		err = t.query.forValue(text, "signal", reference)(ctx, signalStatement, reference, name, string(text)).Scan(&duplicate)
	}
	return duplicate, err
}

func (c *Client) sendSignal(ctx context.Context, reference, name string, value any) (duplicate bool, _ error) {
	text, err := encodeSignal(name, value)
	if err != nil {
		return false, err
	}
	route := func(ctx context.Context, contentType string, body io.Reader, _ ...rest.RequestEditorFn) (*http.Response, error) {
		return c.SignalJobWithBody(ctx, reference, contentType, body)
	}
	response, err := post[rest.SignalResponse](ctx, c, transient, route, map[string]any{"name": name, "value": text})
	return response.Duplicate, err
}

func encodeSignal(name string, value any) (json.RawMessage, error) {
	text, err := encodeValue(value)
	if err = cmp.Or(checkName(name), err); err != nil {
		return nil, fmt.Errorf("send signal %.255q: %w", name, err)
	}
	return text, nil
}
