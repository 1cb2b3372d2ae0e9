package httpapi

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

const (
	defaultTimerPage = 100
	maxTimerPage     = 1000
	maxCountPrefix   = 128
)

type timerHandler struct {
	*base
	keyring   *encryption.Keyring
	committer *transact.Committer
	counters  *metrics.Counters
}

type applyTimersInput struct {
	RawBody []byte
	memberWarnings
}

// TimerPath holds the path parameters that name a timer. Huma reads only exported embedded types.
type TimerPath struct {
	Queue    string `path:"queue" doc:"Name of the queue." example:"reminders"`
	TimerKey string `path:"timerKey" doc:"Key of the timer. Slashes need no escaping." example:"cart-17"`
}

func (p *TimerPath) check() error {
	return cmp.Or(transact.CheckTimerName("queue", p.Queue, codec.CheckName), transact.CheckTimerName("timerKey", p.TimerKey, codec.CheckKey))
}

type cancelTimerInput struct {
	TimerPath
	Txn string `query:"txn" doc:"Returned if the timer is absent. It is not a condition." example:"reminder-17"`
}

type listTimersInput struct {
	Queue  string `path:"queue" doc:"Name of the queue." example:"reminders"`
	Mode   string `query:"mode" doc:"list (the default) or count." example:"list"`
	Prefix string `query:"prefix" doc:"Selects keys that start with this text. A count requires 1 to 128 bytes." example:"cart-"`
	After  string `query:"after" doc:"The nextAfter of the previous page." example:"cart-16"`
	Limit  int    `query:"limit" doc:"Timers per page: 100 by default, at most 1000." example:"100"`
}

type timerReply[T any] struct{ Body T }

func (h *timerHandler) register(api *router) {
	const one = "/api/v1/timers/{queue}/{timerKey}"
	tags := []string{"timers"}
	route(api, auth.WriteOnly, huma.Operation{
		OperationID: "apply-timers", Method: http.MethodPost, Path: "/api/v1/timers", Tags: tags,
		Summary: "Schedule and cancel timers",
		Description: "Applies all operations or none. A timer pushes its message once, no earlier than deliverAt, with the " +
			"returned ids. Repeating a request after its timer has fired delivers the message again, unless it has a txn and " +
			"the header regent-deduplicate: true. With that header, the message gets a new message id.",
		RequestBody: jsonBody[wire.TimersRequest](api, "The operations. A bare array is also accepted.", map[string]any{"operations": []any{
			map[string]any{"op": "schedule", "queue": "reminders", "timerKey": "cart-17", "delayMs": 60000, "payload": "eyJjYXJ0IjoxN30="},
		}}),
	}, h.apply)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "cancel-timer", Method: http.MethodDelete, Path: one, Tags: tags,
		Summary:     "Cancel a timer",
		Description: "The status cancelled guarantees that the message is not pushed. A timer that has fired is absent. Quotas and switches do not apply.",
	}, h.cancel)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-timer", Method: http.MethodGet, Path: one, Tags: tags,
		Summary:     "Get a timer",
		Description: "Returns a pending timer with its payload, or 200 with found false.",
	}, h.get)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-timers", Method: http.MethodGet, Path: "/api/v1/timers/{queue}", Tags: tags,
		Summary:     "List or count the timers of a queue",
		Description: "Lists pending timers in byte order of their keys, without payloads. The queue need not exist.",
	}, h.list)
	h.registerQueues(api)
	// Huma marks the members of an embedded pointer as required.
	schemas := api.OpenAPI().Components.Schemas.Map()
	schemas["TimerLookup"].Required, schemas["TimerList"].Required = []string{"found"}, nil
}

// failTimers is fail with the error code that timer clients expect for an unavailable database.
func (h *timerHandler) failTimers(ctx context.Context, err error) *wire.Error {
	e := h.fail(ctx, "timers", err)
	if e.GetStatus() == http.StatusServiceUnavailable && e.Text != e.Code {
		return wire.CodedError(e.GetStatus(), "timers_unavailable", e.Reason, e.Text)
	}
	return e
}

func (h *timerHandler) apply(ctx context.Context, in *applyTimersInput) (*timerReply[wire.TimersResponse], error) {
	reply := &timerReply[wire.TimersResponse]{}
	t, err := h.committer.ParseTimers(in.RawBody)
	if err == nil {
		in.warnOf(append(t.Unknown, otherMembers(in.RawBody, "operations")...), transact.TimerMembers)
		reply.Body.Results, err = h.committer.ApplyTimers(ctx, t, auth.Tenant(ctx), auth.Subject(ctx))
	}
	if err == nil {
		return reply, nil
	}
	e := h.failTimers(ctx, err)
	h.counters.AddTimersRejected(e.Code)
	if e.Code == "timers_disabled" || e.Code == "timers_quota_exceeded" {
		if _, cancels := t.Counts(); cancels > 0 {
			in.response.SetHeader("X-Queen-Timers-Hint", "nothing was applied; send the cancel operations in a request of their own")
		}
	}
	return nil, e
}

func (h *timerHandler) cancel(ctx context.Context, in *cancelTimerInput) (*timerReply[wire.TimerResult], error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	if reason := codec.CheckID(in.Txn); reason != "" {
		return nil, transact.BadTimer("txn", reason)
	}
	results, err := h.committer.ApplyTimers(ctx, transact.CancelTimer(in.Queue, in.TimerKey, codec.NilIfEmpty(in.Txn)), auth.Tenant(ctx), nil)
	if err != nil {
		return nil, h.failTimers(ctx, err)
	}
	return &timerReply[wire.TimerResult]{results[0]}, nil
}

func (h *timerHandler) get(ctx context.Context, in *TimerPath) (*timerReply[wire.TimerLookup], error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	reply := &timerReply[wire.TimerLookup]{}
	args := db.GetTimerParams{Queue: in.Queue, TimerKey: in.TimerKey, TenantID: new(auth.Tenant(ctx))}
	err := h.pool.Read(ctx, func(ctx context.Context, q db.Querier) error {
		rows, err := q.GetTimer(ctx, args)
		if err != nil || len(rows) == 0 {
			return err
		}
		reply.Body = wire.TimerLookup{Found: true, Timer: new(timerOf(rows[0])), Payload: base64.StdEncoding.EncodeToString(rows[0].Payload)}
		headers, err := q.TimerHeaders(ctx, db.TimerHeadersParams(args))
		if err != nil || headers == nil {
			return err
		}
		return json.Unmarshal([]byte(h.keyring.For(auth.Tenant(ctx)).DisplayHeaders(headers)), &reply.Body.Headers)
	})
	if err != nil {
		return nil, h.failTimers(ctx, err)
	}
	return reply, nil
}

func (in *listTimersInput) check() error {
	for _, text := range [][2]string{{"prefix", in.Prefix}, {"after", in.After}} {
		if reason := codec.CheckKey(text[1]); reason != "" {
			return transact.BadTimer(text[0], reason)
		}
	}
	bad := func(code, detail string) error { return wire.CodedError(http.StatusBadRequest, code, "", detail) }
	switch {
	case in.Limit < 0:
		return transact.BadTimer("limit", "must not be negative")
	case in.Mode == "" || in.Mode == "list":
	case in.Mode != "count":
		return bad("timers_read_mode_unknown", "mode must be list or count")
	case in.Prefix == "":
		return bad("timers_count_prefix_required", "prefix is required with mode=count")
	case len(in.Prefix) > maxCountPrefix:
		return bad("timers_count_prefix_too_long", "prefix is longer than 128 bytes")
	case in.After != "" || in.Limit != 0:
		return bad("timers_count_not_paged", "after and limit cannot be used with mode=count")
	}
	return transact.CheckTimerName("queue", in.Queue, codec.CheckName)
}

func (h *timerHandler) list(ctx context.Context, in *listTimersInput) (*timerReply[wire.TimerList], error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	reply, tenant := &timerReply[wire.TimerList]{}, auth.Tenant(ctx)
	limit := min(cmp.Or(in.Limit, defaultTimerPage), maxTimerPage)
	err := h.pool.Read(ctx, func(ctx context.Context, q db.Querier) error {
		if in.Mode == "count" {
			count, err := q.CountTimers(ctx, db.CountTimersParams{Queue: in.Queue, Prefix: in.Prefix, TenantID: &tenant})
			reply.Body.Count = &count
			return err
		}
		rows, err := q.ListTimers(ctx, db.ListTimersParams{Queue: in.Queue, Prefix: in.Prefix, After: in.After, MaxRows: int32(limit + 1), TenantID: &tenant})
		reply.Body.TimerPage = timerPage(rows, limit)
		return err
	})
	if err != nil {
		return nil, h.failTimers(ctx, err)
	}
	return reply, nil
}

// timerPage returns the first limit rows. A further row shows that there is another page.
func timerPage(rows []db.TimerRow, limit int) *wire.TimerPage {
	page := &wire.TimerPage{Rows: []wire.Timer{}, Truncated: len(rows) > limit}
	if page.Truncated {
		rows, page.NextAfter = rows[:limit], &rows[limit-1].TimerKey
	}
	for _, row := range rows {
		page.Rows = append(page.Rows, timerOf(row))
	}
	return page
}

func timerOf(row db.TimerRow) wire.Timer {
	return wire.Timer{
		Queue: row.Queue, TimerKey: row.TimerKey, Partition: row.Partition, Txn: row.TransactionID, MessageID: row.MessageID.String(),
		Encrypted: row.Encrypted, ProducerSub: row.ProducerSub, Attempts: row.Attempts, LastError: row.LastError,
		DeliverAt: row.DeliverAt.UTC().Format(codec.TimeLayout), CreatedAt: row.CreatedAt.UTC().Format(codec.TimeLayout),
		UpdatedAt: row.UpdatedAt.UTC().Format(codec.TimeLayout),
	}
}
