package cost

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// Twenty members send a heartbeat every three seconds for two hours, during which a snapshot keeps all row versions.
func TestKafkaHeartbeatsStayCheapBesideAnOldSnapshot(t *testing.T) {
	db := dbtest.New(t)
	conn := db.Conn(t)
	const (
		beat    = `queen.log_kafka_heartbeat_v1('g', m.member_id, NULL, 2, NULL, md5('')::uuid, 5000)`
		members = `(SELECT member_id FROM queen.kafka_members OFFSET 0) m`
		beatAll = `SELECT ` + beat + ` FROM ` + members + `;`
		beatOne = `SELECT ` + beat + ` FROM (SELECT leader AS member_id FROM queen.kafka_groups) m`
	)
	enginetest.RunScript(t, db, `SELECT queen.configure_queue_v1('t', '{"numberedPartitions": 20}');
		SELECT count(*) FROM generate_series(1, 20) i,
			queen.log_kafka_join_group_v1('g', '', NULL, 'consumer', '{range}', '{m}', '{t}', 600000, 600000, false, i::text);
		SELECT queen.log_kafka_join_group_v1('g', leader, NULL, 'consumer', '{range}', '{m}', '{t}', 600000, 600000) FROM queen.kafka_groups;
		SELECT queen.log_kafka_sync_group_v1('g', m.member_id, NULL, 2) FROM `+members+`;`+beatAll)
	fresh := enginetest.Buffers(t, conn, beatOne)

	_, err := db.Conn(t).Exec(t.Context(), `BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM queen.kafka_members`)
	require.NoError(t, err)
	var versions [2]string
	for i := range versions {
		enginetest.RunScript(t, db, beatAll)
		require.NoError(t, conn.QueryRow(t.Context(), `SELECT array_agg(ctid)::text FROM queen.kafka_members`).Scan(&versions[i]))
	}
	require.Equal(t, versions[0], versions[1])
	// These are the versions that remain: one for every two seconds, one a minute, and one in 30 minutes.
	enginetest.RunScript(t, db, `DO $$ BEGIN
		INSERT INTO queen.kafka_servers SELECT md5('')::uuid, now() - i * interval '2 s' FROM generate_series(3600, 1, -1) i;
		DELETE FROM queen.kafka_servers WHERE xmin = pg_current_xact_id()::xid;
		FOR i IN 1..120 LOOP
			UPDATE queen.group_activity SET last_active_at = now();
			UPDATE queen.kafka_members SET last_seen_at = now() WHERE i % 30 = 0;
		END LOOP;
	END $$;`+beatAll)
	old := enginetest.Buffers(t, conn, beatOne)
	t.Log(fresh, old)
	require.Less(t, old, 3*fresh)
}
