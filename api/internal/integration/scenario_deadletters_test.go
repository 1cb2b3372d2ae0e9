package integration

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
)

// deadLetterDriver is the part of a driver that is about dead letters.
type deadLetterDriver interface {
	dead(a scenarioArgs) any
	replay(a scenarioArgs) any
	retry(a scenarioArgs, partitionID string) any
	forget(a scenarioArgs, partitionID string) any
	deleteDeadLetters(a scenarioArgs) any
	browse(a scenarioArgs) any
	look(a scenarioArgs, partitionID string) any
	trace(a scenarioArgs, partitionID string) any
	traces(a scenarioArgs) any
}

func (f httpDriver) dead(a scenarioArgs) any {
	q := url.Values{"queue": {a.Queue}}
	if a.Group != nil {
		q.Set("consumerGroup", *a.Group)
	}
	r := f.Get("/api/v1/dlq?" + q.Encode())
	if r.Status != http.StatusOK {
		return f.tree(r)
	}
	var list struct {
		Messages []struct {
			ID, TransactionID, ConsumerGroup, Queue, Partition string
			ErrorMessage                                       *string
			RetryCount                                         int
			Data                                               rawText
		}
	}
	r.Decode(f.T, &list)
	out := []any{}
	for _, m := range list.Messages {
		data := any(string(m.Data))
		if m.Data == "null" {
			data = nil
		}
		out = append(out, map[string]any{"_": m.TransactionID, "id": m.ID, "group": m.ConsumerGroup, "queue": m.Queue, "partition": m.Partition, "data": data, "error": codec.Deref(m.ErrorMessage), "retries": m.RetryCount})
	}
	slices.Reverse(out)
	return out
}

// rawText is JSON as it came.
type rawText string

func (r *rawText) UnmarshalJSON(text []byte) error {
	*r = rawText(text)
	return nil
}

func (f sqlDriver) dead(a scenarioArgs) any {
	rows := f.rows(func(row pgx.CollectableRow) (map[string]any, error) {
		var id, txn, group, queue, partition, reason string
		var payload *string
		var retries int
		err := row.Scan(&id, &txn, &group, &queue, &partition, &payload, &reason, &retries)
		data := any(nil)
		if payload != nil {
			data = *payload
		}
		return map[string]any{"_": txn, "id": id, "group": group, "queue": queue, "partition": partition, "data": data, "error": reason, "retries": retries}, err
	}, "SELECT id::text, transaction_id, consumer_group, queue, partition, payload, error, retry_count FROM queen.list_dead_letters_v1(nullif($1, ''), $2)", a.Queue, a.Group)
	if list, ok := rows.([]any); ok {
		slices.Reverse(list)
	}
	return rows
}

// outcome is what became of a dead letter; its short form is the result.
func outcome(result, queue, partition, txn string, offset any, reason string) map[string]any {
	return map[string]any{"_": result, "queue": queue, "partition": partition, "transactionId": txn, "offset": offset, "error": reason}
}

func (f httpDriver) outcome(r apitest.Response) any {
	f.T.Helper()
	switch r.Status {
	case http.StatusOK:
		var got wire.ReplayResponse
		r.Decode(f.T, &got)
		require.Equal(f.T, got.Result == "moved", got.DlqRowRemoved)
		require.NotNil(f.T, got.ReplayedAs.Offset)
		return outcome(got.Result, got.Queue, got.Partition, got.OriginalTransactionID, int(*got.ReplayedAs.Offset), "")
	case http.StatusNotFound:
		return map[string]any{"_": "gone"}
	case http.StatusInternalServerError:
		require.Equal(f.T, false, apitest.ParseObject(f.T, string(r.Body))["dlqRowRemoved"])
		return map[string]any{"_": "failed", "error": r.Failure(f.T).Text}
	}
	return f.tree(r)
}

func (f httpDriver) replay(a scenarioArgs) any {
	members := []string{}
	if a.Queue != "" {
		members = append(members, `"queue":`+apitest.Quote(a.Queue))
	}
	if a.Partition != nil {
		members = append(members, `"partition":`+apitest.Quote(*a.Partition))
	}
	return f.outcome(f.Post("/api/v1/dlq/"+a.Letter+"/replay", "{"+strings.Join(members, ",")+"}"))
}

func (f httpDriver) retry(a scenarioArgs, partitionID string) any {
	return f.outcome(f.Post("/api/v1/messages/"+partitionID+"/"+url.PathEscape(a.Letter)+"/retry", ""))
}

func (f sqlDriver) outcome(sql string, args ...any) any {
	f.T.Helper()
	rows := f.rows(func(row pgx.CollectableRow) (map[string]any, error) {
		var result, queue, partition, txn string
		var offset *int
		var reason *string
		err := row.Scan(&result, &queue, &partition, &txn, &offset, &reason)
		switch {
		case result == "gone":
			return map[string]any{"_": "gone"}, err
		case result == "failed":
			return map[string]any{"_": "failed", "error": codec.Deref(reason)}, err
		case offset == nil:
			return outcome(result, queue, partition, txn, nil, ""), err
		}
		return outcome(result, queue, partition, txn, *offset, ""), err
	}, "SELECT result, queue, partition, transaction_id, \"offset\"::integer, error FROM "+sql, args...)
	if list, ok := rows.([]any); ok && len(list) == 0 {
		return map[string]any{"_": "gone"}
	} else if ok {
		return list[0]
	}
	return rows
}

func (f sqlDriver) replay(a scenarioArgs) any {
	return f.outcome("queen.replay_dead_letter_v1($1, nullif($2, ''), $3)", a.Letter, a.Queue, a.Partition)
}

func (f sqlDriver) retry(a scenarioArgs, partitionID string) any {
	return f.outcome("queen.retry_message_v1($1, $2)", partitionID, a.Letter)
}

func (f httpDriver) forget(a scenarioArgs, partitionID string) any {
	r := f.Send("DELETE", "/api/v1/messages/"+partitionID+"/"+url.PathEscape(a.Letter), "")
	if r.Status == http.StatusNotFound {
		return "0"
	}
	return strings.TrimPrefix(apitest.ParseObject(f.T, string(r.Body))["message"].(string), "dead letters deleted: ")
}

func (f sqlDriver) forget(a scenarioArgs, partitionID string) any {
	return f.number("SELECT queen.delete_message_v1($1, $2)::text", partitionID, a.Letter)
}

func (f httpDriver) deleteDeadLetters(a scenarioArgs) any {
	q := url.Values{"queue": {a.Queue}}
	if a.Group != nil {
		q.Set("consumerGroup", *a.Group)
	}
	r := f.Send("DELETE", "/api/v1/dlq?"+q.Encode(), "")
	require.Equal(f.T, http.StatusOK, r.Status)
	var got struct{ Deleted rawText }
	r.Decode(f.T, &got)
	return string(got.Deleted)
}

func (f sqlDriver) deleteDeadLetters(a scenarioArgs) any {
	return f.number("SELECT queen.delete_dead_letters_v1($1, $2)::text", a.Queue, a.Group)
}

func (f sqlDriver) number(sql string, args ...any) string {
	f.T.Helper()
	var text string
	require.NoError(f.T, f.DB.Pool.QueryRow(context.Background(), sql, args...).Scan(&text))
	return text
}

// messageState returns the state of a message. Its short form is the transaction id.
func messageState(txn, status, data string, reason any, retries int) map[string]any {
	return map[string]any{"_": txn, "status": status, "data": data, "error": reason, "retries": retries}
}

func (f httpDriver) browse(a scenarioArgs) any {
	q := url.Values{"queue": {a.Queue}}
	if a.Mode != nil {
		q.Set("status", *a.Mode)
	}
	r := f.Get("/api/v1/messages?" + q.Encode())
	if r.Status != http.StatusOK {
		return f.tree(r)
	}
	var list struct {
		Messages []struct {
			TransactionID, Status string
			Data                  rawText
		}
	}
	r.Decode(f.T, &list)
	out := []any{}
	for _, m := range list.Messages {
		out = append(out, messageState(m.TransactionID, m.Status, string(m.Data), nil, 0))
	}
	return out
}

func (f sqlDriver) browse(a scenarioArgs) any {
	return f.rows(func(row pgx.CollectableRow) (map[string]any, error) {
		var txn, status, data string
		err := row.Scan(&txn, &status, &data)
		return messageState(txn, status, data, nil, 0), err
	}, "SELECT transaction_id, status, payload FROM queen.list_messages_v1($1, p_status => $2)", a.Queue, a.Mode)
}

func (f httpDriver) look(a scenarioArgs, partitionID string) any {
	r := f.Get("/api/v1/messages/" + partitionID + "/" + url.PathEscape(a.Letter))
	if r.Status != http.StatusOK {
		return f.tree(r)
	}
	var d struct {
		TransactionID, Status string
		Data                  rawText
		ErrorMessage          any
		RetryCount            int
	}
	r.Decode(f.T, &d)
	return messageState(d.TransactionID, d.Status, string(d.Data), d.ErrorMessage, d.RetryCount)
}

func (f sqlDriver) look(a scenarioArgs, partitionID string) any {
	rows := f.rows(func(row pgx.CollectableRow) (map[string]any, error) {
		var txn, status, data string
		var reason *string
		var retries int
		err := row.Scan(&txn, &status, &data, &reason, &retries)
		if reason == nil {
			return messageState(txn, status, data, nil, retries), err
		}
		return messageState(txn, status, data, *reason, retries), err
	}, "SELECT transaction_id, status, payload, error, retry_count FROM queen.get_message_v1($1, $2)", partitionID, a.Letter)
	if list, ok := rows.([]any); ok && len(list) == 1 {
		return list[0]
	}
	return map[string]any{"code": "QN404", "error": "Message not found"}
}

func (f httpDriver) trace(a scenarioArgs, partitionID string) any {
	r := f.Post("/api/v1/traces", `{"transactionId":`+apitest.Quote(a.Letter)+`,"partitionId":`+apitest.Quote(partitionID)+`,"data":`+a.Options+`,"traceNames":`+apitest.Quote(a.Queue)+`}`)
	require.Equal(f.T, http.StatusCreated, r.Status)
	return nil
}

func (f sqlDriver) trace(a scenarioArgs, partitionID string) any {
	f.number("SELECT queen.record_trace_v1($1, $2, ($3::text)::json, p_trace_names => ARRAY[$4])::text", partitionID, a.Letter, a.Options, a.Queue)
	return nil
}

// tracesOf are the traces of a document.
func tracesOf(document any) any {
	out := []any{}
	for _, t := range document.(map[string]any)["traces"].([]any) {
		trace := t.(map[string]any)
		out = append(out, map[string]any{"_": trace["transaction_id"], "queue": trace["queue_name"], "partition": trace["partition_name"], "data": trace["data"]})
	}
	return out
}

func (f httpDriver) traces(a scenarioArgs) any {
	return tracesOf(f.tree(f.Get("/api/v1/traces/by-name/" + url.PathEscape(a.Queue))))
}

func (f sqlDriver) traces(a scenarioArgs) any {
	return tracesOf(f.document("SELECT queen.list_traces_by_name_v1($1)::text", a.Queue))
}
