//go:build unix

package api

import (
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
)

// background runs a statement until the returned function terminates it.
func (ts *testServer) background(sql string) (stop func()) {
	conn := ts.db.Conn(ts.t)
	var running sync.WaitGroup
	pid := conn.PgConn().PID()
	running.Go(func() { _, _ = conn.Exec(ts.t.Context(), sql, pgx.QueryExecModeSimpleProtocol) })
	stop = sync.OnceFunc(func() {
		ts.sql(`SELECT pg_terminate_backend($1)`, pid)
		running.Wait()
	})
	ts.t.Cleanup(stop)
	return stop
}

// The age of a statement, of a transaction or of the last commit says nothing about the health of a standby.
func TestLongJobsDoNotAffectReadiness(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	reader := rs.onBothHosts(func(c *Config) { c.ReadOnly, c.MaxReplicaLag = true, 6*time.Second })
	rs.sql(`CREATE TABLE public.job (n integer)`)
	lasted := func(seconds int) func() bool {
		return func() bool {
			return rs.count(`SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'DO %' AND query_start < now() - $1 * interval '1 s'`, seconds) > 0
		}
	}
	staysReady := func(ts *testServer) {
		for range 100 {
			r := ts.get("/readyz")
			require.Equal(t, http.StatusOK, r.Status, "%s", r.Body)
		}
	}
	old := rs.db.Session(t, "old transaction")
	old.Exec(t, `BEGIN`)
	old.Exec(t, `INSERT INTO public.job VALUES (0)`)
	stop := rs.background(`DO $$ BEGIN
		WHILE clock_timestamp() < statement_timestamp() + interval '7 s' OR NOT pg_try_advisory_lock_shared(1) LOOP
			INSERT INTO public.job SELECT generate_series(1, 2000);
			PERFORM pg_sleep(0.02);
		END LOOP;
		LOOP INSERT INTO public.job VALUES (1); COMMIT; END LOOP;
	END $$`)
	old.Exec(t, `SELECT pg_advisory_lock(1)`)

	rs.await("a job writes without a commit", lasted(7))
	staysReady(reader)
	old.Exec(t, `SELECT pg_advisory_unlock(1)`)
	rs.await("the job commits in a loop", lasted(11))
	staysReady(rs.testServer)
	stop()

	receiver := reader.count(`SELECT pid FROM pg_stat_wal_receiver`)
	require.NoError(t, syscall.Kill(receiver, syscall.SIGSTOP))
	defer func() { assert.NoError(t, syscall.Kill(receiver, syscall.SIGCONT)) }()
	old.Go(`COMMIT`)
	rs.await("a frozen standby is noticed", func() bool {
		return rs.count(`SELECT count(*) FROM queen.get_replication_v1() WHERE commits_blocked AND synchronous_standbys = 1`) == 1
	})
	require.Equal(t, http.StatusServiceUnavailable, rs.get("/readyz").Status)
}

// withholdFunctions revokes the functions that a managed service may not offer, and returns a server whose role is
// affected. That role also owns the stored functions.
func withholdFunctions(ts *testServer) *testServer {
	require.NoError(ts.t, migrate.Roles(ts.t.Context(), ts.db.DSN, nil))
	role, dsn := login(ts.t.(*testing.T), ts.db, "queen_server, pg_read_all_data, pg_write_all_data")
	ts.t.Cleanup(func() { ts.sql(`REASSIGN OWNED BY ` + role + ` TO CURRENT_USER; DROP OWNED BY ` + role) })
	ts.sql(`DO $$ DECLARE f regprocedure; BEGIN
		GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA queen TO ` + role + `;
		ALTER FUNCTION queen.get_replication_v1 OWNER TO ` + role + `;
		ALTER FUNCTION queen.doctor_v1 OWNER TO ` + role + `;
		FOR f IN SELECT oid FROM pg_proc WHERE proname IN ('pg_logical_emit_message', 'pg_current_wal_flush_lsn', 'pg_sleep') LOOP
			EXECUTE format('REVOKE ALL ON FUNCTION %s FROM PUBLIC', f);
		END LOOP;
	END $$`)
	return newTestServerOn(ts.t, ts.db, func(c *Config) { c.DatabaseURL = dsn })
}

const (
	pushWithID = `{"items":[{"queue":"q","payload":1,"transactionId":"a"}]}`
	increment  = `[{"op":"incr","ns":"n","key":"k","delta":1,"forever":true}]`
)

func TestReplicationFunctionsAreNotNeededWithoutAStandby(t *testing.T) {
	t.Parallel()
	ts := withholdFunctions(newTestServerOn(t, dbtest.New(t)))
	ts.push(pushWithID)
	require.Equal(t, "duplicate", ts.push(pushWithID)[0].Status)
	require.Contains(t, string(ts.post("/api/v1/kv", increment).Body), `"applied": true`)
	require.Equal(t, http.StatusOK, ts.post("/api/v1/configure", `{"queue":"q"}`).Status)
	require.Equal(t, http.StatusOK, ts.get("/readyz").Status)
	r := ts.get("/api/v1/doctor")
	require.Equal(t, http.StatusOK, r.Status, "%s", r.Body)
	require.NotContains(t, string(r.Body), "pg_logical_emit_message")
}

func TestDoctorReportsThatTheWaitForAStandbyIsDenied(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	ts := withholdFunctions(rs.testServer)
	ts.push(pushWithID)
	require.Equal(t, http.StatusServiceUnavailable, ts.post("/api/v1/push", pushWithID).Status)
	require.Contains(t, string(ts.post("/api/v1/kv", increment).Body), `"applied": true`, "its own commit has waited")

	const finding = `FROM queen.doctor_v1() d (name, severity, object, finding, fix) WHERE severity = 'error' AND finding LIKE '%pg_logical_emit_message%'`
	var fix string
	require.NoError(t, rs.db.Pool.QueryRow(t.Context(), `SELECT fix `+finding).Scan(&fix))
	rs.sql(fix)
	require.Equal(t, "duplicate", ts.push(pushWithID)[0].Status)
	require.Zero(t, rs.count(`SELECT count(*) `+finding))
}
