package transact

import (
	"errors"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

var errBadResults = errors.New("the database returned results that do not match the transaction")

// applyRows stores the result of each operation. A missing result is an error.
func (t *Transaction) applyRows(rows []db.TransactionResultRow) error {
	answered := 0
	for i := range rows {
		row, items := rows[i], t.pushes
		switch row.Kind {
		case "ack":
			items = t.acks
		case "kv", "timer":
			if err := t.applyStateRow(row); err != nil {
				return err
			}
			continue
		}
		if row.Item < 0 || int(row.Item) >= len(items) || row.Kind == "push" && row.MessageID == nil {
			return errBadResults
		}
		op := &t.operations[items[row.Item]]
		if op.row.Kind == "" {
			answered++
		}
		op.row = row
	}
	if answered != len(t.operations) {
		return errBadResults
	}
	return nil
}

// element returns the argument and index that an error names as name[k], or "".
func element(e *dberr.Error) (list string, k int) {
	if e == nil {
		return "", 0
	}
	list, at, _ := strings.Cut(strings.TrimSuffix(e.Field, "]"), "[")
	k, err := strconv.Atoi(at)
	if err != nil || k < 0 {
		return "", 0
	}
	return list, k
}

// Explain returns the reason for a rollback, duplicate or ack_rejected, and the position in the
// request of the operation that caused it. Either is empty if err does not tell.
func (t *Transaction) Explain(err error) (reason, where string) {
	cause := dberr.From(err)
	list, k := element(cause)
	items := t.pushes
	switch {
	case errors.Is(cause, dberr.ErrDuplicate):
		reason = "duplicate"
	case list == "p_ack_transaction_ids":
		reason, items = "ack_rejected", t.acks
	}
	if reason != "" && list != "" && k < len(items) {
		where = t.operations[items[k]].where
	}
	return reason, where
}

// Render returns the response body of a committed transaction.
func (t *Transaction) Render(id uuid.UUID) []byte {
	out := make([]byte, 0, 128+len(t.operations)*320)
	out = append(out, `{"transactionId":"`+id.String()+`","success":true,"results":[`...)
	for i := range t.operations {
		if i > 0 {
			out = append(out, ',')
		}
		out = t.operations[i].render(out, i)
	}
	return append(t.renderState(out), `]}`...)
}

func (r *operation) render(out []byte, index int) []byte {
	out = strconv.AppendInt(append(out, `{"index":`...), int64(index), 10)
	out = append(out, `,"type":"`+r.row.Kind+`","success":`...)
	out = strconv.AppendBool(out, r.row.Success)
	out = append(out, `,"transactionId":`...)
	if r.ack != nil {
		out = append(codec.AppendText(out, r.id), `,"error":null,"dlq":`...)
		return append(strconv.AppendBool(out, r.row.Dlq), '}')
	}
	id, at := r.id, wire.JobPosition(0)
	if id == "" {
		id = r.row.MessageID.String()
	}
	if r.row.Offset != nil {
		at = wire.AtOffset(*r.row.Offset)
	}
	out = codec.AppendText(out, id)
	out = append(codec.AppendUUID(append(out, `,"messageId":"`...), *r.row.MessageID), '"')
	out = codec.AppendText(append(out, `,"queueName":`...), r.push.queue)
	if r.row.Duplicate {
		out = append(out, `,"duplicate":true`...)
	}
	if r.row.Reference != nil {
		return append(out, `,"reference":"`+*r.row.Reference+`"}`...)
	}
	partition := codec.ReferencedPartition(r.push.partition, r.priority, at, r.row.ReferencedPartition)
	return append(wire.AppendReference(append(out, `,"reference":"`...), r.push.queue, partition, id, at), `"}`...)
}
