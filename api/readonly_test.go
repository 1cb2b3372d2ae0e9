package api

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/httpapi"
)

func (rs *replicaSet) awaitReplay(reader *testServer) {
	written := rs.count(`SELECT (pg_current_wal_flush_lsn() - '0/0')::bigint`)
	rs.await("replay", func() bool { return reader.count(`SELECT (pg_last_wal_replay_lsn() - '0/0')::bigint`) >= written })
}

// onlyReads reports whether a read-only server must serve an operation.
func onlyReads(op *huma.Operation) bool {
	level := op.Extensions["x-access-level"]
	return level == "public" || level == "read-only" || op.Method == http.MethodGet && !strings.HasPrefix(op.OperationID, "pop")
}

// Every route either responds on a standby as it does on the primary, or is rejected as a write.
func TestEveryRouteOnAStandby(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	there, key := populate(rs.testServer, tenantA), rs.key("ops", "admin", "")
	anonymous := rs.onBothHosts(func(c *Config) { c.ReadOnly, c.APIKeys = true, true })
	reader, writer := anonymous.bearer(key), newTestServerOn(t, rs.db, func(c *Config) { c.APIKeys = true }).bearer(key)
	rs.awaitReplay(reader)
	require.EqualValues(t, 1, value(t, reader.scraped(), "queen_replication_mode", "mode=standby"))
	require.Contains(t, string(anonymous.get("/health").Body), `"readOnly":true`)
	require.Equal(t, http.StatusUnauthorized, anonymous.post("/api/v1/push", "{}").Status)

	served := 0
	for path, item := range reader.openAPI.Paths {
		for _, op := range httpapi.Operations(item) {
			target, body := filled(there.in(path))+"?", there.in(walkBodies[op.OperationID])
			for _, p := range op.Parameters {
				if value := namingQuery[p.Name]; p.In == "query" && value != "" {
					target += p.Name + "=" + there.in(value) + "&"
				}
			}
			got := reader.send(op.Method, target, body)
			if !onlyReads(op) {
				require.Equal(t, http.StatusForbidden, got.Status, op.OperationID)
				require.Equal(t, "read_only", got.failure(t).Code, op.OperationID)
				continue
			}
			assert.Equal(t, writer.send(op.Method, target, body).Status, got.Status, "%s: %.200s", op.OperationID, got.Body)
			if got.Status == http.StatusOK {
				served++
			}
		}
	}
	require.Greater(t, served, 40)

	require.NoError(t, rs.standby.Stop(t.Context()))
	rs.await("the primary serves reads", func() bool { return reader.get("/readyz").Status == http.StatusOK })
	_, err := reader.pool.Pgx().Exec(t.Context(), `SELECT queen.push_v1('q', '1')`)
	require.ErrorContains(t, err, "read-only transaction")
}

func TestStandbyReportsLag(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	reader := rs.onBothHosts(func(c *Config) { c.ReadOnly, c.MaxReplicaLag = true, time.Millisecond })
	ready := func() bool { return reader.get("/readyz").Status == http.StatusOK }
	rs.pushOne("q", "p", "0")
	rs.awaitReplay(reader)
	rs.await("ready", ready)
	require.Equal(t, [2]int64{1, 1}, reader.timelines())

	reader.sql(`SELECT pg_wal_replay_pause()`)
	rs.await("pause", func() bool { return reader.count(`SELECT (pg_get_wal_replay_pause_state() = 'paused')::integer`) == 1 })
	rs.push(`{"items":[{"queue":"q","partition":"p","payload":1},{"queue":"q","partition":"p","payload":2},{"queue":"new","payload":3}]}`)
	const later = `"entries":[{"queue":"q","partition":"p","offset":2}]`
	for _, r := range []reply{
		reader.post("/api/v1/fetch", `{`+later+`}`),
		reader.post("/api/v1/fetch", `{"entries":[{"queue":"new","offset":0}]}`),
		reader.post("/api/v1/partitions/changed", `{"entries":[{"queue":"new"}]}`),
	} {
		require.Contains(t, string(r.Body), `"error":"REPLICA_LAG"`)
	}
	for _, call := range []string{`read_v1('new', 'Default', 0)`, `partitions_changed_v1('new')`} {
		_, err := reader.db.Pool.Exec(t.Context(), "SELECT queen."+call)
		require.ErrorContains(t, err, "QN503")
	}
	require.Contains(t, string(reader.get("/readyz").Body), "behind the primary")
	for _, ts := range []*testServer{reader, rs.testServer} {
		require.Positive(t, value(t, ts.scraped(), "queen_replication_lag_bytes"))
		require.Equal(t, 1, ts.count(`SELECT count(*) FROM queen.doctor_v1(p_late_seconds => 0) WHERE object = 'lag'`))
	}

	fetched, calls := make(chan reply, 1), reader.pool.Pgx().Stat().AcquireCount()
	go func() {
		r, _ := reader.try(t.Context(), "POST", "/api/v1/fetch", `{"maxWaitMs":30000,`+later+`}`)
		fetched <- r
	}()
	rs.await("the fetch waits", func() bool { return reader.pool.Pgx().Stat().AcquireCount() > calls+1 })
	reader.sql(`SELECT pg_wal_replay_resume()`)
	require.Contains(t, string((<-fetched).Body), `"payload":2`)
	rs.await("ready", ready)
}

// A mistyped name must not look like a delay that will pass.
func TestStandbyThatIsCurrentReportsAnUnknownQueue(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	reader := rs.onBothHosts(func(c *Config) { c.ReadOnly = true })
	for path, body := range map[string]string{
		"/api/v1/fetch":              `{"entries":[{"queue":"typo","offset":0}]}`,
		"/api/v1/partitions/changed": `{"entries":[{"queue":"typo"}]}`,
	} {
		rs.await(path, func() bool {
			rs.pushOne("q", "p", "0")
			rs.awaitReplay(reader)
			return strings.Contains(string(reader.post(path, body).Body), "UNKNOWN_TOPIC_OR_PARTITION")
		})
	}
	for _, call := range []string{`read_v1('typo')`, `read_v1('q', 'typo')`, `partitions_changed_v1('typo')`} {
		rs.await(call, func() bool {
			rs.pushOne("q", "p", "0")
			rs.awaitReplay(reader)
			_, err := reader.db.Pool.Exec(t.Context(), "SELECT queen."+call)
			return err != nil && strings.Contains(err.Error(), "QN404")
		})
	}
	require.Contains(t, string(reader.post("/api/v1/fetch", `{"entries":[{"queue":"q","offset":9}]}`).Body), "REPLICA_LAG")
}

// A commit that waits for the synchronous standby is already visible on other standbys, but not yet on the primary.
// A reader that falls back to the primary must not be told that the offset it has reached is out of range.
func TestPrimaryCanBeBehindAStandby(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	onStandby := rs.onBothHosts(func(c *Config) { c.ReadOnly = true })
	onPrimary := newTestServerOn(t, rs.db, func(c *Config) { c.ReadOnly = true })
	fetch := func(ts *testServer, offset int) string {
		return string(ts.post("/api/v1/fetch", fmt.Sprintf(`{"entries":[{"queue":"q","offset":%d}]}`, offset)).Body)
	}
	waitFor := func(names string, synchronous int) {
		rs.sql(`ALTER SYSTEM SET synchronous_standby_names = '` + names + `'`)
		rs.sql(`SELECT pg_reload_conf()`)
		rs.await(names, func() bool {
			return rs.count(`SELECT synchronous_standbys FROM queen.get_replication_v1()`) == synchronous
		})
	}
	rs.pushOne("q", "Default", "0")
	require.Contains(t, fetch(onPrimary, 2), "OFFSET_OUT_OF_RANGE")

	waitFor("absent", 0)
	pusher := rs.db.Session(t, "pusher")
	pusher.Go(`SELECT queen.push_v1('q', '1')`)
	rs.await("the standby has it", func() bool { return strings.Contains(fetch(onStandby, 1), `"payload":1`) })
	rs.await("the commit waits", func() bool { return rs.count(`SELECT waiting_commits FROM queen.get_replication_v1()`) > 0 })
	require.Contains(t, fetch(onPrimary, 2), "REPLICA_LAG")

	waitFor("*", 1)
	require.NoError(t, pusher.Wait(t))
	require.NotContains(t, fetch(onPrimary, 2), "error")
}
