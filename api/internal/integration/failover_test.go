package integration

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
)

// The old primary stays up and writable, and never responds to the push that is in progress.
//
//test:slow
func TestServerLeavesAReplacedPrimary(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	ts := rs.onBothHosts(func(c *api.Config) { c.StatementTimeout, c.AcquireTimeout = 0, time.Minute })
	ts.PushOne("q", "p", "1")
	require.Equal(t, [2]int64{1, 1}, timelines(ts))
	rs.Exec(`ALTER SYSTEM SET synchronous_standby_names = 'absent'`)
	rs.Exec(`SELECT pg_reload_conf()`)
	rs.Await("the standby is missed", func() bool {
		r := ts.Get("/readyz")
		return r.Status == http.StatusServiceUnavailable && strings.Contains(string(r.Body), "synchronous standby")
	})

	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	pushed := make(chan apitest.Response, 1)
	go func() {
		r, _ := ts.Try(ctx, "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":2}]}`)
		pushed <- r
	}()
	rs.Await("the push waits", func() bool { return rs.QueryInt(`SELECT waiting_commits FROM queen.get_replication_v1()`) > 0 })
	series := ts.Scrape()
	require.EqualValues(t, 1, apitest.Sample(t, series, "queen_replication_mode", "mode=synchronous"))
	require.EqualValues(t, 1, apitest.Sample(t, series, "queen_replication_commits_blocked"))
	require.Positive(t, apitest.Sample(t, series, "queen_replication_waiting_commits"))
	require.Equal(t, 1, rs.QueryInt(`SELECT count(*) FROM queen.doctor_v1() WHERE check_name = 'replication' AND severity = 'error'`))

	echoes := ts.Notifier.Echoes()
	ts.Exec(`SELECT pg_promote()`)
	require.Equal(t, http.StatusCreated, (<-pushed).Status)
	ts.PushOne("q", "p", "3")
	require.Equal(t, []string{"1", "2", "3"}, ts.StoredByPartition("q"))
	require.Equal(t, [2]int64{2, 2}, timelines(ts))
	rs.Await("the listener moves", func() bool { return ts.Notifier.Echoes() > echoes })

	require.NoError(t, rs.standby.Stop(t.Context()))
	rs.Await("the old primary is rejected even as the only one", func() bool {
		err := ts.Pool.Pgx().Ping(t.Context())
		return err != nil && strings.Contains(err.Error(), "replaced by timeline 2")
	})
}

// One address leads first to the old primary and then to the new one, as a DNS name or a proxy does.
//
//test:slow
func TestOneAddressNeverReturnsToAnOlderTimeline(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	cfg := api.DefaultConfig()
	cfg.DatabaseURL = rs.DB.DSN
	config, err := api.PoolConfig(cfg)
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
	old, err := connect(rs.DB)
	require.NoError(t, err)
	promoted := rs.standbyDatabase()
	_, err = promoted.Pool.Exec(t.Context(), `SELECT pg_promote()`)
	require.NoError(t, err)
	_, err = connect(promoted)
	require.NoError(t, err)

	require.Error(t, old.Ping(t.Context()))
	_, err = connect(rs.DB)
	require.ErrorContains(t, err, "replaced by timeline 2")
	_, err = connect(dbtest.NewEmpty(t))
	require.NoError(t, err, "another system has timelines of its own")
}

func TestServerRunsWithoutAccessToTheTimeline(t *testing.T) {
	t.Parallel()
	on := dbtest.New(t)
	require.NoError(t, migrate.Roles(t.Context(), on.DSN, nil))
	_, err := on.Pool.Exec(t.Context(), `REVOKE ALL ON FUNCTION pg_current_wal_lsn FROM PUBLIC;
		ALTER FUNCTION queen.get_timeline_v1 SECURITY INVOKER`)
	require.NoError(t, err)
	_, dsn := apitest.CreateLogin(t, on, "queen_server")
	ts := apitest.NewServerOn(t, on, func(c *api.Config) { c.DatabaseURL = dsn })
	ts.PushOne("q", "p", "1")
	r := ts.Post("/api/v1/fetch", `{"entries":[{"queue":"q","offset":0}]}`)
	require.Equal(t, http.StatusOK, r.Status)
	require.NotContains(t, string(r.Body), "timeline")
}

// An asynchronous failover gives an offset to another message, which only the timeline reveals.
//
//test:slow
func TestAsynchronousFailoverChangesTheReportedTimeline(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	rs.Exec(`ALTER SYSTEM RESET synchronous_standby_names`)
	rs.Exec(`SELECT pg_reload_conf()`)
	rs.Await("the doctor's note", func() bool {
		return rs.QueryInt(`SELECT count(*) FROM queen.doctor_v1() WHERE finding LIKE 'asynchronous, timeline 1, 1 standby%can lose%'`) == 1
	})
	require.NoError(t, rs.standby.Stop(t.Context()))
	const first = `{"entries":[{"queue":"q","partition":"p","offset":0}]}`
	rs.PushOne("q", "p", `"lost"`)
	require.Regexp(t, `"timeline":1,.*"offset":0,.*"lost"`, string(rs.Post("/api/v1/fetch", first).Body))

	rs.options.Settings = nil
	rs.standby = startPostgres(t, rs.options)
	ts := rs.onBothHosts(apitest.WithoutListener)
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.doctor_v1() WHERE finding LIKE '%not streaming%'`))
	ts.Exec(`SELECT pg_promote()`)
	rs.Await("the move", func() bool { return timelines(ts) == [2]int64{2, 2} })
	ts.PushOne("q", "p", `"other"`)
	require.Regexp(t, `"timeline":2,.*"offset":0,.*"other"`, string(ts.Post("/api/v1/fetch", first).Body))
}
