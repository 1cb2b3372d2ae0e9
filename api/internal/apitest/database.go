package apitest

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// Exec runs a statement as superuser, directly in the database.
func (ts *Server) Exec(statement string, args ...any) {
	ts.T.Helper()
	_, err := ts.DB.Pool.Exec(context.Background(), statement, args...)
	require.NoError(ts.T, err)
}

// QueryInt returns the result of a query for one integer, which it runs as superuser.
func (ts *Server) QueryInt(query string, args ...any) int {
	ts.T.Helper()
	var n int
	require.NoError(ts.T, ts.DB.Pool.QueryRow(context.Background(), query, args...).Scan(&n))
	return n
}

// StoredCount returns the number of messages in the database.
func (ts *Server) StoredCount() int {
	ts.T.Helper()
	return ts.QueryInt(`SELECT coalesce(sum(frames), 0) FROM queen.log_segments`)
}

// StoredByPartition returns the stored payloads of a queue, ordered by partition name and offset.
func (ts *Server) StoredByPartition(queue string) (payloads []string) {
	ts.T.Helper()
	rows, err := ts.DB.Pool.Query(context.Background(), `SELECT u.p FROM queen.log_segments s
		JOIN queen.log_partitions l ON l.id = s.partition_id JOIN queen.queues q ON q.id = l.queue_id
		CROSS JOIN LATERAL unnest(s.payloads) WITH ORDINALITY u (p, k) WHERE q.name = $1 ORDER BY l.name, s.base_offset, u.k`, queue)
	require.NoError(ts.T, err)
	defer rows.Close()
	for rows.Next() {
		var payload string
		require.NoError(ts.T, rows.Scan(&payload))
		payloads = append(payloads, payload)
	}
	require.NoError(ts.T, rows.Err())
	return payloads
}

// StoredByTime returns the stored payloads of a queue, oldest first. They are not decrypted.
func (ts *Server) StoredByTime(queue string) []string {
	ts.T.Helper()
	var rows []string
	require.NoError(ts.T, ts.DB.Pool.QueryRow(context.Background(), `SELECT coalesce(array_agg(f ORDER BY s.created_at, s.base_offset, u.ord), '{}')
		FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id JOIN queen.log_segments s ON s.partition_id = p.id,
		unnest(s.payloads) WITH ORDINALITY u (f, ord) WHERE q.name = $1`, queue).Scan(&rows))
	return rows
}

// Fill pushes the given number of messages to each of the partitions p0, p1 and so on, through SQL.
func (ts *Server) Fill(queue string, partitions, messages int) {
	ts.T.Helper()
	ts.Exec(`SELECT queen.push_many_v1($1, array_agg(to_json(m) ORDER BY p, m), array_agg('p' || p ORDER BY p, m))
		FROM generate_series(0, $2::int - 1) p, generate_series(0, $3::int - 1) m`, queue, partitions, messages)
}

// PushSeries pushes the payloads 0 to n-1 through SQL, as one segment.
func (ts *Server) PushSeries(queue, partition string, n int) {
	ts.T.Helper()
	ts.Exec(`SELECT queen.push_many_v1($1, ARRAY(SELECT to_json(i) FROM generate_series(0, $3 - 1) i), array_fill($2::text, ARRAY[$3]))`, queue, partition, n)
}

// LockPartition pushes the payload "held" in a transaction, which locks the partition until release commits it.
func (ts *Server) LockPartition(queue, partition string) (release func()) {
	ts.T.Helper()
	tx, err := ts.DB.Pool.Begin(context.Background())
	require.NoError(ts.T, err)
	_, err = tx.Exec(context.Background(), `SELECT * FROM queen.push_v1($1, '"held"'::json, $2)`, queue, partition)
	require.NoError(ts.T, err)
	return sync.OnceFunc(func() { require.NoError(ts.T, tx.Commit(context.Background())) })
}

// WaitForBlockedSession waits until a session waits for a lock, and returns its process id.
func (ts *Server) WaitForBlockedSession() (pid int) {
	ts.T.Helper()
	require.Eventually(ts.T, func() bool {
		pid = ts.QueryInt(`SELECT coalesce(max(pid), 0) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`)
		return pid != 0
	}, time.Minute, 5*time.Millisecond)
	return pid
}

// CreateLogin creates a role that is a member of the given roles, and returns its name and connection string.
func CreateLogin(t *testing.T, on *dbtest.Database, member string) (name, dsn string) {
	t.Helper()
	name = "regent_test_" + strings.ToLower(rand.Text()[:12])
	_, err := on.Pool.Exec(t.Context(), "CREATE ROLE "+name+" LOGIN PASSWORD 'x' NOSUPERUSER NOCREATEDB NOCREATEROLE IN ROLE "+member)
	require.NoError(t, err)
	t.Cleanup(func() {
		_, err := on.Pool.Exec(context.Background(), "DROP ROLE "+name)
		require.NoError(t, err)
	})
	at, err := url.Parse(on.DSN)
	require.NoError(t, err)
	at.User = url.UserPassword(name, "x")
	return name, at.String()
}

// ResultOf returns the rows of a statement as JSON, or its error as text.
func ResultOf(t *testing.T, conn *pgx.Conn, statement string) string {
	t.Helper()
	rows, err := conn.Query(t.Context(), statement, pgx.QueryExecModeSimpleProtocol)
	var lines []string
	if err == nil {
		lines, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (text string, err error) {
			var value *string
			if err := row.Scan(&value); err != nil || value == nil {
				return "null", err
			}
			return *value, nil
		})
	}
	if pg, ok := errors.AsType[*pgconn.PgError](err); ok {
		require.NotEqual(t, "42883", pg.Code, "%s: %s", statement, pg.Message)
		return strings.Join([]string{pg.Code, pg.Message, pg.Detail, pg.Hint}, "|")
	}
	require.NoError(t, err, statement)
	text, err := json.Marshal(lines)
	require.NoError(t, err)
	return string(text)
}
