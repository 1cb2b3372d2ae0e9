package compat

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"time"

	"github.com/stretchr/testify/require"
)

// jobCalls are the calls of a producer and a worker on one queue. SQL and HTTP reach different stored functions, which
// leave different rows behind.
type jobCalls interface {
	// push returns the job's reference, and whether it was a duplicate.
	push(j *job) (reference string, duplicate bool)
	// schedule sets a timer as the client libraries do for a task.
	schedule(j *job, at time.Time) (reference string)
	enqueue(name string, options jobOptions) enqueuedJob
	pop(batch, leaseSeconds int) []leasedJob
	setProgress(m leasedJob, progress string)
	setOutput(m leasedJob, output string)
	// ack requires that the ack is accepted. The error and the delay apply unless the status is completed.
	ack(m leasedJob, status, failure string, delay time.Duration)
}

type enqueuedJob struct {
	Reference string
	Duplicate bool
}

// leasedJob is a popped message, whose payload is the name of its job.
type leasedJob struct {
	delivery
	Offset          int64
	DeliveryAttempt int
}

// workerName is the name under which both kinds of call lease jobs.
const workerName = "host:17"

// decode reads the JSON text that a query or a route has returned.
func decode[T any](in *installation, text string) (value T) {
	in.t.Helper()
	require.NoError(in.t, json.Unmarshal([]byte(text), &value), text)
	return value
}

type sqlCalls struct{ *jobQueue }

func (c sqlCalls) push(j *job) (string, bool) {
	if j.id == "" {
		return c.query(`SELECT queen.enqueue_v1($1, to_json($2::text), $3, p_priority => nullif($4, ''))`,
			c.queue, j.name, c.partition, j.priority)[0], false
	}
	result := decode[[]string](c.installation, c.query(`
		SELECT json_build_array(queen.reference_v1($1, partition, transaction_id, "offset"), status)::text
		FROM queen.push_v2($1, to_json($2::text), $3, $4, p_headers => $5::text::jsonb)`,
		c.queue, j.name, c.partition, j.id, toJSON(j.headers()))[0])
	return result[0], result[1] == "duplicate"
}

func (c sqlCalls) schedule(j *job, at time.Time) string {
	if j.id == "" {
		return c.query(`SELECT queen.enqueue_v1($1, to_json($2::text), $3, p_priority => nullif($4, ''), p_deliver_at => $5)`,
			c.queue, j.name, c.partition, j.priority, at)[0]
	}
	return c.query(`SELECT queen.reference_v1($1, $3, transaction_id, p_deliver_at => deliver_at)
		FROM queen.schedule_v2($1, to_json($2::text), $6, $4, $3, $4, $5::text::jsonb)`,
		c.queue, j.name, c.partition, j.id, toJSON(j.timerHeaders()), at)[0]
}

func (c sqlCalls) enqueue(name string, options jobOptions) enqueuedJob {
	return decode[enqueuedJob](c.installation, c.query(`SELECT to_json(j)::text
		FROM queen.enqueue_many_v1($1, ARRAY[to_json($2::text)], $3::text::jsonb || jsonb_build_object('partition', $4::text)) j`,
		c.queue, name, toJSON(options), c.partition)[0])
}

func (c sqlCalls) pop(batch, leaseSeconds int) []leasedJob {
	return decode[[]leasedJob](c.installation, c.query(`
		SELECT coalesce(json_agg(json_build_object('data', payload, 'transactionId', transaction_id, 'partitionId', partition_id,
			'leaseId', lease_id, 'offset', "offset", 'deliveryAttempt', delivery_attempt)), '[]')::text
		FROM queen.pop_v2($1, $2, $3, p_lease_seconds => $4, p_conflation => $5)`,
		c.queue, batch, c.group, leaseSeconds, c.conflating)[0])
}

func (c sqlCalls) setProgress(m leasedJob, progress string) {
	c.exec(`SELECT queen.set_progress_v1($1, $2, $3, $4::text::json, $5)`, m.PartitionID, m.Offset, m.LeaseID, progress, c.group)
}

func (c sqlCalls) setOutput(m leasedJob, output string) {
	c.exec(`SELECT queen.set_output_v1($1, $2, $3, $4::text::json, $5)`, m.PartitionID, m.Offset, m.LeaseID, output, c.group)
}

func (c sqlCalls) ack(m leasedJob, status, failure string, delay time.Duration) {
	call, args := `ack_v1($1, ARRAY[$2], $3, $4)`, []any{m.PartitionID, m.TransactionID, m.LeaseID, c.group}
	if status != "completed" {
		call, args = `nack_v1($1, ARRAY[$2], $3, $4, $5, nullif($6, ''), $7)`, append(args, status, failure, delay.Milliseconds())
	}
	require.Equal(c.t, []string{"accepted"},
		c.query(`SELECT CASE WHEN success THEN 'accepted' ELSE error END FROM queen.`+call, args...), "ack of %s", m.Data)
}

type httpCalls struct{ *jobQueue }

func (c httpCalls) push(j *job) (string, bool) {
	item := map[string]any{"queue": c.queue, "partition": c.partition, "payload": j.name, "headers": j.headers()}
	if j.id != "" {
		item["transactionId"] = j.id
	}
	result := decode[[]struct{ Reference, Status string }](c.installation,
		c.request("POST", "/push", toJSON(map[string]any{"items": []any{item}})))[0]
	return result.Reference, result.Status == "duplicate"
}

func (c httpCalls) schedule(j *job, at time.Time) string {
	operation := map[string]any{
		"op": "schedule", "queue": c.queue, "partition": c.partition, "timerKey": cmp.Or(j.id, j.name), "headers": j.timerHeaders(),
		"deliverAt": at.Format(time.RFC3339Nano), "payload": base64.StdEncoding.EncodeToString([]byte(toJSON(j.name))),
	}
	if j.id != "" {
		operation["txn"] = j.id
	}
	return decode[struct{ Results []struct{ Reference string } }](c.installation,
		c.request("POST", "/timers", toJSON(map[string]any{"operations": []any{operation}}))).Results[0].Reference
}

func (c httpCalls) enqueue(name string, options jobOptions) enqueuedJob {
	item := jobOptions{"payload": name, "partition": c.partition, "transactionId": c.newID()}
	maps.Copy(item, options)
	return decode[struct{ Jobs []enqueuedJob }](c.installation,
		c.request("POST", "/jobs", toJSON(map[string]any{"queue": c.queue, "jobs": []any{item}}))).Jobs[0]
}

// pop has the parameters that the workers of the client libraries send.
func (c httpCalls) pop(batch, leaseSeconds int) []leasedJob {
	path := fmt.Sprintf("/pop/queue/%s?leases=1&batch=%d&unorderedBatch=%[2]d&leaseSeconds=%d&isolateCrashes=true&worker=%s",
		c.queue, batch, leaseSeconds, workerName)
	if c.group != queueMode {
		path += fmt.Sprintf("&consumerGroup=%s&subscriptionMode=all&conflation=%t", c.group, c.conflating)
	}
	return decode[struct{ Messages []leasedJob }](c.installation, cmp.Or(c.request("GET", path, ""), "{}")).Messages
}

func (c httpCalls) setProgress(m leasedJob, progress string) {
	c.request("POST", "/progress", toJSON(map[string]any{
		"partitionId": m.PartitionID, "offset": m.Offset, "leaseId": m.LeaseID, "consumerGroup": c.group, "progress": json.RawMessage(progress),
	}))
}

func (c httpCalls) setOutput(m leasedJob, output string) {
	c.request("POST", "/outputs", toJSON(map[string]any{
		"partitionId": m.PartitionID, "offset": m.Offset, "leaseId": m.LeaseID, "consumerGroup": c.group, "output": json.RawMessage(output),
	}))
}

func (c httpCalls) ack(m leasedJob, status, failure string, delay time.Duration) {
	item := map[string]any{
		"transactionId": m.TransactionID, "partitionId": m.PartitionID, "leaseId": m.LeaseID, "offset": m.Offset, "status": status,
	}
	if failure != "" {
		item["error"] = failure
	}
	if status == "failed" || status == "retry" {
		item["retryAfterMs"] = delay.Milliseconds()
	}
	response := c.request("POST", "/ack/batch", toJSON(map[string]any{"consumerGroup": c.group, "acknowledgments": []any{item}}))
	require.Contains(c.t, response, `"success":true`, "ack of %s", m.Data)
}
