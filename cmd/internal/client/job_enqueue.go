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

// jobOptions returns the members of a job other than its payload, which encoding would change, and when to retry it.
func jobOptions(job wire.NewJob) (options []byte, policy RetryPolicy, err error) {
	job.Payload, policy = nil, RetryUnsent
	if job.TransactionID != nil {
		policy = RetryIdempotent
	}
	options, err = json.Marshal(job)
	return options, policy, err
}

// Enqueue implements Backend.
func (c *HTTP) Enqueue(ctx context.Context, task string, job wire.NewJob) (wire.EnqueuedJob, error) {
	options, policy, err := jobOptions(job)
	if err != nil {
		return wire.EnqueuedJob{}, err
	}
	members := options[1 : len(options)-1]
	if len(members) > 0 {
		members = append(members, ',')
	}
	request := fmt.Appendf(nil, `{"queue":%s,"jobs":[{%s"payload":%s}]}`, JSONText(task), members, job.Payload)
	body, err := c.Call(ctx, policy, func(ctx context.Context) (*http.Response, error) {
		return c.EnqueueJobsWithBody(ctx, JSONType, bytes.NewReader(request))
	})
	response, err := Decoded[struct{ Jobs [1]wire.EnqueuedJob }](body, err)
	return response.Jobs[0], err
}

// Enqueue implements Backend.
func (c *SQL) Enqueue(ctx context.Context, task string, job wire.NewJob) (wire.EnqueuedJob, error) {
	options, policy, err := jobOptions(job)
	if err == nil {
		err = c.checkUnencrypted(ctx, "message", task, job.Payload)
	}
	if err != nil {
		return wire.EnqueuedJob{}, err
	}
	var row db.EnqueuedJobV2
	err = c.write(ctx, policy, func() (err error) {
		row, err = c.Queries.EnqueueTaskJob(ctx, db.EnqueueTaskJobParams{Queue: task, Payload: job.Payload, Options: options})
		return err
	})
	return wire.EnqueuedJob{Reference: row.Reference, Duplicate: row.Duplicate, TransactionID: row.TransactionID, Canceling: row.Canceling}, err
}
