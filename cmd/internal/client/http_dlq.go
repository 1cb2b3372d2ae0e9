package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"golang.org/x/sync/errgroup"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/term"
)

// DeadLetters implements Client.
func (c *HTTP) DeadLetters(ctx context.Context, f DeadLetterFilter, limit, offset int, preview bool) ([]DeadLetter, error) {
	rows, skip := int32(limit), int32(offset)
	params := &rest.ListDeadLettersParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Limit: &rows, Offset: &skip, Preview: optionalTrue(preview)}
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) { return c.ListDeadLetters(ctx, params) })
	if err != nil {
		return nil, fmt.Errorf("list dead letters: %w", err)
	}
	var list struct {
		Messages []DeadLetter `json:"messages"`
	}
	return list.Messages, Decode(body, &list)
}

// MatchingDeadLetters implements Client.
func (c *HTTP) MatchingDeadLetters(ctx context.Context, f DeadLetterFilter) ([]DeadLetter, error) {
	params := &rest.SearchDeadLettersParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Partition: Optional(f.Partition),
		TransactionID: Optional(f.TransactionID), Error: Optional(f.Reason), Signature: Optional(f.Signature),
		From: formatTime(f.Since), To: formatTime(f.Until), Limit: new(int32(MaxPage)), Preview: optionalTrue(true)}
	return collectLetters(func() ([]DeadLetter, bool, error) {
		var page struct {
			Messages []DeadLetter `json:"messages"`
			Next     *string      `json:"next"`
		}
		body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) { return c.SearchDeadLetters(ctx, params) })
		if err == nil {
			err = Decode(body, &page)
		}
		params.After = page.Next
		return page.Messages, page.Next == nil, err
	})
}

// DeadLetterSummary implements Client.
func (c *HTTP) DeadLetterSummary(ctx context.Context, f DeadLetterFilter) (summary wire.DeadLetterSummary, err error) {
	params := &rest.SummarizeDeadLettersParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Partition: Optional(f.Partition),
		TransactionID: Optional(f.TransactionID), Error: Optional(f.Reason), Signature: Optional(f.Signature),
		From: formatTime(f.Since), To: formatTime(f.Until)}
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) { return c.SummarizeDeadLetters(ctx, params) })
	if err != nil {
		return summary, fmt.Errorf("count dead letters: %w", err)
	}
	err = Decode(body, &summary)
	return summary, err
}

// DeleteDeadLetters implements Client.
func (c *HTTP) DeleteDeadLetters(ctx context.Context, f DeadLetterFilter) (total int, err error) {
	request := letterBatch(f, MaxPage)
	for {
		var step wire.PurgeResponse
		body, err := c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) { return c.PurgeDeadLetters(ctx, request) })
		if err == nil {
			err = Decode(body, &step)
		}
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

// Replay does not retry after a lost response: a moved dead letter would be reported as gone.
func (c *HTTP) Replay(ctx context.Context, id string, o ReplayOptions) (ReplayResult, error) {
	if err := CheckPathNames(id); err != nil {
		return ReplayResult{DlqID: id, Result: "gone"}, nil
	}
	request := rest.ReplayRequest{Queue: Optional(o.Queue), Partition: Optional(o.Partition)}
	if o.OnlyGroup {
		if err := c.requireCurrent(ctx, "--only-group"); err != nil {
			return ReplayResult{}, err
		}
		request.OnlyGroup = &o.OnlyGroup
	}
	body, err := c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		return c.ReplayDeadLetter(withGrace(ctx, responseGrace), id, request)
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

// Redrive moves the dead letters in steps. For a dry run, and for a server whose steps cannot report each result, it lists
// them first.
func (c *HTTP) Redrive(ctx context.Context, f DeadLetterFilter, o RedriveOptions, each func(done []ReplayResult, of int) error) error {
	if o.OnlyGroup { // a dry run must fail too
		if err := c.requireCurrent(ctx, "--only-group"); err != nil {
			return err
		}
	}
	if !o.DryRun {
		if began, err := c.redriveInSteps(ctx, f, o, each); began || !isUnknownRequest(err) {
			return err
		}
	}
	letters, err := c.MatchingDeadLetters(ctx, f)
	if err != nil {
		return err
	}
	for part := range slices.Chunk(letters, o.Step) {
		done, err := c.replayAll(ctx, part, o)
		if err := errors.Join(err, each(done, len(letters))); err != nil {
			return err
		}
	}
	return nil
}

// redriveInSteps repeats the bulk route until no dead letter is left, and reports whether the server has accepted a step.
func (c *HTTP) redriveInSteps(ctx context.Context, f DeadLetterFilter, o RedriveOptions, each func(done []ReplayResult, of int) error) (began bool, err error) {
	request := letterBatch(f, o.Step)
	request.OnlyGroup, request.Details = &o.OnlyGroup, new(true)
	for ctx.Err() == nil {
		var step struct {
			Results []ReplayResult
			Next    string
		}
		body, err := c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
			return c.RedriveDeadLetters(withGrace(ctx, responseGrace), request)
		})
		if err == nil {
			err = Decode(body, &step)
		}
		if err != nil {
			return began, fmt.Errorf("redrive: %w", err)
		}
		if step.Next == "" {
			return true, nil
		}
		if err := each(step.Results, 0); err != nil {
			return true, err
		}
		began, request.After = true, &step.Next
	}
	return began, ctx.Err()
}

// isUnknownRequest reports whether an error may come from a server that lacks a route or one of its members.
func isUnknownRequest(err error) bool {
	status, ok := errors.AsType[*StatusError](err)
	return ok && slices.Contains([]int{http.StatusBadRequest, http.StatusNotFound, http.StatusMethodNotAllowed}, status.Status)
}

func letterBatch(f DeadLetterFilter, limit int) rest.DeadLetterBatchRequest {
	return rest.DeadLetterBatchRequest{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Partition: Optional(f.Partition),
		TransactionID: Optional(f.TransactionID), Error: Optional(f.Reason), Signature: Optional(f.Signature),
		From: formatTime(f.Since), To: formatTime(f.Until), All: &f.All, Limit: new(int32(limit))}
}

// RedriveInFlight is the maximum number of concurrent replays.
const RedriveInFlight = 8

// replayAll replays partitions concurrently, each in order, and returns results in the order of
// letters. After a failure it starts no more replays but reports those in flight.
func (c *HTTP) replayAll(ctx context.Context, letters []DeadLetter, o RedriveOptions) ([]ReplayResult, error) {
	outcomes := make([]ReplayResult, len(letters))
	byPartition := map[string][]int{}
	for i, l := range letters {
		byPartition[l.PartitionID] = append(byPartition[l.PartitionID], i)
		if o.DryRun {
			outcomes[i] = l.movable()
		}
	}
	if o.DryRun {
		return outcomes, nil
	}
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(RedriveInFlight)
	for i, l := range letters {
		if indexes := byPartition[l.PartitionID]; indexes[0] == i {
			group.Go(func() error { return c.replayPartition(ctx, groupCtx, letters, indexes, outcomes, o.OnlyGroup) })
		}
	}
	err := group.Wait()
	return slices.DeleteFunc(outcomes, func(o ReplayResult) bool { return o.Result == "" }), err
}

// replayPartition replays one partition's dead letters until groupCtx ends.
func (c *HTTP) replayPartition(ctx, groupCtx context.Context, letters []DeadLetter, indexes []int, outcomes []ReplayResult, onlyGroup bool) error {
	for _, i := range indexes {
		if groupCtx.Err() != nil {
			return groupCtx.Err()
		}
		o, err := c.Replay(ctx, letters[i].ID, ReplayOptions{OnlyGroup: onlyGroup})
		if err != nil {
			return err
		}
		outcomes[i] = o.of(letters[i])
	}
	return nil
}
