package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/term"
)

// letterPages returns a function that reads the next matching dead letters, newest first, and none after the last.
func (c *Routes) letterPages(ctx context.Context, f DeadLetterFilter) func(limit int, preview bool) ([]DeadLetter, error) {
	params := &rest.SearchDeadLettersParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Partition: Optional(f.Partition),
		TransactionID: Optional(f.TransactionID), Error: Optional(f.Reason), Signature: Optional(f.Signature),
		From: formatTime(f.Since), To: formatTime(f.Until)}
	ended := false
	return func(limit int, preview bool) ([]DeadLetter, error) {
		if ended {
			return []DeadLetter{}, nil
		}
		var page struct {
			Messages []DeadLetter `json:"messages"`
			Next     *string      `json:"next"`
		}
		params.Limit, params.Preview = new(int32(limit)), optionalTrue(preview)
		body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) { return c.SearchDeadLetters(ctx, params) })
		if err == nil {
			err = Decode(body, &page)
		}
		if err != nil {
			return nil, fmt.Errorf("list dead letters: %w", err)
		}
		params.After, ended = page.Next, page.Next == nil
		return page.Messages, nil
	}
}

// DeadLetters returns a page of the matching dead letters, newest first.
func (c *Routes) DeadLetters(ctx context.Context, f DeadLetterFilter, limit, offset int, preview bool) ([]DeadLetter, error) {
	next := c.letterPages(ctx, f)
	for offset > 0 {
		skipped, err := next(min(offset, MaxPage), true)
		if len(skipped) == 0 {
			return skipped, err
		}
		offset -= len(skipped)
	}
	return next(limit, preview)
}

// MatchingDeadLetters returns all matching dead letters, oldest first. To limit memory, it drops headers and non-null payloads.
func (c *Routes) MatchingDeadLetters(ctx context.Context, f DeadLetterFilter) (all []DeadLetter, err error) {
	for next := c.letterPages(ctx, f); ; {
		page, err := next(MaxPage, true)
		if len(page) == 0 {
			slices.Reverse(all)
			return all, err
		}
		for _, l := range page {
			if l.Headers = nil; string(l.Data) != "null" || l.PayloadPreview != nil {
				l.Data, l.PayloadPreview = nil, nil
			}
			all = append(all, l)
		}
	}
}

// DeadLetterSummary counts the matching dead letters by cause.
func (c *Routes) DeadLetterSummary(ctx context.Context, f DeadLetterFilter) (wire.DeadLetterSummary, error) {
	params := &rest.SummarizeDeadLettersParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Partition: Optional(f.Partition),
		TransactionID: Optional(f.TransactionID), Error: Optional(f.Reason), Signature: Optional(f.Signature),
		From: formatTime(f.Since), To: formatTime(f.Until)}
	return Decoded[wire.DeadLetterSummary](c.request(ctx, "count dead letters", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.SummarizeDeadLetters(ctx, params)
	}))
}

// DeleteDeadLetters deletes the matching dead letters and counts them.
func (c *Routes) DeleteDeadLetters(ctx context.Context, f DeadLetterFilter) (total int, err error) {
	request := letterBatch(f, MaxPage)
	for {
		step, err := Decoded[wire.PurgeResponse](c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
			return c.PurgeDeadLetters(ctx, request)
		}))
		if err != nil {
			return total, fmt.Errorf("delete dead letters: %w", err)
		}
		if total += step.Deleted; step.Next == "" {
			return total, nil
		}
		term.Progress(ctx, "%s deleted so far", term.Count(int64(total), "dead letter"))
		request.After = &step.Next
	}
}

// Replay moves one dead letter. It does not retry after a lost response: a moved dead letter would be reported as gone.
func (c *Routes) Replay(ctx context.Context, id string, o ReplayOptions) (ReplayResult, error) {
	if err := c.CheckPathNames(id); err != nil {
		return ReplayResult{DlqID: id, Result: "gone"}, nil
	}
	request := rest.ReplayRequest{Queue: Optional(o.Queue), Partition: Optional(o.Partition), OnlyGroup: &o.OnlyGroup, AllGroups: &o.AllGroups}
	body, err := c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		return c.ReplayDeadLetter(withGrace(ctx), c.segment(id), request)
	})
	return parseReplay(id, "replay "+id, body, err)
}

// parseReplay reads the response to a replay of a dead letter.
func parseReplay(id, verb string, body []byte, err error) (ReplayResult, error) {
	var status *StatusError
	switch {
	case errors.As(err, &status) && status.Status == http.StatusNotFound:
		return ReplayResult{DlqID: id, Result: "gone"}, nil
	case errors.As(err, &status) && status.result == "failed":
		return ReplayResult{DlqID: id, Result: "failed", Error: status.text}, nil
	case err != nil:
		return ReplayResult{}, fmt.Errorf("%s: %w", verb, err)
	}
	var response struct {
		ReplayResult
		OriginalTransactionID string `json:"originalTransactionId"`
		Reason                string `json:"reason"`
		ReplayedAs            struct {
			Offset *int64 `json:"offset"`
		} `json:"replayedAs"`
	}
	err = Decode(body, &response)
	response.TransactionID, response.Offset = response.OriginalTransactionID, response.ReplayedAs.Offset
	response.Error = response.Reason
	return response.explained(), err
}

// Redrive replays all matching dead letters, oldest first.
func (c *Routes) Redrive(ctx context.Context, f DeadLetterFilter, o RedriveOptions, each RedriveProgress) error {
	request := letterBatch(f, o.Step)
	request.OnlyGroup, request.AllGroups, request.Details = &o.OnlyGroup, &o.AllGroups, new(true)
	request.IncludeCaught = &o.IncludeCaught
	for ctx.Err() == nil {
		var step struct {
			Results []ReplayResult
			Next    string
		}
		body, err := c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
			return c.RedriveDeadLetters(withGrace(ctx), request)
		})
		if err == nil {
			err = Decode(body, &step)
		}
		if err != nil {
			return fmt.Errorf("redrive: %w", err)
		}
		if step.Next == "" {
			return nil
		}
		if err := each(step.Results, 0); err != nil {
			return err
		}
		request.After = &step.Next
	}
	return ctx.Err()
}

// PreviewRedrive implements Backend.
func (c *HTTP) PreviewRedrive(ctx context.Context, f DeadLetterFilter, _ RedriveOptions, each RedriveProgress) error {
	letters, err := c.MatchingDeadLetters(ctx, f)
	if err != nil || len(letters) == 0 {
		return err
	}
	results := make([]ReplayResult, len(letters))
	for i, l := range letters {
		results[i] = l.movable()
	}
	return each(results, len(letters))
}

func letterBatch(f DeadLetterFilter, limit int) rest.DeadLetterBatchRequest {
	return rest.DeadLetterBatchRequest{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Partition: Optional(f.Partition),
		TransactionID: Optional(f.TransactionID), Error: Optional(f.Reason), Signature: Optional(f.Signature),
		From: formatTime(f.Since), To: formatTime(f.Until), All: &f.All, Limit: new(int32(limit))}
}
