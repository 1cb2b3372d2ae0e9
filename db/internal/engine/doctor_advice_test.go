package engine

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// operator follows the doctor's advice on one database.
type operator struct {
	t    *testing.T
	db   *dbtest.Database
	conn *pgx.Conn
}

func newOperator(t *testing.T) operator {
	t.Parallel()
	db := dbtest.New(t)
	return operator{t, db, db.Conn(t)}
}

func (o operator) run(statements ...string) {
	o.t.Helper()
	for _, sql := range statements {
		_, err := o.conn.Exec(o.t.Context(), sql)
		require.NoError(o.t, err, sql)
	}
}

func (o operator) column(sql string) []string {
	o.t.Helper()
	rows, _ := o.conn.Query(o.t.Context(), sql)
	values, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(o.t, err, sql)
	return values
}

func (o operator) findings(check, limits string) []finding {
	o.t.Helper()
	return about(runDoctor(o.t, o.conn, limits), check, "")
}

// follow applies the statements of the only finding of a check, and returns the finding.
func (o operator) follow(check, limits string) finding {
	o.t.Helper()
	found := o.findings(check, limits)
	require.Len(o.t, found, 1, check)
	applyFix(o.t, o.db, o.conn, found[0])
	return found[0]
}

// consumer returns a statement that pops a batch for group g a number of times. It completes messages up to the one
// with the payload "poison", and then acknowledges with the status, or lets its lease expire if that is "crash".
func consumer(queue, status string, conflation bool, times int) string {
	return fmt.Sprintf(`DO $$ DECLARE r record; BEGIN FOR i IN 1..%[4]d LOOP
		UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 s' WHERE worker_id IS NOT NULL;
		SELECT array_agg(m.transaction_id) AS ids, min(m.lease_id) AS lease, (array_agg(m.partition_id))[1] AS partition,
			array_position(array_agg(m.payload::text), '"poison"') AS poison INTO r
		FROM queen.pop_v1('%[1]s', 10, 'g', p_conflation => %[3]t) m;
		CONTINUE WHEN r.ids IS NULL OR r.poison IS NOT NULL AND '%[2]s' = 'crash';
		PERFORM queen.ack_v1(r.partition, r.ids[:coalesce(r.poison - 1, 10)], r.lease, 'g') WHERE r.poison IS DISTINCT FROM 1;
		PERFORM queen.ack_v1(r.partition, r.ids[r.poison:r.poison], r.lease, 'g', '%[2]s') WHERE r.poison IS NOT NULL;
	END LOOP; END $$`, queue, status, conflation, times)
}

// Whatever keeps a message coming back, the advice lets the group finish, and only that message is a dead letter.
//
//test:slow
func TestDoctorUnblocksAStuckPartition(t *testing.T) {
	t.Parallel()
	const expire = `UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 s' WHERE worker_id IS NOT NULL`
	for name, c := range map[string]struct {
		options, status, payloads, then string
		conflation                      bool
	}{
		"failed acks with a high retryLimit": {options: `{"retryLimit": 1000}`, status: "failed", payloads: `1,"\"poison\"",3`},
		"failed acks with maxDeliveries":     {options: `{"retryLimit": 1000, "maxDeliveries": 3}`, status: "failed", payloads: `1,"\"poison\"",3`},
		"retry acks":                         {options: `{}`, status: "retry", payloads: `1,"\"poison\"",3`},
		"retry acks, seen during a lease":    {options: `{}`, status: "retry", payloads: `1,"\"poison\"",3`, then: `SELECT queen.pop_v1('q', 10, 'g')`},
		"crashes within a batch":             {options: `{}`, status: "crash", payloads: `1,"\"poison\"",3`, then: expire},
		"crashes with a high maxDeliveries":  {options: `{"maxDeliveries": 1000}`, status: "crash", payloads: `1,"\"poison\"",3`},
		"a conflating group":                 {options: `{"retryLimit": 1000}`, status: "failed", payloads: `1,2,"\"poison\""`, conflation: true},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOperator(t)
			o.run(`SELECT queen.configure_queue_v1('q', '`+c.options+`')`, `SELECT queen.push_many_v1('q', '{`+c.payloads+`}')`,
				consumer("q", c.status, c.conflation, 8), c.then)
			o.follow("stuck partition", "")
			o.run(consumer("q", c.status, c.conflation, 8))
			require.Empty(t, o.findings("stuck partition", ""))
			require.Equal(t, []string{"0"}, o.column(`SELECT pending::text FROM queen.queue_status`))
			require.Equal(t, []string{`"poison"`}, o.column(`SELECT payload FROM queen.log_dlq`))
		})
	}
}

// The owner sees the queues of all tenants. The advice for one must not change another's queue of the same name.
func TestDoctorAdviceNamesTheTenant(t *testing.T) {
	o := newOperator(t)
	const tenant = "00000000-0000-0000-0000-0000000000bb"
	o.run(`SELECT queen.push_v1('q', '1')`, `SELECT queen.pop_v1('q', 1, 'g')`, `SELECT queen.configure_queue_v1('big')`)
	const own = `SELECT concat(q, (SELECT count(*) FROM queen.consumer_groups_metadata WHERE queue_id = q.id)) FROM queen.queues q
		WHERE tenant_id <> '` + tenant + `' ORDER BY name`
	before := o.column(own)

	// For a while, the owner acts for the other tenant.
	o.run(`INSERT INTO queen.tenant_roles VALUES (session_user::text::regrole, '`+tenant+`')`,
		`SELECT queen.configure_queue_v1('q', '{"retryLimit": 1000, "completedRetentionSeconds": 1}')`,
		`SELECT queen.push_many_v1('q', '{"\"poison\"",2}')`, consumer("q", "failed", false, 5),
		`SELECT queen.configure_queue_v1('big', '{"cleanupPolicy": "compact"}')`,
		`INSERT INTO queen.queue_size_history SELECT q.id, now() - n * interval '1 hour', 102400 - n * 4266, 1
			FROM queen.queues q, generate_series(1, 20) n WHERE q.name = 'big' AND q.tenant_id = '`+tenant+`'`,
		`DELETE FROM queen.tenant_roles`,
		`UPDATE queen.log_segments SET created_at = created_at - interval '1 minute'`,
		`UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '1 minute'`)
	for _, check := range []string{"retention", "stuck partition", "growth", "stuck group"} {
		limits := `p_size_bytes => 1024000`
		if check == "stuck group" {
			o.run(`UPDATE queen.group_activity SET last_active_at = now() - interval '2 hours', leased_until = now() - interval '2 hours'`)
		}
		f := o.follow(check, limits)
		require.Empty(t, o.findings(check, limits), check)
		require.Equal(t, before, o.column(own), check)
		require.Contains(t, f.Object, "tenant "+tenant)
	}
}

// cleanupPolicy compact disables the age limit, so a retention period alone does not stop the growth.
func TestDoctorLimitsACompactedQueue(t *testing.T) {
	o := newOperator(t)
	o.run(`SELECT queen.configure_queue_v1('q', '{"cleanupPolicy": "compact", "retentionSeconds": 60}')`,
		`INSERT INTO queen.queue_size_history SELECT q.id, now() - n * interval '1 hour', 102400 - n * 4266, 1
			FROM queen.queues q, generate_series(1, 20) n`)
	require.Empty(t, o.findings("retention", ""), "retentionEnabled would not delete anything")
	require.Contains(t, o.follow("growth", `p_size_bytes => 1024000`).Finding, "newest message of a key")
	require.Empty(t, o.findings("growth", `p_size_bytes => 1024000`))
	require.Equal(t, []string{"true"}, o.column(`SELECT active::text FROM queen.retention_status`))
}

// The doctor prints a statement for empty segments only if it makes them go away.
func TestDoctorAdviceForEmptySegments(t *testing.T) {
	o := newOperator(t)
	const limits, empty = `p_emptied_rows => 1`, `SELECT count(*)::text FROM queen.log_segments WHERE frames = 0`
	o.run(`SELECT queen.configure_queue_v1('q', '{"cleanupPolicy": "compact", "retentionEnabled": true, "retentionMessages": 5}')`,
		`SELECT queen.push_v1('q', '0', p_key => 'first')`,
		`SELECT queen.push_v1('q', to_json(n), p_key => 'k') FROM generate_series(1, 8) n`,
		`SELECT queen.log_compact_step_v1(id) FROM queen.log_partitions, generate_series(1, 5)`)
	for _, policy := range []string{"compact,delete", "compact"} {
		o.run(`SELECT queen.configure_queue_v1('q', '{"cleanupPolicy": "` + policy + `"}')`)
		found := o.findings("compaction", limits)
		require.Len(t, found, 1, policy)
		require.Empty(t, found[0].Statement, "no retention period is set")
	}
	o.run(`SELECT queen.configure_queue_v1('q', '{"retentionEnabled": true, "retentionSeconds": 60}')`,
		`UPDATE queen.log_segments SET created_at = created_at - interval '1 hour'`,
		`UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '1 hour'`)
	o.follow("compaction", limits)
	o.run(`CALL queen.run_maintenance_v1()`)
	require.Empty(t, o.findings("compaction", limits))
	require.Equal(t, []string{"0"}, o.column(empty))
}

func TestDoctorAdviceForOverdueTimers(t *testing.T) {
	o := newOperator(t)
	overdue := []string{`SELECT queen.schedule_v1('q', '1', now() - interval '1 hour')`, `UPDATE queen.log_timers SET updated_at = deliver_at`}
	o.run(overdue...)
	o.follow("timers", "")
	require.Empty(t, o.findings("timers", ""))

	o.run(append(overdue, `UPDATE queen.queues SET encryption_enabled = true WHERE name = 'q'`, `CALL queen.run_maintenance_v1()`)...)
	found := o.findings("timers", "")
	require.Len(t, found, 1)
	require.Contains(t, found[0].Finding, "became encrypted")
	require.Empty(t, found[0].Statement, "maintenance cannot fire a timer whose push is rejected")
}

func TestDeadLetterMessage(t *testing.T) {
	o := newOperator(t)
	o.run(`SELECT queen.push_many_v1('q', '{1,2}')`, `SELECT queen.pop_v1('q', 1, 'g')`, `SELECT queen.pop_v1('q', 1, 'other')`)
	for arguments, code := range map[string]string{
		`'q', 'g', 'Default', 1`: "QN409", `'q', 'g', 'Default', NULL`: "QN400", `'q', 'g', NULL, 0`: "QN400",
		`'q', 'typo', 'Default', 0`: "QN404", `'q', 'g', 'typo', 0`: "QN404", `'typo', 'g', 'Default', 0`: "QN404",
	} {
		_, err := o.conn.Exec(t.Context(), `SELECT queen.dead_letter_message_v1(`+arguments+`)`)
		require.ErrorContains(t, err, code, arguments)
	}
	o.run(`SELECT queen.dead_letter_message_v1('q', 'g', 'Default', n) FROM generate_series(0, 1) n`)
	for _, offset := range []string{"1", "2"} {
		_, err := o.conn.Exec(t.Context(), `SELECT queen.dead_letter_message_v1('q', 'g', 'Default', `+offset+`)`)
		require.Error(t, err, "the group has no next message")
	}
	require.Equal(t, "g 1,g 2", strings.Join(o.column(`SELECT consumer_group || ' ' || payload FROM queen.log_dlq ORDER BY 1`), ","))
	require.Equal(t, []string{"0", "2"}, o.column(`SELECT behind::text FROM queen.group_status`))
}
