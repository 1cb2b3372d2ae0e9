package regent

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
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

// jobStatement calls a function whose name replaces FUNCTION, and whose further arguments replace OPTIONS. DETAILS stands
// for further members.
const jobStatement = `
SELECT json_build_object('state', j.state, 'attempts', j.attempts, 'lastError', j.last_error, 'worker', j.worker,
    'runAt', j.run_at, 'outputText', j.output::text DETAILS)::text
FROM queen.FUNCTION($1, OPTIONS p_group => $2::text::json #>> '{}') AS j`

// jobDetails are the members that get_job_v2 has, and the result of a cancellation lacks.
const jobDetails = `, 'startedAt', j.started_at, 'finishedAt', j.finished_at, 'outputError', j.output_error,
    'outputPending', j.output_pending, 'progressText', j.progress::text, 'expiresAt', j.expires_at, 'expired', j.expired,
    'postponed', CASE WHEN j.state = 'retrying' AND j.run_at IS NOT NULL
        THEN queen.describe_job_v1(j.reference, $2::text::json #>> '{}') -> 'postponed' END`

// JobStatus is [Job.Status] inside the transaction, whose pushes it sees. An encrypted output is returned as stored.
func (t *DatabaseTransaction) JobStatus(ctx context.Context, reference, group string) (JobStatus[json.RawMessage], error) {
	job := t.job(reference, group)
	if t.client.isCaptured() {
		return job.Status(ctx)
	}
	return t.queryJob(ctx, job, strings.NewReplacer("FUNCTION", "get_job_v2", "OPTIONS", "", "DETAILS", jobDetails))
}

// CancelJob is [Job.Cancel] inside the transaction, which must be READ COMMITTED.
func (t *DatabaseTransaction) CancelJob(ctx context.Context, reference, group string, options ...CancelOption) (JobStatus[json.RawMessage], error) {
	job := t.job(reference, group)
	if t.client.isCaptured() {
		return job.Cancel(ctx, options...)
	}
	force := fmt.Sprintf("p_force => %t,", isForced(options))
	return t.queryJob(ctx, job, strings.NewReplacer("FUNCTION", "cancel_job_v2", "OPTIONS", force, "DETAILS", ""))
}

func (t *DatabaseTransaction) job(reference, group string) *Job[json.RawMessage] {
	queue, _ := queueOf(reference) // the function refuses an invalid reference
	return &Job[json.RawMessage]{jobHandle{client: t.client, reference: reference}, queue, group}
}

func (t *DatabaseTransaction) queryJob(ctx context.Context, job *Job[json.RawMessage], call *strings.Replacer) (JobStatus[json.RawMessage], error) {
	var row struct {
		rest.Job
		OutputText, ProgressText string
	}
	if err := t.query.call(ctx, call.Replace(jobStatement), job.reference, optional(job.group), &row); err != nil {
		return JobStatus[json.RawMessage]{}, err
	}
	row.Output, row.Progress = json.RawMessage(row.OutputText), json.RawMessage(row.ProgressText)
	return job.lenientStatus(row.Job), nil
}
