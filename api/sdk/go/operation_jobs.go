package regent

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"regent.local/regent/api/sdk/go/rest"
)

// JobReference returns the reference of a job from the queue, partition and ID of its push or timer. The job is found
// within the deduplication window or among the newest messages of its partition; the reference in the result of a push
// has no such limit.
func JobReference(queue, partition, id string) string { return reference(queue, partition, id, "") }

// reference builds the same text as queen.reference_v1.
func reference(queue, partition, id, position string) string {
	return base64.RawURLEncoding.EncodeToString([]byte(strings.Join([]string{queue, cmp.Or(partition, "Default"), id, position}, "\x1f")))
}

// queueOf returns the queue that a reference names, and whether it is a reference.
func queueOf(reference string) (string, bool) {
	text, err := base64.RawURLEncoding.DecodeString(reference)
	fields := strings.Split(string(text), "\x1f")
	return fields[0], err == nil && len(fields) >= 4
}

// JobStatus is [Job.Status] with the server's response as its result. Prefer [Client.Job].
func (c *Client) JobStatus(ctx context.Context, reference, group string) (rest.Job, error) {
	return c.job(ctx, reference, func(ctx context.Context) (*http.Response, error) {
		return c.GetJob(ctx, reference, &rest.GetJobParams{ConsumerGroup: optional(group)})
	})
}

// CancelJob is [Job.Cancel] with the server's response as its result. Prefer [Client.Job].
func (c *Client) CancelJob(ctx context.Context, reference, group string, options ...CancelOption) (rest.Job, error) {
	return c.job(ctx, reference, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.CancelJob(ctx, reference, &rest.CancelJobParams{ConsumerGroup: optional(group), Force: optional(isForced(options))})
	})
}

// RetryJob is [Job.Retry] with the server's response as its result. Prefer [Client.Job].
func (c *Client) RetryJob(ctx context.Context, reference, group string) (rest.Job, error) {
	return c.job(ctx, reference, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.RetryJob(ctx, reference, &rest.RetryJobParams{ConsumerGroup: optional(group)})
	})
}

func (c *Client) job(ctx context.Context, reference string, send func(context.Context) (*http.Response, error)) (rest.Job, error) {
	if reference == "" {
		return rest.Job{}, errors.New("the reference is empty")
	}
	return call[rest.Job](ctx, c, transient, send)
}

// jobStatement calls a function whose name replaces FUNCTION, and whose further arguments replace OPTIONS.
const jobStatement = `
SELECT json_build_object('state', j.state, 'queue', j.queue, 'partition', j.partition, 'transactionId', j.transaction_id,
    'partitionId', j.partition_id, 'offset', j."offset", 'consumerGroup', j.consumer_group, 'attempts', j.attempts,
    'lastError', j.last_error, 'worker', j.worker, 'runAt', j.run_at, 'limited', j.limited,
    'deadLetterId', j.dead_letter_id, 'outputText', j.output::text)::text
FROM queen.FUNCTION($1, OPTIONS p_group => $2::text::json #>> '{}') AS j`

// JobStatus is Client.JobStatus inside the transaction, whose pushes it sees. An encrypted output is returned as stored.
// It has no progress or expiry.
func (t *DatabaseTransaction) JobStatus(ctx context.Context, reference, group string) (rest.Job, error) {
	if t.client.isCaptured() {
		return t.client.JobStatus(ctx, reference, group)
	}
	return t.job(ctx, "get_job_v1", "", reference, group)
}

// CancelJob is Client.CancelJob inside the transaction, which must be READ COMMITTED.
func (t *DatabaseTransaction) CancelJob(ctx context.Context, reference, group string, options ...CancelOption) (rest.Job, error) {
	if t.client.isCaptured() {
		return t.client.CancelJob(ctx, reference, group, options...)
	}
	return t.job(ctx, "cancel_job_v2", fmt.Sprintf("p_force => %t,", isForced(options)), reference, group)
}

func (t *DatabaseTransaction) job(ctx context.Context, function, options, reference, group string) (rest.Job, error) {
	var row struct {
		rest.Job
		OutputText *string
	}
	err := t.query.call(ctx, strings.NewReplacer("FUNCTION", function, "OPTIONS", options).Replace(jobStatement), reference, optional(group), &row)
	if row.OutputText != nil {
		row.Output = json.RawMessage(*row.OutputText)
	}
	row.Reference = reference
	return row.Job, err
}
