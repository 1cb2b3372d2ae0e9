package models

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
)

// reportedJob is a row of get_job_v2.
type reportedJob struct {
	State, Worker string
	Attempts      int
	Expired       bool
	LastError     string     `json:"last_error"`
	DeadLetterID  string     `json:"dead_letter_id"`
	StartedAt     *time.Time `json:"started_at"`
	FinishedAt    *time.Time `json:"finished_at"`
	Output        json.RawMessage
}

// jobStatuses returns the status of each reference. An empty group means none.
func jobStatuses(t *testing.T, conn *pgx.Conn, references []string, group string) []reportedJob {
	rows, _ := conn.Query(t.Context(), `SELECT jsonb_strip_nulls(to_jsonb(j)) FROM unnest($1::text[]) r, queen.get_job_v2(r, nullif($2, '')) j`,
		references, group)
	jobs, err := pgx.CollectRows(rows, pgx.RowTo[reportedJob])
	require.NoError(t, err)
	require.Len(t, jobs, len(references))
	return jobs
}

func (r *statesRun) checkAll() {
	for _, group := range slices.Sorted(maps.Keys(r.groups)) {
		r.checkStatuses(group, group)
		r.checkJobLists(group)
		r.checkMessageList(group)
	}
	if r.isTask {
		r.checkJobsView()
		r.checkJobQueries()
		r.checkJobPages()
	}
	if r.isTask && (r.chance(30) || r.groups[laterGroup]) {
		r.checkStatuses("", r.main) // other groups that read a task's queue do not decide the status of its jobs
	}
}

func (r *statesRun) checkStatuses(asked, group string) {
	var references []string
	for _, j := range r.jobs {
		references = append(references, j.reference)
	}
	for i, got := range jobStatuses(r.t, r.conn, references, asked) {
		want := r.expect(r.jobs[i], group)
		what := fmt.Sprintf("%s in %q, whose message is %v: %+v", r.jobs[i], asked, want.progress, got)
		require.Contains(r.t, want.states, got.State, what)
		require.Equal(r.t, want.hasLetter, got.DeadLetterID != "", what)
		if p := want.progress; p != nil && !p.deleted && len(p.canceled) == 0 && p.ending == nil {
			require.Equal(r.t, p.expiredAt > 0, got.Expired, what)
		}
		if p := want.progress; p != nil && !p.deleted && !p.isForeign() && !r.isCanceled(p) {
			r.checkDetails(p, got, what)
		}
	}
}

func (r *statesRun) checkDetails(p *progress, got reportedJob, what string) {
	e := p.ending
	switch {
	case e == nil && got.State == "running" && r.isLeased(p):
		require.Equal(r.t, p.lease.worker, got.Worker, what)
		require.Equal(r.t, p.lease.since, r.hoursAt(got.StartedAt), "the start of "+what)
		require.True(r.t, p.attempts == 0 || p.attempts == got.Attempts, what)
		require.Equal(r.t, p.output, string(got.Output), what)
	case e == nil && p.failed:
		require.Equal(r.t, p.lastError, got.LastError, what)
	case e == nil || e.state != "completed" && e.state != "dead_letter":
	case r.isTask || e.state == "dead_letter":
		require.Equal(r.t, e.at, r.hoursAt(got.FinishedAt), "the end of "+what)
		// Of an ordered batch only the first message keeps its error, and of several dead letters any may be left.
		if e.state == "completed" && e.attempts > 0 || e.state == "dead_letter" && e.of.lettersFiled < 2 {
			require.Contains(r.t, got.LastError, e.lastError, what)
		}
		if e.leased {
			require.Equal(r.t, e.worker, got.Worker, what)
			require.Equal(r.t, e.startedAt, r.hoursAt(got.StartedAt), "the start of "+what)
			require.True(r.t, got.Attempts == e.attempts || e.attempts == 0 && got.Attempts > 0, "%d attempts of %s", e.attempts, what)
		}
		fallthrough
	case !e.of.deleted:
		require.Equal(r.t, e.of.output, string(got.Output), what)
	}
}

func (r *statesRun) hoursAt(at *time.Time) time.Duration {
	if at == nil {
		return -1
	}
	return at.Sub(r.began).Round(time.Hour)
}

// checkJobLists checks that each message is listed and counted under its state. Those that are unknown, and those whose
// dead letter has been deleted or redriven, are in no list.
func (r *statesRun) checkJobLists(group string) {
	var counts map[string]int
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT queen.count_jobs_v1('q', $1)`, group).Scan(&counts))
	listed := map[string]string{}
	for _, state := range []string{"pending", "running", "retrying", "dead_letter", "canceled", "completed"} {
		before := len(listed)
		for arg, more := (generated.ListJobsParams{Queue: "q", State: state, ConsumerGroup: &group, MaxRows: 7}), true; more; more = arg.After != nil {
			raw, err := r.q.ListJobs(r.ctx, arg)
			require.NoError(r.t, err)
			var page struct {
				Jobs []struct {
					State, Partition string
					Offset           int
				}
				Next *string
			}
			require.NoError(r.t, json.Unmarshal(raw, &page))
			for _, job := range page.Jobs {
				listed[fmt.Sprint(job.Partition, "/", job.Offset)] = job.State
				require.Equal(r.t, state, strings.Replace(job.State, "canceling", "running", 1))
			}
			arg.After = page.Next
		}
		require.Equal(r.t, len(listed)-before, counts[state], "the count of %s in %s", state, group)
	}
	for _, m := range r.messages() {
		want := r.expectOf(m.in(group))
		if want.failedAs != nil && !want.hasLetter || want.states[0] == "unknown" {
			want.states = []string{""}
		}
		require.Contains(r.t, want.states, listed[m.String()], "the list with %s", want.progress)
	}
}

// checkJobsView checks that the view has each job of the lists once, with the values of its status. The other checks compare
// those with the model. They name the task's group, and this one relies on its being the default.
func (r *statesRun) checkJobsView() {
	var differences []string
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `
		WITH viewed AS MATERIALIZED (
			SELECT jsonb_build_array(reference, j.id, replace(state, 'postponed', 'retrying'),
				attempts, last_error, run_at, started_at, finished_at, worker, output, state = 'postponed') AS job
			FROM queen.jobs j WHERE task = 'q'
		), listed AS MATERIALIZED (
			SELECT jsonb_build_array(l ->> 'reference', l ->> 'transactionId', s, j.attempts, j.last_error, j.run_at, j.started_at,
				j.finished_at, j.worker, CASE WHEN s = 'completed' THEN j.output END,
				s = 'retrying' AND (queen.describe_job_v1(j.reference) ->> 'postponed')::boolean) AS job
			FROM unnest('{pending,running,retrying,dead_letter,canceled,completed}'::text[]) s,
				json_array_elements(queen.list_jobs_v1('q', s, p_limit => 1000) -> 'jobs') l, queen.get_job_v2(l ->> 'reference') j
			UNION ALL
			SELECT jsonb_build_array(l ->> 'reference', j.transaction_id, 'scheduled', 0, j.last_error, j.run_at, NULL, NULL, NULL, NULL, false)
			FROM json_array_elements(queen.search_jobs_v1('{"task": "q", "state": "scheduled"}', 1000) -> 'jobs') l, queen.get_job_v2(l ->> 'reference') j
		)
		SELECT ARRAY(
			SELECT 'only in the view: ' || job::text FROM (TABLE viewed EXCEPT ALL TABLE listed) v
			UNION ALL
			SELECT 'only in the lists: ' || job::text FROM (TABLE listed EXCEPT ALL TABLE viewed) l)`).Scan(&differences))
	require.Empty(r.t, differences)
}

// checkJobQueries checks that the clients' list and counts agree with the view, and that one job is found by its id.
func (r *statesRun) checkJobQueries() {
	var differences []string
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `
		WITH viewed AS MATERIALIZED (
			SELECT reference, id, state, key, priority, attempts, payload FROM queen.jobs WHERE task = 'q'
		), queried AS MATERIALIZED (
			SELECT j.reference, j.id, j.state, j.key, j.priority, j.attempts, j."payloadText"::jsonb
			FROM json_to_recordset(queen.log_query_jobs_v1('{"queue": "q"}', 1000) -> 'jobs')
				j (reference text, id text, state text, key text, priority text, attempts integer, "payloadText" text)
		), totals AS (
			SELECT state, count(*) AS jobs FROM viewed GROUP BY state
		), counted AS (
			SELECT c.key AS state, c.value::bigint AS jobs FROM json_each_text(queen.log_count_matching_jobs_v1('{"queue": "q"}') -> 'counts') c
		)
		SELECT ARRAY(
			SELECT 'only in the view: ' || v::text FROM (TABLE viewed EXCEPT ALL TABLE queried) v
			UNION ALL
			SELECT 'only in the query: ' || q::text FROM (TABLE queried EXCEPT ALL TABLE viewed) q
			UNION ALL
			SELECT format('%s: %s in the view, but %s counted', state, t.jobs, c.jobs) FROM totals t FULL JOIN counted c USING (state)
			WHERE coalesce(t.jobs, 0) <> coalesce(c.jobs, 0)
			UNION ALL
			SELECT 'not found by its id: ' || v::text FROM (SELECT * FROM viewed ORDER BY md5(reference || state) LIMIT 1) v
			WHERE queen.log_find_jobs_v1('{"queue": "q"}', v.id) #> '{jobs,0}' IS NULL)`).Scan(&differences))
	require.Empty(r.t, differences)
}

// checkMessageList checks the states of messages, which have words of their own.
func (r *statesRun) checkMessageList(group string) {
	state := r.pick("", "", "", "pending", "processing", "completed", "canceled", "dead_letter")
	rows, _ := r.conn.Query(r.ctx, `SELECT partition || '/' || "offset", state
		FROM queen.list_messages_v1('q', p_from => 'epoch', p_limit => 1000, p_group => $1, p_state => nullif($2, ''))`, group, state)
	var key, got string
	listed := map[string]string{}
	_, err := pgx.ForEachRow(rows, []any{&key, &got}, func() error { listed[key] = got; return nil })
	require.NoError(r.t, err)
	for _, m := range r.messages() {
		p := m.in(group)
		want := r.expectOf(p).states[0]
		switch {
		case m.deleted:
			want = ""
		case p.expiredAt > 0 && p.ending != nil:
			continue // the word depends on whether a pop or a seek has passed it first
		case want == "running" || want == "canceling" || r.isLeased(p):
			want = "processing"
		case want == "retrying":
			want = "pending"
		case want == "unknown" || want == "canceled" && !r.isCanceled(p):
			want = "completed" // the group is past it
		}
		if state != "" && state != want {
			want = ""
		}
		require.Equal(r.t, want, listed[m.String()], "%s in the list of %q messages", p, state)
	}
}

// checkMayBeDeleted checks what retention does. A task's job stays for completedRetentionSeconds after its end.
func (r *statesRun) checkMayBeDeleted(m *storedMessage) {
	if r.limitsAge && r.now-m.storedAt > statesMaxAge {
		return
	}
	require.Greater(r.t, r.now-m.storedAt, statesRetention, "%s was deleted too early", m)
	for group := range r.groups {
		p := m.in(group)
		require.False(r.t, r.isUnfinished(p), "%s was deleted unfinished", p)
		if e := p.ending; r.isTask && e != nil && e.state != "older than the group" && !p.isForeign() && !r.isCanceled(p) {
			require.Greater(r.t, r.now-e.at, statesRetention, "%s was deleted too soon after its end", p)
		}
	}
}

func (r *statesRun) checkNothingIsLeft() {
	// A job can end after retention has deleted its message. Its outcome and output go with the next message or with the partition.
	r.requireEmpty("log_segments", "log_cancellations", "log_redrives", "unique_keys", "log_timer_outcomes WHERE expires_at IS NULL",
		"kv k WHERE (updated_at > (SELECT max(h.executed_at) FROM queen.retention_history h WHERE strpos(k.key, h.partition_id::text) > 0)) IS NOT TRUE",
		"log_outcomes o WHERE finished_at <= ANY (SELECT h.executed_at FROM queen.retention_history h WHERE h.partition_id = o.partition_id)")
	r.exec(`SELECT queen.log_cleanup_partitions_step_v1(p_now => now() + interval '90 days')`)
	r.requireEmpty("log_outcomes", "kv")
}

func (r *statesRun) requireEmpty(tables ...string) {
	for _, table := range tables {
		var rows []string
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT ARRAY(SELECT x::text FROM (SELECT * FROM queen.`+table+`) x)`).Scan(&rows))
		require.Empty(r.t, rows, table)
	}
}
