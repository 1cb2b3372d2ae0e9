package httpapi

import (
	"context"
	"encoding/json"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/db"
)

// The functions that look up messages and dead letters do not return headers, so a second query adds them.

// deadLetter is a dead letter with its headers as JSON, its stack trace and its key.
type deadLetter struct {
	db.DeadLetterRow
	headers json.RawMessage
	stack   string
	key     string
}

// withLetterDetails returns a database call that adds the headers and stack traces to the dead letters that find returns.
func withLetterDetails[Row db.DeadLetterRow | db.ListDeadLetterPreviewsRow | db.SearchDeadLetterPreviewsRow](find func(context.Context, db.Querier) ([]Row, error),
) func(context.Context, db.Querier) ([]deadLetter, error) {
	return func(ctx context.Context, q db.Querier) ([]deadLetter, error) {
		rows, err := find(ctx, q)
		if err != nil || len(rows) == 0 {
			return nil, err
		}
		ids := make([]uuid.UUID, len(rows))
		for i := range rows {
			ids[i] = db.DeadLetterRow(rows[i]).ID
		}
		headers, err := q.DeadLetterHeaders(ctx, auth.Tenant(ctx), ids)
		if err != nil {
			return nil, err
		}
		keys, err := q.DeadLetterKeys(ctx, auth.Tenant(ctx), ids)
		if err != nil {
			return nil, err
		}
		stacks, err := q.DeadLetterStacks(ctx, auth.Tenant(ctx), ids)
		letters := make([]deadLetter, len(stacks))
		for i := range stacks {
			letters[i] = deadLetter{db.DeadLetterRow(rows[i]), headers[i], stacks[i], keys[i]}
		}
		return letters, err
	}
}

// browsedMessage is a message with its headers as JSON.
type browsedMessage struct {
	db.MessageRow
	headers json.RawMessage
}

// addMessageHeaders adds their headers to messages.
func addMessageHeaders[Row db.MessageRow | db.ListMessagePreviewsRow](ctx context.Context, q db.Querier, rows []Row) ([]browsedMessage, error) {
	if len(rows) == 0 {
		return nil, nil
	}
	args := db.MessageHeadersParams{TenantID: auth.Tenant(ctx)}
	for i := range rows {
		row := db.MessageRow(rows[i])
		args.PartitionIds, args.MessageIds = append(args.PartitionIds, row.PartitionID), append(args.MessageIds, row.ID)
		args.Offsets = append(args.Offsets, row.Offset)
	}
	headers, err := q.MessageHeaders(ctx, args)
	messages := make([]browsedMessage, len(headers))
	for i := range headers {
		messages[i] = browsedMessage{db.MessageRow(rows[i]), headers[i]}
	}
	return messages, err
}
