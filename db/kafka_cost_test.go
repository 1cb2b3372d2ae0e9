package db

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

func TestKafkaCommitDoesNotReadOtherGroups(t *testing.T) {
	dbtest.Slow(t)
	t.Parallel()
	db := dbtest.New(t)
	conn := db.Conn(t)
	const commit = `SELECT count(*) FROM queen.log_kafka_commit_offsets_v1(%s, '', NULL, -1, '{t,t,t,t}', '{0,1,2,3}', array_fill(%d::bigint, '{4}'))`
	runScript(t, db, `SELECT queen.configure_queue_v1('t', '{"numberedPartitions": 4}');
		SELECT queen.push_many_v1('t', '{1,2}', ARRAY['Default-' || p, 'Default-' || p]) FROM generate_series(0, 3) p;`+fmt.Sprintf(commit, "'live'", 1))
	var costs []int
	for _, groups := range []int{300, 5000} {
		runScript(t, db, fmt.Sprintf(`
			INSERT INTO queen.log_consumers (partition_id, consumer_group) SELECT p.id, n FROM queen.log_partitions p, generate_series(1, %[1]d) n
			ON CONFLICT DO NOTHING;
			SELECT queen._kafka_subscribe(n::text, ARRAY[q.id]) FROM queen.queues q, generate_series(1, %[1]d) n;
			ANALYZE`, groups))
		costs = append(costs, buffers(t, conn, fmt.Sprintf(commit, "'live'", 2)), buffers(t, conn, fmt.Sprintf(commit, "'new'", 2)))
	}
	t.Log(costs)
	require.Less(t, costs[2], costs[0]*3/2, "a group with cursors")
	require.Less(t, costs[3], costs[1]*3/2, "a new group")
}
