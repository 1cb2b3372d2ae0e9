package races

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

// transact is a transaction that pushes a message to each partition of queue q
// that $1 names, and completes for group g the first open message of each that $2
// names. Both are in the order given.
const transact = `SELECT kind FROM queen.log_transaction_v2(
	array_fill('q'::text, ARRAY[cardinality($1::text[])]), $1::text[], array_fill(1, ARRAY[cardinality($1::text[])]),
	array_fill('1'::text, ARRAY[cardinality($1::text[])]), NULL,
	ARRAY(SELECT p.id FROM unnest($2::text[]) WITH ORDINALITY u (name, ord) JOIN queen.log_partitions p USING (name) ORDER BY ord),
	array_fill('g'::text, ARRAY[cardinality($2::text[])]), array_fill(''::text, ARRAY[cardinality($2::text[])]), array_fill(1, ARRAY[cardinality($2::text[])]),
	ARRAY(SELECT (SELECT m.transaction_id FROM queen.read_v1(q.name, p.name, c.committed + 1, 1) m)
		FROM unnest($2::text[]) WITH ORDINALITY u (name, ord) JOIN queen.log_partitions p USING (name) JOIN queen.queues q ON q.id = p.queue_id
		JOIN queen.log_consumers c ON c.partition_id = p.id AND c.consumer_group = 'g' ORDER BY ord),
	array_fill('completed'::text, ARRAY[cardinality($2::text[])]))`

const (
	holdCursor = `SELECT committed FROM queen.log_consumers c JOIN queen.log_partitions p ON p.id = c.partition_id WHERE p.name = $1 FOR UPDATE OF c`
	heads      = `SELECT string_agg(h.name || h.head_offset || '/' || coalesce(c.committed::text, '-'), ' ' ORDER BY h.name)
		FROM queen.partition_head h LEFT JOIN queen.log_consumers c ON c.partition_id = h.id AND c.consumer_group = 'g'`
)

// leasedPartitions makes n partitions of queue q with three messages each, which group g holds under a lease, and names
// them a, b, c in the order of their ids.
func leasedPartitions(r enginetest.Race, n int) {
	r.T.Helper()
	for i := range n {
		r.Exec(`SELECT queen.push_many_v1('q', '{1,2,3}'::json[], ARRAY[$1])`, fmt.Sprint("new", i))
	}
	r.Exec(`UPDATE queen.log_partitions p SET name = chr(96 + o.k::integer) FROM (SELECT id, row_number() OVER (ORDER BY id) AS k FROM queen.log_partitions) o WHERE o.id = p.id`)
	r.Exec(`SELECT queen.pop_v1('q', 100, 'g', p_max_partitions => 0)`)
}

func ids(names ...string) []string { return append([]string{}, names...) }

// A transaction locks all its partitions before any cursor. Queue deletion uses the same order, so they cannot
// deadlock.
func TestTransactionAgainstQueueDelete(t *testing.T) {
	r := enginetest.NewRace(t)
	leasedPartitions(r, 3)
	r.Exec(`INSERT INTO queen.queues (name) VALUES ('apart')`)
	r.Exec(`UPDATE queen.log_partitions SET queue_id = (SELECT id FROM queen.queues WHERE name = 'apart') WHERE name = 'a'`)
	c := r.DB.Session(t, "c")
	c.Exec(t, enginetest.Begin)
	c.Exec(t, holdCursor, "a")
	r.Blocked(r.A, transact, ids("c"), ids("a", "b")) // has pushed to c, waits for the cursor of a, then wants that of b
	r.B.Exec(t, enginetest.DeleteQ)                   // goes through b and c
	c.Exec(t, enginetest.Commit)
	r.Done(r.A)
	r.Got(r.A, "push", "ack", "ack")
	r.Exec(enginetest.ReclaimAll)
	require.Equal(t, "a2/0", enginetest.Scalar[string](t, r.DB, heads))
	r.Check()
}

// When the delete comes first, the transaction waits and returns a retryable error. The retry pushes to a new queue of
// the same name.
func TestTransactionAfterQueueDelete(t *testing.T) {
	r := enginetest.NewRace(t)
	leasedPartitions(r, 2)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, enginetest.DeleteQ)
	r.Blocked(r.B, transact, ids("a"), ids("b"))
	r.A.Exec(t, enginetest.Commit)
	r.Fails(r.B, "40001")
	require.Zero(t, enginetest.Scalar[int](t, r.DB, "SELECT count(*)::int FROM queen.queues"))
	r.B.Exec(t, transact, ids("a"), ids())
	require.Equal(t, "a0/-", enginetest.Scalar[string](t, r.DB, heads))
	r.Check()
}

// One transaction pushes to and acknowledges the same partition while other sessions use it.
func TestTransactionPushesAndAcksOnePartition(t *testing.T) {
	r := enginetest.NewRace(t)
	leasedPartitions(r, 1)
	c, d := r.DB.Session(t, "c"), r.DB.Session(t, "d")
	c.Exec(t, enginetest.Begin)
	c.Exec(t, holdCursor, "a")
	r.Blocked(r.A, transact, ids("a"), ids("a"))
	r.Blocked(r.B, `SELECT "offset" FROM queen.push_v1('q', '9', 'a')`)
	r.Wants(d, `SELECT "offset" FROM queen.pop_v1('q', 9, 'g', 'a')`)
	r.Wants(d, `SELECT "offset" FROM queen.pop_v1('q', 9, 'h', 'a')`, int64(0), int64(1), int64(2))
	c.Exec(t, enginetest.Commit)
	r.Done(r.A)
	r.Done(r.B)
	r.Got(r.B, int64(4))
	require.Equal(t, "a4/0", enginetest.Scalar[string](t, r.DB, heads))
	r.Check()
}

// Transactions that name the same partitions in opposite orders do not deadlock.
func TestTransactionsInOppositeOrders(t *testing.T) {
	r := enginetest.NewRace(t)
	leasedPartitions(r, 3)
	c := r.DB.Session(t, "c")
	c.Exec(t, enginetest.Begin)
	c.Exec(t, holdCursor, "b")
	r.Blocked(r.A, transact, ids("c", "a"), ids("b"))
	r.Blocked(r.B, transact, ids("b", "c"), ids("a", "c"))
	c.Exec(t, enginetest.Commit)
	r.Done(r.A)
	r.Done(r.B)
	require.Equal(t, "a3/0 b3/0 c4/0", enginetest.Scalar[string](t, r.DB, heads))
	r.Check()
}

// Transactions, pushes, acks, pops and deletes at random: no deadlock.
func TestTransactionsNeverDeadlock(t *testing.T) {
	r := enginetest.NewRace(t)
	leasedPartitions(r, 4)
	var happened atomic.Int64
	enginetest.Together(t, r.DB, 6, 25, func(conn *pgx.Conn, client, round int) error {
		rng := rand.New(rand.NewPCG(uint64(client), uint64(round)))
		names := ids("a", "b", "c", "d")
		rng.Shuffle(4, func(i, j int) { names[i], names[j] = names[j], names[i] })
		var err error
		switch n := rng.IntN(10); {
		case n < 6:
			_, err = conn.Exec(context.Background(), transact, names[:rng.IntN(3)], names[1:1+rng.IntN(3)])
			if err == nil {
				happened.Add(1)
			}
		case n < 7:
			_, err = conn.Exec(context.Background(), `SELECT queen.push_many_v1('q', '{1,2,3,4}'::json[], $1)`, names)
		case n < 9:
			_, err = conn.Exec(context.Background(), `SELECT queen.pop_v1('q', 100, 'g', p_max_partitions => 0)`)
		case round%5 == 4:
			_, err = conn.Exec(context.Background(), enginetest.DeleteQ)
		}
		switch enginetest.SQLState(err) {
		case "QN409", "QN400", "QN404", "40001": // another client completed the message, or the queue is gone
			return nil
		}
		return err
	}, nil)
	require.Greater(t, happened.Load(), int64(10))
	r.Check()
}

// An application transaction is killed after each of its statements. Either none of it is stored or, after the commit,
// all of it.
func TestOwnTransactionIsAllOrNothing(t *testing.T) {
	r := enginetest.NewRace(t, "CREATE TABLE invoices (n integer)")
	leasedPartitions(r, 2)
	steps := []string{
		enginetest.Begin,
		"INSERT INTO invoices (n) VALUES (1)",
		`SELECT queen.push_v1('q', '1', 'a')`,
		`SELECT queen.push_many_v1('q', '{1,2}'::json[], '{b,a}')`,
		"SAVEPOINT s",
		`SELECT queen.push_v1('q', '9', 'b')`,
		"INSERT INTO invoices (n) VALUES (2)",
		`SELECT queen.ack_v1((SELECT id FROM queen.log_partitions WHERE name = 'b'), (SELECT array_agg(transaction_id) FROM queen.read_v1('q', 'b', 0, 3)), NULL, 'g', 'dlq')`,
		"ROLLBACK TO s",
		`SELECT queen.ack_v1((SELECT id FROM queen.log_partitions WHERE name = 'a'), (SELECT array_agg(transaction_id) FROM queen.read_v1('q', 'a', 0, 2)), NULL, 'g')`,
		`SELECT queen.pop_v1('q', 9, 'h', 'a')`,
		enginetest.Commit,
	}
	const state = `SELECT concat_ws('; ', (` + heads + `), (SELECT count(*) FROM invoices), (SELECT count(*) FROM queen.log_dlq),
		(SELECT count(*) FROM queen.log_consumers WHERE consumer_group = 'h'))`
	for last := range steps {
		application := r.DB.Session(t, "application")
		for _, step := range steps[:last+1] {
			application.Exec(t, step)
		}
		enginetest.Terminate(t, r.DB.Pool, application.PID())
		want := "a2/-1 b2/-1; 0; 0; 0"
		if last == len(steps)-1 {
			want = "a4/1 b3/-1; 1; 0; 1"
		}
		require.Equal(t, want, enginetest.Scalar[string](t, r.DB, state), "killed after %s", steps[last])
		r.Check()
	}
}

// A call that is killed while waiting, after its pushes, stores nothing.
func TestKilledTransactionStoresNothing(t *testing.T) {
	r := enginetest.NewRace(t)
	leasedPartitions(r, 2)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, holdCursor, "b")
	r.Blocked(r.B, transact, ids("a", "b"), ids("a", "b"))
	r.Exec("SELECT pg_terminate_backend($1)", r.B.PID())
	require.Error(t, r.B.Wait(t))
	r.A.Exec(t, enginetest.Commit)
	require.Equal(t, "a2/-1 b2/-1", enginetest.Scalar[string](t, r.DB, heads))
	r.Wants(r.A, `SELECT "offset" FROM queen.push_v1('q', '1', 'a')`, int64(3))
	r.Check()
}

// A transaction that idles after a push blocks only pushes to its own partitions.
func TestIdleTransactionDelaysOnlyItsOwnPartitions(t *testing.T) {
	r := enginetest.NewRace(t)
	leasedPartitions(r, 2)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.push_v1('q', '1', 'a')`)
	r.Wants(r.B, `SELECT "offset" FROM queen.push_v1('q', '1', 'b')`, int64(3))
	r.Wants(r.B, `SELECT "offset" FROM queen.pop_v1('q', 9, 'h', 'a')`, int64(0), int64(1), int64(2))
	r.B.Exec(t, transact, ids("b"), ids("a"))
	r.Got(r.B, "push", "ack")
	r.B.Exec(t, "SET lock_timeout = '50ms'")
	r.B.Go(`SELECT kind FROM queen.log_transaction_v2('{q,q}', '{b,a}', '{1,1}', '{1,1}', NULL, '{}', '{}', '{}', '{}', '{}', '{}', p_lock_timeout_ms => 20)`)
	r.Fails(r.B, "55P03")
	r.A.Exec(t, enginetest.Commit)
	require.Equal(t, "a3/0 b4/-1", enginetest.Scalar[string](t, r.DB, heads))
	r.Check()
}

// Of two identical concurrent transactions one commits and the other is a duplicate, even if both create the queue. If
// the first rolls back, the second succeeds.
func TestOnlyOneOfTwoEqualTransactionsCommits(t *testing.T) {
	t.Parallel()
	const same = `SELECT message_id::text FROM queen.log_transaction_v2('{q,z}', '{p,p}', '{1,1}', '{1,1}', '{x,y}', '{}', '{}', '{}', '{}', '{}', '{}')`
	for name, end := range map[string]string{"committed": enginetest.Commit, "rolled back": enginetest.RollBack} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, same)
			r.Blocked(r.B, same)
			r.A.Exec(t, end)
			if end == enginetest.Commit {
				r.Fails(r.B, "23505")
			} else {
				r.Done(r.B)
			}
			require.Equal(t, 2, enginetest.Scalar[int](t, r.DB, "SELECT count(*)::int FROM queen.log_segments"))
			r.Check()
		})
	}
}

// Above READ COMMITTED a transaction is rejected before it did anything.
func TestTransactionNeedsReadCommitted(t *testing.T) {
	r := enginetest.NewRace(t)
	for _, level := range []string{"REPEATABLE READ", "SERIALIZABLE"} {
		r.A.Exec(t, "BEGIN ISOLATION LEVEL "+level)
		r.A.Go(transact, ids("p"), ids())
		var pgErr *pgconn.PgError
		require.ErrorAs(t, r.A.Wait(t), &pgErr)
		require.Equal(t, "QN400", pgErr.Code)
		require.Contains(t, pgErr.Message, level)
		r.A.Exec(t, enginetest.RollBack)
	}
	require.Zero(t, enginetest.Scalar[int](t, r.DB, "SELECT count(*)::int FROM queen.queues"))
}
