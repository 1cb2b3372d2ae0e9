package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// SearchJobs implements Client.
func (c *HTTP) SearchJobs(ctx context.Context, f wire.JobFilter, newest bool, limit int32, after string) (page wire.JobSearchPage, err error) {
	params := &rest.SearchJobsParams{Queue: Optional(f.Queue), Task: Optional(f.Task), State: Optional(f.State), Error: Optional(f.Error),
		Match: Optional(f.Match), Text: Optional(f.Text), From: Optional(f.From), To: Optional(f.To),
		ConsumerGroup: Optional(f.ConsumerGroup), Partition: Optional(f.Partition), Kind: Optional(f.Kind), ExcludePostponed: &f.ExcludePostponed,
		Limit: &limit, After: Optional(after)}
	if newest {
		params.Sort = new("newest")
	}
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.SearchJobs(ctx, params)
	})
	if err != nil {
		return page, err
	}
	err = Decode(body, &page)
	return page, err
}

// stepPolicy keeps a step of a rerun from being repeated, which would enqueue its jobs twice.
func stepPolicy(action JobAction, r wire.JobStepRequest) RetryPolicy {
	if action == JobRerun && !r.DryRun {
		return RetryUnsent
	}
	return RetryIdempotent
}

// JobStep implements Client. An interruption waits for the response, so that the step is counted.
func (c *HTTP) JobStep(ctx context.Context, action JobAction, r wire.JobStepRequest) (step wire.JobStep, err error) {
	request := rest.JobStepRequest{Queue: Optional(r.Queue), Task: Optional(r.Task), State: Optional(r.State), Error: Optional(r.Error),
		Match: Optional(r.Match), Text: Optional(r.Text), From: Optional(r.From), To: Optional(r.To),
		ConsumerGroup: Optional(r.ConsumerGroup), Partition: Optional(r.Partition), Kind: Optional(r.Kind), All: &r.All, DryRun: &r.DryRun,
		ExcludePostponed: &r.ExcludePostponed, IncludeCaught: &r.IncludeCaught, Before: Optional(r.Before), Limit: r.Limit, After: Optional(r.After)}
	body, err := c.Call(ctx, stepPolicy(action, r), func(ctx context.Context) (*http.Response, error) {
		ctx = withGrace(ctx, responseGrace)
		switch action {
		case JobRetry:
			return c.RetryJobs(ctx, request)
		case JobRedrive:
			return c.RedriveJobs(ctx, request)
		case JobRerun:
			return c.RerunJobs(ctx, request)
		}
		return c.CancelJobs(ctx, request)
	})
	if err != nil {
		return step, err
	}
	err = Decode(body, &step)
	return step, err
}

// SearchJobs implements Client.
func (c *SQL) SearchJobs(ctx context.Context, f wire.JobFilter, newest bool, limit int32, after string) (page wire.JobSearchPage, err error) {
	args := db.SearchJobsParams{MaxRows: limit, After: Optional(after)}
	if args.Filter, err = f.Document(false); err != nil {
		return page, err
	}
	text, err := document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) {
		if newest {
			return c.Queries.ListNewestJobs(ctx, db.ListNewestJobsParams(args))
		}
		return c.Queries.SearchJobs(ctx, args)
	})
	if err == nil {
		err = Decode(text, &page)
	}
	return page, err
}

// JobStep implements Client.
func (c *SQL) JobStep(ctx context.Context, action JobAction, r wire.JobStepRequest) (step wire.JobStep, err error) {
	args := db.CancelJobsStepParams{After: Optional(r.After), DryRun: r.DryRun, MaxRows: *cmp.Or(r.Limit, new(int32(MaxPage)))}
	if args.Filter, err = r.Document(r.All); err == nil {
		args.Filter, err = r.WithOptions(args.Filter)
	}
	if err != nil {
		return step, err
	}
	if r.Before != "" {
		args.Before = new(time.Time)
		if err := args.Before.UnmarshalText([]byte(r.Before)); err != nil {
			return step, fmt.Errorf("before: %w", err)
		}
	}
	text, err := document(ctx, c.write, stepPolicy(action, r), func() (json.RawMessage, error) {
		switch action {
		case JobRetry:
			return c.Queries.RetryJobsStep(ctx, db.RetryJobsStepParams(args))
		case JobRedrive:
			return c.Queries.RedriveJobsStep(ctx, db.RedriveJobsStepParams(args))
		case JobRerun:
			return c.Queries.RerunJobsStep(ctx, db.RerunJobsStepParams(args))
		}
		return c.Queries.CancelJobsStep(ctx, args)
	})
	if err == nil {
		err = Decode(text, &step)
	}
	return step, err
}

// LocateJobs implements Client.
func (c *HTTP) LocateJobs(ctx context.Context, id, queue, after string) (json.RawMessage, error) {
	return c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.LocateJobs(ctx, &rest.LocateJobsParams{TransactionID: id, Queue: Optional(queue), After: Optional(after)})
	})
}

// LocateJobs implements Client.
func (c *SQL) LocateJobs(ctx context.Context, id, queue, after string) (json.RawMessage, error) {
	args := db.LocateJobsParams{TransactionID: cmp.Or(wire.DjangoTransactionID(queue, id), id), Queue: Optional(queue)}
	return document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) {
		if after != "" {
			return c.Queries.LocateJobsV2(ctx, db.LocateJobsV2Params{TransactionID: args.TransactionID, After: after, Queue: args.Queue})
		}
		return c.Queries.LocateJobs(ctx, args)
	})
}
