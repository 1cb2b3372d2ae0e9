package client

import (
	"context"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
)

// ExportMessages returns a page of an export of messages. Empty arguments match all.
func (c *Routes) ExportMessages(ctx context.Context, queue, partition string, from, to *time.Time, after string) (wire.ExportPage, error) {
	params := &rest.ExportMessagesParams{Queue: Optional(queue), Partition: Optional(partition), From: formatTime(from), To: formatTime(to), After: Optional(after)}
	return Decoded[wire.ExportPage](c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.ExportMessages(ctx, params)
	}))
}

// ExportDeadLetters returns a page of an export of dead letters.
func (c *Routes) ExportDeadLetters(ctx context.Context, f DeadLetterFilter, after string) (wire.ExportPage, error) {
	params := &rest.ExportDeadLettersParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Partition: Optional(f.Partition),
		TransactionID: Optional(f.TransactionID), Error: Optional(f.Reason), Signature: Optional(f.Signature),
		From: formatTime(f.Since), To: formatTime(f.Until), After: Optional(after)}
	return Decoded[wire.ExportPage](c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.ExportDeadLetters(ctx, params)
	}))
}

// ExportJobs returns a page of an export of jobs.
func (c *Routes) ExportJobs(ctx context.Context, f wire.JobFilter, after string) (wire.ExportPage, error) {
	params := &rest.ExportJobsParams{Queue: Optional(f.Queue), Task: Optional(f.Task), State: Optional(f.State), Error: Optional(f.Error),
		Match: Optional(f.Match), Text: Optional(f.Text), From: Optional(f.From), To: Optional(f.To),
		ConsumerGroup: Optional(f.ConsumerGroup), Partition: Optional(f.Partition), Kind: Optional(f.Kind), ExcludePostponed: &f.ExcludePostponed,
		Signature: Optional(f.Signature), After: Optional(after)}
	return Decoded[wire.ExportPage](c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.ExportJobs(ctx, params)
	}))
}
