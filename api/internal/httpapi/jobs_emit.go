package httpapi

import (
	"context"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"fmt"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// emitHandler stores the values that running jobs emit.
type emitHandler struct {
	*base
	keyring *encryption.Keyring
}

type emitInput struct{ Body wire.EmitRequest }

// emittedRow is a batch in the form of queen._emitted_batch.
type emittedRow struct {
	PartitionID   uuid.UUID `json:"partition_id"`
	Offset        int64     `json:"offset"`
	ConsumerGroup *string   `json:"consumer_group,omitzero"`
	LeaseID       string    `json:"lease_id"`
	Step          string    `json:"step"`
	Run           int64     `json:"run"`
	Batch         int32     `json:"batch"`
	Items         string    `json:"items"`
	Sizes         []int     `json:"sizes"`

	index int // of the batch in its request
}

func (h *emitHandler) register(api *router) {
	lease := wire.JobLease{PartitionID: examplePartitionID, Offset: 1090, LeaseID: exampleLeaseID}
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "emit-values", Method: http.MethodPost, Path: "/api/v1/emitted", Tags: []string{"jobs"},
		Summary: "Store the values that jobs have emitted",
		Description: "Send all values of a step before its record, and those of a job before its ack. The first batch of a run retracts the " +
			"earlier values of its step, so send an empty one before you run a step that the journal lists under emitted. " +
			"The values of an encrypted queue are encrypted. The request is safe to retry.",
		RequestBody: requiredBody("The leased jobs and their values.", wire.EmitRequest{
			Batches: []wire.EmittedBatch{{JobLease: lease, Step: "answer", Values: []json.RawMessage{json.RawMessage(`"Hello"`)}}}}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.EmitResponse](api, "The result of each batch.",
			wire.EmitResponse{Results: []wire.EmitResult{{Status: "stored"}}})},
	}, h.emit)
}

func (h *emitHandler) emit(ctx context.Context, in *emitInput) (*typedReply[wire.EmitResponse], error) {
	results := make([]wire.EmitResult, len(in.Body.Batches))
	var rows []emittedRow
	var partitions []uuid.UUID
	for i, batch := range in.Body.Batches {
		row, err := emittedRowOf(batch, i)
		if err != nil {
			results[i] = refusedBatch(err)
			continue
		}
		rows, partitions = append(rows, row), append(partitions, row.PartitionID)
	}
	encrypted, err := h.keyring.EncryptedPartitions(ctx, auth.Tenant(ctx), partitions)
	if err == nil {
		err = h.store(ctx, rows, results, func(partition uuid.UUID) bool { return encrypted[partition] })
	}
	if err == nil { // a queue may just have become encrypted
		rows = slices.DeleteFunc(rows, func(row emittedRow) bool { return results[row.index].Status != "plaintext" })
		err = h.store(ctx, rows, results, func(uuid.UUID) bool { return true })
	}
	if err != nil {
		return nil, h.fail(ctx, "store emitted values", err)
	}
	return &typedReply[wire.EmitResponse]{wire.EmitResponse{Results: results}}, nil
}

func refusedBatch(reason error) wire.EmitResult {
	return wire.EmitResult{Status: "refused", Error: reason.Error()}
}

// emittedRowOf checks what the database cannot, and returns a row that is not encrypted.
func emittedRowOf(batch wire.EmittedBatch, index int) (row emittedRow, err error) {
	row = emittedRow{Offset: batch.Offset, LeaseID: batch.LeaseID, Step: batch.Step, Run: batch.Run, Batch: batch.Batch, index: index}
	if row.PartitionID, row.ConsumerGroup, err = checkJournalCall(batch.JobLease, ""); err != nil {
		return row, err
	}
	if invalid := checkName("step", batch.Step); invalid != nil {
		return row, invalid
	}
	items := []byte{'['}
	for i, value := range batch.Values {
		if !codec.IsPayload(fmt.Appendf(nil, "[%s]", value)) { // a response has it one level deeper than a payload
			return row, wire.BadField(fmt.Sprintf("values[%d]", i), "is nested too deeply")
		}
		if i > 0 {
			items = append(items, ',')
		}
		items, row.Sizes = append(items, value...), append(row.Sizes, len(value))
	}
	row.Items = string(append(items, ']'))
	return row, nil
}

// store makes one statement for the rows, and sets their results.
func (h *emitHandler) store(ctx context.Context, rows []emittedRow, results []wire.EmitResult, isEncrypted func(partition uuid.UUID) bool) error {
	var sealed []emittedRow
	for _, row := range rows {
		if isEncrypted(row.PartitionID) {
			if !h.keyring.HasKey() {
				results[row.index] = refusedBatch(h.keyring.RequireKey())
				continue
			}
			row.Items = h.keyring.For(auth.Tenant(ctx)).Prepare(row.Items, true)
		}
		sealed = append(sealed, row)
	}
	if len(sealed) == 0 {
		return nil
	}
	document, err := jsonv2.Marshal(sealed)
	if err != nil {
		return err
	}
	// A repeated batch also locks its lease, so the commit always waits for the standby.
	return h.pool.Call(ctx, func(ctx context.Context, q db.Querier) error {
		text, err := q.Emit(ctx, document, auth.Tenant(ctx))
		if err != nil {
			return err
		}
		var found []wire.EmitResult
		err = json.Unmarshal(text, &found)
		for i, result := range found {
			results[sealed[i].index] = result
		}
		return err
	})
}
