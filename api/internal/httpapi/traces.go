package httpapi

import (
	"context"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

type traceHandler struct{ *base }

type traceInput struct {
	RawBody []byte
}

type namedTracesInput struct {
	TraceName string `path:"traceName" doc:"Percent-encoded." example:"order 4711"`
	Limit     int32  `query:"limit" default:"100" minimum:"0" maximum:"2147483647" doc:"Page size, at most 1000."`
	Offset    int32  `query:"offset" default:"0" minimum:"0" maximum:"2147483647" doc:"Number of rows to skip."`
}

type traceNamesInput struct {
	Limit  int32 `query:"limit" default:"50" minimum:"0" maximum:"2147483647" doc:"Page size, at most 1000."`
	Offset int32 `query:"offset" default:"0" minimum:"0" maximum:"2147483647" doc:"Number of rows to skip."`
}

func (h *traceHandler) register(api *router) {
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "record-trace", Method: http.MethodPost, Path: "/api/v1/traces", Tags: []string{"browse"},
		Summary:     "Record a trace for a message",
		Description: "Traces outlive their message, its partition and its queue. They are kept by default; REGENT_TRACE_RETENTION_DAYS limits their age.",
		RequestBody: jsonBody[wire.TraceRequest](api, "The note.", map[string]any{"transactionId": "order-4711", "partitionId": "7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11", "data": map[string]any{"text": "charged"}, "traceNames": []string{"order 4711"}}),
		Responses: map[string]*huma.Response{
			"201": jsonReply[wire.TraceResponse](api, "It is stored.", wire.TraceResponse{Success: true, TraceID: "01890a5d-ac97-7000-8000-1b2c3d4e5f60"}),
			"404": jsonReply[wire.TraceRefusal](api, "The partition is somebody else's.", nil)},
		DefaultStatus: http.StatusCreated,
	}, h.recordTrace)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-traces", Method: http.MethodGet, Path: "/api/v1/traces/{partitionId}/{transactionId}", Tags: []string{"browse"},
		Summary:     "List the traces of a message, oldest first",
		Description: "Returns an empty list if there are no traces, whether or not the message exists.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.TraceList](api, "The first 1000 traces; none is an empty list.", nil)},
	}, h.listTraces)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-traces-by-name", Method: http.MethodGet, Path: "/api/v1/traces/by-name/{traceName}", Tags: []string{"browse"},
		Summary:     "List the traces with a given name, oldest first",
		Description: "Returns the traces of all queues that have the name in traceNames.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.NamedTraceList](api, "A page of traces.", nil)},
	}, h.listTracesByName)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-trace-names", Method: http.MethodGet, Path: "/api/v1/traces/names", Tags: []string{"browse"},
		Summary:     "List trace names",
		Description: "Returns each name with its number of traces and messages, most recently used first.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.TraceNameList](api, "A page of names.", nil)},
	}, h.listTraceNames)
}

func (h *traceHandler) recordTrace(ctx context.Context, in *traceInput) (*statusReply, error) {
	if err := codec.CheckLengths(in.RawBody, h.cfg.MaxItems, "data"); err != nil {
		return nil, err
	}
	args, invalid := readTrace(in.RawBody)
	if invalid != nil {
		return nil, invalid
	}
	args.TenantID = auth.Tenant(ctx)
	var id uuid.UUID
	err := h.pool.Call(ctx, func(ctx context.Context, q db.Querier) (err error) {
		id, err = q.RecordTrace(ctx, args)
		return err
	})
	switch {
	case err != nil && errors.Is(dberr.From(err), dberr.ErrNotFound):
		return &statusReply{Status: http.StatusNotFound, ContentType: "application/json",
			Body: []byte(`{"success":false,"error":"Message not found","code":"QN404","retryable":false}`)}, nil
	case err != nil:
		return nil, h.failPrefixed(ctx, "trace", err)
	}
	body := codec.AppendUUID([]byte(`{"success":true,"traceId":"`), id)
	return &statusReply{Status: http.StatusCreated, ContentType: "application/json", Body: append(body, `"}`...)}, nil
}

func readTrace(body []byte) (args db.RecordTraceParams, invalid *wire.Error) {
	var in struct {
		TransactionID *string        `json:"transactionId"`
		PartitionID   *string        `json:"partitionId"`
		Data          jsontext.Value `json:"data"`
		ConsumerGroup *string        `json:"consumerGroup"`
		EventType     *string        `json:"eventType"`
		TraceNames    jsontext.Value `json:"traceNames"`
	}
	if invalid := codec.Unmarshal(body, &in); invalid != nil {
		return args, invalid
	}
	switch {
	case codec.Deref(in.TransactionID) == "" || codec.Deref(in.PartitionID) == "":
		return args, wire.BadRequest("transactionId and partitionId are required")
	case len(in.Data) == 0 || in.Data.Kind() == 'n':
		return args, wire.BadField("data", "is required")
	}
	if reason := codec.CheckID(*in.TransactionID); reason != "" {
		return args, wire.BadField("transactionId", reason)
	}
	args = db.RecordTraceParams{TransactionID: *in.TransactionID, Data: string(in.Data), ConsumerGroup: in.ConsumerGroup, EventType: in.EventType, TraceNames: traceNames(in.TraceNames)}
	names := []named{{"consumerGroup", codec.Deref(in.ConsumerGroup)}, {"eventType", codec.Deref(in.EventType)}}
	for _, name := range args.TraceNames {
		names = append(names, named{"traceNames", name})
	}
	if invalid = checkNames(names...); invalid != nil {
		return args, invalid
	}
	var err error
	if args.PartitionID, err = uuid.Parse(*in.PartitionID); err != nil {
		return args, wire.NewError(http.StatusInternalServerError, "", "trace failed: partitionId is not a UUID")
	}
	return args, nil
}

// traceNames returns the names in a string or an array of strings, and ignores other values.
func traceNames(raw jsontext.Value) []string {
	names := []string{}
	var all []jsontext.Value
	if raw.Kind() == '"' {
		all = []jsontext.Value{raw}
	} else if raw.Kind() == '[' {
		_ = jsonv2.Unmarshal(raw, &all) // it was read as part of the body already
	}
	for _, v := range all {
		if v.Kind() == '"' && text(v) != "" {
			names = append(names, text(v))
		}
	}
	return names
}

type tracesInput struct {
	MessagePath
	// With true, data of more than 16 KiB is null, and data_preview has its beginning. The console uses this. It is hidden
	// because an operation's first query parameter would change the signature of its method in the Go client.
	Preview boolParam `query:"preview" hidden:"true"`
}

func (h *traceHandler) listTraces(ctx context.Context, in *tracesInput) (*rawReply, error) {
	previews, invalid := in.Preview.parse("preview", false)
	if invalid != nil {
		return nil, invalid
	}
	partition, ok := in.address()
	if !ok {
		return &rawReply{ContentType: "application/json", Body: []byte(`{"traces":[]}`)}, nil
	}
	args := db.ListTracePreviewsParams{MaxBytes: maxBytes(previews), PartitionID: partition, TransactionID: in.TransactionID, TenantID: auth.Tenant(ctx)}
	return h.readJSON(ctx, "trace", func(ctx context.Context, q db.Querier) ([]byte, error) { return q.ListTracePreviews(ctx, args) })
}

func (h *traceHandler) listTracesByName(ctx context.Context, in *namedTracesInput) (*rawReply, error) {
	if invalid := checkName("traceName", in.TraceName); invalid != nil {
		return nil, invalid
	}
	args := db.ListTracesByNameParams{TraceName: in.TraceName, MaxRows: in.Limit, Skip: in.Offset, TenantID: auth.Tenant(ctx)}
	return h.readJSON(ctx, "trace", func(ctx context.Context, q db.Querier) ([]byte, error) { return q.ListTracesByName(ctx, args) })
}

func (h *traceHandler) listTraceNames(ctx context.Context, in *traceNamesInput) (*rawReply, error) {
	args := db.ListTraceNamesParams{MaxRows: in.Limit, Skip: in.Offset, TenantID: auth.Tenant(ctx)}
	return h.readJSON(ctx, "trace", func(ctx context.Context, q db.Querier) ([]byte, error) { return q.ListTraceNames(ctx, args) })
}
