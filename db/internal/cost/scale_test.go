package cost

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// Finding a duplicate takes a few lookups, however many partitions the push has and however long the ids of a segment are.
func TestRepeatedPushTouchesFewBuffersPerMessage(t *testing.T) {
	for name, c := range map[string]struct {
		partition, id string
		sizes         []int
	}{
		"a partition each": {"i::text", "'id' || i", []int{200, 2000}},
		"long ids":         {"'p'::text", "(SELECT string_agg(md5(i || '.' || k), '') FROM generate_series(1, 30) k)", []int{100, 1000}},
	} {
		t.Run(name, func(t *testing.T) {
			conn := dbtest.New(t).Conn(t)
			for _, n := range c.sizes {
				push := fmt.Sprintf(`SELECT count(*) FILTER (WHERE r.status = 'duplicate')
					FROM (SELECT array_agg('1'::json) AS payloads, array_agg(%s) AS partitions, array_agg(%s) AS ids
						FROM generate_series(1, %d) i) a, queen.push_many_v1('q%[3]d', a.payloads, a.partitions, a.ids) r`,
					c.partition, c.id, n)
				for _, want := range []int{0, n} {
					var duplicates int
					require.NoError(t, conn.QueryRow(t.Context(), push).Scan(&duplicates))
					require.Equal(t, want, duplicates)
				}
				require.LessOrEqual(t, enginetest.Buffers(t, conn, push), 35*n, "%d messages", n)
			}
		})
	}
}

func TestStatePrefixReadsOnlyItsKeys(t *testing.T) {
	conn := dbtest.New(t).Conn(t)
	_, err := conn.Exec(t.Context(), `SELECT queen.push_v1('q', '1');
		CREATE TABLE source AS SELECT s.query_id, (SELECT id FROM queen.log_partitions) AS partition_id
		FROM queen.register_stream_query_v1('s', 'q', 'h') s;
		SELECT queen.put_stream_state_v1(query_id, partition_id, lpad(i::text, 4, '0'), '1') FROM source, generate_series(1, 2000) i`)
	require.NoError(t, err)
	require.Less(t, enginetest.RowsRead(t, conn, `SELECT queen.get_stream_state_v1(query_id, partition_id, NULL, '001') FROM source`), 50)
}

// A search continues where the previous one stopped, also among the partitions that one call wrote.
func TestSearchResumesWithinAPush(t *testing.T) {
	conn := dbtest.New(t).Conn(t)
	const pop = `SELECT count(*) FROM queen.pop_v1('q', 20, 'g', p_auto_ack => true, p_max_partitions => 20)`
	_, err := conn.Exec(t.Context(), `SELECT queen.push_many_v1('q', array_agg('1'::json), array_agg(i::text)) FROM generate_series(1, 1000) i`)
	require.NoError(t, err)
	for range 40 {
		_, err = conn.Exec(t.Context(), pop)
		require.NoError(t, err)
	}
	require.Less(t, enginetest.RowsRead(t, conn, pop), 400)
}

// Verifying a message that was stored alone takes a few lookups, however many others its partition has.
func TestVerifyIsLinear(t *testing.T) {
	const messages = 1000
	conn := dbtest.New(t).Conn(t)
	_, err := conn.Exec(t.Context(), fmt.Sprintf(fillPartition, "lpad(i::text, 40, '0')"), "q", messages)
	require.NoError(t, err)
	for _, statistics := range []string{"SELECT", "VACUUM ANALYZE", emptied("log_txns"), emptied("log_segments")} {
		_, err := conn.Exec(t.Context(), statistics)
		require.NoError(t, err)
		require.Less(t, enginetest.RowsRead(t, conn, `SELECT queen.verify_v1()`), 20*messages, statistics)
	}
}
