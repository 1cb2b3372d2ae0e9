package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type changedHandler struct{ *base }

const (
	maxChangedEntries = 64
	maxChangedLimit   = 1000
)

// noCursor replaces a cursor that PostgreSQL could not store as text. It is never valid.
const noCursor = "?"

type changedInput struct {
	RawBody []byte
}

func (h *changedHandler) register(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "partitions-changed", Method: http.MethodPost, Path: "/api/v1/partitions/changed", Tags: []string{"messages"},
		Summary: "List partitions, all or those written since a time",
		Description: "To mirror a queue, list the changes since the last safeTime, fetch them, and continue from the new safeTime. A " +
			"partition that is written between two pages is listed again.",
		RequestBody: jsonBody[wire.ChangedRequest](api, "What to list.", map[string]any{"entries": []any{
			map[string]any{"queue": "orders", "since": "2025-01-31T12:00:00.000000Z", "limit": 1000}}}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.ChangedResponse](api, "One element an entry.", map[string]any{
			"safeTime": "2025-01-31T12:04:57.412331Z", "safeTimeDegraded": false, "entries": []any{map[string]any{"queue": "orders", "next": nil, "partitions": []any{
				map[string]any{"name": "customer-17", "lastOffset": 1811, "logStart": 1400, "lastWriteAt": "2025-01-31T12:04:12.000000Z"}}}}})},
		Errors: []int{http.StatusInternalServerError},
	}, h.partitionsChanged)
}

func (h *changedHandler) partitionsChanged(ctx context.Context, in *changedInput) (*rawReply, error) {
	args, err := parseChanged(in.RawBody)
	if err != nil {
		return nil, err
	}
	args.TenantID = auth.Tenant(ctx)
	var rows []db.ChangedRow
	var timeline int64
	err = h.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		if rows, err = q.PartitionsChanged(ctx, *args); err == nil {
			timeline, err = q.GetTimeline(ctx)
		}
		return err
	})
	if err != nil {
		return nil, h.failPrefixed(ctx, "partitions changed", err)
	}
	return &rawReply{ContentType: "application/json", Body: renderChanged(args.Queues, rows, timeline)}, nil
}

// renderChanged builds the response. The first row holds the safe time.
func renderChanged(queues []string, rows []db.ChangedRow, timeline int64) []byte {
	out := append(make([]byte, 0, 256+160*len(rows)), `{"safeTime":"`...)
	out = rows[0].SafeTime.UTC().AppendFormat(out, codec.TimeLayout)
	out = strconv.AppendBool(append(out, `","safeTimeDegraded":`...), rows[0].SafeTimeDegraded)
	if held := rows[0].SafeTimeHeldBy; held != nil {
		out = codec.AppendText(append(out, `,"safeTimeHeldBy":`...), *held)
	}
	out = append(appendTimeline(append(out, ','), timeline), `"entries":[`...)
	rows = rows[1:]
	for entry, queue := range queues {
		n := 0
		for n < len(rows) && rows[n].Entry == int32(entry) {
			n++
		}
		if entry > 0 {
			out = append(out, ',')
		}
		out = appendPage(codec.AppendText(append(out, `{"queue":`...), queue), rows[:n])
		rows = rows[n:]
	}
	return append(out, "]}"...)
}

// appendPage ends an entry with its error, or with its partitions and the next cursor.
func appendPage(out []byte, rows []db.ChangedRow) []byte {
	var next *string
	if len(rows) > 0 {
		if rows[0].Error != nil {
			return append(codec.AppendText(append(out, `,"error":`...), *rows[0].Error), '}')
		}
		next = rows[len(rows)-1].Next
	}
	out = append(out, `,"partitions":[`...)
	for i := range rows {
		if i > 0 {
			out = append(out, ',')
		}
		out = codec.AppendText(append(out, `{"name":`...), *rows[i].Name)
		out = strconv.AppendInt(append(out, `,"lastOffset":`...), *rows[i].LastOffset, 10)
		out = strconv.AppendInt(append(out, `,"logStart":`...), *rows[i].LogStart, 10)
		out = rows[i].LastWriteAt.UTC().AppendFormat(append(out, `,"lastWriteAt":"`...), codec.TimeLayout)
		out = append(out, `"}`...)
	}
	return append(codec.AppendOptional(append(out, `],"next":`...), next), '}')
}

func parseChanged(body []byte) (*db.PartitionsChangedParams, error) {
	args := &db.PartitionsChangedParams{Queues: []string{}, Sinces: []*string{}, Afters: []*string{}, Limits: []int32{}}
	var sent struct {
		Entries codec.List[wire.ChangedQuery] `json:"entries"`
	}
	sent.Entries.Name = "entries"
	sent.Entries.Each = func(at codec.Position, query *wire.ChangedQuery) error { return addChangedQuery(args, at, query) }
	if _, err := codec.Decode(body, &sent); err != nil {
		return nil, err
	}
	return args, sent.Entries.Require()
}

// addChangedQuery validates one entry. The stored function validates the cursor, so that a bad one
// fails only its entry.
func addChangedQuery(args *db.PartitionsChangedParams, at codec.Position, sent *wire.ChangedQuery) error {
	switch err := cmp.Or(at.Check("queue", sent.Queue, codec.CheckName), at.Check("since", sent.Since, checkSince)); {
	case at.Index >= maxChangedEntries:
		return wire.BadRequest("bad body: entries has more than 64 elements")
	case err != nil:
		return err
	case sent.Queue == nil:
		return at.Bad("queue", "is required")
	case *sent.Queue == "":
		return at.Bad("queue", "must not be empty")
	}
	if sent.Since != nil { // truncate to microseconds; rounding up could skip a write
		since, _ := timeParam(*sent.Since).parse("since")
		*sent.Since = since.UTC().Format(codec.TimeLayout)
	}
	if codec.CheckText(codec.Deref(sent.After)) != "" {
		*sent.After = noCursor
	}
	args.Queues, args.Sinces, args.Afters = append(args.Queues, *sent.Queue), append(args.Sinces, sent.Since), append(args.Afters, sent.After)
	args.Limits = append(args.Limits, int32(codec.Clamp(sent.Limit, maxChangedLimit, 1, maxChangedLimit)))
	return nil
}

func checkSince(text string) string {
	if at, _ := timeParam(text).parse("since"); at == nil {
		return "is not an RFC 3339 time: " + strconv.Quote(wire.Clip(text, 64))
	}
	return ""
}
