package api

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
)

// standbyDatabase returns a superuser's access to the standby.
func (rs *replicaSet) standbyDatabase() *dbtest.Database {
	conns, err := pgxpool.New(context.Background(), rs.standby.DSN())
	require.NoError(rs.t, err)
	rs.t.Cleanup(conns.Close)
	return &dbtest.Database{DSN: rs.standby.DSN(), Pool: conns}
}

// onBothHosts starts a server that lists the primary first. Its sql and count use the standby.
func (rs *replicaSet) onBothHosts(change func(*Config)) *testServer {
	standby := rs.standbyDatabase()
	a, b := rs.db.Pool.Config().ConnConfig, standby.Pool.Config().ConnConfig
	standby.DSN = fmt.Sprintf("host=%s,%s port=%d,%d user=%s dbname=%s", a.Host, b.Host, a.Port, b.Port, a.User, a.Database)
	return newTestServerOn(rs.t, standby, change)
}

func (ts *testServer) await(what string, condition func() bool) {
	ts.t.Helper()
	require.Eventually(ts.t, condition, time.Minute, 20*time.Millisecond, what)
}

// timelines returns the timelines that fetch and partitions/changed report.
func (ts *testServer) timelines() [2]int64 {
	var fetched FetchResponse
	var changed ChangedResponse
	ts.post("/api/v1/fetch", `{"entries":[{"queue":"q","offset":0}]}`).into(ts.t, &fetched)
	ts.post("/api/v1/partitions/changed", `{"entries":[]}`).into(ts.t, &changed)
	return [2]int64{fetched.Timeline, changed.Timeline}
}

// The old primary stays up and writable, and never responds to the push that is in progress.
func TestServerLeavesAReplacedPrimary(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	ts := rs.onBothHosts(func(c *Config) { c.StatementTimeout, c.AcquireTimeout = 0, time.Minute })
	ts.pushOne("q", "p", "1")
	require.Equal(t, [2]int64{1, 1}, ts.timelines())
	rs.sql(`ALTER SYSTEM SET synchronous_standby_names = 'absent'`)
	rs.sql(`SELECT pg_reload_conf()`)
	rs.await("the standby is missed", func() bool { return ts.get("/readyz").Status == http.StatusServiceUnavailable })
	require.Contains(t, string(ts.get("/readyz").Body), "synchronous standby")

	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	pushed := make(chan reply, 1)
	go func() {
		r, _ := ts.try(ctx, "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":2}]}`)
		pushed <- r
	}()
	rs.await("the push waits", func() bool { return rs.count(`SELECT waiting_commits FROM queen.get_replication_v1()`) > 0 })
	series := ts.scraped()
	require.EqualValues(t, 1, value(t, series, "queen_replication_mode", "mode=synchronous"))
	require.EqualValues(t, 1, value(t, series, "queen_replication_commits_blocked"))
	require.Positive(t, value(t, series, "queen_replication_waiting_commits"))
	require.Equal(t, 1, rs.count(`SELECT count(*) FROM queen.doctor_v1() WHERE check_name = 'replication' AND severity = 'error'`))

	echoes := ts.notifier.Echoes()
	ts.sql(`SELECT pg_promote()`)
	require.Equal(t, http.StatusCreated, (<-pushed).Status)
	ts.pushOne("q", "p", "3")
	require.Equal(t, []string{"1", "2", "3"}, ts.storedIn("q"))
	require.Equal(t, [2]int64{2, 2}, ts.timelines())
	rs.await("the listener moves", func() bool { return ts.notifier.Echoes() > echoes })

	require.NoError(t, rs.standby.Stop(t.Context()))
	rs.await("the old primary is rejected even as the only one", func() bool {
		err := ts.pool.Pgx().Ping(t.Context())
		return err != nil && strings.Contains(err.Error(), "replaced by timeline 2")
	})
}

// One address leads first to the old primary and then to the new one, as a DNS name or a proxy does.
func TestOneAddressNeverReturnsToAnOlderTimeline(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	cfg := DefaultConfig()
	cfg.DatabaseURL = rs.db.DSN
	config, err := PoolConfig(cfg)
	require.NoError(t, err)
	connect := func(to *dbtest.Database) (*pgx.Conn, error) {
		own, target := config.ConnConfig.Copy(), to.Pool.Config().ConnConfig
		own.Host, own.Port, own.User, own.Password = target.Host, target.Port, target.User, target.Password
		conn, err := pgx.ConnectConfig(t.Context(), own)
		if err == nil {
			t.Cleanup(func() { conn.Close(context.Background()) })
		}
		return conn, err
	}
	old, err := connect(rs.db)
	require.NoError(t, err)
	promoted := rs.standbyDatabase()
	_, err = promoted.Pool.Exec(t.Context(), `SELECT pg_promote()`)
	require.NoError(t, err)
	_, err = connect(promoted)
	require.NoError(t, err)

	require.Error(t, old.Ping(t.Context()))
	_, err = connect(rs.db)
	require.ErrorContains(t, err, "replaced by timeline 2")
	_, err = connect(dbtest.NewEmpty(t))
	require.NoError(t, err, "another system has timelines of its own")
}

func TestServerRunsWhereTheTimelineIsWithheld(t *testing.T) {
	t.Parallel()
	on := dbtest.New(t)
	require.NoError(t, migrate.Roles(t.Context(), on.DSN, nil))
	_, err := on.Pool.Exec(t.Context(), `REVOKE ALL ON FUNCTION pg_current_wal_lsn FROM PUBLIC;
		ALTER FUNCTION queen.get_timeline_v1 SECURITY INVOKER`)
	require.NoError(t, err)
	_, dsn := login(t, on, "queen_server")
	ts := newTestServerOn(t, on, func(c *Config) { c.DatabaseURL = dsn })
	ts.pushOne("q", "p", "1")
	r := ts.post("/api/v1/fetch", `{"entries":[{"queue":"q","offset":0}]}`)
	require.Equal(t, http.StatusOK, r.Status)
	require.NotContains(t, string(r.Body), "timeline")
}

// An asynchronous failover gives an offset to another message, which only the timeline reveals.
func TestAsynchronousFailoverIsVisible(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	rs.sql(`ALTER SYSTEM RESET synchronous_standby_names`)
	rs.sql(`SELECT pg_reload_conf()`)
	rs.await("the doctor's note", func() bool {
		return rs.count(`SELECT count(*) FROM queen.doctor_v1() WHERE finding LIKE 'asynchronous, timeline 1, 1 standby%can lose%'`) == 1
	})
	require.NoError(t, rs.standby.Stop(t.Context()))
	const first = `{"entries":[{"queue":"q","partition":"p","offset":0}]}`
	rs.pushOne("q", "p", `"lost"`)
	require.Regexp(t, `"timeline":1,.*"offset":0,.*"lost"`, string(rs.post("/api/v1/fetch", first).Body))

	rs.options.Settings = nil
	rs.standby = startPostgres(t, rs.options)
	ts := rs.onBothHosts(withoutListener)
	require.Equal(t, 1, ts.count(`SELECT count(*) FROM queen.doctor_v1() WHERE finding LIKE '%not streaming%'`))
	ts.sql(`SELECT pg_promote()`)
	rs.await("the move", func() bool { return ts.timelines() == [2]int64{2, 2} })
	ts.pushOne("q", "p", `"other"`)
	require.Regexp(t, `"timeline":2,.*"offset":0,.*"other"`, string(ts.post("/api/v1/fetch", first).Body))
}
