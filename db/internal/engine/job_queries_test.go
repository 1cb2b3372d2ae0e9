package engine

import (
	"context"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
)

// psqlSession runs statements as psql does, and collects their notices.
type psqlSession struct {
	t       *testing.T
	conn    *pgx.Conn
	notices []string
}

func newPsqlSession(t *testing.T, dsn string) *psqlSession {
	s := &psqlSession{t: t}
	config, err := pgx.ParseConfig(dsn)
	require.NoError(t, err)
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) { s.notices = append(s.notices, n.Message) }
	s.conn, err = pgx.ConnectConfig(t.Context(), config)
	require.NoError(t, err)
	t.Cleanup(func() { s.conn.Close(context.Background()) })
	return s
}

// try returns the values of the last statement, separated by spaces.
func (s *psqlSession) try(sql string) (string, error) {
	s.notices = nil
	results, err := s.conn.PgConn().Exec(context.Background(), sql).ReadAll()
	if err != nil {
		return "", err
	}
	var values []string
	for _, row := range results[len(results)-1].Rows {
		for _, value := range row {
			values = append(values, string(value))
		}
	}
	return strings.Join(values, " "), nil
}

func (s *psqlSession) run(sql string) string {
	s.t.Helper()
	values, err := s.try(sql)
	require.NoError(s.t, err, sql)
	return values
}

func (s *psqlSession) refused(sql, text string) {
	s.t.Helper()
	_, err := s.try(sql)
	require.ErrorContains(s.t, err, text, sql)
}

func TestJobProcedures(t *testing.T) {
	t.Parallel()
	s := newPsqlSession(t, dbtest.New(t).DSN)
	states := func() string {
		return s.run(`SELECT state FROM queen.jobs WHERE task = 'mail' ORDER BY payload, state`)
	}
	s.run(`SELECT queen.define_job_queue_v1('mail', '{"retryBackoffMs": 3600000}');
		SELECT queen.enqueue_many_v1('mail', '{1,2,3,4}', '{"unique": true}'); SELECT queen.push_v1('events', '1');
		SELECT queen.log_ack_v2(ARRAY[p.partition_id], '{__QUEUE_MODE__}', ARRAY[p.lease_id], '{1}', ARRAY[p.transaction_id],
			ARRAY[('{unstarted,failed,dlq,dlq}'::text[])[p.payload::text::integer]], p_retry_after_ms => '{3600000}')
		FROM queen.pop_v2('mail', 4) p`)
	require.Equal(t, "postponed retrying dead_letter dead_letter", states())

	require.Equal(t, "1 0 0", s.run(`CALL queen.cancel_jobs_v1('{"task": "mail", "state": "retrying"}', p_dry_run => true)`))
	require.Equal(t, "2 0 0", s.run(`CALL queen.cancel_jobs_v1('{"all": true}', p_dry_run => true)`), "the postponed job, but no event")
	require.Equal(t, "1 1", s.run(`CALL queen.retry_jobs_v1('{"task": "mail"}')`))
	require.Equal(t, "postponed retrying dead_letter dead_letter", states())
	require.Equal(t, "1 1", s.run(`CALL queen.retry_jobs_v1('{"task": "mail", "state": "postponed"}')`))

	s.run(`SELECT queen.enqueue_many_v1('mail', '{4}', '{"unique": true}')`)
	require.Equal(t, "2 1 1", s.run(`CALL queen.redrive_jobs_v1('{"task": "mail"}')`))
	require.Contains(t, strings.Join(s.notices, "\n"), "dead letters kept: 1")
	require.Equal(t, "pending retrying pending dead_letter pending", states())

	require.Equal(t, "0 0 0", s.run(`CALL queen.cancel_jobs_v1('{"task": "mial"}')`))
	require.Contains(t, strings.Join(s.notices, "\n"), `No queue has the name "mial"`)
	s.refused(`CALL queen.cancel_jobs_v1('{}')`, "needs a filter")
	s.refused(`CALL queen.cancel_jobs_v1('{"task": "mail", "match": {}}')`, "match must not be empty")
	s.refused(`CALL queen.cancel_jobs_v1(NULL)`, "must be a JSON object")
	s.refused(`CALL queen.cancel_jobs_v1('{"task": "mail", "match": null}')`, "match must not be empty")
	s.refused(`CALL queen.cancel_jobs_v1('{"task": "mail", "state": "failed"}')`, "state must be")
	s.refused(`BEGIN; CALL queen.cancel_jobs_v1('{"task": "mail"}')`, "2D000")
	s.run(`ROLLBACK`)
	require.Equal(t, "pending retrying pending dead_letter pending", states())

	s.run(`SELECT queen.enqueue_many_v1('mail', array_agg(json_build_object('spring', i % 5 > 0))) FROM generate_series(1, 1500) i`)
	require.Equal(t, "0 0 0", s.run(`CALL queen.cancel_jobs_v1('{"task": "mail"}', p_before => now() - interval '1 hour')`))
	require.Equal(t, "1200 1200 0", s.run(`CALL queen.cancel_jobs_v1('{"task": "mail", "match": {"spring": true}}')`))
	require.Equal(t, []string{"so far: 1000 matched, 1000 changed"}, s.notices)
	require.Equal(t, "2", s.run(`SELECT count(DISTINCT xmin::text) FROM queen.log_cancellations`), "each step has committed")
	require.Equal(t, "1200 t", s.run(`SELECT count(*), bool_and(payload -> 'spring' = 'true') FROM queen.jobs WHERE state = 'canceled'`))
}

// A query sees each job once although workers change it meanwhile, and holds none of them up.
func TestJobsViewKeepsItsSnapshot(t *testing.T) {
	t.Parallel()
	dsn := dbtest.New(t).DSN
	reader, worker := newPsqlSession(t, dsn), newPsqlSession(t, dsn)
	worker.run(`SELECT queen.define_job_queue_v1('mail', '{}');
		SELECT queen.enqueue_many_v1('mail', array_agg(to_json(i))) FROM generate_series(1, 600) i`)
	reader.run(`BEGIN READ ONLY; DECLARE jobs CURSOR FOR SELECT state FROM queen.jobs WHERE payload IS NOT NULL`)
	states := reader.run(`FETCH 1 FROM jobs`)
	worker.run(`SET lock_timeout = '1ms'; SELECT queen.ack_lease_v1(l) FROM (SELECT DISTINCT lease_id FROM queen.pop_v2('mail', 300)) m (l)`)
	worker.run(`CALL queen.cancel_jobs_v1('{"task": "mail"}')`)
	worker.run(`SELECT queen.delete_queue_v1('mail')`)
	require.Equal(t, "pending"+strings.Repeat(" pending", 599), states+" "+reader.run(`FETCH ALL FROM jobs`))
}

// Roles belong to the whole server, so this test does not run in parallel.
//
//test:slow
func TestJobQueriesOfRolesAndTenants(t *testing.T) {
	const roles = "support, shop_reader, shop_writer, shop_admin, queen_reader, queen_writer, queen_admin, queen_server"
	dsn := dbtest.New(t).DSN
	require.NoError(t, migrate.Roles(t.Context(), dsn, nil))
	s := newPsqlSession(t, dsn)
	s.run(`CREATE ROLE support; CREATE ROLE shop_reader IN ROLE queen_reader; CREATE ROLE shop_writer IN ROLE queen_writer; CREATE ROLE shop_admin IN ROLE queen_admin;
		INSERT INTO queen.tenant_roles SELECT r, 'b0000000-0000-4000-8000-000000000001' FROM unnest('{shop_reader,shop_writer,shop_admin}'::regrole[]) r`)
	t.Cleanup(func() { s.run(`RESET SESSION AUTHORIZATION; DROP OWNED BY ` + roles + `; DROP ROLE ` + roles) })
	become := func(role string) { s.run(`SET SESSION AUTHORIZATION ` + role) }
	for role, tenant := range map[string]string{"queen_admin": "main", "shop_admin": "shop"} {
		become(role)
		s.run(strings.ReplaceAll(`SELECT queen.define_job_queue_v1('mail', '{}');
			SELECT queen.enqueue_many_v1('mail', ARRAY['"NAME"', '"NAME"']::json[], '[{}, {"delayMs": 60000}]')`, "NAME", tenant))
	}
	become("queen_server")
	s.run(`SELECT queen.log_report_worker_v1(gen_random_uuid(), n, '[]', '[]', false, t)
		FROM (VALUES ('main', NULL), ('shop', 'b0000000-0000-4000-8000-000000000001'::uuid)) v (n, t)`)
	mainPage := s.run(`SELECT quote_literal(runs) FROM queen.log_next_job_page_v1('mail', 'pending', NULL, NULL, now(), NULL)`)

	for role, tenant := range map[string]string{"queen_reader": "main", "queen_admin": "main", "queen_server": "main", "shop_reader": "shop", "shop_admin": "shop"} {
		become(role)
		s.run(`BEGIN READ ONLY`)
		require.Equal(t, tenant+" "+tenant, s.run(`SELECT to_jsonb(j) ->> 'payload' FROM queen.jobs j`), role)
		require.Equal(t, "mail 1", s.run(`SELECT task, scheduled FROM queen.task_status`), role)
		require.Equal(t, tenant, s.run(`SELECT worker FROM queen.worker_status`), role)
		s.run(`COMMIT`)
	}

	// The manual's way to share a query.
	page, err := os.ReadFile("../../../docs/reference/security.md")
	require.NoError(t, err)
	s.run(`RESET SESSION AUTHORIZATION; GRANT CREATE ON SCHEMA public TO queen_reader`)
	become("queen_reader")
	s.run(regexp.MustCompile("(?s)```sql\n(CREATE FUNCTION pending_mail.*?)```").FindStringSubmatch(string(page))[1])
	become("support")
	require.Equal(t, `"main"`, s.run(`SELECT payload FROM pending_mail`))
	s.refused(`SELECT * FROM queen.jobs`, "permission denied")
	become("queen_writer")
	s.refused(`SELECT * FROM pending_mail()`, "permission denied")

	become("shop_reader")
	s.refused(`SELECT queen.log_read_job_page_v1('payloads', `+mainPage+`, now())`, "QN403")
	s.refused(`CALL queen.cancel_jobs_v1('{"task": "mail"}')`, "permission denied")
	become("shop_writer")
	for _, view := range []string{"jobs", "task_status", "worker_status"} {
		s.refused(`SELECT * FROM queen.`+view, "permission denied")
	}
	s.refused(`CALL queen.redrive_jobs_v1('{"task": "mail"}')`, "permission denied")
	s.refused(`CALL queen.cancel_jobs_v1('{"task": "mail"}', p_tenant_id => '00000000-0000-0000-0000-000000000001')`, "QN403")
	require.Equal(t, "0 0", s.run(`CALL queen.retry_jobs_v1('{"task": "mail"}')`))
	require.Equal(t, "2 2 0", s.run(`CALL queen.cancel_jobs_v1('{"all": true}')`))
	become("shop_admin")
	require.Equal(t, "0 0 0", s.run(`CALL queen.redrive_jobs_v1('{"task": "mail"}')`))
	become("queen_reader")
	require.Equal(t, "pending scheduled", s.run(`SELECT state FROM queen.jobs ORDER BY 1`))
}
