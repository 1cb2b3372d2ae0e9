package httpapi

import (
	"context"
	"net/http"
	"strconv"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type letterSearchHandler struct {
	*base
	keyring *encryption.Keyring
}

type letterSearchInput struct {
	wire.DeadLetterFilter
	Paging
	Previewing
}

type letterInput struct {
	ID string `path:"id" doc:"Id of the dead letter." example:"0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11"`
}

var errNoDeadLetter = wire.NewError(http.StatusNotFound, "", "Dead letter not found")

func (h *letterSearchHandler) register(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "search-dead-letters", Method: http.MethodGet, Path: "/api/v1/dlq/search", Tags: []string{"dead letters"},
		Summary:     "Search dead letters, newest first",
		Description: "The summary, redrive and purge take the same filters.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.DeadLetterPage](api, "A page of dead letters.",
			wire.DeadLetterPage{Messages: deadLettersExample().Messages})},
	}, h.search)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "summarize-dead-letters", Method: http.MethodGet, Path: "/api/v1/dlq/summary", Tags: []string{"dead letters"},
		Summary:     "Count dead letters by cause",
		Description: "The total is exact. The causes cover the newest 10000 matches.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.DeadLetterSummary](api, "The counts.", nil)},
	}, h.summarize)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-dead-letter", Method: http.MethodGet, Path: "/api/v1/dlq/{id}", Tags: []string{"dead letters"},
		Summary: "Get a dead letter", Description: "Returns the error and the original payload.",
		Errors:    []int{http.StatusNotFound},
		Responses: map[string]*huma.Response{"200": jsonReply[wire.DeadLetter](api, "The dead letter.", deadLettersExample().Messages[0])},
	}, h.get)
}

func (h *letterSearchHandler) search(ctx context.Context, in *letterSearchInput) (*rawReply, error) {
	query, invalid := readLetterQuery(ctx, in.DeadLetterFilter, in.Paging)
	if invalid != nil {
		return nil, invalid
	}
	previews, invalid := in.Preview.parse("preview", false)
	if invalid != nil {
		return nil, invalid
	}
	query.MaxRows++ // An extra row shows that another page follows.
	rows, err := readValue(ctx, h.base, "search dead letters", withLetterDetails(func(ctx context.Context, q db.Querier) ([]db.SearchDeadLetterPreviewsRow, error) {
		return q.SearchDeadLetterPreviews(ctx, db.SearchDeadLetterPreviewsParams{Queue: query.Queue, ConsumerGroup: query.ConsumerGroup,
			Partition: query.Partition, TransactionID: query.TransactionID, Error: query.Error, Signature: query.Signature, Since: query.Since,
			Until: query.Until, MaxRows: query.MaxRows, AfterFailedAt: query.AfterFailedAt, AfterID: query.AfterID, TenantID: query.TenantID,
			MaxChars: maxChars(previews)})
	}))
	if err != nil {
		return nil, err
	}
	out, next := append(listBuffer(rows, letterBytes), `{"messages":[`...), ""
	if len(rows) > int(in.Limit) {
		rows = rows[:in.Limit]
		next = query.cursorAfter(rows[in.Limit-1].FailedAt, rows[in.Limit-1].ID)
	}
	for i := range rows {
		if i > 0 {
			out = append(out, ',')
		}
		out = appendLetterWithOffset(out, payloadView{h.keyring.For(query.TenantID), previews}, &rows[i])
	}
	return endPage(append(out, ']'), next), nil
}

func (h *letterSearchHandler) summarize(ctx context.Context, in *wire.DeadLetterFilter) (*rawReply, error) {
	l, invalid := readLetterQuery(ctx, *in, Paging{})
	if invalid != nil {
		return nil, invalid
	}
	args := db.SummarizeDeadLettersParams{Queue: l.Queue, ConsumerGroup: l.ConsumerGroup, Partition: l.Partition,
		TransactionID: l.TransactionID, Error: l.Error, Signature: l.Signature, Since: l.Since, Until: l.Until, TenantID: l.TenantID}
	return h.readJSON(ctx, "summary", func(ctx context.Context, q db.Querier) ([]byte, error) { return q.SummarizeDeadLetters(ctx, args) })
}

func (h *letterSearchHandler) get(ctx context.Context, in *letterInput) (*rawReply, error) {
	id, err := uuid.Parse(in.ID)
	if err != nil {
		return nil, errNoDeadLetter
	}
	rows, err := readValue(ctx, h.base, "get a dead letter", withLetterDetails(func(ctx context.Context, q db.Querier) ([]db.DeadLetterRow, error) {
		return q.GetDeadLetter(ctx, id, auth.Tenant(ctx))
	}))
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 {
		return nil, errNoDeadLetter
	}
	return &rawReply{ContentType: "application/json", Body: appendLetterWithOffset(nil, payloadView{Cipher: h.keyring.For(auth.Tenant(ctx))}, &rows[0])}, nil
}

func appendLetterWithOffset(out []byte, view payloadView, row *deadLetter) []byte {
	return append(strconv.AppendInt(append(openDeadLetter(out, view, row), `,"offset":`...), row.Offset, 10), '}')
}
