package client

import (
	"context"
	"encoding/json"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
)

// SearchJobs returns a page of the matching jobs, which can be empty although more follow.
func (c *Routes) SearchJobs(ctx context.Context, f wire.JobFilter, newest bool, limit int32, after string) (wire.JobSearchPage, error) {
	params := &rest.SearchJobsParams{Queue: Optional(f.Queue), Task: Optional(f.Task), State: Optional(f.State), Error: Optional(f.Error),
		Match: Optional(f.Match), Text: Optional(f.Text), From: Optional(f.From), To: Optional(f.To),
		ConsumerGroup: Optional(f.ConsumerGroup), Partition: Optional(f.Partition), Kind: Optional(f.Kind), ExcludePostponed: &f.ExcludePostponed,
		Signature: Optional(f.Signature), Limit: &limit, After: Optional(after)}
	if newest {
		params.Sort = new("newest")
	}
	return Decoded[wire.JobSearchPage](c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.SearchJobs(ctx, params)
	}))
}

// JobStep performs one step of an action on all matching jobs. An interruption waits for the response, so that the step is counted.
// It repeats a step whose response is lost, so an action needs r.ActionID.
func (c *Routes) JobStep(ctx context.Context, action JobAction, r wire.JobStepRequest) (wire.JobStep, error) {
	request := rest.JobStepRequest{Queue: Optional(r.Queue), Task: Optional(r.Task), State: Optional(r.State), Error: Optional(r.Error),
		Match: Optional(r.Match), Text: Optional(r.Text), From: Optional(r.From), To: Optional(r.To),
		ConsumerGroup: Optional(r.ConsumerGroup), Partition: Optional(r.Partition), Kind: Optional(r.Kind), All: &r.All, DryRun: &r.DryRun,
		ExcludePostponed: &r.ExcludePostponed, IncludeCaught: &r.IncludeCaught, Before: Optional(r.Before), Limit: r.Limit, After: Optional(r.After),
		Signature: Optional(r.Signature), FromStep: Optional(r.FromStep), ActionID: Optional(r.ActionID)}
	return Decoded[wire.JobStep](c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		ctx = withGrace(ctx)
		switch action {
		case JobRetry:
			return c.RetryJobs(ctx, request)
		case JobRedrive:
			return c.RedriveJobs(ctx, request)
		case JobRerun:
			return c.RerunJobs(ctx, request)
		}
		return c.CancelJobs(ctx, request)
	}))
}

// LocateJobs returns the wire.LocatedJobs that have an id in a queue, or in any if that is empty. after continues
// a partial result.
func (c *Routes) LocateJobs(ctx context.Context, id, queue, after string) (json.RawMessage, error) {
	return c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.LocateJobs(ctx, &rest.LocateJobsParams{TransactionID: id, Queue: Optional(queue), After: Optional(after)})
	})
}
