package models

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// arrivalHelpers knows each job by its queue and its number, which is also in its payload.
const arrivalHelpers = `
CREATE TEMP TABLE twins (queue text, n integer, reference text, id text);
CREATE FUNCTION pg_temp.ref(p_queue text, p_n integer) RETURNS text RETURN (SELECT reference FROM twins WHERE queue = p_queue AND n = p_n);
CREATE FUNCTION pg_temp.number(p_reference text) RETURNS integer RETURN (
	SELECT t.n FROM twins t WHERE t.id = (SELECT j.transaction_id FROM queen.get_job_v2(p_reference) j WHERE j.state <> 'unknown'));
-- Returns the elements of all pages of a call, whose last argument is $1.
CREATE FUNCTION pg_temp.pages(p_call text, p_member text DEFAULT 'jobs') RETURNS SETOF jsonb LANGUAGE plpgsql AS $$
DECLARE
	v_page jsonb;
BEGIN
	LOOP
		EXECUTE 'SELECT queen.' || p_call INTO v_page USING v_page ->> 'next';
		RETURN QUERY SELECT jsonb_array_elements(v_page -> p_member);
		EXIT WHEN v_page ->> 'next' IS NULL;
	END LOOP;
END $$;
-- Leaves what an element of a list has in common with that of its twin.
CREATE FUNCTION pg_temp.comparable(j jsonb) RETURNS text RETURN (
	SELECT concat(pg_temp.number(j ->> 'reference'), ' ', queen._job_key(j ->> 'partition'), ' ', jsonb_object_agg(e.key, CASE
		WHEN e.key ~ 'At$|Ms$|Id$|^(id|reference|queue|task|partition)$' THEN to_jsonb(e.value = 'null') ELSE e.value END))
	FROM jsonb_each(j - '{offset,partitionId}'::text[]) e);
-- Takes all that a group can get, ends each job as its number says, and returns the priorities in the order of their first jobs.
CREATE FUNCTION pg_temp.work(p_queue text, p_group text, p_partition text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	m record;
	v_numbers integer[];
	v_priorities text[] := '{}';
	v_misses integer := 0;
BEGIN
	WHILE v_misses < 3 LOOP -- a pop may only pass canceled jobs
		SELECT * INTO m FROM queen.pop_v2(p_queue, 1, p_group, p_partition);
		v_misses := CASE WHEN FOUND THEN 0 ELSE v_misses + 1 END;
		CONTINUE WHEN NOT FOUND;
		v_numbers := v_numbers || (m.payload ->> 'n')::integer;
		ASSERT m.headers::json ->> 'n' IS NULL OR m.headers::json ->> 'n' = m.payload ->> 'n', 'the headers are those of another job';
		ASSERT m.transaction_id = (SELECT id FROM twins WHERE queue = p_queue AND n = (m.payload ->> 'n')::integer), 'the id has changed';
		IF queen._job_priority(m.partition, NULL) <> ALL (v_priorities) AND (SELECT NOT ordered FROM queen._named_queue(queen._tenant(NULL), p_queue)) THEN
			v_priorities := v_priorities || queen._job_priority(m.partition, NULL);
		END IF;
		PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, p_group,
			CASE (m.payload ->> 'n')::integer % 5 WHEN 0 THEN 'dlq' ELSE 'completed' END);
	END LOOP;
	RETURN concat(ARRAY(SELECT unnest(v_numbers) ORDER BY 1), v_priorities);
END $$`

// In these statements, $q is the name of the task, $n the number of one of its jobs, and $group a group or NULL.
var arrivalOperations = []struct {
	weight int
	sql    string
}{
	{6, `SELECT state FROM queen.cancel_job_v2(pg_temp.ref($q, $n), false, $group)`},
	{1, `SELECT state FROM queen.cancel_job_v2(pg_temp.ref($q, $n), true)`},
	{1, `SELECT state FROM queen.cancel_job_v2(pg_temp.ref($q, $n), false, 'misspelled')`},
	{6, `SELECT queen.signal_job_v1(pg_temp.ref($q, $n), 'go' || $n % 2, to_json($n))`},
	{1, `SELECT state FROM queen.retry_job_v1(pg_temp.ref($q, $n))`},
	{1, `SELECT queen.redrive_job_v1(pg_temp.ref($q, $n), p_dry_run => true) IS NULL`},
	{2, `SELECT concat(p ->> 'matched', ' ', queen.cancel_jobs_step_v1(f, p_before => (p ->> 'before')::timestamptz) ->> 'changed')
		FROM jsonb_build_object('queue', $q, 'match', jsonb_build_object('kind', $n % 3)) f, queen.cancel_jobs_step_v1(f, p_dry_run => true) p`},
	{1, `SELECT queen.cancel_jobs_step_v1(jsonb_build_object('task', $q, 'state', 'pending', 'partition', 'a')) ->> 'changed'`},
	{2, `SELECT pg_temp.work($q, NULL, NULL)`},
	{2, `SELECT pg_temp.work($q, 'audit', NULL)`},
	{1, `SELECT pg_temp.work($q, NULL, 'b')`},
	{1, `SELECT queen.seek_consumer_group_v1($q, 'audit', true, p_dry_run => true) ->> 'skipped'`},
	{1, `SELECT queen.seek_consumer_group_v1($q, 'audit', true) ->> 'skipped'`},
	{1, `SELECT queen.set_group_controls_v1($q, NULL, jsonb_build_object('paused', $n % 3 = 0)) ->> 'paused'`},
	{1, `SELECT queen.configure_queue_v1($q, jsonb_build_object('encryptionEnabled', $n % 4 = 0)) -> 'configured'`},
	{1, `SELECT queen.configure_queue_v1($q, jsonb_build_object('ordered', $n % 4 = 0)) -> 'configured'`},
	{1, `SELECT queen.detach_task_v1($q, true) ->> 'jobs'`},
	{1, `SELECT queen.delete_queue_v1($q) ->> 'deleted' WHERE $n % 2 = 0`},
	{1, `SELECT s.done FROM queen.log_move_arrivals_step_v1() s`},
}

// arrivalObservations return rows of text, in any order. They run in a read-only transaction, as on a standby.
var arrivalObservations = []string{
	`SELECT concat_ws(' ', t.n, j.state, j.attempts, j.consumer_group, queen._job_key(j.partition), j.finished_at IS NULL, j.limited, j.expired,
		j.transaction_id = t.id, j.reference = t.reference) FROM twins t, queen.get_job_v2(t.reference, $group) j WHERE t.queue = $q`,
	`SELECT concat_ws(' ', j.state, pg_temp.number(j.reference))
		FROM twins t, queen.get_job_v2(queen.reference_v1($q, (queen._parse_reference(t.reference)).partition, t.id)) j WHERE t.queue = $q AND t.n = $n`,
	`SELECT concat(d::jsonb - '{createdAt,task}'::text[], d ->> 'task' = $q, d -> 'createdAt' IS NULL) FROM queen.describe_job_v1(pg_temp.ref($q, $n)) d`,
	`SELECT cause FROM queen.explain_job_v1(pg_temp.ref($q, $n), $group)`,
	`SELECT concat(e ->> 'name', e ->> 'value') FROM json_array_elements(queen.get_journal_v1(pg_temp.ref($q, $n)) -> 'entries') e`,
	`SELECT queen.log_preview_cancellation_v1(pg_temp.ref($q, $n))`,
	`SELECT queen.count_jobs_v1($q, $group)`,
	`SELECT queen.count_task_jobs_v1($q)::jsonb - 'countedAt'`,
	`SELECT queen.log_count_matching_jobs_v1(jsonb_build_object('task', $q, 'match', jsonb_build_object('kind', $n % 3)))`,
	`SELECT queen.cancel_jobs_step_v1(jsonb_build_object('queue', $q), p_dry_run => true) ->> 'matched'`,
	`SELECT concat_ws(' ', pg_temp.number(reference), state, payload, key, priority, attempts, enqueued_at IS NULL, finished_at IS NULL, parent, output,
		id = (SELECT t.id FROM twins t WHERE t.queue = $q AND t.n = (payload ->> 'n')::integer)) FROM queen.jobs WHERE task = $q`,
	`SELECT pg_temp.comparable(j) FROM pg_temp.pages(format('list_jobs_v1(%L, %L, %L, NULL, 2, $1)', $q, ('{pending,canceled}'::text[])[$n % 2 + 1], $group)) j`,
	`SELECT pg_temp.comparable(j) FROM pg_temp.pages(format('search_jobs_v1(%L, 3, $1)', jsonb_build_object('queue', $q))) j`,
	`SELECT pg_temp.comparable(j) FROM pg_temp.pages(format('search_jobs_v1(%L, 1, $1)', jsonb_build_object('task', $q, 'partition', 'a'))) j`,
	`SELECT pg_temp.comparable(j) FROM pg_temp.pages(format('list_newest_jobs_v1(%L, 2, $1)', jsonb_build_object('queue', $q, 'to', now() + '1 day'))) j`,
	`SELECT pg_temp.comparable(j) FROM pg_temp.pages(format('log_query_jobs_v1(%L, 3, $1)',
		jsonb_build_object('task', $q, 'state', 'pending,canceled', 'match', jsonb_build_object('kind', $n % 3)))) j`,
	`SELECT pg_temp.comparable(j) FROM pg_temp.pages(format('log_export_v1(''jobs'', %L, $1)', jsonb_build_object('queue', $q)), 'records') j`,
	`SELECT pg_temp.number(queen.find_job_v1($q, t.id)) FROM twins t WHERE t.queue = $q AND t.n = $n`,
	`SELECT pg_temp.number(json_array_elements_text(queen.locate_jobs_v1(t.id) -> 'references')) FROM twins t WHERE t.queue = $q AND t.n = $n`,
	`SELECT queen.get_queue_deletion_preview_v1($q) ->> 'unfinishedJobs'`,
	`SELECT concat(d ->> 'pending', ' ', d ->> 'ready') FROM queen.log_queue_depth_v1($q, $group) d WHERE $uncanceled`,
	`SELECT concat_ws(' ', messages, pending, ready, oldest_pending_at IS NULL) FROM queen.list_queue_status_v1($q) WHERE $uncanceled`,
	`SELECT concat_ws(' ', consumer_group, pending, oldest_pending_at IS NULL) FROM queen.list_group_status_v1($q) WHERE $uncanceled`,
}

// TestModelArrivals gives two tasks the same jobs and operations. Those of one go straight into the log, and those of the other
// are arrivals until an operation moves them. No result may differ, except in ids, times, offsets and spread partitions.
func TestModelArrivals(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, enginetest.Sized(1, 2), func(t *testing.T, seed uint64) {
		r := &arrivalsRun{t: t, conn: dbtest.New(t).Conn(t), rng: rand.New(rand.NewPCG(seed, 0))}
		defer func() {
			if t.Failed() {
				t.Logf("the steps were:\n%s", strings.Join(r.trace, "\n"))
			}
		}()
		enginetest.ExecAll(t, r.conn, arrivalHelpers)
		var deck []string
		for _, operation := range arrivalOperations {
			for range operation.weight {
				deck = append(deck, operation.sql)
			}
		}
		for round := range enginetest.Sized(1, 10) {
			r.rng.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
			for i, operation := range deck {
				if i%10 == 0 {
					r.startTasks(fmt.Sprint(round, ".", i))
				}
				r.step(operation)
			}
		}
		enginetest.CheckInvariants(t, r.conn)
	})
}

type arrivalsRun struct {
	t               *testing.T
	conn            *pgx.Conn
	rng             *rand.Rand
	stored, arrived string // the names of the tasks
	jobs            int
	trace           []string
}

func (r *arrivalsRun) startTasks(suffix string) {
	r.stored, r.arrived, r.jobs, r.trace = "stored "+suffix, "arrived "+suffix, 0, nil
	r.compare(`SELECT queen.define_job_queue_v1($q, '{}') IS NULL`)
	for _, group := range []string{"NULL", "'audit'"} {
		if r.rng.IntN(4) > 0 {
			r.compare(`SELECT pg_temp.work($q, ` + group + `, NULL)`)
		}
	}
}

func (r *arrivalsRun) step(operation string) {
	for range 1 + r.rng.IntN(3) {
		r.enqueue()
	}
	if r.rng.IntN(6) == 0 {
		r.trace = append(r.trace, "the next step is rolled back")
		enginetest.ExecAll(r.t, r.conn, "BEGIN")
		r.enqueue()
		r.compare(operation)
		r.observe()
		enginetest.ExecAll(r.t, r.conn, "ROLLBACK")
		r.jobs--
	}
	r.compare(operation)
	enginetest.ExecAll(r.t, r.conn, "BEGIN READ ONLY")
	r.observe()
	enginetest.ExecAll(r.t, r.conn, "COMMIT")
}

func (r *arrivalsRun) enqueue() {
	r.jobs++
	options := []string{`{}`, `{}`, `{"partition": "a"}`, `{"partition": "b"}`, `{"priority": "high"}`, `{"priority": "low"}`,
		fmt.Sprintf(`{"headers": {"n": "%d", "regent-parent": "p"}}`, r.jobs)}[r.rng.IntN(7)]
	payload := fmt.Sprintf(`{"n": %d, "kind": %d}`, r.jobs, r.rng.IntN(3))
	r.trace = append(r.trace, "enqueue "+payload+" with "+options)
	insert := fmt.Sprintf(`INSERT INTO twins SELECT $q, %d, reference, transaction_id FROM queen.%%s RETURNING n`, r.jobs)
	want := r.run(fmt.Sprintf(insert, `enqueue_many_v2($q, ARRAY['`+payload+`'::json], '`+options+`', '{}')`), r.stored)
	got := r.run(fmt.Sprintf(insert, `enqueue_v2($q, '`+payload+`', nullif('`+options+`'::jsonb, '{}'), '{}')`), r.arrived)
	require.Equal(r.t, want, got)
}

func (r *arrivalsRun) observe() {
	steps := len(r.trace)
	for _, observation := range arrivalObservations {
		r.compare(observation)
		r.trace = r.trace[:steps]
	}
}

// compare runs a statement for both tasks. It prefers the last jobs, which are the most likely to be arrivals.
func (r *arrivalsRun) compare(statement string) {
	statement = strings.NewReplacer(
		"$n", fmt.Sprint(max(r.jobs-r.rng.IntN(4), 1)),
		"$group", []string{"NULL::text", "NULL::text", "'__QUEUE_MODE__'", "'audit'"}[r.rng.IntN(4)],
		// A canceled message counts as pending until its cursor passes it.
		"$uncanceled", `NOT EXISTS (SELECT FROM twins t, unnest('{__QUEUE_MODE__,audit}'::text[]) g, queen.get_job_v2(t.reference, g) j
			WHERE t.queue = $q AND j.state = 'canceled')`,
	).Replace(statement)
	r.trace = append(r.trace, statement)
	require.ElementsMatch(r.t, r.run(statement, r.stored), r.run(statement, r.arrived), "the first list is that of the stored jobs")
}

// run returns the first column of a statement's rows as text, or the code with which Regent has refused it.
func (r *arrivalsRun) run(statement, queue string) (results []string) {
	ctx, isInTransaction := r.t.Context(), r.conn.PgConn().TxStatus() != 'I'
	if isInTransaction {
		enginetest.ExecAll(r.t, r.conn, "SAVEPOINT s")
	}
	all, err := r.conn.PgConn().Exec(ctx, strings.ReplaceAll(statement, "$q", "'"+queue+"'::text")).ReadAll()
	if code := enginetest.SQLState(err); strings.HasPrefix(code, "QN") {
		if isInTransaction {
			enginetest.ExecAll(r.t, r.conn, "ROLLBACK TO s")
		}
		return []string{code}
	}
	require.NoError(r.t, err, statement)
	for _, row := range all[0].Rows {
		results = append(results, string(row[0]))
	}
	return results
}
