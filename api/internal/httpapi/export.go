package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// exportHandler returns the pages from which the console and the command line write an export.
type exportHandler struct {
	*base
	keyring *encryption.Keyring
}

// ExportCursor is exported because Huma ignores embedded types that are not.
type ExportCursor struct {
	After string `json:"-" query:"after" pattern:"^[A-Za-z0-9_-]*$" doc:"The value of next from the previous page."`
}

type exportMessagesInput struct {
	MessageFilter
	FirstOffset int64 `json:"firstOffset" query:"firstOffset" default:"-1" minimum:"-1" doc:"The lowest offset, or -1 for no limit. Requires queue and partition."`
	LastOffset  int64 `json:"lastOffset" query:"lastOffset" default:"-1" minimum:"-1" doc:"The highest offset, or -1 for no limit. Requires queue and partition."`
	ExportCursor
}

type exportLettersInput struct {
	wire.DeadLetterFilter
	ExportCursor
}

type exportJobsInput struct {
	wire.JobFilter
	ExportCursor
}

// storedExport is the result of log_export_v1.
type storedExport struct {
	wire.ExportPage
	Topics []string
}

type exportReply = typedReply[wire.ExportPage]

func (h *exportHandler) register(api *router) {
	operation := func(id, path, tag, summary, description string) huma.Operation {
		return huma.Operation{
			OperationID: id, Method: http.MethodGet, Path: path, Tags: []string{tag}, Summary: summary,
			Description: description + " A page has about 10 MB of payloads at most, or one larger batch, and can be empty. Continue " +
				"until next is absent. A payload that the server cannot decrypt is an error.",
			Errors: []int{http.StatusNotFound, http.StatusConflict},
			Responses: map[string]*huma.Response{"200": jsonReply[wire.ExportPage](api, "A page of the export.", wire.ExportPage{
				Records: []wire.ExportRecord{{Queue: "orders", Partition: "customer-17", TransactionID: "order-4711", Payload: new(`{"total":12.5}`)}}})},
		}
	}
	route(api, auth.ReadOnly, operation("export-messages", "/api/v1/messages/export", "browse", "Export messages",
		"Returns the messages that were stored before the first page, in order of queue, partition and offset."), h.messages)
	route(api, auth.ReadOnly, operation("export-dead-letters", "/api/v1/dlq/export", "dead letters", "Export dead letters",
		"Returns the dead letters that failed before the first page, oldest first."), h.deadLetters)
	route(api, auth.ReadOnly, operation("export-jobs", "/api/v1/jobs/export", "jobs", "Export jobs",
		"Returns scheduled jobs, then all other jobs regardless of state, each in order of queue, partition and offset. A filter on "+
			"encrypted payloads or errors is an error."), h.jobs)
}

// exactTime returns a time as the stored functions take it in a filter, or "" for none.
func exactTime(t *time.Time) string {
	if t == nil {
		return ""
	}
	return t.UTC().Format(time.RFC3339Nano)
}

func (h *exportHandler) messages(ctx context.Context, in *exportMessagesInput) (*exportReply, error) {
	args, invalid := (&searchInput{MessageFilter: in.MessageFilter, Order: "oldest"}).args()
	if invalid != nil {
		return nil, invalid
	}
	filter := *in
	filter.From, filter.To = timeParam(exactTime(args.Since)), timeParam(exactTime(args.Until))
	if args.MessageID != nil {
		filter.MessageID = args.MessageID.String()
	}
	return h.page(ctx, "messages", filter, in.After)
}

func (h *exportHandler) deadLetters(ctx context.Context, in *exportLettersInput) (*exportReply, error) {
	filter := in.DeadLetterFilter
	query, invalid := readLetterQuery(ctx, filter, Paging{})
	if invalid != nil {
		return nil, invalid
	}
	filter.From, filter.To = exactTime(query.Since), exactTime(query.Until)
	return h.page(ctx, "dlq", filter, in.After)
}

func (h *exportHandler) jobs(ctx context.Context, in *exportJobsInput) (*exportReply, error) {
	filter, err := readJobFilter(in.JobFilter, false)
	if err != nil {
		return nil, err
	}
	reply, err := h.page(ctx, "jobs", json.RawMessage(filter), in.After)
	return reply, blameMatch(err)
}

func (h *exportHandler) page(ctx context.Context, kind string, filter any, after string) (*exportReply, error) {
	tenant := auth.Tenant(ctx)
	document, err := json.Marshal(filter)
	if err != nil {
		return nil, h.fail(ctx, "export", err)
	}
	page, err := readDocument[storedExport](ctx, h.base, "export", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.Export(ctx, db.ExportParams{Kind: kind, Filter: document, After: codec.NilIfEmpty(after), TenantID: &tenant})
	})
	if err != nil {
		return nil, err
	}
	for i := range page.Records {
		r := &page.Records[i]
		r.IsNumbered = slices.Contains(page.Topics, r.Queue)
		if !decryptRecord(h.keyring.For(tenant), r) {
			return nil, wire.NewError(http.StatusConflict, "", fmt.Sprintf("message %.100q of queue %q is encrypted, and only a server with its "+
				"key in QUEEN_ENCRYPTION_KEY or REGENT_ENCRYPTION_KEYS can export it", r.TransactionID, r.Queue))
		}
	}
	return &exportReply{page.ExportPage}, nil
}

// decryptRecord reports false if the payload stays encrypted.
func decryptRecord(cipher encryption.Cipher, r *wire.ExportRecord) bool {
	failure, hasFailure := r.Headers[encryption.FailureHeader]
	cipher.DecryptErrors(&r.ErrorMessage, &r.Stack, &failure)
	if hasFailure {
		r.Headers[encryption.FailureHeader] = failure
	}
	if r.Payload == nil || !encryption.IsEnvelope(*r.Payload) {
		return true
	}
	text, isDecrypted := cipher.TryDecrypt(*r.Payload)
	r.Payload, r.IsEncrypted = &text, true
	return isDecrypted
}
