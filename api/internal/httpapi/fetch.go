package httpapi

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type fetchHandler struct {
	*base
	keyring  *encryption.Keyring
	stopping <-chan struct{}
}

// Limits of a fetch. fetchRecheck is the polling interval of a waiting one.
const (
	maxFetchEntries = 1024
	maxFetchWait    = 30 * time.Second
	fetchBytes      = 1 << 20
	maxFetchBytes   = 8 << 20
	fetchRecheck    = 200 * time.Millisecond
)

type fetchInput struct {
	RawBody []byte
}

type fetchRequest struct {
	args     db.FetchV2Params
	wait     time.Duration
	minBytes int64
}

func (h *fetchHandler) register(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "fetch", Method: http.MethodPost, Path: "/api/v1/fetch", Tags: []string{"messages"},
		Summary:     "Read messages by offset",
		Description: "Reads partitions from absolute offsets: no consumer group, no lease, no cursor, and nothing is written. delayedProcessing and windowBuffer do not hold messages back here. A response holds at most 64 MiB.",
		RequestBody: jsonBody[wire.FetchRequest](api, "Where to read.", map[string]any{"maxWaitMs": 5000, "entries": []any{
			map[string]any{"queue": "orders", "partition": "customer-17", "offset": 1400}}}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.FetchResponse](api, "One element an entry.", map[string]any{"entries": []any{map[string]any{
			"queue": "orders", "partition": "customer-17", "highWatermark": 1401, "logStartOffset": 200, "records": []any{map[string]any{
				"offset": 1400, "transactionId": "order-4711", "payload": map[string]any{"total": 12.5}, "ts": "2025-01-31T12:00:00.000001Z"}}}}})},
		Errors: []int{http.StatusInternalServerError},
	}, h.fetch)
}

func (h *fetchHandler) fetch(ctx context.Context, in *fetchInput) (*rawReply, error) {
	r, err := parseFetch(in.RawBody)
	if err != nil {
		return nil, err
	}
	r.args.TenantID = auth.Tenant(ctx)
	rows, timeline, err := h.fetchWaiting(ctx, r)
	if err != nil {
		return nil, h.failPrefixed(ctx, "fetch", err)
	}
	for i := range rows {
		h.keyring.For(r.args.TenantID).DecryptAll(rows[i].Payloads)
	}
	return &rawReply{ContentType: "application/json", Body: r.render(rows, timeline)}, nil
}

// fetchWaiting reads until there are enough bytes, an entry has an error other than lag, or the wait
// ends. It holds no connection while it waits. The timeline is read last, so that messages of a new
// one are never returned with the old number.
func (h *fetchHandler) fetchWaiting(ctx context.Context, r *fetchRequest) (rows []db.FetchRowV2, timeline int64, err error) {
	end := time.Now().Add(r.wait)
	for len(r.args.Queues) > 0 {
		done := false
		err = h.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
			rows, err = q.FetchV2(ctx, r.args)
			if done = time.Until(end) <= 0 || r.enough(rows); done && err == nil {
				timeline, err = q.GetTimeline(ctx)
			}
			return err
		})
		if err != nil || done {
			return rows, timeline, err
		}
		select {
		case <-time.After(min(time.Until(end), fetchRecheck)):
		case <-h.stopping:
			end = time.Now()
		case <-ctx.Done():
			return nil, 0, ctx.Err()
		}
	}
	return nil, 0, nil
}

func (r *fetchRequest) enough(rows []db.FetchRowV2) bool {
	left := r.minBytes
	for i := range rows {
		if rows[i].Error != nil && *rows[i].Error != replicaLag {
			return true
		}
		for _, payload := range rows[i].Payloads {
			left -= int64(max(len(payload), 1))
		}
	}
	return left <= 0
}

func (r *fetchRequest) render(rows []db.FetchRowV2, timeline int64) []byte {
	size := 64
	for i := range rows {
		size += 256
		for _, payload := range rows[i].Payloads {
			size += len(payload) + 160
		}
	}
	out := appendTimeline(append(make([]byte, 0, size), '{'), timeline)
	out = append(out, `"entries":[`...)
	for entry := range r.args.Queues {
		n := 0
		for n < len(rows) && rows[n].Entry == int32(entry) {
			n++
		}
		if entry > 0 {
			out = append(out, ',')
		}
		out = r.appendEntry(out, entry, rows[:n])
		rows = rows[n:]
	}
	return append(out, "]}"...)
}

// appendTimeline appends the timeline member and a comma, unless the timeline is unknown.
func appendTimeline(out []byte, timeline int64) []byte {
	if timeline == 0 {
		return out
	}
	return append(strconv.AppendInt(append(out, `"timeline":`...), timeline, 10), ',')
}

// appendEntry appends one entry. Its first row holds the bounds and the others hold messages.
func (r *fetchRequest) appendEntry(out []byte, entry int, rows []db.FetchRowV2) []byte {
	out = codec.AppendText(append(out, `{"queue":`...), r.args.Queues[entry])
	out = codec.AppendText(append(out, `,"partition":`...), *cmp.Or(r.args.Partitions[entry], new("Default")))
	out = append(out, `,"records":[`...)
	for i := 1; i < len(rows); i++ {
		out = appendRecords(out, &rows[i], i > 1)
	}
	out = strconv.AppendInt(append(out, `],"highWatermark":`...), rows[0].HighWatermark, 10)
	out = strconv.AppendInt(append(out, `,"logStartOffset":`...), rows[0].LogStart, 10)
	if rows[0].Error != nil {
		out = codec.AppendText(append(out, `,"error":`...), *rows[0].Error)
	}
	return append(out, '}')
}

func appendRecords(out []byte, row *db.FetchRowV2, comma bool) []byte {
	slice := db.SliceRow{IDBase: row.IDBase, SegmentBase: row.SegmentBase, FirstOffset: row.FirstOffset, TransactionIds: row.TransactionIds, Offsets: row.Offsets}
	tail := append(row.CreatedAt.UTC().AppendFormat([]byte(`,"ts":"`), codec.TimeLayout), `"}`...)
	for i, payload := range row.Payloads {
		if comma || i > 0 {
			out = append(out, ',')
		}
		out = strconv.AppendInt(append(out, `{"offset":`...), consume.OffsetOf(&slice, i), 10)
		out = codec.AppendText(append(out, `,"transactionId":`...), consume.TransactionID(&slice, i))
		out = codec.AppendKey(out, codec.At(row.Keys, i))
		out = codec.AppendHeaders(out, codec.Deref(codec.At(row.Headers, i)))
		out = codec.AppendData(append(out, `,"payload":`...), payload)
		out = append(out, tail...)
	}
	return out
}

// sentFetchEntry is a wire.FetchEntry whose partition may also be a number.
type sentFetchEntry struct {
	wire.FetchEntry
	Partition *nameOrNumber `json:"partition"`
}

type nameOrNumber string

// UnmarshalJSONFrom keeps a number as text, and leaves any other value to the rules for strings.
func (n *nameOrNumber) UnmarshalJSONFrom(decoder *jsontext.Decoder) error {
	if decoder.PeekKind() != '0' {
		return errors.ErrUnsupported
	}
	number, err := decoder.ReadValue()
	*n = nameOrNumber(number)
	return err
}

func parseFetch(body []byte) (*fetchRequest, error) {
	r := &fetchRequest{args: db.FetchV2Params{Queues: []string{}, Partitions: []*string{}, Offsets: []int64{}, MaxBytes: []int32{}}}
	var sent struct {
		wire.FetchRequest
		Entries codec.List[sentFetchEntry] `json:"entries"`
	}
	sent.Entries = codec.List[sentFetchEntry]{Name: "entries", Each: r.addEntry}
	if _, err := codec.Decode(body, &sent); err != nil {
		return nil, err
	}
	if r.minBytes = codec.Clamp(sent.MinBytes, 1, 0, 1<<62); r.minBytes > 0 {
		r.wait = time.Duration(codec.Clamp(sent.MaxWaitMs, 0, 0, maxFetchWait.Milliseconds())) * time.Millisecond
	}
	return r, sent.Entries.Require()
}

func (r *fetchRequest) addEntry(at codec.Position, sent *sentFetchEntry) error {
	partition := (*string)(sent.Partition)
	switch err := cmp.Or(at.Check("queue", sent.Queue, codec.CheckName), at.Check("partition", partition, codec.CheckName)); {
	case at.Index >= maxFetchEntries:
		return wire.BadRequest("bad body: entries has more than 1024 elements")
	case err != nil:
		return err
	case sent.Queue == nil:
		return at.Bad("queue", "is required")
	case sent.Offset == nil:
		return at.Bad("offset", "is required")
	case *sent.Offset < 0:
		return at.Bad("offset", "must not be negative")
	}
	r.args.Queues, r.args.Partitions = append(r.args.Queues, *sent.Queue), append(r.args.Partitions, partition)
	r.args.Offsets = append(r.args.Offsets, *sent.Offset)
	r.args.MaxBytes = append(r.args.MaxBytes, int32(codec.Clamp(sent.MaxBytes, fetchBytes, 1, maxFetchBytes)))
	return nil
}
