package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

var errNoStreamPartition = wire.NewError(http.StatusNotFound, "", "not found")

var errUnreadableState = wire.NewError(http.StatusServiceUnavailable, "",
	"the state of the stream is encrypted with a key that this server lacks; see REGENT_ENCRYPTION_KEYS")

type streamHandler struct {
	*base
	committer *transact.Committer
	keyring   *encryption.Keyring
}

type (
	streamStateInput  struct{ Body wire.StreamStateRequest }
	streamStateOutput struct{ Body wire.StreamState }
	streamCycleOutput struct{ Body wire.StreamCycleResult }
)

func (h *streamHandler) register(api *router) {
	total := json.RawMessage(`{"sum":42}`)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-stream-state", Method: http.MethodPost, Path: "/streams/v1/state/get", Tags: []string{"streams"},
		Summary:     "Read the state of a stream query in one partition",
		Description: "Returns all matching keys, without paging. An unknown query has none; an unknown partition returns 404.",
		Errors:      []int{http.StatusNotFound},
		RequestBody: requiredBody("The keys to read.", wire.StreamStateRequest{QueryID: exampleQueryID, PartitionID: examplePartitionID}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.StreamState](api, "The keys in byte order.",
			wire.StreamState{Success: true, Rows: []wire.StreamStateRow{{Key: "total", Value: total, UpdatedAt: *exampleTime()}}})},
	}, h.getState)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "commit-stream-cycle", Method: http.MethodPost, Path: "/streams/v1/cycle", Tags: []string{"streams"},
		Summary: "Change state, push and acknowledge, all or nothing",
		Description: "A lost lease or an unknown query returns 200 with success false, and nothing changes. " +
			"The same happens if a key fails its if_updated_at or if_absent, or if a cycle without an ack pushes and only deletes keys, and one of them is already gone.",
		Errors: []int{http.StatusNotFound},
		RequestBody: jsonBody[wire.StreamCycleRequest](api, "The changes.", wire.StreamCycleRequest{
			QueryID: exampleQueryID, PartitionID: examplePartitionID, ConsumerGroup: "streams.revenue",
			StateOps:  []wire.StreamStateOp{{Type: "upsert", Key: new("total"), Value: total}},
			PushItems: []wire.StreamPushItem{{Queue: "totals", Payload: total}},
			Ack:       &wire.StreamAck{LeaseID: "01890a5d-ac96-7000-8000-7d9f3b1e4a52"},
		}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.StreamCycleResult](api, "What was committed, or why nothing was.", wire.StreamCycleResult{
			Success: true, QueryID: exampleQueryID, PartitionID: examplePartitionID, QueueName: "orders", StateOpsApplied: 1,
			PushResults: []wire.StreamPushResult{{Queue: "totals", Partition: "Default", Status: "queued", BaseOffset: new(int64(17)), Count: 1}},
			AckResult:   &wire.StreamAckResult{Success: true, Count: 2, LeaseReleased: true},
		})},
	}, h.commitCycle)
}

func parseStreamIDs(queryID, partitionID string) (query, partition uuid.UUID, err error) {
	if query, err = uuid.Parse(queryID); err != nil {
		return query, partition, wire.BadField("query_id", "must be a UUID")
	}
	if partition, err = uuid.Parse(partitionID); err != nil {
		return query, partition, wire.BadField("partition_id", "must be a UUID")
	}
	return query, partition, nil
}

func (h *streamHandler) checkStateFilters(r wire.StreamStateRequest) error {
	if reason := codec.CheckStateKey(r.KeyPrefix); reason != "" {
		return wire.BadField("key_prefix", reason)
	}
	for i, key := range r.Keys {
		if reason := codec.CheckStateKey(key); reason != "" {
			return wire.BadField(fmt.Sprintf("keys[%d]", i), reason)
		}
	}
	return codec.CheckCount("keys", len(r.Keys), h.cfg.MaxItems)
}

func (h *streamHandler) getState(ctx context.Context, in *streamStateInput) (*streamStateOutput, error) {
	r := in.Body
	query, partition, err := parseStreamIDs(r.QueryID, r.PartitionID)
	if err != nil {
		return nil, err
	}
	if err := h.checkStateFilters(r); err != nil {
		return nil, err
	}
	var rows []db.StreamStateRow
	err = h.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.GetStreamState(ctx, db.GetStreamStateParams{
			QueryID: query, PartitionID: partition, Keys: r.Keys, KeyPrefix: r.KeyPrefix, RipeAtOrBefore: r.RipeAtOrBefore,
			TenantID: auth.Tenant(ctx),
		})
		return err
	})
	switch {
	case err != nil && errors.Is(dberr.From(err), dberr.ErrNotFound):
		return nil, errNoStreamPartition
	case err != nil:
		return nil, h.fail(ctx, "stream state", err)
	}
	state := wire.StreamState{Success: true, Rows: make([]wire.StreamStateRow, len(rows))}
	for i, row := range rows {
		state.Rows[i] = wire.StreamStateRow{Key: row.Key, Value: row.Value, UpdatedAt: row.UpdatedAt.UTC()}
	}
	if decryptState(h.keyring.For(auth.Tenant(ctx)), state.Rows) {
		return &streamStateOutput{state}, nil
	}
	// In a queue that was never encrypted, a value that looks like an envelope is the application's own.
	found, err := readValue(ctx, h.base, "stream state", func(ctx context.Context, q db.Querier) ([]db.EncryptedTargetRow, error) {
		return q.FindEncrypted(ctx, db.FindEncryptedParams{PartitionIds: []uuid.UUID{partition}, TenantID: auth.Tenant(ctx), OrFormerly: true})
	})
	if len(found) > 0 {
		return nil, errUnreadableState
	}
	return &streamStateOutput{state}, err
}

// decryptState decrypts values in place, and reports whether no envelope remains.
func decryptState(cipher encryption.Cipher, rows []wire.StreamStateRow) bool {
	isComplete := true
	for i := range rows {
		text, ok := cipher.TryDecrypt(string(rows[i].Value))
		rows[i].Value, isComplete = json.RawMessage(text), isComplete && ok
	}
	return isComplete
}

func (h *streamHandler) commitCycle(ctx context.Context, in *streamCycleInput) (*streamCycleOutput, error) {
	if err := codec.CheckLengths(in.RawBody, h.cfg.MaxItems, "value", "payload", "data"); err != nil {
		return nil, err
	}
	r, err := in.read()
	if err != nil {
		return nil, err
	}
	query, partition, err := parseStreamIDs(r.QueryID, r.PartitionID)
	if err != nil {
		return nil, err
	}
	cycle, err := transact.NewCycle(query, partition, &r, h.cfg.MaxItems)
	if err != nil {
		return nil, err
	}
	result, err := h.committer.CommitCycle(ctx, cycle, auth.Tenant(ctx), auth.Subject(ctx))
	if err == nil {
		return &streamCycleOutput{*result}, nil
	}
	switch e := h.fail(ctx, "stream cycle", err); {
	case e.GetStatus() == http.StatusNotFound && e.Invalid == "partition_id":
		return nil, errNoStreamPartition
	case e.GetStatus() == http.StatusNotFound, e.GetStatus() == http.StatusConflict:
		return &streamCycleOutput{wire.StreamCycleResult{
			Error: e.Text, Code: e.Code, QueryID: r.QueryID, PartitionID: r.PartitionID, PushResults: []wire.StreamPushResult{},
			StateChanged: dberr.From(err).Field == "p_if_updated_at",
		}}, nil
	default:
		return nil, e
	}
}
