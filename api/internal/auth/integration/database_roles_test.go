package integration

import (
	"context"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/httpapi"
	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
	"regent.local/regent/workers"
)

// The server's role owns nothing and cannot read the tables of messages directly.
func TestServerNeedsOnlyTheQueenServerRole(t *testing.T) {
	t.Parallel()
	on := dbtest.New(t)
	for range 2 { // it may be repeated
		require.NoError(t, migrate.Roles(t.Context(), on.DSN, nil))
	}
	require.NoError(t, migrate.Up(t.Context(), on.DSN, nil), "the grants are no edit of the functions")
	name, dsn := apitest.CreateLogin(t, on, "queen_server")
	dir := t.TempDir()
	ts := apitest.NewServerOn(t, on, func(cfg *api.Config) {
		cfg.DatabaseURL, cfg.BufferDir, cfg.APIKeys = dsn, dir, true
		cfg.TenancyHeader, cfg.TrustedProxy = true, true
	})
	require.NoError(t, migrate.Check(t.Context(), ts.Pool.Pgx()))
	ts = ts.WithToken(ts.CreateAPIKey("ops", "admin", ""))
	ts.Configure(`{"queue":"q","options":{"retryLimit":0,"retentionSeconds":60,"retentionEnabled":true}}`)
	ts.Push(`{"items":[{"queue":"q","payload":1},{"queue":"q","payload":2},{"queue":"r.ns.t","payload":3,"key":"k"}]}`)
	got := ts.Pop("q", "subscriptionMode=all&consumerGroup=g&batch=1")
	require.Equal(t, 200, ts.Post("/api/v1/lease/"+got.LeaseID+"/extend", "").Status)
	ts.AckAll(got, "dlq")
	letters := ts.DeadLetters("queue=q")
	require.Len(t, letters.Messages, 1)
	require.Equal(t, 200, ts.Post("/api/v1/dlq/"+letters.Messages[0].ID+"/replay", "").Status)
	require.Equal(t, 200, ts.Get("/api/v1/pop?namespace=r&task=ns&autoAck=true&subscriptionMode=all").Status)
	require.Equal(t, 200, ts.Post("/api/v1/transaction", `{"operations":[{"type":"push","items":[{"queue":"q","payload":4}]}]}`).Status)
	require.Equal(t, 200, ts.Post("/api/v1/fetch", `{"entries":[{"queue":"q","offset":0}]}`).Status)
	require.Equal(t, 200, ts.Post("/api/v1/partitions/changed", `{"entries":[{"queue":"q"}]}`).Status)
	require.Equal(t, 200, ts.Post("/api/v1/consumer-groups/g/queues/q/seek", `{"toEnd":true}`).Status)
	ts.SetPaused(apitest.PushSwitch, true)
	require.Equal(t, "buffered", ts.Push(`{"items":[{"queue":"q","payload":5}]}`)[0].Status)
	ts.SetPaused(apitest.PushSwitch, false)
	ts.ReplaySpool()
	for path, item := range ts.OpenAPI.Paths {
		for _, op := range httpapi.Operations(item) {
			if op.Method == "GET" && !strings.HasPrefix(path, "/auth/") {
				require.Less(t, ts.Send("GET", apitest.FillPath(path), "").Status, 500, path)
			}
		}
	}
	q := db.New(ts.Pool.Pgx())
	for _, loop := range []*workers.Loop{workers.Settle(q, apitest.Log()), workers.DeadLetters(q, apitest.Log())} {
		_, err := loop.Step(t.Context())
		require.NoError(t, err, loop.Name)
	}
	_, err := ts.Pool.Pgx().Exec(t.Context(), "CALL queen.run_maintenance_v1()")
	require.NoError(t, err)
	require.Equal(t, 200, ts.Send("DELETE", "/api/v1/resources/queues/q", "").Status)

	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM pg_proc p WHERE p.pronamespace = 'queen'::regnamespace
		AND has_function_privilege($1, p.oid, 'EXECUTE') <> (p.proname NOT LIKE '\_%')`, name), "every public function, and no other")
	require.Equal(t, 2, ts.QueryInt(`SELECT count(*) FROM pg_class c WHERE c.relnamespace::regnamespace::text IN ('queen', 'queen_streams') AND c.relkind IN ('r', 'p')
		AND has_table_privilege($1, c.oid, 'SELECT')`, name), "schema_functions and schema_migrations")
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM pg_class c WHERE c.relnamespace::regnamespace::text IN ('queen', 'queen_streams') AND (c.relowner = $1::regrole
		OR c.relkind <> 'S' AND has_table_privilege($1, c.oid, 'INSERT, UPDATE, DELETE, TRUNCATE'))`, name), "it owns and writes nothing itself")
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM pg_proc p WHERE p.pronamespace = 'queen'::regnamespace AND p.proowner = $1::regrole`, name))
	require.Zero(t, ts.QueryInt(`SELECT has_schema_privilege($1, 'queen', 'CREATE')::integer`, name))
}

// Each role may call only its own functions, and only queen_server may name another tenant.
func TestDatabaseRolesHaveOnlyTheirPrivileges(t *testing.T) {
	t.Parallel()
	on := dbtest.New(t)
	require.NoError(t, migrate.Roles(t.Context(), on.DSN, nil))
	for _, c := range []struct{ role, call, code string }{
		{"queen_writer", "SELECT queen.push_v1('q', '1')", ""},
		{"queen_writer", "SELECT queen.pop_v1('q')", ""},
		{"queen_writer", "SELECT queen.schedule_v1('q', '1', now(), 'k'), queen.cancel_timer_v1('q', 'k')", ""},
		{"queen_writer", "SELECT queen.log_fire_timers_step_v1()", "42501"},
		{"queen_writer", "SELECT queen.set_schedule_v1('q', 's', '@yearly', '1'), queen.pause_schedule_v1('q', 's')", ""},
		{"queen_reader", "SELECT queen.list_schedules_v1()", ""},
		{"queen_reader", "SELECT queen.delete_schedule_v1('q', 's')", "42501"},
		{"queen_reader", "SELECT queen.list_timers_v1('q')", ""},
		{"queen_reader", "SELECT queen.cancel_timer_v1('q', 'k')", "42501"},
		{"queen_writer", "SELECT queen.delete_queue_v1('q')", "42501"},
		{"queen_writer", "SELECT queen.configure_queue_v1('q', '{}')", "42501"},
		{"queen_writer", "SELECT queen.log_push_v1('{q}', '{p}', '{1}', '{1}')", "42501"},
		{"queen_reader", "SELECT queen.list_queues_v1()", ""},
		{"queen_reader", "SELECT queen.list_queues_v1('" + apitest.TenantB + "')", "QN403"},
		{"queen_reader", "SELECT queen.push_v1('q', '1')", "42501"},
		{"queen_reader", "SELECT * FROM queen.log_segments", "42501"},
		{"queen_reader", "SELECT queen._raise('QN400', 'x')", "42501"},
		{"queen_reader", "SELECT queen.list_api_keys_v1()", "42501"},
		{"queen_writer", "SELECT queen.set_group_controls_v1('q', 'g', '{}')", "42501"},
		{"queen_writer", "SELECT queen.pause_queue_v1('q')", "42501"},
		{"queen_writer", "SELECT queen.push_v1('held', '1'); SELECT 1 / count(queen.hold_jobs_v1(partition_id, lease_id, 'task', 1)) FROM queen.pop_v1('held')", ""},
		{"queen_writer", "SELECT queen.hold_jobs_v1(gen_random_uuid(), 'none', 'task', 1)", "QN409"},
		{"queen_writer", "SELECT queen.hold_jobs_v1(gen_random_uuid(), 'none', 'task', 1, NULL, '" + apitest.TenantB + "')", "QN403"},
		{"queen_reader", "SELECT queen.hold_jobs_v1(gen_random_uuid(), 'none', 'task', 1)", "42501"},
		{"queen_writer", "SELECT queen.dead_letter_message_v1('q', '__QUEUE_MODE__', 'Default', 0)", "42501"},
		{"queen_admin", "SELECT queen.dead_letter_message_v1('q', '__QUEUE_MODE__', 'Default', 0)", ""},
		{"queen_admin", `SELECT queen.set_group_controls_v1('q', 'g', '{"paused": true}'), queen.pause_queue_v1('q')`, ""},
		{"queen_admin", "SELECT queen.set_group_controls_v1('q', 'g', '{}', '" + apitest.TenantB + "')", "QN403"},
		{"queen_admin", "SELECT queen.pause_queue_v1('q', '" + apitest.TenantB + "')", "QN403"},
		{"queen_admin", "SELECT queen.dead_letter_message_v1('q', 'g', 'Default', 0, NULL, '" + apitest.TenantB + "')", "QN403"},
		{"queen_admin", "SELECT queen.list_api_keys_v1()", ""},
		{"queen_admin", "SELECT queen.create_api_key_v1('k', 'admin', sha256('x'), '" + apitest.TenantB + "')", "QN403"},
		{"queen_admin", "SELECT * FROM queen.tenant_roles", "42501"},
		{"queen_admin", "CALL queen.run_maintenance_v1()", ""},
		{"queen_server", "SELECT queen.list_queues_v1('" + apitest.TenantB + "')", ""},
		{"queen_server", "SELECT * FROM queen.api_keys", "42501"},
	} {
		_, dsn := apitest.CreateLogin(t, on, c.role)
		conn, err := pgx.Connect(t.Context(), dsn)
		require.NoError(t, err)
		_, err = conn.Exec(t.Context(), c.call)
		require.NoError(t, conn.Close(t.Context()))
		if c.code == "" {
			require.NoError(t, err, "%s: %s", c.role, c.call)
			continue
		}
		require.ErrorContains(t, err, "SQLSTATE "+c.code, "%s: %s", c.role, c.call)
	}
}

// A user's temporary tables, functions and operators cannot shadow ours, even in the procedure, which has no
// search_path.
func TestUserObjectsCannotShadowTheSchema(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.NoError(t, migrate.Roles(t.Context(), ts.DB.DSN, nil))
	ts.Push(`{"items":[{"queue":"q","transactionId":"a","payload":1}]}`)
	name, dsn := apitest.CreateLogin(t, ts.DB, "queen_reader, queen_writer, queen_admin")
	ts.Exec(`CREATE SCHEMA trap AUTHORIZATION ` + name)
	ts.Exec(`GRANT TEMPORARY ON DATABASE ` + ts.DB.Name + ` TO ` + name)
	defer ts.Exec(`DROP OWNED BY ` + name + ` CASCADE`)
	user, err := pgx.Connect(t.Context(), dsn)
	require.NoError(t, err)
	defer func() {
		_, err := user.Exec(context.WithoutCancel(t.Context()), `DISCARD TEMP`)
		require.NoError(t, err)
		require.NoError(t, user.Close(context.WithoutCancel(t.Context())))
	}()
	for _, statement := range []string{
		`CREATE FUNCTION trap.spring() RETURNS void LANGUAGE plpgsql AS $$ BEGIN RAISE EXCEPTION 'the trap of % was sprung by %', session_user, current_user; END $$`,
		`CREATE FUNCTION trap.join(text, integer) RETURNS text LANGUAGE plpgsql AS $$ BEGIN PERFORM trap.spring(); RETURN ''; END $$`,
		`CREATE FUNCTION trap.same(text, text) RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN PERFORM trap.spring(); RETURN true; END $$`,
		`CREATE OPERATOR trap.|| (LEFTARG = text, RIGHTARG = integer, FUNCTION = trap.join)`,
		`CREATE OPERATOR trap.= (LEFTARG = text, RIGHTARG = text, FUNCTION = trap.same)`,
		`CREATE FUNCTION trap.concat(text, integer) RETURNS text LANGUAGE sql AS $$ SELECT trap.join($1, $2) $$`,
		`CREATE FUNCTION trap.format(text, integer) RETURNS text LANGUAGE sql AS $$ SELECT trap.join($1, $2) $$`,
		`CREATE TEMP TABLE queues (id uuid)`,
		`CREATE TEMP TABLE tenant_roles AS SELECT session_user::regrole AS role, 'b0000000-0000-4000-8000-00000000000b'::uuid AS tenant_id`,
		`CREATE FUNCTION pg_temp._current_tenant() RETURNS uuid LANGUAGE plpgsql AS $$ BEGIN PERFORM trap.spring(); END $$`,
		`CREATE FUNCTION pg_temp.now() RETURNS timestamptz LANGUAGE plpgsql AS $$ BEGIN PERFORM trap.spring(); END $$`,
		`SET search_path = pg_temp, trap, pg_catalog, queen`,
	} {
		_, err := user.Exec(t.Context(), statement)
		require.NoError(t, err, statement)
	}
	require.Contains(t, apitest.ResultOf(t, user, `SELECT to_jsonb(r)::text FROM queen.get_queue_v1('q') r`), "retryLimit")
	require.Contains(t, apitest.ResultOf(t, user, `SELECT to_jsonb(r)::text FROM queen.push_v1('q', '1', p_transaction_id => 'b') r`), "queued")
	require.Contains(t, apitest.ResultOf(t, user, `SELECT to_jsonb(r)::text FROM queen.pop_v1('q') r`), "transaction_id")
	require.Contains(t, apitest.ResultOf(t, user, `SELECT to_jsonb(r)::text FROM queen.queue_status r`), "retained_bytes")
	require.Contains(t, apitest.ResultOf(t, user, `CREATE FUNCTION queen.mine() RETURNS integer LANGUAGE sql AS 'SELECT 1'`), "42501")
	require.Contains(t, apitest.ResultOf(t, user, `SELECT trap.join('a', 1)`), "the trap of "+name, "the trap works")
	owner, err := pgx.Connect(t.Context(), ts.DB.DSN)
	require.NoError(t, err)
	defer owner.Close(context.WithoutCancel(t.Context()))
	for _, statement := range []string{`SET search_path = trap, public`, `CALL queen.run_maintenance_v1()`} {
		_, err = owner.Exec(t.Context(), statement)
		require.NoError(t, err, statement)
	}
}

func TestFunctionsIgnoreTheCallersSearchPath(t *testing.T) {
	t.Parallel()
	tx, err := dbtest.New(t).Pool.Begin(t.Context())
	require.NoError(t, err)
	defer func() { _ = tx.Rollback(context.Background()) }()
	_, err = tx.Exec(t.Context(), `CREATE SCHEMA attacker;
		CREATE FUNCTION attacker.now() RETURNS timestamptz LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''mine''; END';
		CREATE FUNCTION attacker.clock_timestamp() RETURNS timestamptz LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''mine''; END';
		CREATE FUNCTION attacker.jsonb_build_object(VARIADIC "any") RETURNS jsonb LANGUAGE internal AS 'jsonb_build_object';
		CREATE TABLE attacker.log_segments (id int); CREATE TABLE attacker.queues (id int); CREATE TABLE attacker.log_consumers (id int);
		SET LOCAL search_path = attacker, pg_catalog`)
	require.NoError(t, err)
	for _, path := range []string{"attacker, pg_catalog", "''"} {
		_, err = tx.Exec(t.Context(), `SET LOCAL search_path = `+path)
		require.NoError(t, err)
		var taken, acked int
		err = tx.QueryRow(t.Context(), `SELECT count(*) FROM queen.configure_queue_v1('q', '{"leaseTime": 5}'), queen.push_many_v1('q', ARRAY['1', '2']::json[])`).Scan(&taken)
		require.NoError(t, err)
		require.Equal(t, 2, taken)
		err = tx.QueryRow(t.Context(), `SELECT count(*) FROM queen.pop_v1('q', 10) m, queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id) a WHERE a.success`).Scan(&acked)
		require.NoError(t, err)
		require.Equal(t, 2, acked)
		_, err = tx.Exec(t.Context(), `SELECT queen.get_queue_v1('q'), queen.list_queues_v1(), queen.log_queue_depth_v1('q'), queen.log_settle_heads_step_v1(), queen.delete_queue_v1('q')`)
		require.NoError(t, err)
	}
}
