package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type journalBatchInput struct{ Body wire.JournalBatchRequest }

// journalRow is a call in the form of queen._journal_call.
type journalRow struct {
	Action        string    `json:"action"`
	PartitionID   uuid.UUID `json:"partition_id"`
	Offset        int64     `json:"offset"`
	ConsumerGroup *string   `json:"consumer_group,omitzero"`
	LeaseID       string    `json:"lease_id"`
	Name          *string   `json:"name,omitzero"`
	Value         string    `json:"value,omitzero"`
	Error         *string   `json:"error,omitzero"`
	ErrorType     *string   `json:"error_type,omitzero"`
	MayRetry      bool      `json:"may_retry"`
	RetryLimit    *int32    `json:"retry_limit,omitzero"`
	CallNumber    int32     `json:"call_number"`

	index int // of the call in its request
}

func (h *journalWorkerHandler) batch(ctx context.Context, in *journalBatchInput) (*typedReply[wire.JournalBatchResponse], error) {
	calls := in.Body.Calls
	for i, call := range calls {
		if (call.Open == nil) == (call.Record == nil) {
			return nil, wire.BadField(fmt.Sprintf("calls[%d]", i), "must have either open or record")
		}
	}
	var err error
	answers := slices.Repeat([]wire.JournalAnswer{{Alone: true}}, len(calls))
	if len(calls) == 1 {
		answers[0], err = h.callAlone(ctx, calls[0])
	} else {
		err = h.callTogether(ctx, calls, answers)
	}
	if err != nil {
		return nil, h.fail(ctx, "call journals", err)
	}
	return &typedReply[wire.JournalBatchResponse]{wire.JournalBatchResponse{Results: answers}}, nil
}

// callAlone makes a call that may wait for locks, and returns its error.
func (h *journalWorkerHandler) callAlone(ctx context.Context, call wire.JournalCall) (wire.JournalAnswer, error) {
	if call.Open != nil {
		reply, err := h.open(ctx, &openJournalInput{*call.Open})
		if err != nil {
			return wire.JournalAnswer{}, err
		}
		return wire.JournalAnswer{Open: &reply.Body}, nil
	}
	reply, err := h.record(ctx, &recordResultInput{*call.Record})
	if err != nil {
		return wire.JournalAnswer{}, err
	}
	return wire.JournalAnswer{Record: &reply.Body}, nil
}

// callTogether makes the calls with one statement, and sets the answers of those that succeed. It drops the error of any
// other call, which that call gets when it is repeated alone. An error that it returns concerns all of them.
func (h *journalWorkerHandler) callTogether(ctx context.Context, calls []wire.JournalCall, answers []wire.JournalAnswer) error {
	rows, err := h.sealRows(ctx, calls, checkedRows(calls))
	if err != nil || len(rows) == 0 {
		return err
	}
	document, err := jsonv2.Marshal(rows)
	if err != nil {
		return err
	}
	var found []wire.JournalAnswer
	err = h.pool.Call(ctx, func(ctx context.Context, q db.Querier) error {
		result, err := q.CallJournals(ctx, document, auth.Tenant(ctx))
		if err != nil {
			return err
		}
		return json.Unmarshal(result, &found)
	})
	// A commit with a new entry has waited for the standby, which then also has all that the other calls have read.
	if err == nil && !slices.ContainsFunc(found, isNewEntry) {
		err = h.pool.CallConn(ctx, h.pool.AwaitReplication)
	}
	if err != nil {
		return err
	}
	for i, answer := range found {
		if h.openAnswer(ctx, answer) == nil {
			answers[rows[i].index] = answer
		}
	}
	return nil
}

func isNewEntry(answer wire.JournalAnswer) bool {
	return answer.Record != nil && answer.Record.Earlier == nil
}

// checkedRows returns a row for each call whose lease and name are valid. The rows lack values and errors.
func checkedRows(calls []wire.JournalCall) (rows []journalRow) {
	for i, call := range calls {
		var row journalRow
		var lease wire.JobLease
		if step := call.Record; step != nil {
			lease = step.JobLease
			row = journalRow{Action: "record", Name: &step.Name, MayRetry: step.MayRetry, RetryLimit: step.RetryLimit, CallNumber: step.Call}
		} else {
			lease = call.Open.JobLease
			row = journalRow{Action: "open", Name: call.Open.Step}
		}
		partition, group, err := checkJournalCall(lease, codec.Deref(row.Name))
		if err == nil {
			row.PartitionID, row.Offset, row.ConsumerGroup, row.LeaseID, row.index = partition, lease.Offset, group, lease.LeaseID, i
			rows = append(rows, row)
		}
	}
	return rows
}

// sealRows adds the values and errors to the rows of calls, and leaves out the rows for which that fails.
func (h *journalWorkerHandler) sealRows(ctx context.Context, calls []wire.JournalCall, rows []journalRow) (sealed []journalRow, _ error) {
	var partitions []uuid.UUID
	for _, row := range rows {
		if calls[row.index].Record != nil {
			partitions = append(partitions, row.PartitionID)
		}
	}
	encrypted, err := h.keyring.EncryptedPartitions(ctx, auth.Tenant(ctx), partitions)
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		var errorRefusal, valueRefusal error
		if step := calls[row.index].Record; step != nil {
			row.Error, row.ErrorType, errorRefusal = h.sealError(ctx, step, encrypted[row.PartitionID])
			row.Value, valueRefusal = h.sealValue(ctx, "step", step.Name, step.Value, encrypted[row.PartitionID])
		}
		if errorRefusal == nil && valueRefusal == nil {
			sealed = append(sealed, row)
		}
	}
	return sealed, nil
}

// openAnswer decrypts the entries of an answer in place.
func (h *journalWorkerHandler) openAnswer(ctx context.Context, answer wire.JournalAnswer) error {
	switch {
	case answer.Open != nil:
		return h.openEntries(ctx, answer.Open)
	case answer.Record != nil:
		return h.openEntry(ctx, cmp.Or(answer.Record.Earlier, answer.Record.Failure))
	}
	return nil
}
