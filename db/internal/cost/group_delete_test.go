package cost

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// The server's lock table is small, so deleting a group from all queues must not take a lock for each queue.
func TestDeleteGroupOnManyQueues(t *testing.T) {
	d := dbtest.Reused(t)
	queues := enginetest.Sized(500, 10_000)
	fillQueues(t, d.Conn(t), queues, 1)
	s := d.Session(t, "delete")
	s.Exec(t, `BEGIN`)
	s.Exec(t, `SELECT (queen.delete_consumer_group_v1('g') ->> 'deletedPartitions')::integer`)
	require.EqualValues(t, queues, s.Rows()[0][0])
	s.Exec(t, `SELECT count(*) FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'advisory'`)
	require.EqualValues(t, 1, s.Rows()[0][0])
	s.Exec(t, `ROLLBACK`)

	rows := rowMeter(t, d.DSN)(`SELECT queen.delete_consumer_group_v1('g')`)
	require.Less(t, rows/queues, 100, "rows processed per queue")
}

// Deleting a group from all queues waits for a transaction that is creating one of its cursors, and deletes that too.
func TestDeleteGroupWaitsForNewCursors(t *testing.T) {
	for name, call := range map[string]string{
		"registration":  `pop_v1('other', 1, 'g')`,
		"new partition": `pop_v1('q', 1, 'g', 'new')`,
		"seek":          `seek_consumer_group_v1('other', 'g', true)`,
	} {
		t.Run(name, func(t *testing.T) {
			d := dbtest.Reused(t)
			consumer, deleter := d.Session(t, "consumer"), d.Session(t, "deleter")
			for _, setup := range []string{
				`push_v1('q', '1')`, `pop_v1('q', 1, 'g')`, `push_v1('q', '2', 'new')`, `push_v1('other', '3')`,
			} {
				consumer.Exec(t, `SELECT count(*) FROM queen.`+setup)
			}
			consumer.Exec(t, `BEGIN`)
			consumer.Exec(t, `SELECT count(*) FROM queen.`+call)
			deleter.Go(`SELECT queen.delete_consumer_group_v1('g')`)
			deleter.WaitBlocked(t)
			consumer.Exec(t, `COMMIT`)
			require.NoError(t, deleter.Wait(t))
			deleter.Exec(t, `SELECT count(*) FROM queen.log_consumers`)
			require.EqualValues(t, 0, deleter.Rows()[0][0])
		})
	}
}
