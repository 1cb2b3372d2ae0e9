package client

import (
	"context"
	"encoding/json"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// JobClient is the part of Client that works with jobs.
type JobClient interface {
	// Enqueue stores a job with the rules of its task.
	Enqueue(ctx context.Context, task string, job wire.NewJob) (wire.EnqueuedJob, error)
	// Job applies an action to a job and returns its status. An empty group means all groups.
	Job(ctx context.Context, action JobAction, reference, group string) (wire.Job, error)
	// SearchJobs returns a page of the matching jobs, which can be empty although more follow.
	SearchJobs(ctx context.Context, f wire.JobFilter, newest bool, limit int32, after string) (wire.JobSearchPage, error)
	// LocateJobs returns the wire.LocatedJobs that have an id in a queue, or in any if that is empty. after continues
	// a partial result.
	LocateJobs(ctx context.Context, id, queue, after string) (json.RawMessage, error)
	// JobStep performs one step of an action on all matching jobs.
	JobStep(ctx context.Context, action JobAction, r wire.JobStepRequest) (wire.JobStep, error)
}

// JobAction is what to do with a job.
type JobAction string

// The actions, by the names of their commands.
const (
	JobStatus  JobAction = "status"
	JobCancel  JobAction = "cancel"
	JobRetry   JobAction = "retry"
	JobRedrive JobAction = "redrive" // only for JobStep
	JobRerun   JobAction = "rerun"   // only for JobStep
)

// Job implements Client.
func (c *HTTP) Job(ctx context.Context, action JobAction, reference, group string) (job wire.Job, err error) {
	body, err := c.control(ctx, RetryIdempotent, []string{reference}, func(ctx context.Context) (*http.Response, error) {
		switch action {
		case JobCancel:
			return c.ClientWithResponses.CancelJob(ctx, reference, &rest.CancelJobParams{ConsumerGroup: Optional(group)})
		case JobRetry:
			return c.ClientWithResponses.RetryJob(ctx, reference, &rest.RetryJobParams{ConsumerGroup: Optional(group)})
		}
		return c.GetJob(ctx, reference, &rest.GetJobParams{ConsumerGroup: Optional(group), Explain: new(true)})
	})
	if err == nil {
		err = Decode(body, &job)
	}
	return job, err
}

// Job implements Client.
func (c *SQL) Job(ctx context.Context, action JobAction, reference, group string) (wire.Job, error) {
	args, run := db.GetJobV2Params{Reference: reference, ConsumerGroup: Optional(group)}, c.write
	if action == JobStatus {
		run = c.Run
	}
	var row db.JobRowV2
	err := run(ctx, RetryIdempotent, func() (err error) {
		if row, err = c.Queries.GetJobV2(ctx, args); err != nil || action == JobStatus {
			return err
		}
		args.Reference = row.Reference // one with only an id may name another job after the action
		if action == JobCancel {
			_, err = c.Queries.CancelJob(ctx, db.CancelJobParams(args))
		} else {
			_, err = c.Queries.RetryJob(ctx, db.RetryJobParams(args))
		}
		if err == nil {
			row, err = c.Queries.GetJobV2(ctx, args)
		}
		return err
	})
	if err != nil {
		return wire.Job{}, err
	}
	job, err := fromRow[wire.Job](row)
	if err != nil || job.State == "unknown" {
		return job, err
	}
	details, err := c.describeJob(ctx, db.DescribeJobParams{Reference: job.Reference, ConsumerGroup: args.ConsumerGroup})
	job.Postponed = job.State == "retrying" && details != nil && details.Postponed
	if err != nil || action != JobStatus {
		return job, err
	}
	job.Details = details
	if !job.Waits() {
		return job, nil
	}
	err = c.Run(ctx, RetryIdempotent, func() error {
		rows, err := c.Queries.ExplainJob(ctx, db.ExplainJobParams{Reference: job.Reference, ConsumerGroup: args.ConsumerGroup})
		if len(rows) > 0 {
			job.Why, err = fromRow[*wire.JobWait](rows[0])
		}
		return err
	})
	return job, err
}

// describeJob returns nil if the role may only write, because the status is useful without details.
func (c *SQL) describeJob(ctx context.Context, args db.DescribeJobParams) (details *wire.JobDetails, err error) {
	err = c.Run(ctx, RetryIdempotent, func() error {
		text, err := c.Queries.DescribeJob(ctx, args)
		switch {
		case err == nil:
			return Decode(text, &details)
		case dberr.From(err).Code == "42501": // insufficient_privilege
			return nil
		}
		return err
	})
	return details, err
}
