package regent

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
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

// JobStatus returns what has become of a job in a consumer group. If group is empty, it reports the task's group, or else
// the one that is furthest behind; queue mode is "__QUEUE_MODE__". A job that is not found has the state unknown.
func (c *Client) JobStatus(ctx context.Context, reference, group string) (rest.Job, error) {
	return c.job(ctx, reference, func(ctx context.Context) (*http.Response, error) {
		return c.GetJob(ctx, reference, &rest.GetJobParams{ConsumerGroup: optional(group)})
	})
}

// CancelJob cancels a job for a group, or for all if group is empty, and returns its status. After the state canceled, it
// is not delivered again. The state canceling means that a consumer has it, and that it will not be retried.
func (c *Client) CancelJob(ctx context.Context, reference, group string) (rest.Job, error) {
	return c.job(ctx, reference, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.CancelJob(ctx, reference, &rest.CancelJobParams{ConsumerGroup: optional(group)})
	})
}

// RetryJob ends the back-off of a job in a group, or in all if group is empty, and returns its status.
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

// jobStatement calls the function whose name replaces FUNCTION.
const jobStatement = `
SELECT json_build_object('state', j.state, 'queue', j.queue, 'partition', j.partition, 'transactionId', j.transaction_id,
    'partitionId', j.partition_id, 'offset', j."offset", 'consumerGroup', j.consumer_group, 'attempts', j.attempts,
    'lastError', j.last_error, 'worker', j.worker, 'runAt', j.run_at, 'limited', j.limited,
    'deadLetterId', j.dead_letter_id, 'outputText', j.output::text)::text
FROM queen.FUNCTION($1, $2::text::json #>> '{}') AS j`

// JobStatus is Client.JobStatus inside the transaction, whose pushes it sees. An encrypted output is returned as stored.
// It has no progress or expiry.
func (t *DatabaseTransaction) JobStatus(ctx context.Context, reference, group string) (rest.Job, error) {
	if t.client.isCaptured() {
		return t.client.JobStatus(ctx, reference, group)
	}
	return t.job(ctx, "get_job_v1", reference, group)
}

// CancelJob is Client.CancelJob inside the transaction, which must be READ COMMITTED.
func (t *DatabaseTransaction) CancelJob(ctx context.Context, reference, group string) (rest.Job, error) {
	if t.client.isCaptured() {
		return t.client.CancelJob(ctx, reference, group)
	}
	return t.job(ctx, "cancel_job_v1", reference, group)
}

func (t *DatabaseTransaction) job(ctx context.Context, function, reference, group string) (rest.Job, error) {
	var row struct {
		rest.Job
		OutputText *string
	}
	err := t.query.call(ctx, strings.Replace(jobStatement, "FUNCTION", function, 1), reference, optional(group), &row)
	if row.OutputText != nil {
		row.Output = json.RawMessage(*row.OutputText)
	}
	row.Reference = reference
	return row.Job, err
}
