package httpapi

import (
	"cmp"
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// letterBulkHandler moves and deletes the dead letters that a search found.
type letterBulkHandler struct{ *replayer }

type letterBatchInput struct {
	Body    wire.DeadLetterBatchRequest
	RawBody []byte // shows unknown and empty members
}

func (h *letterBulkHandler) register(api *router) {
	const steps = " Repeat the request with after set to next until next is absent. Failures after the first step are left alone."
	example := wire.DeadLetterFilter{Queue: "orders", Signature: "card <n> declined"}
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "redrive-dead-letters", Method: http.MethodPost, Path: "/api/v1/dlq/redrive", Tags: []string{"dead letters"},
		Summary: "Move matching dead letters back to their queues",
		Description: "Redrives one batch, oldest first. Only the group that failed receives each message, unless allGroups " +
			"is true. A dead letter moves only once, so it is safe to repeat a step that has to or after. A job with steps that would " +
			"fail again is kept; POST /api/v1/jobs/redrive can rewind it." + steps,
		RequestBody: requiredBody("The filter and position.", example), SkipValidateBody: true,
	}, h.redrive)
	route(api, auth.Admin, huma.Operation{
		OperationID: "purge-dead-letters", Method: http.MethodPost, Path: "/api/v1/dlq/purge", Tags: []string{"dead letters"},
		Summary:     "Delete matching dead letters",
		Description: "Deletes one batch, oldest first." + steps,
		RequestBody: requiredBody("The filter and position.", example), SkipValidateBody: true,
	}, h.purge)
	route(api, auth.Admin, huma.Operation{
		OperationID: "delete-dead-letter", Method: http.MethodDelete, Path: "/api/v1/dlq/{id}", Tags: []string{"dead letters"},
		Summary: "Delete a dead letter", Description: "Other groups keep their dead letters of the same message.",
		Errors: []int{http.StatusNotFound},
	}, h.deleteOne)
}

func (h *letterBulkHandler) redrive(ctx context.Context, in *letterBatchInput) (*typedReply[wire.RedriveResponse], error) {
	l, invalid := readLetterBatch(ctx, in.Body, in.RawBody)
	if invalid = cmp.Or(invalid, in.Body.Check()); invalid != nil {
		return nil, invalid
	}
	var rows []db.ReplayRow
	err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		if err := l.endNow(ctx, q); err != nil {
			return err
		}
		rows, err = q.RedriveMatchingStep(ctx, db.RedriveMatchingStepParams{Queue: l.Queue, ConsumerGroup: l.ConsumerGroup,
			Partition: l.Partition, TransactionID: l.TransactionID, Error: l.Error, Signature: l.Signature, Since: l.Since,
			Until: l.Until, MaxRows: l.MaxRows, AfterFailedAt: l.AfterFailedAt, AfterID: l.AfterID, TenantID: l.TenantID,
			OnlyGroup: in.Body.OnlyGroup, AllGroups: in.Body.AllGroups})
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "redrive", err)
	}
	next := ""
	if last := len(rows) - 1; last >= 0 {
		next = l.cursorAfter(rows[last].FailedAt, rows[last].DlqID)
	}
	h.replayKept(ctx, rows, in.Body)
	counts, kept := map[string]int{}, []wire.KeptDeadLetter{}
	var results []wire.RedriveResult
	for _, row := range rows {
		counts[row.Result]++
		if in.Body.Details {
			results = append(results, redriveResultOf(row))
		}
		if row.Result == "moved" {
			h.waiting.Poke()
			h.notifier.Pushed(l.TenantID, row.Queue)
		} else if row.Result != "gone" && row.Result != "caught" {
			kept = append(kept, wire.KeptDeadLetter{ID: row.DlqID.String(), Result: row.Result, Error: codec.Deref(row.Error)})
		}
	}
	return &typedReply[wire.RedriveResponse]{wire.RedriveResponse{Moved: counts["moved"], Duplicate: counts["duplicate"],
		Failed: counts["failed"], Busy: counts["busy"], Caught: counts["caught"], Gone: counts["gone"], Kept: kept, Next: next, Results: results}}, nil
}

func redriveResultOf(row db.ReplayRow) wire.RedriveResult {
	return wire.RedriveResult{DlqID: row.DlqID.String(), Result: row.Result, Queue: row.Queue,
		Partition: row.Partition, ConsumerGroup: row.ConsumerGroup, TransactionID: row.TransactionID,
		FailedAt: row.FailedAt.UTC(), Offset: row.Offset, Error: codec.Deref(row.Error)}
}

// replayKept individually replays the dead letters that a step skipped because their partition was locked or their
// payload must be encrypted, and on request the caught children. It stops at the first error, so that a step waits for at
// most one lock timeout.
func (h *letterBulkHandler) replayKept(ctx context.Context, rows []db.ReplayRow, request wire.DeadLetterBatchRequest) {
	for i := range rows {
		args := db.ReplayDeadLetterParams{ID: rows[i].DlqID, AllGroups: request.AllGroups, TenantID: auth.Tenant(ctx)}
		result := rows[i : i+1]
		var failed *statusReply
		if rows[i].Result == "busy" || rows[i].Result == "caught" && request.IncludeCaught {
			result, failed = h.replayByID(ctx, args)
		} else {
			result, failed = h.replayEncrypted(ctx, result, args)
		}
		if failed != nil {
			return
		}
		rows[i] = result[0]
	}
}

func (h *letterBulkHandler) purge(ctx context.Context, in *letterBatchInput) (*typedReply[wire.PurgeResponse], error) {
	query, invalid := readLetterBatch(ctx, in.Body, in.RawBody)
	if invalid == nil && in.Body.OnlyGroup {
		invalid = wire.BadField("onlyGroup", "applies only to a redrive; use consumerGroup to purge the dead letters of one group")
	} else if invalid == nil && in.Body.AllGroups {
		invalid = wire.BadField("allGroups", "applies only to a redrive")
	} else if invalid == nil && in.Body.Details {
		invalid = wire.BadField("details", "applies only to a redrive")
	} else if invalid == nil && in.Body.IncludeCaught {
		invalid = wire.BadField("includeCaught", "applies only to a redrive")
	}
	if invalid != nil {
		return nil, invalid
	}
	var step db.PurgeRow
	err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		if err := query.endNow(ctx, q); err != nil {
			return err
		}
		step, err = q.DeleteDeadLettersStep(ctx, db.DeleteDeadLettersStepParams(query))
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "purge", err)
	}
	response := wire.PurgeResponse{Deleted: int(step.Deleted)}
	if step.AfterID != nil {
		response.Next = query.cursorAfter(*step.AfterFailedAt, *step.AfterID)
	}
	return &typedReply[wire.PurgeResponse]{response}, nil
}

func (h *letterBulkHandler) deleteOne(ctx context.Context, in *letterInput) (*typedReply[wire.PurgeResponse], error) {
	id, err := uuid.Parse(in.ID)
	if err != nil {
		return nil, errNoDeadLetter
	}
	var existed bool
	err = h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		existed, err = q.DeleteDeadLetter(ctx, id, auth.Tenant(ctx))
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "delete a dead letter", err)
	}
	if !existed {
		return nil, errNoDeadLetter
	}
	return &typedReply[wire.PurgeResponse]{wire.PurgeResponse{Deleted: 1}}, nil
}
