package races

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	unorderedQueues = `SELECT queen.configure_queue_v1(q, '{"ordered": false}') FROM unnest('{q,r}'::text[]) q`
	enqueue         = `SELECT partition FROM queen.push_v1('q', '1')`
	countStored     = `SELECT count(*), sum(head_offset + 1) FROM queen.partition_head`
	repeatableRead  = `BEGIN ISOLATION LEVEL REPEATABLE READ`
	// reportShortWaits keeps a push from ignoring a wait for a partition that is being created.
	reportShortWaits = `DO $$
		DECLARE
			v_source text := pg_get_functiondef('queen._provision_unless_busy'::regproc);
		BEGIN
			ASSERT strpos(v_source, 'lock_not_available') > 0;
			EXECUTE replace(v_source, 'lock_not_available', 'no_data_found');
		END $$`
)

// enqueues has every way to push to a queue without an id, a key or a partition.
var enqueues = []string{
	`SELECT queen.push_v1($1, '1')`,
	`SELECT queen.push_v2($1, '1', p_headers => '{"a": "b"}')`,
	`SELECT queen.push_jsonb_v1($1, '1')`,
	`SELECT queen.push_jsonb_v2($1, '1')`,
	`SELECT queen.push_many_v1($1, '{1,2,3}')`,
	`SELECT queen.push_many_v2($1, '{1,2}', '{Default,Default}', '{NULL,NULL}', '{NULL,NULL}')`,
	`SELECT queen.push_many_jsonb_v1($1, '{1}')`,
	`SELECT queen.push_many_jsonb_v2($1, '{1,2}')`,
	`SELECT queen.log_push_v1(ARRAY[$1, $1], '{Default,Default}', '{1,1}', '{1,2}')`,
}

// messagesInEnqueues is the number of messages that all of enqueues push.
const messagesInEnqueues = 14

// requireStored compares the partitions and messages of all queues.
func requireStored(r enginetest.Race, partitions, messages int) {
	r.T.Helper()
	var got [2]int
	require.NoError(r.T, r.DB.Pool.QueryRow(r.T.Context(), countStored).Scan(&got[0], &got[1]))
	require.Equal(r.T, [2]int{partitions, messages}, got, "partitions and messages")
	r.Check()
}

// The first round creates the partitions, and the second finds them. The transactions visit the queues in opposite orders.
func TestOpenTransactionsEnqueueWithoutWaiting(t *testing.T) {
	t.Parallel()
	for _, begin := range []string{enginetest.Begin, repeatableRead} {
		t.Run(begin, func(t *testing.T) {
			r := enginetest.NewRace(t, unorderedQueues, reportShortWaits)
			sessions := []*dbtest.Session{r.Impatient(begin), r.Impatient(begin), r.Impatient(begin)}
			for round := range 2 {
				for step := range 2 * len(enqueues) {
					for i, s := range sessions {
						s.Exec(t, enqueues[(step/2+3*i+round)%len(enqueues)], []string{"q", "r"}[(step+i)%2])
					}
				}
				for _, s := range sessions {
					s.Exec(t, "COMMIT AND CHAIN")
				}
			}
			requireStored(r, 2*3, 2*2*3*messagesInEnqueues)
		})
	}
}

func TestAnOpenTransactionThatHasEnqueuedDelaysNothing(t *testing.T) {
	r := enginetest.NewRace(t, unorderedQueues, reportShortWaits, enqueue, enqueue, enqueue)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, enqueue, "Default-2000")
	r.B.Exec(t, enginetest.Begin)
	r.Wants(r.B, enqueue, "Default-2001")
	r.B.Exec(t, "PREPARE TRANSACTION '"+r.DB.Name+"'")

	const deadLetter = `SELECT a.success FROM queen.pop_v1('q', 1, 'g', 'Default-2000') m,
		queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'g', 'dlq') a`
	other := r.Impatient(enginetest.FailOnWait)
	for _, step := range []struct {
		sql  string
		want any
	}{
		{`SELECT count(DISTINCT partition) FROM queen.push_many_v1('q', array_fill('1'::json, '{40}'), NULL,
			ARRAY(SELECT generate_series(1, 40)::text))`, int64(4)},
		{`SELECT status FROM queen.push_v1('q', '1', p_key => 'k')`, "queued"},
		{`SELECT status FROM queen.push_v1('q', '1', 'named')`, "queued"},
		{`SELECT string_agg(status, ' ') FROM queen.log_push_v1('{q}', '{Default}', '{1}', '{1}', p_skip_locked => true)`, "queued"},
		{`SELECT count(*) FROM queen.log_transaction_v2('{q}', '{Default}', '{2}', '{1,2}', '{NULL,x}', '{}', '{}', '{}', '{}', '{}', '{}')`, int64(2)},
		{`SELECT replayed FROM queen.log_replay_spool_v1(gen_random_uuid(), 1, 0, 9, '{q}', '{Default}', '{2}', '{1,2}', '{NULL,y}')`, true},
		{`SELECT count(*) FROM generate_series(1, 20) i, queen.schedule_v1('q', i::text::json, now())`, int64(20)},
		{`SELECT count(*) > 0 FROM queen.log_fire_timers_step_v1()`, true},
		{`SELECT count(*) FROM queen.log_timers`, int64(0)},
		{`SELECT a.success FROM queen.pop_v1('q', 1, 'g', 'Default-2000') m, queen.ack_lease_v1(m.lease_id, 'g') a`, true},
		{deadLetter, true},
		{deadLetter, true},
		{`SELECT count(*) FROM queen.pop_v1('q', 1, 'g')`, int64(1)}, // the group now reads every partition, as a redrive to it needs
		{`SELECT r.result FROM (SELECT id FROM queen.log_dlq LIMIT 1) d, queen.replay_dead_letter_v1(d.id) r`, "moved"},
		{`SELECT result FROM queen.redrive_dead_letters_step_v1('q')`, "moved"},
		{`SELECT queen.configure_queue_v1('q', '{"leaseTime": 7}') -> 'configured'`, true},
		{`SELECT queen.configure_queue_v1('q', '{"ordered": true}') -> 'configured'`, true},
		{enqueue, "Default"},
	} {
		r.Wants(other, step.sql, step.want)
	}
	r.A.Exec(t, enginetest.Commit)
	r.B.Exec(t, "COMMIT PREPARED '"+r.DB.Name+"'")
	r.Check()
}

func TestEnqueueingDoesNotWaitForPushesWithIDsOrForConfiguration(t *testing.T) {
	r := enginetest.NewRace(t, unorderedQueues, reportShortWaits)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.push_v1('q', '1', p_transaction_id => i::text) FROM generate_series(1, 40) i`)
	r.A.Exec(t, `SELECT queen.configure_queue_v1('q', '{"leaseTime": 7}')`)
	r.Wants(r.Impatient(enginetest.Begin), enqueue, "Default-2000")

	r.Blocked(r.B, `SELECT status FROM queen.push_v1('q', '1', p_transaction_id => '7')`)
	r.A.Exec(t, enginetest.Commit)
	r.Done(r.B)
	r.Got(r.B, "duplicate")
}

// A transaction keeps its partition although an earlier one is free again, until a rollback releases it.
func TestATransactionHoldsOnePooledPartition(t *testing.T) {
	r := enginetest.NewRace(t, unorderedQueues, reportShortWaits)
	s := r.Impatient(enginetest.Begin)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, enqueue, "Default-2000")
	s.Exec(t, "SAVEPOINT first")
	r.Wants(s, enqueue, "Default-2001")
	r.A.Exec(t, enginetest.Commit)
	r.Wants(s, enqueue, "Default-2001")

	s.Exec(t, "ROLLBACK TO first")
	for i, other := range []*dbtest.Session{r.A, r.B} {
		other.Exec(t, enginetest.Begin)
		r.Wants(other, enqueue, fmt.Sprint("Default-", 2000+i))
	}
	r.Wants(s, enqueue, "Default-2002")
	for _, open := range []*dbtest.Session{r.A, r.B, s} {
		open.Exec(t, enginetest.Commit)
	}
	requireStored(r, 3, 4)
}

// A push to a partition that has changed since the snapshot would fail with 40001.
func TestRepeatableReadPassesOverPartitionsWrittenSinceItsSnapshot(t *testing.T) {
	t.Parallel()
	for name, before := range map[string][]string{"created": nil, "row updated": {enqueue}, "row unchanged": {enqueue, enginetest.KeepFresh}} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, append([]string{unorderedQueues}, before...)...)
			r.A.Exec(t, repeatableRead)
			r.A.Exec(t, "SELECT 1")
			r.Wants(r.B, enqueue, "Default-2000")
			r.Wants(r.A, enqueue, "Default-2001")
			r.Wants(r.Impatient(enginetest.FailOnWait), enqueue, "Default-2000")
			r.A.Exec(t, enginetest.Commit)

			r.A.Exec(t, repeatableRead)
			r.Wants(r.A, enqueue, "Default-2000")
			r.A.Exec(t, enginetest.Commit)
			requireStored(r, 2, 4+min(len(before), 1))
		})
	}
}

// Prepared transactions stand in for 200 connections. The first round creates the partitions, and the second finds them.
//
//test:slow
func TestTwoHundredOpenTransactionsEnqueueWithoutWaiting(t *testing.T) {
	t.Parallel()
	conn, _ := enginetest.StartCluster(t, map[string]string{"max_prepared_transactions": "200", "autovacuum": "off"})
	exec := func(sql string) {
		_, err := conn.Exec(t.Context(), sql)
		require.NoError(t, err, sql)
	}
	exec(unorderedQueues + ";" + reportShortWaits + ";" + enginetest.FailOnWait)
	for range 2 {
		for i := range 200 {
			exec(fmt.Sprintf("%s; %s; %[2]s; PREPARE TRANSACTION '%d'", []string{enginetest.Begin, enginetest.Begin, repeatableRead}[i%3], enqueue, i))
		}
		exec(enqueue)
		for i := range 200 {
			exec(fmt.Sprintf("COMMIT PREPARED '%d'", i))
		}
	}
	var got [2]int
	require.NoError(t, conn.QueryRow(t.Context(), countStored).Scan(&got[0], &got[1]))
	require.Equal(t, [2]int{201, 2 * 401}, got, "partitions and messages")
}

func TestEnqueueingWaitsWhenThePoolIsExhausted(t *testing.T) {
	r := enginetest.NewRace(t, unorderedQueues, `CREATE OR REPLACE FUNCTION queen._last_pooled() RETURNS integer IMMUTABLE RETURN 2000`)
	for range 2 { // while the partition is being created, and while it is locked
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enqueue)
		r.Blocked(r.B, enqueue)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
	}
	requireStored(r, 1, 4)
}

func TestConcurrentTransactionsEnqueueWithoutErrors(t *testing.T) {
	r := enginetest.NewRace(t, unorderedQueues)
	var producers errgroup.Group
	for i := range 4 {
		queues := []any{"q", "r", "q"}[i%2:]
		sql := fmt.Sprintf(`%s; SELECT queen.push_v1('%s', '1'); SELECT queen.push_many_v1('%s', '{1,2}'); COMMIT`,
			[]string{enginetest.Begin, repeatableRead}[i/2], queues[0], queues[1])
		producers.Go(func() error {
			for range 40 {
				if _, err := r.DB.Pool.Exec(t.Context(), sql); err != nil {
					return err
				}
			}
			return nil
		})
	}
	require.NoError(t, producers.Wait())
	r.Wants(r.A, `SELECT sum(frames) FROM queen.log_segments`, int64(4*40*3))
	r.Check()
}
