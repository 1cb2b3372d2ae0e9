package client

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/google/uuid"

	"regent.local/regent/db"
)

// Messages implements Client.
func (c *SQL) Messages(ctx context.Context, r BrowseRequest) ([]BrowsedMessage, error) {
	arg := db.ListMessagePreviewsParams{MaxChars: previewChars(r.Preview), Queue: Optional(r.Queue), Partition: Optional(r.Partition), Status: Optional(r.Status),
		ConsumerGroup: Optional(r.Group), State: Optional(r.State), Since: r.From, Until: r.To, MaxRows: int32(r.Limit), Skip: int32(r.Offset), TenantID: OwnTenant()}
	var found []db.ListMessagePreviewsRow
	err := c.Run(ctx, RetryIdempotent, func() (err error) {
		found, err = c.Queries.ListMessagePreviews(ctx, arg)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list messages: %w", err)
	}
	rows, previews := make([]db.MessageRow, len(found)), make([]*string, len(found))
	for i := range found {
		rows[i] = db.MessageRow(found[i])
		rows[i].Payload, previews[i] = splitPreview(rows[i].Payload, arg.MaxChars)
	}
	messages, err := c.browsed(ctx, rows)
	for i := range messages {
		messages[i].PayloadPreview = previews[i]
	}
	return messages, err
}

// previewChars returns how much of each payload a list reads, or nil for all.
func previewChars(preview bool) *int32 {
	if !preview {
		return nil
	}
	return new(int32(16 << 10))
}

// splitPreview replaces a payload that may have been cut by null and its preview.
func splitPreview(payload *string, maxChars *int32) (whole, preview *string) {
	if maxChars == nil || len(Deref(payload)) < int(*maxChars) {
		return payload, nil
	}
	return new("null"), payload
}

// browsed converts rows and adds their headers.
func (c *SQL) browsed(ctx context.Context, rows []db.MessageRow) ([]BrowsedMessage, error) {
	arg := db.MessageHeadersParams{TenantID: OwnTenant()}
	messages, err := fromRows[BrowsedMessage](rows)
	if err != nil {
		return nil, err
	}
	for _, r := range rows {
		arg.PartitionIds, arg.Offsets, arg.MessageIds = append(arg.PartitionIds, r.PartitionID), append(arg.Offsets, r.Offset), append(arg.MessageIds, r.ID)
	}
	headers, err := c.readHeaders(ctx, func() ([]json.RawMessage, error) { return c.Queries.MessageHeaders(ctx, arg) })
	for i := range headers {
		messages[i].Headers = headers[i]
	}
	return messages, err
}

// Message implements Client.
func (c *SQL) Message(ctx context.Context, a MessageAddress) (BrowsedMessage, error) {
	partition, err := uuid.Parse(a.PartitionID)
	if err != nil {
		return BrowsedMessage{}, a.errNoMessage()
	}
	var rows []db.MessageRow
	err = c.Run(ctx, RetryIdempotent, func() (err error) {
		rows, err = c.Queries.GetMessage(ctx, db.GetMessageParams{PartitionID: partition, TransactionID: a.TransactionID, TenantID: OwnTenant()})
		return err
	})
	if err != nil {
		return BrowsedMessage{}, fmt.Errorf("show message: %w", err)
	}
	if len(rows) == 0 {
		return BrowsedMessage{}, a.errNoMessage()
	}
	messages, err := c.browsed(ctx, rows[:1])
	if err != nil {
		return BrowsedMessage{}, err
	}
	return messages[0], nil
}

// DeleteMessage implements Client.
func (c *SQL) DeleteMessage(ctx context.Context, a MessageAddress) (int, error) {
	partition, err := uuid.Parse(a.PartitionID)
	if err != nil {
		return 0, nil
	}
	var deleted int32
	err = c.write(ctx, RetryUnsent, func() (err error) {
		deleted, err = c.Queries.DeleteMessage(ctx, db.DeleteMessageParams{PartitionID: partition, TransactionID: a.TransactionID, TenantID: OwnTenant()})
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("delete the dead letters of a message: %w", err)
	}
	return int(deleted), nil
}

// RetryMessage implements Client.
func (c *SQL) RetryMessage(ctx context.Context, a MessageAddress, to Recipients) (ReplayResult, error) {
	partition, err := uuid.Parse(a.PartitionID)
	if err != nil {
		return ReplayResult{Result: "gone"}, nil
	}
	var rows []db.ReplayRow
	err = c.write(ctx, RetryUnsent, func() (err error) {
		rows, err = c.Queries.RetryMessage(ctx, db.RetryMessageParams{PartitionID: partition, TransactionID: a.TransactionID,
			OnlyGroup: to.OnlyGroup, AllGroups: to.AllGroups, TenantID: OwnTenant()})
		return err
	})
	switch {
	case err != nil:
		return ReplayResult{}, fmt.Errorf("retry message: %w", err)
	case len(rows) == 0:
		return ReplayResult{Result: "gone"}, nil
	}
	return fromRow[ReplayResult](rows[0])
}
