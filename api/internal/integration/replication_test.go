package integration

import (
	"fmt"
	"net"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
)

// A commit whose wait for the standby was interrupted is visible on the primary, but a failover
// would lose it. Neither that request nor its retry may report success.
//
//test:slow
func TestNoSuccessBeforeReplication(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	impatient := apitest.NewServerOn(t, rs.DB, func(c *api.Config) { c.AcquireTimeout = time.Second })
	spooling := apitest.NewServerOn(t, rs.DB, func(c *api.Config) { c.BufferDir = t.TempDir() })
	for _, queue := range []string{"acked", "deleted", "popped", "steps"} {
		rs.PushOne(queue, "p", "0")
	}
	m := rs.Pop("acked", "").Messages[0]
	job := rs.Pop("steps", "").Messages[0]
	step := fmt.Sprintf(`{"record":{"partitionId":%q,"offset":0,"leaseId":%q,"name":"a"}}`, job.PartitionID, job.LeaseID)
	writes := [][3]string{
		{"POST", "/api/v1/journal/batch", `{"calls":[` + step + "," + step + `]}`},
		{"POST", "/api/v1/push", `{"items":[{"queue":"q","payload":1,"transactionId":"a"}]}`},
		{"POST", "/api/v1/transaction", `{"operations":[{"type":"push","queue":"t","payload":2,"transactionId":"b"}]}`},
		{"POST", "/api/v1/lease/" + m.LeaseID + "/extend", `{"seconds":900}`},
		{"POST", "/api/v1/ack", fmt.Sprintf(`{"transactionId":%q,"partitionId":%q}`, m.TransactionID, m.PartitionID)},
		{"POST", "/api/v1/kv", `[{"op":"putIfAbsent","ns":"n","key":"k","value":1,"forever":true,"required":true}]`},
		{"POST", "/api/v1/configure", `{"queue":"c"}`},
		{"DELETE", "/api/v1/resources/queues/deleted", ""},
		{"POST", "/api/v1/system/maintenance/pop", `{"enabled":false}`},
	}
	require.NoError(t, rs.standby.Stop(t.Context()))

	rs.interrupted("pg_cancel_backend", func() {
		for _, w := range writes {
			for attempt := range 2 {
				r := impatient.Send(w[0], w[1], w[2])
				assert.Equal(t, http.StatusServiceUnavailable, r.Status, "%s, attempt %d: %.100s", w[1], attempt, r.Body)
			}
		}
		assert.Equal(t, http.StatusServiceUnavailable, impatient.Get("/api/v1/pop/queue/popped?autoAck=true").Status)
	})
	rs.interrupted("pg_terminate_backend", func() {
		assert.Equal(t, http.StatusServiceUnavailable, impatient.Post("/api/v1/push", `{"items":[{"queue":"ended","payload":1}]}`).Status)
		spooling.PushBuffered("spooled", "p", "3", "4")
		for range 6 {
			_, _, err := spooling.DrainSpool(t.Context())
			require.NoError(t, err)
		}
		require.EqualValues(t, 2, spooling.Maintenance().BufferedMessages, "the spool keeps what is not replicated")
	})

	rs.startStandby()
	for _, w := range writes {
		require.Less(t, rs.Send(w[0], w[1], w[2]).Status, 300, w[1])
	}
	spooling.ReplaySpool()
	promoted, err := pgxpool.New(t.Context(), rs.standby.DSN())
	require.NoError(t, err)
	defer promoted.Close()
	after := apitest.NewServerOn(t, &dbtest.Database{DSN: rs.standby.DSN(), Pool: promoted})
	after.Exec(`SELECT pg_promote()`)
	require.Equal(t, http.StatusNotFound, after.Get("/api/v1/resources/queues/deleted").Status)
	for queue, want := range map[string][]string{"q": {"1"}, "t": {"2"}, "spooled": {"3", "4"}} {
		require.Equal(t, want, after.StoredByPartition(queue), queue)
	}
}

// runInBackground runs a statement until the returned function terminates it.
func runInBackground(ts *apitest.Server, sql string) (stop func()) {
	conn := ts.DB.Conn(ts.T)
	var running sync.WaitGroup
	pid := conn.PgConn().PID()
	running.Go(func() { _, _ = conn.Exec(ts.T.Context(), sql, pgx.QueryExecModeSimpleProtocol) })
	stop = sync.OnceFunc(func() {
		ts.Exec(`SELECT pg_terminate_backend($1)`, pid)
		running.Wait()
	})
	ts.T.Cleanup(stop)
	return stop
}

// The age of a statement, of a transaction or of the last commit says nothing about the health of a standby.
//
//test:slow
func TestLongJobsDoNotAffectReadiness(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	reader := rs.onBothHosts(func(c *api.Config) { c.ReadOnly, c.MaxReplicaLag = true, 6*time.Second })
	rs.Exec(`CREATE TABLE public.job (n integer)`)
	lasted := func(seconds int) func() bool {
		return func() bool {
			return rs.QueryInt(`SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'DO %' AND query_start < now() - $1 * interval '1 s'`, seconds) > 0
		}
	}
	staysReady := func(ts *apitest.Server) {
		for ready, deadline := 0, time.Now().Add(time.Minute); ready < 100; {
			require.True(t, time.Now().Before(deadline), "only %d probes have passed", ready)
			began := time.Now()
			if r := ts.Get("/readyz"); r.Status == http.StatusOK {
				ready++
			} else { // a standby has half a second to catch up, which a busy machine can exceed
				require.Greater(t, time.Since(began), 500*time.Millisecond, "%s", r.Body)
			}
		}
	}
	old := rs.DB.Session(t, "old transaction")
	old.Exec(t, `BEGIN`)
	old.Exec(t, `INSERT INTO public.job VALUES (0)`)
	stop := runInBackground(rs.Server, `DO $$ BEGIN
		WHILE clock_timestamp() < statement_timestamp() + interval '7 s' OR NOT pg_try_advisory_lock_shared(1) LOOP
			INSERT INTO public.job SELECT generate_series(1, 2000);
			PERFORM pg_sleep(0.02);
		END LOOP;
		LOOP INSERT INTO public.job VALUES (1); COMMIT; END LOOP;
	END $$`)
	old.Exec(t, `SELECT pg_advisory_lock(1)`)

	rs.Await("a job writes without a commit", lasted(7))
	staysReady(reader)
	old.Exec(t, `SELECT pg_advisory_unlock(1)`)
	rs.Await("the job commits in a loop", lasted(11))
	staysReady(rs.Server)
	stop()

	receiver := reader.QueryInt(`SELECT pid FROM pg_stat_wal_receiver`)
	require.NoError(t, syscall.Kill(receiver, syscall.SIGSTOP))
	defer func() { assert.NoError(t, syscall.Kill(receiver, syscall.SIGCONT)) }()
	old.Go(`COMMIT`)
	rs.Await("a frozen standby is noticed", func() bool {
		return rs.QueryInt(`SELECT count(*) FROM queen.get_replication_v1() WHERE commits_blocked AND synchronous_standbys = 1`) == 1
	})
	require.Equal(t, http.StatusServiceUnavailable, rs.Get("/readyz").Status)
}

// revokeReplicationFunctions revokes the functions that a managed service may not offer, and returns a server whose role is
// affected. That role also owns the stored functions.
func revokeReplicationFunctions(ts *apitest.Server) *apitest.Server {
	require.NoError(ts.T, migrate.Roles(ts.T.Context(), ts.DB.DSN, nil))
	role, dsn := apitest.CreateLogin(ts.T.(*testing.T), ts.DB, "queen_server, pg_read_all_data, pg_write_all_data")
	ts.T.Cleanup(func() { ts.Exec(`REASSIGN OWNED BY ` + role + ` TO CURRENT_USER; DROP OWNED BY ` + role) })
	ts.Exec(`DO $$ DECLARE f regprocedure; BEGIN
		GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA queen TO ` + role + `;
		ALTER FUNCTION queen.get_replication_v1 OWNER TO ` + role + `;
		ALTER FUNCTION queen.doctor_v1 OWNER TO ` + role + `;
		FOR f IN SELECT oid FROM pg_proc WHERE proname IN ('pg_logical_emit_message', 'pg_current_wal_flush_lsn', 'pg_sleep') LOOP
			EXECUTE format('REVOKE ALL ON FUNCTION %s FROM PUBLIC', f);
		END LOOP;
	END $$`)
	return apitest.NewServerOn(ts.T, ts.DB, func(c *api.Config) { c.DatabaseURL = dsn })
}

const (
	pushWithID = `{"items":[{"queue":"q","payload":1,"transactionId":"a"}]}`
	increment  = `[{"op":"incr","ns":"n","key":"k","delta":1,"forever":true}]`
)

//test:slow
func TestReplicationFunctionsAreNotNeededWithoutAStandby(t *testing.T) {
	t.Parallel()
	ts := revokeReplicationFunctions(apitest.NewServerOn(t, dbtest.New(t)))
	ts.Push(pushWithID)
	require.Equal(t, "duplicate", ts.Push(pushWithID)[0].Status)
	require.Contains(t, string(ts.Post("/api/v1/kv", increment).Body), `"applied": true`)
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/configure", `{"queue":"q"}`).Status)
	ts.AwaitProbe("/readyz")
	r := ts.Get("/api/v1/doctor")
	require.Equal(t, http.StatusOK, r.Status, "%s", r.Body)
	require.NotContains(t, string(r.Body), "pg_logical_emit_message")
}

//test:slow
func TestDoctorReportsThatTheWaitForAStandbyIsDenied(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	ts := revokeReplicationFunctions(rs.Server)
	ts.Push(pushWithID)
	require.Equal(t, http.StatusServiceUnavailable, ts.Post("/api/v1/push", pushWithID).Status)
	require.Contains(t, string(ts.Post("/api/v1/kv", increment).Body), `"applied": true`, "its own commit has waited")

	const finding = `FROM queen.doctor_v1() d (name, severity, object, finding, fix) WHERE severity = 'error' AND finding LIKE '%pg_logical_emit_message%'`
	var fix string
	require.NoError(t, rs.DB.Pool.QueryRow(t.Context(), `SELECT fix `+finding).Scan(&fix))
	rs.Exec(fix)
	require.Equal(t, "duplicate", ts.Push(pushWithID)[0].Status)
	require.Zero(t, rs.QueryInt(`SELECT count(*) `+finding))
}

// A sink such as Flink's commits after its checkpoint, and cannot repeat the transaction.
//
//test:slow
func TestAKafkaTransactionCommitsAfterASynchronousSwitchover(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	rs.Exec(`SELECT queen.configure_queue_v1('t', '{"numberedPartitions": 1}')`)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	go rs.ServeKafka(listener)
	client, err := kgo.NewClient(kgo.SeedBrokers(listener.Addr().String()), kgo.TransactionalID("x"), kgo.TransactionTimeout(10*time.Minute))
	require.NoError(t, err)
	defer client.Close()
	require.NoError(t, client.BeginTransaction())
	require.NoError(t, client.ProduceSync(t.Context(), &kgo.Record{Topic: "t", Value: []byte("1")}).FirstErr())
	id, epoch, err := client.ProducerID(t.Context())
	require.NoError(t, err)

	after := apitest.NewServerOn(t, rs.standbyDatabase())
	rs.Drain()
	after.Exec(`SELECT pg_promote()`)
	var failure string
	require.NoError(t, after.DB.Pool.QueryRow(t.Context(), `SELECT error FROM queen.log_kafka_end_transaction_v1('x', $1, $2, true)`, id, epoch).Scan(&failure))
	require.Empty(t, failure)
	require.Equal(t, []string{"1"}, after.StoredByPartition("t"))
}

//test:slow
func TestDoctorNamesAStandbyThatHoldsBackVacuum(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	reader, err := pgx.Connect(t.Context(), rs.standby.DSN())
	require.NoError(t, err)
	defer reader.Close(t.Context())
	for _, sql := range []string{`ALTER SYSTEM SET hot_standby_feedback = on`, `SELECT pg_reload_conf()`, `BEGIN ISOLATION LEVEL REPEATABLE READ`, `SELECT 1`} {
		_, err = reader.Exec(t.Context(), sql)
		require.NoError(t, err, sql)
	}
	require.Eventually(t, func() bool {
		rs.Exec(`SELECT queen.log_mark_clock_v1()`)
		return rs.QueryInt(`SELECT count(*) FROM queen.doctor_v1(p_old_seconds => 0)
			WHERE check_name = 'xmin' AND object LIKE 'standby %' AND finding LIKE '%hot_standby_feedback%'`) == 1
	}, time.Minute, 100*time.Millisecond)
	require.Zero(t, rs.QueryInt(`SELECT count(*) FROM queen.doctor_v1() WHERE check_name = 'xmin'`), "the snapshot is young")
}
