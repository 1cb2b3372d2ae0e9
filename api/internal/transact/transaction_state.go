package transact

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/kv"
	"regent.local/regent/api/internal/quota"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// stateOperations holds the key-value and timer operations of a transaction.
type stateOperations struct {
	UnknownInTimers []string // member names that were ignored

	rawKV, rawTimers []byte // the arrays as sent; nil if absent or empty

	kv     *kv.Batch // nil without key-value operations
	timers Timers

	kvResults    json.RawMessage
	stateResults []stateResult // key-value operations first
}

// stateResult is the result of one key-value or timer operation.
type stateResult struct {
	kind    string
	opIndex int
	object  []byte // the result as its own route returns it, without an index
}

// nonEmptyArray returns the text of a member that must be an array, or nil if it is absent, null or empty.
func nonEmptyArray(name string, value codec.Raw) ([]byte, error) {
	switch {
	case value.IsNull():
		return nil, nil
	case value[0] != '[':
		return nil, wire.BadField(name, "must be an array")
	case strings.TrimSpace(string(value[1:])) == "]":
		return nil, nil
	}
	return []byte(value), nil
}

// admitTransaction decodes the key-value and timer operations, and checks them against the limits and quotas.
func (c *Committer) admitTransaction(ctx context.Context, t *Transaction) (refund func(), err error) {
	var call quota.Call
	if t.rawKV != nil {
		if t.kv, err = c.kv.DecodeRider(t.rawKV); err != nil {
			return nil, err
		}
		call = t.kv.Cost
	}
	if t.rawTimers != nil {
		timers, err := parseTimers("timers", t.rawTimers, c.cfg.Timers)
		if err != nil {
			return nil, err
		}
		t.timers, t.UnknownInTimers = *timers, timers.Unknown
	}
	call.InTransaction = true
	return c.admit(ctx, t.tenant, call, &t.timers)
}

// applyStateRow stores the results in a row of kind kv or timer.
func (t *Transaction) applyStateRow(row db.TransactionResultRow) error {
	if row.Kind == "timer" {
		if row.TimerStatus == nil || int(row.Item) >= len(t.timers.operations) {
			return errBadResults
		}
		op := t.timers.operations[row.Item]
		return t.addStateResult(row.Kind, int(row.Item), TimerResult(db.TimerResultRow{
			Status: *row.TimerStatus, Queue: op.Queue, TimerKey: op.Key,
			TransactionID: row.TransactionID, MessageID: row.MessageID, DeliverAt: row.DeliverAt,
		}, op.Partition))
	}
	t.kvResults = row.KvResults
	var results []map[string]json.RawMessage
	err := json.Unmarshal(t.kvResults, &results)
	for i := 0; i < len(results) && err == nil; i++ {
		delete(results[i], "index")
		err = t.addStateResult(row.Kind, i, results[i])
	}
	return err
}

func (t *Transaction) addStateResult(kind string, opIndex int, result any) error {
	object, err := json.Marshal(result)
	t.stateResults = append(t.stateResults, stateResult{kind, opIndex, object})
	return err
}

// renderState appends the results that follow those of the pushes and acks. They have success and transactionId, which
// typed clients require of every result.
func (t *Transaction) renderState(out []byte) []byte {
	for i, r := range t.stateResults {
		index := len(t.operations) + i
		if index > 0 {
			out = append(out, ',')
		}
		out = fmt.Appendf(out, `{"index":%d,"opIndex":%d,"type":%q,"success":true,"transactionId":"",%s`, index, r.opIndex, r.kind, r.object[1:])
	}
	return out
}

// Precondition returns the required key-value operation that caused err, with its index among all results, or nil.
func (t *Transaction) Precondition(err error) *wire.KVPrecondition {
	failed := kv.Precondition(err)
	if failed != nil {
		failed.FailedIndex += len(t.operations)
	}
	return failed
}
