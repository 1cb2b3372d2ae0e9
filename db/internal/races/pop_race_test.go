package races

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

// A lease is measured from the moment the claim is made, not from the start of a transaction or of a wait.
func TestLeaseIsMeasuredFromTheClaim(t *testing.T) {
	t.Parallel()
	const popOnce = `SELECT lease_expires_at FROM queen.pop_v1('q', 1, 'g', p_lease_seconds => 600)`
	t.Run("after a wait", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.LongRegistrationWait, enginetest.PushNext)
		// The registration of the group is the only thing a pop ever waits for.
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, `INSERT INTO queen.consumer_groups_metadata (consumer_group, queue_id, subscription_mode, subscription_timestamp)
			SELECT 'g', id, 'all', 'epoch' FROM queen.queues`)
		r.Blocked(r.B, popOnce)
		r.A.Exec(t, "SELECT clock_timestamp()")
		waitedUntil := r.A.Rows()[0][0].(time.Time)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		require.False(t, r.B.Rows()[0][0].(time.Time).Before(waitedUntil.Add(10*time.Minute)))
		r.Wants(r.A, enginetest.PopWide)
	})
	t.Run("in an old transaction", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, "SELECT now()")
		later := enginetest.Scalar[time.Time](t, r.DB, "SELECT clock_timestamp()")
		r.A.Exec(t, popOnce)
		require.False(t, r.A.Rows()[0][0].(time.Time).Before(later.Add(10*time.Minute)))
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, enginetest.PopWide)
	})
}

// One of fifty concurrent pops gets the message and the others return no rows and no error. The same holds after the
// lease expires.
//
//test:slow
func TestOnlyOneOfFiftyPopsGetsTheMessage(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext)
	var won atomic.Int64
	enginetest.Together(t, r.DB, 50, 12, func(conn *pgx.Conn, client, round int) error {
		sql := enginetest.PopAll
		switch (client + round) % 3 {
		case 1:
			sql = enginetest.PopWide
		case 2:
			sql = `SELECT first_offset FROM queen.log_pop_v2('q', NULL, 'g', 10, 4) WHERE partition_id IS NOT NULL`
		}
		tag, err := conn.Exec(context.Background(), sql)
		won.Add(tag.RowsAffected())
		return err
	}, func(round int) {
		require.Equal(t, int64(1), won.Swap(0), "round %d", round)
		require.Equal(t, int64(1), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_consumers WHERE lease_expires_at > clock_timestamp()"))
		r.Exec(enginetest.EndLeases)
	})
	r.Check()
}

// With autoAck, each message goes to exactly one consumer.
func TestEveryMessageToOneConsumer(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.push_many_v1('q', ARRAY(SELECT i::text::json FROM generate_series(1, 400) i), ARRAY(SELECT 'p' || i % 3 FROM generate_series(1, 400) i))`)
	var seen [400]atomic.Int64
	enginetest.Together(t, r.DB, 8, 1, func(conn *pgx.Conn, _, _ int) error {
		for range 200 {
			rows, err := conn.Query(context.Background(), `SELECT payload::text::int FROM queen.pop_v1('q', 7, 'g', p_max_partitions => 2, p_auto_ack => true)`)
			if err != nil {
				return err
			}
			got, err := pgx.CollectRows(rows, pgx.RowTo[int])
			if err != nil {
				return err
			}
			for _, n := range got {
				seen[n-1].Add(1)
			}
		}
		return nil
	}, nil)
	for n := range seen {
		require.Equal(t, int64(1), seen[n].Load(), "message %d", n+1)
	}
	r.Check()
}

// The call that registers a group creates its cursors. Concurrent calls wait for it and then see its result.
//
//test:slow
func TestConcurrentRegistrationsOfAGroup(t *testing.T) {
	t.Parallel()
	t.Run("the winner commits", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.LongRegistrationWait, enginetest.PushNext, "SELECT queen.push_v1('q', '1', 'r')")
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PopAll, int64(0)) // pinned: no registration
		r.A.Exec(t, enginetest.PopWide)
		r.Blocked(r.B, enginetest.PopWide)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B)
		r.Check()
	})
	t.Run("the winner rolls back", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.LongRegistrationWait, enginetest.PushNext)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PopWide, int64(0))
		r.Blocked(r.B, enginetest.PopWide)
		r.A.Exec(t, enginetest.RollBack)
		r.Done(r.B)
		r.Got(r.B, int64(0))
		r.Check()
	})
	t.Run("pinned pops never wait", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PopAll, int64(0))
		r.Wants(r.B, enginetest.PopAll)
		r.A.Exec(t, enginetest.RollBack)
		r.Wants(r.B, enginetest.PopAll, int64(0))
		r.Check()
	})
	t.Run("many at once", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.LongLockWaits("50ms"),
			`SELECT queen.push_many_v1('q', ARRAY(SELECT '1'::json FROM generate_series(1, 20)), ARRAY(SELECT 'p' || i FROM generate_series(1, 20) i))`)
		var got atomic.Int64
		enginetest.Together(t, r.DB, 40, 1, func(conn *pgx.Conn, client, _ int) error {
			tag, err := conn.Exec(context.Background(), `SELECT queen.pop_v1('q', 1, 'g', p_partition => $1)`,
				map[bool]any{true: nil, false: "p1"}[client%4 > 0])
			got.Add(tag.RowsAffected())
			return err
		}, nil)
		require.LessOrEqual(t, got.Load(), int64(20))
		require.Positive(t, got.Load())
		require.Equal(t, int64(20), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_consumers"), "one cursor per partition")
		require.Equal(t, int64(1), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.consumer_groups_metadata"), "one registration")
		require.Equal(t, got.Load(), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_consumers WHERE worker_id IS NOT NULL"))
		r.Check()
	})
}

// A group that subscribes in mode new receives later messages of a partition that was created while it subscribed.
func TestNewGroupReceivesLaterPartitions(t *testing.T) {
	const popNew = `SELECT "offset" FROM queen.pop_v1('q', 100, 'g', p_max_partitions => 0, p_subscription_mode => 'new')`
	r := enginetest.NewRace(t, "SELECT queen.push_v1('q', '1', 'old')")
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, "SELECT queen.push_v1('q', '1', 'old')")
	r.A.Exec(t, enginetest.PushNext) // timestamped before the subscription, seen after it
	r.Wants(r.B, popNew)
	r.A.Exec(t, enginetest.PushNext)
	r.A.Exec(t, enginetest.Commit)
	r.B.Exec(t, `SELECT partition || ' ' || "offset" FROM queen.pop_v1('q', 100, 'g', p_max_partitions => 0, p_subscription_mode => 'new') ORDER BY 1`)
	r.Got(r.B, "old 1", "p 0", "p 1")
	r.Check()
}

// A pop never waits for an ack, a push or another pop. It skips what is locked.
//
//test:slow
func TestPopNeverWaits(t *testing.T) {
	t.Parallel()
	t.Run("for an ack", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PushNext, enginetest.PushNext)
		r.A.Exec(t, `SELECT partition_id, transaction_id, lease_id FROM queen.pop_v1('q', 2, 'g', 'p')`)
		first, second := r.A.Rows()[0], r.A.Rows()[1]
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, `SELECT success FROM queen.ack_v1($1, $2, $3, 'g')`, first[0], []any{first[1], second[1]}, first[2])
		r.Got(r.A, true, true)
		r.Wants(r.B, enginetest.PopAll)
		r.Wants(r.B, enginetest.PopWide)
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, enginetest.PopWide, int64(2))
		r.Check()
	})
	t.Run("for a pop", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PopLease, enginetest.EndLeases)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PopAll, int64(0))
		r.Wants(r.B, enginetest.PopAll)
		r.A.Exec(t, enginetest.RollBack)
		r.Wants(r.B, enginetest.PopAll, int64(0))
		r.Check()
	})
	t.Run("for a pop, and takes the unlocked partitions", func(t *testing.T) {
		const popOne = `SELECT partition FROM queen.pop_v1('q', 1, 'g')`
		r := enginetest.NewRace(t, enginetest.PushNext, "SELECT queen.push_v1('q', '1', 'r')", "SELECT queen.push_v1('q', '1', 's')")
		r.Exec(popOne) // makes the cursors
		r.Exec(enginetest.EndLeases)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PopAll, int64(0)) // of p
		r.B.Exec(t, popOne)
		first := r.B.Rows()
		r.B.Exec(t, popOne)
		require.ElementsMatch(t, [][]any{{"r"}, {"s"}}, append(first, r.B.Rows()...))
		r.Wants(r.B, popOne)
		r.A.Exec(t, enginetest.RollBack)
		r.Wants(r.B, popOne, "p")
		r.Check()
	})
	t.Run("for an autoAck that rolls back", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, `SELECT "offset" FROM queen.pop_v1('q', 100, 'g', 'p', p_auto_ack => true)`, int64(0))
		r.Wants(r.B, enginetest.PopAll)
		r.A.Exec(t, enginetest.RollBack)
		r.Wants(r.B, enginetest.PopAll, int64(0))
		r.Check()
	})
	t.Run("for a push", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PushNext, int64(1))
		r.Wants(r.B, enginetest.PopAll, int64(0))
		r.B.Exec(t, `SELECT a.success FROM queen.log_consumers c, queen.log_ack_upto_v1(ARRAY[c.partition_id], '{g}', ARRAY[c.worker_id], '{0}') a`)
		r.Got(r.B, true)
		r.Wants(r.B, enginetest.PopAll)
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, enginetest.PopAll, int64(1))
		r.Check()
	})
}

// A pop during queue deletion returns nothing or a retryable error, and leaves no orphan rows.
//
//test:slow
func TestPopAgainstQueueDelete(t *testing.T) {
	t.Parallel()
	const known = `SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => true)`
	for name, c := range map[string]struct {
		before []string
		pop    string
		state  string // of the pop, when it has to wait for the deletion
	}{
		"a known group, pinned":     {[]string{enginetest.PushNext, known, enginetest.PushNext}, enginetest.PopAll, "-"},
		"a known group, queue-wide": {[]string{enginetest.PushNext, known, enginetest.PushNext}, enginetest.PopWide, "-"},
		"a new group, pinned":       {[]string{enginetest.PushNext}, enginetest.PopAll, "-"},
		"a new group, queue-wide":   {[]string{enginetest.PushNext}, enginetest.PopWide, "40001"},
		"a new partition":           {[]string{enginetest.PushNext, known, "SELECT queen.push_v1('q', '1', 'r')"}, enginetest.PopWide, "-"},
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, append([]string{enginetest.LongRegistrationWait}, c.before...)...)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, enginetest.DeleteQ)
			if c.state == "-" {
				r.Wants(r.B, c.pop)
			} else {
				r.Blocked(r.B, c.pop)
			}
			r.A.Exec(t, enginetest.Commit)
			if c.state != "-" {
				r.Fails(r.B, c.state)
			}
			for _, table := range []string{"queues", "log_partitions", "log_segments", "log_txns", "log_consumers", "consumer_groups_metadata"} {
				require.Equal(t, int64(0), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen."+table), "rows in "+table)
			}
			r.Wants(r.B, c.pop)
			r.Check()
		})
		t.Run(name+", pop first", func(t *testing.T) {
			r := enginetest.NewRace(t, c.before...)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, c.pop)
			require.NotEmpty(t, r.A.Rows())
			r.B.Exec(t, enginetest.DeleteQ)
			r.A.Exec(t, enginetest.Commit)
			r.Exec(enginetest.ReclaimAll)
			for _, table := range []string{"queues", "log_partitions", "log_segments", "log_txns", "log_consumers", "consumer_groups_metadata"} {
				require.Equal(t, int64(0), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen."+table), "rows in "+table)
			}
		})
	}
}

// A pop on a queue whose creation is uncommitted returns nothing after a short wait, and finds the message after the
// commit.
func TestPopDoesNotWaitForQueueCreation(t *testing.T) {
	r := enginetest.NewRace(t)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, "SELECT queen.push_v1('made meanwhile', '1', 'p')")
	const pop = `SELECT "offset" FROM queen.pop_v1('made meanwhile', 9, 'g', p_subscription_mode => 'new')`
	r.B.Exec(t, "SET lock_timeout = '1h'") // a pop that used this timeout would not return
	r.Wants(r.B, pop)
	r.B.Exec(t, "SHOW lock_timeout")
	require.Equal(t, "1h", r.B.Rows()[0][0])
	r.A.Exec(t, enginetest.Commit)
	r.Wants(r.B, `SELECT "offset" FROM queen.pop_v1('made meanwhile', 9, 'g', p_subscription_mode => 'all')`, int64(0))
	r.Check()
}
