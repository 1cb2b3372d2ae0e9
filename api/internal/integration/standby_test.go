package integration

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/httpapi"
)

// onlyReads reports whether a read-only server must serve an operation.
func onlyReads(op *huma.Operation) bool {
	level := op.Extensions["x-access-level"]
	return level == "public" || level == "read-only" || op.Method == http.MethodGet && !strings.HasPrefix(op.OperationID, "pop")
}

// Every route either responds on a standby as it does on the primary, or is rejected as a write.
//
//test:slow
func TestStandbyServesReadsAndRejectsWritesOnEveryRoute(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	there, key := populate(rs.Server, apitest.TenantA), rs.CreateAPIKey("ops", "admin", "")
	anonymous := rs.onBothHosts(func(c *api.Config) { c.ReadOnly, c.APIKeys = true, true })
	reader, writer := anonymous.WithToken(key), apitest.NewServerOn(t, rs.DB, func(c *api.Config) { c.APIKeys = true }).WithToken(key)
	rs.awaitReplay(reader)
	require.EqualValues(t, 1, apitest.Sample(t, reader.Scrape(), "queen_replication_mode", "mode=standby"))
	require.Contains(t, string(anonymous.Get("/health").Body), `"readOnly":true`)
	require.Equal(t, http.StatusUnauthorized, anonymous.Post("/api/v1/push", "{}").Status)

	served := 0
	for path, item := range reader.OpenAPI.Paths {
		for _, op := range httpapi.Operations(item) {
			target, body := apitest.FillPath(there.expand(path))+"?", there.expand(routeBodies[op.OperationID])
			for _, p := range op.Parameters {
				if value := routeParameters[p.Name]; p.In == "query" && value != "" {
					target += p.Name + "=" + there.expand(value) + "&"
				}
			}
			got := reader.Send(op.Method, target, body)
			if !onlyReads(op) {
				require.Equal(t, http.StatusForbidden, got.Status, op.OperationID)
				require.Equal(t, "read_only", got.Failure(t).Code, op.OperationID)
				continue
			}
			assert.Equal(t, writer.Send(op.Method, target, body).Status, got.Status, "%s: %.200s", op.OperationID, got.Body)
			if got.Status == http.StatusOK {
				served++
			}
		}
	}
	require.Greater(t, served, 40)

	require.NoError(t, rs.standby.Stop(t.Context()))
	rs.Await("the primary serves reads", func() bool { return reader.Get("/readyz").Status == http.StatusOK })
	_, err := reader.Pool.Pgx().Exec(t.Context(), `SELECT queen.push_v1('q', '1')`)
	require.ErrorContains(t, err, "read-only transaction")
}

//test:slow
func TestStandbyReportsLag(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	reader := rs.onBothHosts(func(c *api.Config) { c.ReadOnly, c.MaxReplicaLag = true, time.Millisecond })
	ready := func() bool { return reader.Get("/readyz").Status == http.StatusOK }
	rs.PushOne("q", "p", "0")
	rs.awaitReplay(reader)
	rs.Await("ready", ready)
	require.Equal(t, [2]int64{1, 1}, timelines(reader))

	reader.Exec(`SELECT pg_wal_replay_pause()`)
	rs.Await("pause", func() bool {
		return reader.QueryInt(`SELECT (pg_get_wal_replay_pause_state() = 'paused')::integer`) == 1
	})
	rs.Push(`{"items":[{"queue":"q","partition":"p","payload":1},{"queue":"q","partition":"p","payload":2},{"queue":"new","payload":3}]}`)
	const later = `"entries":[{"queue":"q","partition":"p","offset":2}]`
	for _, r := range []apitest.Response{
		reader.Post("/api/v1/fetch", `{`+later+`}`),
		reader.Post("/api/v1/fetch", `{"entries":[{"queue":"new","offset":0}]}`),
		reader.Post("/api/v1/partitions/changed", `{"entries":[{"queue":"new"}]}`),
	} {
		require.Contains(t, string(r.Body), `"error":"REPLICA_LAG"`)
	}
	for _, call := range []string{`read_v1('new', 'Default', 0)`, `partitions_changed_v1('new')`} {
		_, err := reader.DB.Pool.Exec(t.Context(), "SELECT queen."+call)
		require.ErrorContains(t, err, "QN503")
	}
	require.Contains(t, string(reader.Get("/readyz").Body), "behind the primary")
	for _, ts := range []*apitest.Server{reader, rs.Server} {
		require.Positive(t, apitest.Sample(t, ts.Scrape(), "queen_replication_lag_bytes"))
		require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.doctor_v1(p_late_seconds => 0) WHERE object = 'lag'`))
	}

	fetched, calls := make(chan apitest.Response, 1), reader.Pool.Pgx().Stat().AcquireCount()
	go func() {
		r, _ := reader.Try(t.Context(), "POST", "/api/v1/fetch", `{"maxWaitMs":30000,`+later+`}`)
		fetched <- r
	}()
	rs.Await("the fetch waits", func() bool { return reader.Pool.Pgx().Stat().AcquireCount() > calls+1 })
	reader.Exec(`SELECT pg_wal_replay_resume()`)
	require.Contains(t, string((<-fetched).Body), `"payload":2`)
	rs.Await("ready", ready)
}

// A mistyped name must not look like a delay that will pass.
//
//test:slow
func TestStandbyThatIsCurrentReportsAnUnknownQueue(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	reader := rs.onBothHosts(func(c *api.Config) { c.ReadOnly = true })
	for path, body := range map[string]string{
		"/api/v1/fetch":              `{"entries":[{"queue":"typo","offset":0}]}`,
		"/api/v1/partitions/changed": `{"entries":[{"queue":"typo"}]}`,
	} {
		rs.Await(path, func() bool {
			rs.PushOne("q", "p", "0")
			rs.awaitReplay(reader)
			return strings.Contains(string(reader.Post(path, body).Body), "UNKNOWN_TOPIC_OR_PARTITION")
		})
	}
	for _, call := range []string{`read_v1('typo')`, `read_v1('q', 'typo')`, `partitions_changed_v1('typo')`} {
		rs.Await(call, func() bool {
			rs.PushOne("q", "p", "0")
			rs.awaitReplay(reader)
			_, err := reader.DB.Pool.Exec(t.Context(), "SELECT queen."+call)
			return err != nil && strings.Contains(err.Error(), "QN404")
		})
	}
	require.Contains(t, string(reader.Post("/api/v1/fetch", `{"entries":[{"queue":"q","offset":9}]}`).Body), "REPLICA_LAG")
}

// A commit that waits for the synchronous standby is already visible on other standbys, but not yet on the primary.
// A reader that falls back to the primary must not be told that the offset it has reached is out of range.
//
//test:slow
func TestPrimaryCanBeBehindAStandby(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	onStandby := rs.onBothHosts(func(c *api.Config) { c.ReadOnly = true })
	onPrimary := apitest.NewServerOn(t, rs.DB, func(c *api.Config) { c.ReadOnly = true })
	fetch := func(ts *apitest.Server, offset int) string {
		return string(ts.Post("/api/v1/fetch", fmt.Sprintf(`{"entries":[{"queue":"q","offset":%d}]}`, offset)).Body)
	}
	waitFor := func(names string, synchronous int) {
		rs.Exec(`ALTER SYSTEM SET synchronous_standby_names = '` + names + `'`)
		rs.Exec(`SELECT pg_reload_conf()`)
		rs.Await(names, func() bool {
			return rs.QueryInt(`SELECT synchronous_standbys FROM queen.get_replication_v1()`) == synchronous
		})
	}
	rs.PushOne("q", "Default", "0")
	require.Contains(t, fetch(onPrimary, 2), "OFFSET_OUT_OF_RANGE")

	waitFor("absent", 0)
	pusher := rs.DB.Session(t, "pusher")
	pusher.Go(`SELECT queen.push_v1('q', '1')`)
	rs.Await("the standby has it", func() bool { return strings.Contains(fetch(onStandby, 1), `"payload":1`) })
	rs.Await("the commit waits", func() bool { return rs.QueryInt(`SELECT waiting_commits FROM queen.get_replication_v1()`) > 0 })
	require.Contains(t, fetch(onPrimary, 2), "REPLICA_LAG")

	waitFor("*", 1)
	require.NoError(t, pusher.Wait(t))
	require.NotContains(t, fetch(onPrimary, 2), "error")
}
