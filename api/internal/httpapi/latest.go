package httpapi

import (
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type latestHandler struct {
	*base
	keyring *encryption.Keyring
}

type latestInput struct {
	Queue     string `query:"queue" required:"true" maxLength:"255" doc:"Name of the queue." example:"prices"`
	Partition string `query:"partition" default:"Default" maxLength:"255" doc:"Name of the partition." example:"eu"`
	Key       string `query:"key" required:"true" maxLength:"1024" doc:"Key of the message, as pushed." example:"ACME"`
}

func (h *latestHandler) register(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-latest", Method: http.MethodGet, Path: "/api/v1/messages/latest", Tags: []string{"browse"},
		Summary: "Get the newest message of a key",
		Description: "Reads one partition of a compacted queue; other queues return 409. The result does not depend on whether " +
			"compaction has run. Returns 404 if the key has no message or its newest payload is null.",
		Errors:    []int{http.StatusNotFound, http.StatusConflict},
		Responses: map[string]*huma.Response{"200": jsonReply[wire.LatestMessage](api, "The message.", nil)},
	}, h.getLatest)
}

func (h *latestHandler) getLatest(ctx context.Context, in *latestInput) (*rawReply, error) {
	if invalid := checkNames(named{"queue", in.Queue}, named{"partition", in.Partition}); invalid != nil {
		return nil, invalid
	}
	if reason := codec.CheckKey(in.Key); reason != "" {
		return nil, wire.BadField("key", reason)
	}
	var rows []db.LatestRow
	var headers []json.RawMessage
	args := db.GetLatestParams{Queue: in.Queue, Key: in.Key, Partition: in.Partition, TenantID: auth.Tenant(ctx)}
	err := h.pool.Call(ctx, func(ctx context.Context, q db.Querier) (err error) {
		if rows, err = q.GetLatest(ctx, args); err != nil || len(rows) == 0 {
			return err
		}
		headers, err = q.MessageHeaders(ctx, db.MessageHeadersParams{
			PartitionIds: []uuid.UUID{rows[0].PartitionID}, Offsets: []int64{rows[0].Offset}, MessageIds: []uuid.UUID{rows[0].ID}, TenantID: args.TenantID,
		})
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "get the latest message of a key", err)
	}
	if len(rows) == 0 {
		return nil, wire.NewError(http.StatusNotFound, "", "The key has no message, or it was deleted")
	}
	row := &rows[0]
	payload := string(row.Payload)
	payload, encrypted := h.keyring.For(args.TenantID).Display(&payload)
	if encrypted && strings.TrimSpace(payload) == "null" {
		return nil, wire.NewError(http.StatusNotFound, "", "The key has no message, or it was deleted")
	}
	return &rawReply{ContentType: "application/json", Body: renderLatest(in.Queue, row, payload, headers[0])}, nil
}

func renderLatest(queue string, row *db.LatestRow, payload string, headers json.RawMessage) []byte {
	out := codec.AppendText([]byte(`{"queue":`), queue)
	out = codec.AppendText(append(out, `,"partition":`...), row.Partition)
	out = append(codec.AppendUUID(append(out, `,"partitionId":"`...), row.PartitionID), '"')
	out = codec.AppendText(append(out, `,"key":`...), row.Key)
	out = strconv.AppendInt(append(out, `,"offset":`...), row.Offset, 10)
	out = append(codec.AppendUUID(append(out, `,"id":"`...), row.ID), '"')
	out = codec.AppendText(append(out, `,"transactionId":`...), row.TransactionID)
	out = codec.AppendHeaders(out, headers)
	out = codec.AppendData(append(out, `,"data":`...), payload)
	out = row.CreatedAt.UTC().AppendFormat(append(out, `,"createdAt":"`...), codec.TimeLayout)
	return append(out, `"}`...)
}
