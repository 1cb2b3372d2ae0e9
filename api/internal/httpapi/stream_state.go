package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type listStreamStateInput struct {
	Name        string `path:"name" doc:"Percent-encoded." example:"revenue"`
	PartitionID string `path:"partitionId" doc:"Id of the source partition." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Start       string `query:"start" doc:"The lowest key to return, such as the nextStart of the previous page."`
	Limit       int32  `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"Keys per page."`
}

func (h *streamQueryHandler) registerState(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-stream-state", Method: http.MethodGet, Path: "/streams/v1/queries/{name}/partitions/{partitionId}/state", Tags: []string{"streams"},
		Summary:     "Page through the state of a stream query in one partition",
		Description: "A page ends after about 4 MiB of values. An unknown query or partition returns 404.",
		Errors:      []int{http.StatusNotFound},
		Responses: map[string]*huma.Response{"200": jsonReply[wire.StreamStatePage](api, "A page of keys in byte order.", wire.StreamStatePage{
			Queue: "orders", Partition: "shop-1", Rows: []wire.StreamStateRow{{Key: "total", Value: json.RawMessage(`{"sum":42}`), UpdatedAt: *exampleTime()}}})},
	}, h.listState)
}

func (h *streamQueryHandler) listState(ctx context.Context, in *listStreamStateInput) (*rawReply, error) {
	if invalid := checkName("name", in.Name); invalid != nil {
		return nil, invalid
	}
	partition, err := uuid.Parse(in.PartitionID)
	if err != nil {
		return nil, wire.BadField("partitionId", "must be a UUID")
	}
	if reason := codec.CheckStateKey(in.Start); reason != "" {
		return nil, wire.BadField("start", reason)
	}
	args := db.ListStreamStateParams{Name: in.Name, PartitionID: partition, Start: in.Start, MaxRows: in.Limit, TenantID: auth.Tenant(ctx)}
	return h.readJSON(ctx, "stream state", func(ctx context.Context, q db.Querier) ([]byte, error) {
		var page wire.StreamStatePage
		document, err := q.ListStreamState(ctx, args)
		if err == nil {
			err = json.Unmarshal(document, &page)
		}
		// Encoding the page again would reformat the values. An operator may see an envelope, as among messages.
		for _, row := range page.Rows {
			if text, _ := h.keyring.For(args.TenantID).TryDecrypt(string(row.Value)); text != string(row.Value) {
				document = bytes.Replace(document, row.Value, []byte(text), 1)
			}
		}
		return document, err
	})
}
