package models

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/internal/enginetest"
)

// definition returns what a client library sends for the task's code.
func (r *pairsRun) definition() map[string]any {
	c := r.code
	d := map[string]any{"ordered": c.keyOption == "order_by" || r.conflates, "conflation": r.conflates, "retryBackoffMs": 40 * 60_000}
	rules := map[string]any{"unique": c.unique == "payload", "needsUniqueKey": c.unique == "key", "needsPartition": c.keyOption != "",
		"priority": cmp.Or(c.priority, "normal")}
	if c.expires > 0 {
		rules["expiresMs"] = c.expires.Milliseconds()
	}
	d["jobs"] = rules
	if r.isDeployed {
		d["retryBackoffMaxMs"] = 50 * 60_000
	}
	if c.hasNoRetries {
		d["retryLimit"] = 0
	}
	if c.hasMaxConcurrency {
		d["maxConcurrency"] = pairsMaxConcurrency
	}
	if c.hasRateLimit {
		d["rateLimit"] = map[string]int{"messages": pairsPerHour, "perSeconds": 3600}
	}
	if c.keyConcurrency > 0 {
		d["partitionConcurrency"] = c.keyConcurrency
	}
	if c.keyRate > 0 {
		d["partitionRate"] = map[string]int{"messages": c.keyRate, "perSeconds": 3600}
	}
	return d
}

func (r *pairsRun) define() {
	r.exec(`SELECT queen.define_job_queue_v1('q', $1, p_reports => true)`, r.definition())
}

// newJob returns a job of customer a with the options of the task's code.
func (r *pairsRun) newJob(value string) *enqueued {
	j := &enqueued{number: len(r.jobs), partition: "Default"}
	if r.code.keyOption != "" {
		j.partition = "a"
	}
	if r.code.hasID {
		j.id = fmt.Sprint("request-", j.number)
	}
	if r.code.unique != "" {
		j.key = value
	}
	if r.code.delay > 0 {
		j.due = r.now + r.code.delay
	}
	r.jobs, r.values[j] = append(r.jobs, j), value
	return j
}

// request creates a job for each payload, in the way of the case.
func (r *pairsRun) request(values ...string) {
	var jobs []*enqueued
	for _, value := range values {
		jobs = append(jobs, r.newJob(value))
	}
	r.submit(jobs...)
}

func (r *pairsRun) submit(jobs ...*enqueued) {
	for _, j := range jobs {
		if r.code.expires > 0 {
			j.expires = max(j.due, r.now) + r.code.expires
		}
		j.deduplicates, r.requestedAt[j] = j.id != "", len(r.trace)
		r.note("request %q as %s, due at %v", r.values[j], j, j.due)
	}
	r.subject = jobs[len(jobs)-1]
	r.way.store(r, jobs)
}

func (r *pairsRun) payload(j *enqueued) json.RawMessage { return fmt.Appendf(nil, "%q", r.values[j]) }

// callerOptions returns the options of a job that only its caller can know.
func (r *pairsRun) callerOptions(j *enqueued) map[string]any {
	options := map[string]any{"headers": map[string]string{"job": fmt.Sprint(j.number)}}
	if j.partition != "Default" {
		options["partition"] = j.partition
	}
	if j.id != "" {
		options["transactionId"] = j.id
	}
	if j.debounceKey != "" {
		options["debounceKey"] = j.debounceKey
	}
	if j.due != 0 {
		options["deliverAt"] = r.began.Add(j.due)
	}
	if j.key != "" && r.code.unique == "key" {
		options["uniqueKey"] = j.key
	}
	return options
}

// allOptions adds the options of the task's code, as a client library does.
func (r *pairsRun) allOptions(j *enqueued) map[string]any {
	options := r.callerOptions(j)
	if j.key != "" && r.code.unique == "payload" {
		options["unique"] = true
	}
	if j.expires != 0 {
		options["expiresMs"] = r.code.expires.Milliseconds()
	}
	if r.code.priority != "" && j.partition == "Default" {
		options["priority"] = r.code.priority
	}
	return options
}

// enqueueWith makes a call whose first arguments are the payloads and their options.
func (r *pairsRun) enqueueWith(call string, jobs []*enqueued, optionsOf func(*enqueued) map[string]any, args ...any) {
	var payloads []json.RawMessage
	var options []map[string]any
	for _, j := range jobs {
		payloads, options = append(payloads, r.payload(j)), append(options, optionsOf(j))
	}
	rows, _ := r.conn.Query(r.ctx, `SELECT to_jsonb(j) FROM queen.`+call+` j`, append([]any{payloads, options}, args...)...)
	answers, err := pgx.CollectRows(rows, pgx.RowTo[struct {
		generated.EnqueuedJobV2
		Canceling *bool // enqueue_many_v1 does not have it
	}])
	require.NoError(r.t, err)
	var results []generated.EnqueuedJobV2
	for _, answer := range answers {
		results = append(results, answer.EnqueuedJobV2)
	}
	r.recordEnqueued(jobs, results)
	for i, j := range jobs {
		if told := answers[i].Canceling; told != nil {
			require.Equal(r.t, r.expect(j, r.main).states[0] == "canceling", *told, "whether %s repeats a job that is being canceled", j)
		}
	}
}

func (r *pairsRun) enqueueAsClient(jobs []*enqueued) {
	r.enqueueWith(`enqueue_many_v2('q', $1, $2, $3)`, jobs, r.allOptions, r.definition())
}

func (r *pairsRun) enqueueSingly(jobs []*enqueued) {
	for i := range jobs {
		r.enqueueWith(`enqueue_v2('q', ($1::json[])[1], $2::jsonb -> 0, $3)`, jobs[i:i+1], r.allOptions, r.definition())
	}
}

func (r *pairsRun) enqueueByDefinition(jobs []*enqueued) {
	r.enqueueWith(`enqueue_many_v2('q', $1, $2)`, jobs, r.callerOptions)
}

func (r *pairsRun) debounce(jobs []*enqueued) {
	for _, j := range jobs {
		j.id, j.deduplicates, j.debounceKey, j.due = "", false, "draft", cmp.Or(j.due, r.now+50*time.Minute)
		if j.expires != 0 {
			j.expires = j.due + r.code.expires
		}
	}
	r.enqueueSingly(jobs)
}

func (r *pairsRun) enqueueManyV1(jobs []*enqueued) {
	r.enqueueWith(`enqueue_many_v1('q', $1, $2)`, jobs, r.callerOptions)
}

// messageHeaders returns the headers of a job that is sent as a message, which has no other way to give a unique key.
func (r *pairsRun) messageHeaders(j *enqueued) map[string]string {
	headers := map[string]string{"job": fmt.Sprint(j.number)}
	if j.key != "" && r.code.unique == "key" {
		headers["regent-unique-key"] = j.key
	}
	return headers
}

// pushPlainly stores jobs at once, as messages.
func (r *pairsRun) pushPlainly(jobs []*enqueued) {
	for _, j := range jobs {
		j.due, j.expires = 0, min(j.expires, r.now+r.code.expires)
		var row generated.EnqueuedJobV2
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `
			SELECT queen.reference_v1('q', p.partition, p.transaction_id, p."offset"), p.status = 'duplicate'
			FROM queen.push_v2('q', $1, $2, nullif($3, ''), NULL, $4) p`,
			r.payload(j), j.partition, j.id, r.messageHeaders(j)).Scan(&row.Reference, &row.Duplicate))
		r.recordEnqueued([]*enqueued{j}, []generated.EnqueuedJobV2{row})
	}
}

// setPlainTimers stores jobs as timers.
func (r *pairsRun) setPlainTimers(jobs []*enqueued) {
	for _, j := range jobs {
		j.due = cmp.Or(j.due, r.now-time.Minute)
		var row generated.EnqueuedJobV2
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `
			SELECT queen.reference_v1('q', $5, t.transaction_id, p_deliver_at => t.deliver_at), t.status <> 'scheduled'
			FROM queen.schedule_v2('q', $1, $2, coalesce(nullif($5, 'Default') || '/', '') || nullif($3, ''), $5, nullif($3, ''), $4) t`,
			r.payload(j), r.began.Add(j.due), j.id, r.messageHeaders(j), j.partition).Scan(&row.Reference, &row.Duplicate))
		r.recordEnqueued([]*enqueued{j}, []generated.EnqueuedJobV2{row})
	}
	r.wait(0)
}

// fireSchedules sets a schedule with the task's options for each job, and fires it once.
func (r *pairsRun) fireSchedules(jobs []*enqueued, applyDefinition bool) {
	optionsOf := r.allOptions
	if applyDefinition {
		optionsOf = r.callerOptions
	}
	for _, j := range jobs {
		j.id, j.due, j.deduplicates = "", r.now-time.Minute, false
		j.expires = min(j.expires, r.now+r.code.expires)
		r.exec(`SELECT queen.set_schedule_v1('q', 's', '@yearly', $1, p_paused => true, p_partition => o ->> 'partition',
				p_headers => o -> 'headers' || jsonb_strip_nulls(jsonb_build_object('regent-priority', o -> 'priority')),
				p_unique => o ? 'unique', p_unique_key => o ->> 'uniqueKey', p_expires_ms => (o ->> 'expiresMs')::bigint, p_apply_definition => $3)
			FROM (SELECT $2::jsonb) x (o)`, r.payload(j), optionsOf(j), applyDefinition)
		err := r.conn.QueryRow(r.ctx, `SELECT queen.reference_v1('q', $1, t.transaction_id, p_deliver_at => t.deliver_at)
			FROM queen.fire_schedule_v1('q', 's') t`, j.partition).Scan(&j.reference)
		holder := r.holderOf(j.key)
		if holder != nil && !r.takesKey(j, holder, nil, err != nil) {
			require.Equal(r.t, "QN409", enginetest.SQLState(err), "%s repeats %s", j, holder)
			require.ErrorContains(r.t, err, "the schedule is unique")
			j.replacedBy, j.reference = holder, holder.reference
			continue
		}
		require.NoError(r.t, err)
		if j.key != "" {
			r.passKey(j.key, holder, j)
		}
		j.timer = "scheduled"
		r.wait(0)
	}
}

// enqueueBystander enqueues a job of another customer, which has no options but the task's key and priority.
func (r *pairsRun) enqueueBystander() *enqueued {
	j := &enqueued{number: len(r.jobs), partition: "Default"}
	if r.code.keyOption != "" {
		j.partition = fmt.Sprint("b", j.number)
	}
	if r.code.keyOption == "partition_by" && r.code.keyRate == 0 {
		j.partition = "a" // even the jobs of one customer are independent
	}
	r.jobs = append(r.jobs, j)
	r.enqueueSingly([]*enqueued{j})
	return j
}
