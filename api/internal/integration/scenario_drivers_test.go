package integration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// scenarioTenant is the tenant of a server without tenancy.
var scenarioTenant = uuid.MustParse("00000000-0000-0000-0000-000000000001")

// httpDriver calls the HTTP API.
type httpDriver struct{ *apitest.Server }

// tree decodes a response; an error becomes its code and text.
func (f httpDriver) tree(r apitest.Response) any {
	f.T.Helper()
	if r.Status >= http.StatusBadRequest {
		e := r.Failure(f.T)
		require.Less(f.T, r.Status, http.StatusInternalServerError, "%s", r.Body)
		return map[string]any{"code": e.Code, "error": e.Text}
	}
	var value any
	r.Decode(f.T, &value)
	return value
}

func (f httpDriver) configure(a scenarioArgs) any {
	body := `{"queue":` + apitest.Quote(a.Queue)
	if a.Options != "" {
		body += `,"options":` + a.Options
	}
	if a.Mode != nil {
		body += `,"mode":` + apitest.Quote(*a.Mode)
	}
	return f.tree(f.Post("/api/v1/configure", body+"}"))
}

func (f httpDriver) push(a scenarioArgs) any {
	items := make([]string, 0, len(a.Items))
	for _, item := range a.Items {
		text := `{"queue":` + apitest.Quote(a.Queue) + `,"payload":` + item.Payload
		if item.Partition != nil {
			text += `,"partition":` + apitest.Quote(*item.Partition)
		}
		if item.ID != nil {
			text += `,"transactionId":` + apitest.Quote(*item.ID)
		}
		items = append(items, text+"}")
	}
	r := f.Post("/api/v1/push", `{"items":[`+strings.Join(items, ",")+"]}")
	if r.Status != http.StatusCreated {
		refused := f.tree(r).(map[string]any)
		text := refused["error"].(string)
		if strings.HasPrefix(text, "items[") { // the stored function does not report the index of the item
			_, refused["error"], _ = strings.Cut(text, ".")
		}
		return refused
	}
	var results []apitest.PushResult
	r.Decode(f.T, &results)
	out := make([]any, 0, len(results))
	for i, p := range results {
		require.Equal(f.T, i, p.Index)
		require.Equal(f.T, a.Queue, p.QueueName)
		out = append(out, map[string]any{"_": p.Status, "id": p.MessageID, "transactionId": p.TransactionID})
	}
	return out
}

func (f httpDriver) pop(a scenarioArgs) any {
	q := url.Values{"batch": {fmt.Sprint(max(a.Batch, 1))}, "subscriptionMode": {"all"}}
	set := func(key, value string) {
		if value != "" {
			q.Set(key, value)
		}
	}
	set("subscriptionMode", a.Subscription)
	set("subscriptionFrom", a.From)
	if a.AutoAck {
		q.Set("autoAck", "true")
	}
	if a.Conflation {
		q.Set("conflation", "true")
	}
	if a.LeaseSeconds != 0 {
		q.Set("leaseSeconds", fmt.Sprint(a.LeaseSeconds))
	}
	if a.Partitions != nil {
		q.Set("partitions", fmt.Sprint(*a.Partitions))
	}
	if a.Group != nil {
		q.Set("consumerGroup", *a.Group)
	}
	path := "/api/v1/pop/queue/" + url.PathEscape(a.Queue)
	if a.Partition != nil {
		path += "/partition/" + url.PathEscape(*a.Partition)
	}
	r := f.Get(path + "?" + q.Encode())
	if r.Status == http.StatusNoContent {
		return []any{}
	}
	if r.Status != http.StatusOK {
		return f.tree(r)
	}
	return f.messages(a, r)
}

func (f httpDriver) messages(a scenarioArgs, r apitest.Response) []any {
	var got struct {
		Success           bool
		Queue, Partition  string
		LeaseID           string `json:"leaseId"`
		ConsumerGroup     string `json:"consumerGroup"`
		PartitionsClaimed int    `json:"partitionsClaimed"`
		PartitionID       string `json:"partitionId"`
		Messages          []struct {
			ID, TransactionID, Partition, PartitionID, LeaseID, ConsumerGroup, CreatedAt string
			Data                                                                         json.RawMessage
			DeliveryAttempt                                                              int
		}
	}
	r.Decode(f.T, &got)
	require.True(f.T, got.Success)
	require.Equal(f.T, a.Queue, got.Queue)
	if len(got.Messages) == 0 { // the response only reports the conflation policy
		return []any{}
	}
	require.Equal(f.T, a.AutoAck, got.LeaseID == "")
	group := "__QUEUE_MODE__"
	if a.Group != nil {
		group = *a.Group
	}
	require.Equal(f.T, group, got.ConsumerGroup)
	out := make([]any, 0, len(got.Messages))
	for _, m := range got.Messages {
		require.Equal(f.T, [2]string{got.LeaseID, group}, [2]string{m.LeaseID, m.ConsumerGroup})
		out = append(out, map[string]any{"_": m.TransactionID, "id": m.ID, "transactionId": m.TransactionID, "partition": m.Partition,
			"partitionId": m.PartitionID, "lease": m.LeaseID, "createdAt": m.CreatedAt, "data": string(m.Data), "attempt": m.DeliveryAttempt})
	}
	return out
}

func (f httpDriver) ack(a scenarioArgs) any {
	items := make([]string, 0, len(a.Acks))
	for _, ack := range a.Acks {
		text := `{"transactionId":` + apitest.Quote(ack.ID) + `,"partitionId":` + apitest.Quote(ack.Partition) + `,"status":` + apitest.Quote(ack.Status)
		if ack.Lease != "" {
			text += `,"leaseId":` + apitest.Quote(ack.Lease)
		}
		if ack.Error != nil {
			text += `,"error":` + apitest.Quote(*ack.Error)
		}
		items = append(items, text+"}")
	}
	group := "null"
	if a.Group != nil {
		group = apitest.Quote(*a.Group)
	}
	r := f.Post("/api/v1/ack/batch", `{"consumerGroup":`+group+`,"acknowledgments":[`+strings.Join(items, ",")+"]}")
	if r.Status != http.StatusOK {
		return f.tree(r)
	}
	var results []wire.AckResult
	r.Decode(f.T, &results)
	out := make([]any, 0, len(results))
	for i, v := range results {
		require.Equal(f.T, a.Acks[i].ID, v.TransactionID)
		out = append(out, withConflated(ackOutcome(v.Success, v.Error, v.LeaseReleased, v.DLQ, v.Noop), v.Conflated))
	}
	return out
}

// ackOutcome is one response of an ack; its short form is the error, or ok, noop or dlq, and whether the lease
// was released.
func ackOutcome(success bool, text *string, released, dlq, noop bool) map[string]any {
	v := map[string]any{"success": success, "error": nil, "released": released, "dlq": dlq, "noop": noop}
	word := "ok"
	switch {
	case text != nil:
		word = *text
		v["error"] = word
	case dlq:
		word = "dlq"
	case noop:
		word = "noop"
	}
	if released && text == nil {
		word += " released"
	}
	v["_"] = word
	return v
}

// withConflated adds the number of messages that an ack conflated, if it reports one.
func withConflated(outcome map[string]any, conflated *int64) map[string]any {
	if conflated != nil {
		outcome["conflated"] = *conflated
	}
	return outcome
}

func (f httpDriver) extend(a scenarioArgs) any {
	r := f.Post("/api/v1/lease/"+url.PathEscape(a.Lease)+"/extend", fmt.Sprintf(`{"seconds":%d}`, a.Seconds))
	require.Equal(f.T, http.StatusOK, r.Status)
	var got struct {
		Success   bool
		Renewed   int
		ExpiresAt *string `json:"expiresAt"`
	}
	r.Decode(f.T, &got)
	require.Equal(f.T, got.Renewed > 0, got.Success)
	require.Equal(f.T, got.Success, got.ExpiresAt != nil)
	return map[string]any{"renewed": got.Renewed}
}

func (f httpDriver) depth(a scenarioArgs) any {
	path := "/api/v1/resources/queues/" + url.PathEscape(a.Queue) + "/depth"
	if a.Group != nil {
		path += "?" + url.Values{"group": {*a.Group}}.Encode()
	}
	return f.tree(f.Get(path))
}

func (f httpDriver) detail(a scenarioArgs) any {
	return f.tree(f.Get("/api/v1/resources/queues/" + url.PathEscape(a.Queue)))
}

// list shows stored statistics, so it refreshes them first.
func (f httpDriver) list() any {
	f.Do("POST", "/api/v1/stats/refresh", "")
	f.Exec("SELECT queen.log_refresh_retained_bytes_v1()")
	return f.tree(f.Get("/api/v1/resources/queues"))
}

func (f httpDriver) remove(a scenarioArgs) any {
	return f.tree(f.Send("DELETE", "/api/v1/resources/queues/"+url.PathEscape(a.Queue), ""))
}

// sqlDriver calls the stored functions, as a user of psql does.
type sqlDriver struct{ *apitest.Server }

// refusal is the code and text of an error that the functions raised.
func (f sqlDriver) refusal(err error) any {
	f.T.Helper()
	var pgErr *pgconn.PgError
	require.True(f.T, errors.As(err, &pgErr), "%v", err)
	require.True(f.T, strings.HasPrefix(pgErr.Code, "QN"), "%+v", pgErr)
	return map[string]any{"code": pgErr.Code, "error": pgErr.Message}
}

// document is the response of a function that returns one.
func (f sqlDriver) document(sql string, args ...any) any {
	f.T.Helper()
	var text string
	if err := f.DB.Pool.QueryRow(context.Background(), sql, args...).Scan(&text); err != nil {
		return f.refusal(err)
	}
	var value any
	require.NoError(f.T, json.Unmarshal([]byte(text), &value))
	return value
}

// rows collects the rows of a function, or its error.
func (f sqlDriver) rows(each func(row pgx.CollectableRow) (map[string]any, error), sql string, args ...any) any {
	f.T.Helper()
	rows, err := f.DB.Pool.Query(context.Background(), sql, args...)
	require.NoError(f.T, err)
	got, err := pgx.CollectRows(rows, each)
	if err != nil {
		return f.refusal(err)
	}
	out := make([]any, 0, len(got))
	for _, row := range got {
		out = append(out, row)
	}
	return out
}

func (f sqlDriver) configure(a scenarioArgs) any {
	options := &a.Options
	if a.Options == "" {
		options = nil
	}
	return f.document("SELECT queen.configure_queue_v1($1, $2::text::jsonb, $3)::text", a.Queue, options, a.Mode)
}

func (f sqlDriver) push(a scenarioArgs) any {
	var payloads, partitions []string
	var ids []*string
	for _, item := range a.Items {
		payloads, ids = append(payloads, item.Payload), append(ids, item.ID)
		partition := "Default"
		if item.Partition != nil {
			partition = *item.Partition
		}
		partitions = append(partitions, partition)
	}
	return f.rows(func(row pgx.CollectableRow) (map[string]any, error) {
		var status, id, txn string
		err := row.Scan(&status, &id, &txn)
		return map[string]any{"_": status, "id": id, "transactionId": txn}, err
	}, "SELECT status, message_id::text, transaction_id FROM queen.push_many_v1($1, ($2::text[])::json[], $3, $4) ORDER BY item", a.Queue, payloads, partitions, ids)
}

func (f sqlDriver) pop(a scenarioArgs) any {
	mode := "all"
	if a.Subscription != "" {
		mode = a.Subscription
	}
	return f.rows(func(row pgx.CollectableRow) (map[string]any, error) {
		var id, txn, partition, partitionID, lease, created, data string
		var attempt int
		err := row.Scan(&id, &txn, &partition, &partitionID, &lease, &created, &data, &attempt)
		return map[string]any{"_": txn, "id": id, "transactionId": txn, "partition": partition, "partitionId": partitionID, "lease": lease,
			"createdAt": created, "data": data, "attempt": attempt}, err
	}, `SELECT id::text, transaction_id, partition, partition_id::text, lease_id, created_at::text, payload::text, delivery_attempt
		FROM queen.pop_v1($1, $2, $3, $4, nullif($5, 0), $6, $7, $8, nullif($9, ''), $10)`,
		a.Queue, max(a.Batch, 1), a.Group, a.Partition, a.LeaseSeconds, a.AutoAck, a.Partitions, mode, a.From, a.Conflation)
}

// ack uses ack_v1 where it can say it all: one partition, lease, status and
// reason. Else it makes the call that the server makes.
func (f sqlDriver) ack(a scenarioArgs) any {
	alike := true
	for _, ack := range a.Acks {
		first := a.Acks[0]
		alike = alike && ack.Partition == first.Partition && ack.Lease == first.Lease && ack.Status == first.Status && ack.Error == nil
	}
	if !alike {
		return f.ackMixed(a)
	}
	ids := make([]string, 0, len(a.Acks))
	for _, ack := range a.Acks {
		ids = append(ids, ack.ID)
	}
	first := a.Acks[0]
	return f.rows(func(row pgx.CollectableRow) (map[string]any, error) {
		var success, released, dlq, noop bool
		var text *string
		var conflated *int64
		err := row.Scan(&success, &text, &released, &dlq, &noop, &conflated)
		return withConflated(ackOutcome(success, text, released, dlq, noop), conflated), err
	}, `SELECT success, error, lease_released, dlq, noop, conflated FROM queen.ack_v1($1, $2, nullif($3, ''), $4, $5) ORDER BY item`,
		first.Partition, ids, first.Lease, a.Group, first.Status)
}

func (f sqlDriver) ackMixed(a scenarioArgs) any {
	arg := db.AckParams{TenantID: scenarioTenant}
	group := "__QUEUE_MODE__"
	if a.Group != nil {
		group = *a.Group
	}
	for i, ack := range a.Acks {
		if i == 0 || a.Acks[i-1].Partition != ack.Partition || a.Acks[i-1].Lease != ack.Lease {
			arg.PartitionIds, arg.ConsumerGroups = append(arg.PartitionIds, uuid.MustParse(ack.Partition)), append(arg.ConsumerGroups, group)
			arg.LeaseIds, arg.Counts = append(arg.LeaseIds, &a.Acks[i].Lease), append(arg.Counts, 0)
		}
		arg.Counts[len(arg.Counts)-1]++
		arg.TransactionIds, arg.Statuses, arg.Errors = append(arg.TransactionIds, ack.ID), append(arg.Statuses, ack.Status), append(arg.Errors, ack.Error)
	}
	rows, err := db.New(f.DB.Pool).Ack(context.Background(), arg)
	if err != nil {
		return f.refusal(err)
	}
	out := make([]any, len(a.Acks))
	for _, row := range rows {
		out[row.Item] = withConflated(ackOutcome(row.Success, row.Error, row.LeaseReleased, row.Dlq, row.Noop), row.Conflated)
	}
	return out
}

func (f sqlDriver) extend(a scenarioArgs) any {
	row, err := db.New(f.DB.Pool).ExtendLease(context.Background(), db.ExtendLeaseParams{LeaseID: a.Lease, Seconds: int32(a.Seconds), TenantID: scenarioTenant})
	require.NoError(f.T, err)
	return map[string]any{"renewed": int(row.Renewed)}
}

func (f sqlDriver) depth(a scenarioArgs) any {
	return f.document("SELECT queen.log_queue_depth_v1($1, $2)::text", a.Queue, a.Group)
}

func (f sqlDriver) detail(a scenarioArgs) any {
	return f.document("SELECT queen.get_queue_v1($1)::text", a.Queue)
}

func (f sqlDriver) list() any {
	f.document("SELECT queen.log_refresh_all_stats_v1()::text")
	f.document("SELECT queen.log_refresh_retained_bytes_v1()::text")
	return f.document("SELECT queen.list_queues_v1()::text")
}

func (f sqlDriver) remove(a scenarioArgs) any {
	return f.document("SELECT queen.delete_queue_v1($1)::text", a.Queue)
}
