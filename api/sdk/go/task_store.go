package regent

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// commitTime is how long Wait expects the commit of an enqueue, which no other session can tell from a rollback.
const commitTime = 10 * time.Second

const (
	enqueueStatement     = `SELECT reference, duplicate, canceling FROM queen.enqueue_v2($1, $2::text::json, $3::text::jsonb, $4::text::jsonb)`
	enqueueManyStatement = `
SELECT json_agg(j ORDER BY j.item)::text
FROM json_to_record($2::text::json) AS i (payloads text[], options jsonb, definition jsonb),
     queen.enqueue_many_v2($1, i.payloads::json[], i.options, i.definition) AS j`
)

// jobRequest is a job in a request. Without its payload, it is also the options of a job in SQL.
type jobRequest struct {
	Payload       json.RawMessage `json:"payload,omitzero"`
	TransactionID string          `json:"transactionId,omitzero"`
	Partition     string          `json:"partition,omitzero"`
	Priority      Priority        `json:"priority,omitzero"`
	Headers       *Headers        `json:"headers,omitzero"`
	DelayMs       *int64          `json:"delayMs,omitzero"`
	DeliverAt     time.Time       `json:"deliverAt,omitzero"`
	Unique        bool            `json:"unique,omitzero"`
	UniqueKey     string          `json:"uniqueKey,omitzero"`
	ExpiresMs     int64           `json:"expiresMs,omitzero"`
	ExpiresAt     time.Time       `json:"expiresAt,omitzero"`
	DebounceKey   string          `json:"debounceKey,omitzero"`
}

func (j newJob) options() jobRequest {
	r := jobRequest{
		TransactionID: j.ID, Partition: j.partition, Priority: j.Priority, Headers: j.headers, DeliverAt: j.At.UTC(), DebounceKey: j.debounceKey,
		Unique: j.uniquePayload, UniqueKey: j.UniqueKey, ExpiresMs: wholeMilliseconds(j.Expires), ExpiresAt: j.ExpiresAt.UTC(),
	}
	if j.Delay != 0 {
		r.DelayMs = new(max(wholeMilliseconds(j.Delay), 0))
	}
	return r
}

// wholeMilliseconds rounds d up.
func wholeMilliseconds(d time.Duration) int64 {
	if d%time.Millisecond > 0 {
		return d.Milliseconds() + 1
	}
	return d.Milliseconds()
}

func outgoingJobs(jobs []newJob) []outgoing {
	messages := make([]outgoing, len(jobs))
	for i := range jobs {
		j := &jobs[i]
		messages[i] = outgoing{&j.queue, &j.partition, &j.ID, &j.headers}
	}
	return messages
}

func jobRequests(jobs []newJob) []jobRequest {
	requests := make([]jobRequest, len(jobs))
	for i, j := range jobs {
		requests[i] = j.options()
		requests[i].Payload = j.payload
	}
	return requests
}

// sendJobs calls send inside the push middleware, which can change the jobs' headers. A captured client stores them instead.
func (c *Client) sendJobs(ctx context.Context, jobs []newJob, send func(context.Context) ([]jobHandle, error)) (handles []jobHandle, err error) {
	err = c.sending(ctx, outgoingJobs(jobs), func(ctx context.Context) (err error) {
		if err = ctx.Err(); err != nil {
			return err
		}
		if c.isCaptured() {
			handles = c.storeCaptured(jobs)
		} else if handles, err = send(ctx); err == nil && len(handles) != len(jobs) {
			err = fmt.Errorf("the response has %d results for %d jobs", len(handles), len(jobs))
		}
		return err
	})
	if slices.ContainsFunc(handles, func(h jobHandle) bool { return h.canceling }) {
		slog.Warn("regent: job was not enqueued: the job with its id has been canceled; give it another id or a time", "task", jobs[0].queue)
	}
	return handles, err
}

// enqueue gives every job an ID, so that a repeated request stores nothing twice.
func (c *Client) enqueue(ctx context.Context, jobs []newJob) ([]jobHandle, error) {
	send, generate := c.postJobs, newGroupedID
	if jobs[0].isPlain() {
		send = c.pushJob
	} else if jobs[0].alone {
		generate = newJobID
	}
	for i, j := range jobs {
		if j.ID == "" && !c.isCaptured() {
			jobs[i].ID, jobs[i].generatedID = generate(j.queue), true
		}
	}
	return c.sendJobs(ctx, jobs, func(ctx context.Context) ([]jobHandle, error) { return send(ctx, jobs) })
}

func (c *Client) postJobs(ctx context.Context, jobs []newJob) (handles []jobHandle, _ error) {
	if err := c.ensureQueue(ctx, jobs[0].queue, jobs[0].definition, transient); err != nil {
		return nil, err
	}
	response, err := post[rest.EnqueueResponse](ctx, c, transient, c.EnqueueJobsWithBody, map[string]any{
		"queue": jobs[0].queue, "jobs": jobRequests(jobs), "applyDefinition": false,
	})
	if err != nil {
		return nil, err
	}
	for i, result := range response.Jobs {
		// A job that is a duplicate under its own generated ID was stored by a request whose response was lost.
		repeats := result.Duplicate && !(i < len(jobs) && jobs[i].generatedID && result.TransactionID == jobs[i].ID)
		handles = append(handles, jobHandle{client: c, reference: result.Reference, duplicate: repeats, canceling: repeats && orZero(result.Canceling)})
	}
	return handles, nil
}

// pushJob is the short path of postJobs. Concurrent pushes share requests and commits, and are spooled during an outage.
func (c *Client) pushJob(ctx context.Context, jobs []newJob) ([]jobHandle, error) {
	j := jobs[0]
	definition, err := c.ensureQueueForPush(ctx, j.queue, j.definition)
	if err != nil {
		return nil, err
	}
	items := []rest.PushItem{{
		Queue: j.queue, Payload: j.payload, TransactionID: &j.ID, Partition: optional(j.partition), Headers: j.Priority.addTo(j.headers), Definition: definition,
		ApplyDefinition: new(false), Ordered: optional(orZero(j.definition.Ordered)),
	}}
	results, err := c.push(ctx, items, j.generatedID)
	if err != nil {
		return nil, err
	}
	handle := jobHandle{client: c, reference: results[0].Reference, duplicate: !j.generatedID && results[0].Status == "duplicate"}
	if handle.duplicate { // only an enqueue can take the ID of a canceled job, or report the cancellation
		return c.postJobs(ctx, jobs)
	}
	if results[0].Status == "buffered" { // the server stores it when its database is back, however late that is
		handle.unseenFor = math.MaxInt64
	}
	return []jobHandle{handle}, nil
}

// enqueue generates no IDs, because one would select a partition, which other transactions must then wait for.
func (t *DatabaseTransaction) enqueue(ctx context.Context, jobs []newJob) ([]jobHandle, error) {
	return t.client.sendJobs(ctx, jobs, func(ctx context.Context) (handles []jobHandle, _ error) {
		results, err := t.query.enqueue(ctx, jobs)
		for _, r := range results {
			handles = append(handles, jobHandle{client: t.client, reference: r.Reference, duplicate: r.Duplicate, canceling: orZero(r.Canceling), unseenFor: commitTime})
		}
		return handles, err
	})
}

func (q querier) enqueue(ctx context.Context, jobs []newJob) ([]rest.EnqueuedJob, error) {
	j := jobs[0]
	q = q.unlessEncrypted("message", j.queue)
	if !j.alone {
		return q.enqueueMany(ctx, jobs)
	}
	options, err := json.Marshal(j.options())
	if err != nil {
		return nil, err
	} else if string(options) == "{}" {
		options = nil // which costs the database less
	}
	definition, _ := json.Marshal(j.definition) // it has been checked
	r := rest.EnqueuedJob{Canceling: new(bool)}
	err = q(ctx, enqueueStatement, j.queue, string(j.payload), optional(string(options)), string(definition)).Scan(&r.Reference, &r.Duplicate, r.Canceling)
	return []rest.EnqueuedJob{r}, err
}

func (q querier) enqueueMany(ctx context.Context, jobs []newJob) (results []rest.EnqueuedJob, err error) {
	payloads, options := make([]string, len(jobs)), make([]jobRequest, len(jobs))
	for i, j := range jobs {
		payloads[i], options[i] = string(j.payload), j.options()
	}
	err = q.call(ctx, enqueueManyStatement, jobs[0].queue, map[string]any{"payloads": payloads, "options": options, "definition": jobs[0].definition}, &results)
	return results, err
}
