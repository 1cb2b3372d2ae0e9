package httpapi

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// letterQuery is a validated filter and a position among the matching dead letters. A search, a redrive and a purge
// take the same ones.
type letterQuery db.DeleteDeadLettersStepParams

// letterCursor is the position after a dead letter. Until keeps the end of the time range fixed across the steps of a
// redrive or purge.
type letterCursor struct {
	FailedAt time.Time
	ID       uuid.UUID
	Until    *time.Time
}

func readLetterQuery(ctx context.Context, f wire.DeadLetterFilter, page Paging) (query letterQuery, invalid *wire.Error) {
	query = letterQuery{Queue: codec.NilIfEmpty(f.Queue), ConsumerGroup: codec.NilIfEmpty(f.ConsumerGroup),
		Partition: codec.NilIfEmpty(f.Partition), TransactionID: codec.NilIfEmpty(f.TransactionID), Error: codec.NilIfEmpty(f.Error),
		Signature: codec.NilIfEmpty(f.Signature), MaxRows: page.Limit, TenantID: auth.Tenant(ctx)}
	query.Since, query.Until, invalid = readRange(timeParam(f.From), timeParam(f.To))
	invalid = cmp.Or(invalid,
		checkNames(named{"queue", f.Queue}, named{"consumerGroup", f.ConsumerGroup}, named{"partition", f.Partition}),
		checkTexts(named{"transactionId", f.TransactionID}, named{"error", f.Error}, named{"signature", f.Signature}))
	if invalid != nil || page.After == "" {
		return query, invalid
	}
	var cursor letterCursor
	decoded, err := base64.RawURLEncoding.DecodeString(page.After)
	if err != nil || json.Unmarshal(decoded, &cursor) != nil || cursor.ID == uuid.Nil {
		return query, wire.BadField("after", "is not a cursor of this list")
	}
	query.AfterFailedAt, query.AfterID = &cursor.FailedAt, &cursor.ID
	if cursor.Until != nil {
		query.endAt(*cursor.Until)
	}
	return query, nil
}

// endAt excludes failures at or after a time.
func (l *letterQuery) endAt(at time.Time) {
	if l.Until == nil || at.Before(*l.Until) {
		l.Until = &at
	}
}

// endNow excludes later failures, so that a redrive ends even if its messages fail again.
func (l *letterQuery) endNow(ctx context.Context, q db.Querier) error {
	now, err := q.DatabaseClock(ctx)
	if err == nil {
		l.endAt(now)
	}
	return err
}

// cursorAfter returns the cursor that continues after a dead letter.
func (l *letterQuery) cursorAfter(failedAt time.Time, id uuid.UUID) string {
	encoded, _ := json.Marshal(letterCursor{FailedAt: failedAt, ID: id, Until: l.Until}) // Only years after 9999 fail.
	return base64.RawURLEncoding.EncodeToString(encoded)
}

// checkMembers validates the members of the body of a bulk action, which is a T. An unknown or empty filter is an error,
// because ignoring it would affect more than intended.
func checkMembers[T any](raw []byte) *wire.Error {
	var members map[string]any
	if invalid := codec.Unmarshal(raw, &members); invalid != nil {
		return invalid
	}
	known := slices.Sorted(maps.Keys(fieldDocs[T]()))
	for _, name := range slices.Sorted(maps.Keys(members)) {
		switch {
		case !slices.Contains(known, name):
			return wire.BadRequest(unknownName("field", name, known))
		case name != "after" && (members[name] == "" || members[name] == nil):
			return wire.BadField(name, "must not be empty")
		}
	}
	return nil
}

// readLetterBatch validates the body of a redrive or purge.
func readLetterBatch(ctx context.Context, request wire.DeadLetterBatchRequest, raw []byte) (query letterQuery, invalid *wire.Error) {
	if invalid = checkMembers[wire.DeadLetterBatchRequest](raw); invalid != nil {
		return query, invalid
	}
	limit := *cmp.Or(request.Limit, new(int32(100)))
	switch {
	case request.Queue == "" && !request.All:
		return query, wire.BadField("queue", "is required unless all is true")
	case limit < 1 || limit > maxListed:
		return query, wire.BadField("limit", "must be from 1 to 1000")
	}
	return readLetterQuery(ctx, request.DeadLetterFilter, Paging{Limit: limit, After: request.After})
}
