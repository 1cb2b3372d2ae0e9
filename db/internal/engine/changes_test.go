package engine

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// changeReader follows the changes as a server does.
type changeReader struct {
	t        *testing.T
	db       *dbtest.Database
	queries  *generated.Queries
	position string
}

func newChangeReader(t *testing.T) *changeReader {
	t.Helper()
	return newChangeReaderOn(t, dbtest.Reused(t))
}

func newChangeReaderOn(t *testing.T, db *dbtest.Database) *changeReader {
	t.Helper()
	enginetest.Scalar[string](t, db, `SELECT queen.configure_queue_v1('q')::text`)
	r := &changeReader{t: t, db: db, queries: generated.New(db.Conn(t))}
	require.False(t, r.next(100).Complete, "without a position, anything may have changed")
	return r
}

func (r *changeReader) next(limit int32) generated.ChangesRowV2 {
	r.t.Helper()
	row, err := r.queries.ListChangesV2(r.t.Context(), r.position, limit)
	require.NoError(r.t, err)
	r.position = row.Position
	return row
}

// Transactions commit in any order, roll back and use savepoints. Each read reports exactly the segments that were
// committed since the previous one.
func TestChangesReportEachCommittedPushOnce(t *testing.T) {
	t.Parallel()
	r := newChangeReader(t)
	random := rand.New(rand.NewPCG(1, 2))
	type writer struct {
		*dbtest.Session
		pushed []string
	}
	writers := make([]writer, 4)
	for i := range writers {
		writers[i].Session = r.db.Session(t, fmt.Sprint("writer ", i))
		writers[i].Exec(t, enginetest.Begin)
	}
	committed := []string{}
	for step := range 400 {
		w, partition := &writers[random.IntN(len(writers))], fmt.Sprint("p", step)
		push := fmt.Sprintf(`SELECT queen.push_v1('q', '1', '%s')`, partition)
		switch random.IntN(8) {
		case 0, 1:
			w.Exec(t, push)
			w.pushed = append(w.pushed, partition)
		case 2:
			w.Exec(t, "SAVEPOINT s")
			w.Exec(t, push)
			w.pushed = append(w.pushed, partition)
		case 3:
			w.Exec(t, "SAVEPOINT s")
			w.Exec(t, push)
			w.Exec(t, "ROLLBACK TO s")
		case 4:
			w.Exec(t, "COMMIT AND CHAIN")
			committed, w.pushed = append(committed, w.pushed...), nil
		case 5:
			w.Exec(t, "ROLLBACK AND CHAIN")
			w.pushed = nil
		default:
			row := r.next(1000)
			require.True(t, row.Complete)
			require.ElementsMatch(t, committed, enginetest.Scalar[[]string](t, r.db,
				`SELECT ARRAY(SELECT p.name FROM unnest($1::uuid[]) u (id) JOIN queen.log_partitions p USING (id))`, row.PartitionIds), "step %d", step)
			committed = nil
		}
	}
}

func TestChangesAreIncompleteIfAnyMayBeMissing(t *testing.T) {
	t.Parallel()
	const pushThree = `SELECT count(*) FROM queen.push_many_v1('q', '{1,2,3}', '{a,b,c}')`

	t.Run("more rows than the limit", func(t *testing.T) {
		r := newChangeReader(t)
		enginetest.Scalar[int64](t, r.db, pushThree)
		require.False(t, r.next(2).Complete)
		enginetest.Scalar[int64](t, r.db, pushThree)
		row := r.next(3)
		require.True(t, row.Complete)
		require.Equal(t, []int64{1, 1, 1}, row.EndOffsets)
	})
	t.Run("a position from another server", func(t *testing.T) {
		r := newChangeReader(t)
		r.position = "9" + r.position
		require.False(t, r.next(100).Complete)
		require.True(t, r.next(100).Complete)
	})
	t.Run("transaction ids that went back", func(t *testing.T) {
		r := newChangeReader(t)
		r.position = r.position[:strings.LastIndex(r.position, " ")] + " 4000000000:4000000000:"
		require.False(t, r.next(100).Complete)
	})
	t.Run("a position whose changes may have been deleted", func(t *testing.T) {
		db := dbtest.Reused(t)
		clock := db.Clock(t)
		r := newChangeReaderOn(t, db)
		clock.Step(t, 4*time.Minute)
		require.False(t, r.next(100).Complete)
		require.True(t, r.next(100).Complete)
	})
}

func TestChangesNameTheQueuesOfPushesAndOfNewOptions(t *testing.T) {
	t.Parallel()
	r := newChangeReader(t)
	enginetest.Scalar[int64](t, r.db, `SELECT count(*) FROM queen.push_v1('other', '1')`)
	require.Equal(t, []string{"other"}, slices.Compact(r.next(100).Queues))
	enginetest.Scalar[string](t, r.db, `SELECT queen.configure_queue_v1('q', '{"delayedProcessing": 5}')::text`)
	row := r.next(100)
	require.Equal(t, []string{"queue"}, row.Kinds)
	require.Equal(t, []string{"q"}, row.Queues)
	require.Empty(t, r.next(100).Kinds)
}

func TestChangesReportTheFirstCheckThatIsDueAboutNow(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	db.SlowClock(t)
	r := newChangeReaderOn(t, db)
	add := func(item, inMillis int) generated.ChangesRowV2 {
		_, err := db.Pool.Exec(t.Context(), `INSERT INTO queen.job_checks (partition_id, "offset", item, due_at)
			VALUES (gen_random_uuid(), 0, $1, clock_timestamp() + $2::integer * interval '1 ms')`, item, inMillis)
		require.NoError(t, err)
		return r.next(100)
	}
	require.Empty(t, add(0, -60_000).Kinds, "an overdue check would otherwise end every pause of the loop")
	require.Empty(t, add(1, 60_000).Kinds)
	child := add(1, 240)
	require.Equal(t, []string{"check"}, child.Kinds)
	require.InDelta(t, 140, child.EndOffsets[0], 100)
	require.Equal(t, []int64{0}, add(0, -10).EndOffsets)
}
