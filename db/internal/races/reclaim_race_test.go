package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

// Deleting a queue does not wait for calls in progress. Reclaim skips locked rows and removes them once the other
// transaction ends.
//
//test:slow
func TestReclaimAgainstOpenTransactions(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before []string
		late   string
	}{
		"push":                           {nil, enginetest.PushNext},
		"push of a new partition":        {nil, `SELECT queen.push_v1('q', '1', 'new')`},
		"transaction":                    {nil, `SELECT queen.log_push_v1('{q,q}', '{p,new}', '{1,1}', '{1,2}', p_skip_locked => true)`},
		"registration":                   {nil, enginetest.PopWide},
		"first contact":                  {nil, enginetest.PopAll},
		"pop of a known group":           {[]string{enginetest.PopWide, enginetest.EndLeases}, enginetest.PopWide},
		"ack that creates a dead letter": {[]string{enginetest.PopAll}, `SELECT queen.log_ack_v2(ARRAY[c.partition_id], ARRAY['g'], ARRAY[c.worker_id], ARRAY[1], ARRAY[(SELECT m.transaction_id FROM queen.read_v1('q', 'p') m LIMIT 1)], '{dlq}') FROM queen.log_consumers c`},
		"seek":                           {nil, seekEnd},
		"registration in the future":     {[]string{enginetest.PopWide}, `SELECT queen.configure_queue_v1('other')`},
	} {
		for _, end := range []string{enginetest.Commit, enginetest.RollBack} {
			t.Run(name+"/"+end, func(t *testing.T) {
				r := enginetest.NewRace(t, append([]string{enginetest.PushNext, `SELECT queen.push_v1('q', '1', 'r')`}, c.before...)...)
				r.A.Exec(t, enginetest.Begin)
				r.A.Exec(t, c.late)
				r.B.Exec(t, "SET lock_timeout = '1ms'")
				r.Wants(r.B, enginetest.HideQ, "true")
				r.B.Exec(t, enginetest.ReclaimAll)
				r.B.Exec(t, enginetest.ReclaimAll)
				r.A.Exec(t, end)
				r.Check()
				for range 3 {
					r.B.Exec(t, enginetest.ReclaimAll)
				}
				require.Zero(t, enginetest.Scalar[int64](t, r.DB, enginetest.Remains))
				require.Zero(t, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_partitions"))
				r.Check()
			})
		}
	}
}

// A push that resolved the queue just before its deletion waits for the reclaim step. It then goes to a new queue or
// returns a retryable error. If the step rolls back, it stores in the old queue, which the next step removes.
func TestLatePushAgainstReclaim(t *testing.T) {
	t.Parallel()
	const latePush = `SELECT count(*) FROM queen._push_groups(queen._new_push_request(queen._tenant(NULL), '{q}', '{p}', '{1}'), '{1}') r`
	for _, end := range []string{enginetest.Commit, enginetest.RollBack} {
		t.Run(end, func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext, enginetest.KeepFresh)
			r.B.Exec(t, enginetest.Begin)
			r.Exec(`CREATE FUNCTION public.slow_push() RETURNS text LANGUAGE plpgsql AS $$
				DECLARE v_id uuid := (SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id AND q.deleted_at IS NULL WHERE q.name = 'q');
				v_tid tid;
				BEGIN
					PERFORM pg_advisory_xact_lock(1);
					SELECT p.ctid INTO v_tid FROM queen.log_partitions p WHERE p.id = v_id FOR NO KEY UPDATE;
					IF NOT FOUND THEN RETURN 'gone'; END IF;
					RETURN ((queen._append_groups(ARRAY[ROW(0, v_id, 1, 1, 0, false, NULL, NULL)::queen._push_group], ARRAY[v_tid], queen._new_append_options(), '{1}'))[1]).status; -- however long it waited
				END $$`)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, "SELECT pg_advisory_xact_lock(1)")
			r.Blocked(r.B, "SELECT public.slow_push()") // has resolved the queue
			r.Exec(enginetest.HideQ)
			r.A.Exec(t, enginetest.ReclaimAll)
			r.A.Exec(t, end)
			r.Done(r.B)
			r.Got(r.B, map[string]any{enginetest.Commit: "gone", enginetest.RollBack: "queued"}[end])
			r.B.Exec(t, enginetest.Commit)
			r.Check()
			r.Exec(enginetest.ReclaimAll)
			require.Zero(t, enginetest.Scalar[int64](t, r.DB, enginetest.Remains))
			r.Wants(r.B, enginetest.PushNext, int64(0))
			r.Wants(r.B, latePush, int64(1))
			r.Check()
		})
	}
}

// A second reclaim step skips what the first has locked.
func TestTwoReclaimers(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext, enginetest.HideQ, `SELECT queen.push_v1('x', '1', 'p')`, `SELECT queen.delete_queue_v1('x')`)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, `SELECT worked FROM queen.log_reclaim_step_v1(1)`, int32(1))
	r.B.Exec(t, "SET lock_timeout = '1ms'")
	r.Wants(r.B, enginetest.ReclaimAll, int32(4)) // segment, hash, partition and queue of the other
	r.A.Exec(t, enginetest.RollBack)
	r.Wants(r.B, enginetest.ReclaimAll, int32(4))
	require.Zero(t, enginetest.Scalar[int64](t, r.DB, enginetest.Remains))
	require.Equal(t, int64(2), enginetest.Scalar[int64](t, r.DB, "SELECT sum(messages_deleted)::bigint FROM queen.retention_history"))
}

// Holding advisory lock 737001 pauses reclaim as well as retention.
func TestReclaimStopsForTheLock(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext, enginetest.HideQ)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, "SELECT pg_advisory_xact_lock(737001)")
	r.Wants(r.B, enginetest.ReclaimAll, int32(0))
	r.A.Exec(t, enginetest.Commit)
	r.Wants(r.B, enginetest.ReclaimAll, int32(4))
}
