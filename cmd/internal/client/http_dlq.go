package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"golang.org/x/sync/errgroup"

	"regent.local/regent/api/sdk/go/rest"
)

// DeadLetters implements Client.
func (c *HTTP) DeadLetters(ctx context.Context, f DeadLetterFilter, limit, offset int) ([]DeadLetter, error) {
	rows, skip := int32(limit), int32(offset)
	params := &rest.ListDeadLettersParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Limit: &rows, Offset: &skip}
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) { return c.ListDeadLetters(ctx, params) })
	if err != nil {
		return nil, fmt.Errorf("list dead letters: %w", err)
	}
	var list struct {
		Messages []DeadLetter `json:"messages"`
	}
	return list.Messages, Decode(body, &list)
}

// DeleteDeadLetters implements Client.
func (c *HTTP) DeleteDeadLetters(ctx context.Context, f DeadLetterFilter) (int, error) {
	params := &rest.DeleteDeadLettersParams{Queue: &f.Queue, ConsumerGroup: Optional(f.Group)}
	body, err := c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) { return c.Client.DeleteDeadLetters(ctx, params) })
	if err != nil {
		return 0, fmt.Errorf("delete dead letters of %q: %w", f.Queue, err)
	}
	var response struct {
		Deleted int `json:"deleted"`
	}
	return response.Deleted, Decode(body, &response)
}

// Replay does not retry after a lost response: a moved dead letter would be reported as gone.
func (c *HTTP) Replay(ctx context.Context, id, queue, partition string) (ReplayResult, error) {
	if err := CheckPathNames(id); err != nil {
		return ReplayResult{DlqID: id, Result: "gone"}, nil
	}
	request := rest.ReplayRequest{Queue: Optional(queue), Partition: Optional(partition)}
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
		ReplayedAs            struct {
			Offset *int64 `json:"offset"`
		} `json:"replayedAs"`
	}
	err = Decode(body, &response)
	response.TransactionID, response.Offset = response.OriginalTransactionID, response.ReplayedAs.Offset
	return response.explained(), err
}

// Redrive lists the matching dead letters and replays each one, because the API has no bulk route.
func (c *HTTP) Redrive(ctx context.Context, f DeadLetterFilter, step int, dryRun bool, each func(done []ReplayResult, of int) error) error {
	letters, err := AllDeadLetters(ctx, c, f)
	if err != nil {
		return err
	}
	for part := range slices.Chunk(letters, step) {
		done, err := c.replayAll(ctx, part, dryRun)
		if err := errors.Join(err, each(done, len(letters))); err != nil {
			return err
		}
	}
	return nil
}

// RedriveInFlight is the maximum number of concurrent replays.
const RedriveInFlight = 8

// replayAll replays partitions concurrently, each in order, and returns results in the order of
// letters. After a failure it starts no more replays but reports those in flight.
func (c *HTTP) replayAll(ctx context.Context, letters []DeadLetter, dryRun bool) ([]ReplayResult, error) {
	outcomes := make([]ReplayResult, len(letters))
	byPartition := map[string][]int{}
	for i, l := range letters {
		byPartition[l.PartitionID] = append(byPartition[l.PartitionID], i)
		if dryRun {
			outcomes[i] = l.movable()
		}
	}
	if dryRun {
		return outcomes, nil
	}
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(RedriveInFlight)
	for i, l := range letters {
		if indexes := byPartition[l.PartitionID]; indexes[0] == i {
			group.Go(func() error { return c.replayPartition(ctx, groupCtx, letters, indexes, outcomes) })
		}
	}
	err := group.Wait()
	return slices.DeleteFunc(outcomes, func(o ReplayResult) bool { return o.Result == "" }), err
}

// replayPartition replays one partition's dead letters until groupCtx ends.
func (c *HTTP) replayPartition(ctx, groupCtx context.Context, letters []DeadLetter, indexes []int, outcomes []ReplayResult) error {
	for _, i := range indexes {
		if groupCtx.Err() != nil {
			return groupCtx.Err()
		}
		o, err := c.Replay(ctx, letters[i].ID, "", "")
		if err != nil {
			return err
		}
		outcomes[i] = o.of(letters[i])
	}
	return nil
}
