// Package enginetest has what the tests of the stored functions share: stepped races, invariants, seeds and measures of
// cost. Only tests may import it.
package enginetest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/embedded"
	"regent.local/regent/db/migrate"
)

// Main runs the tests of a package and exits. Many of the tests' own queries have cost estimates high enough for JIT
// compilation, which takes longer than they do.
func Main(m *testing.M) {
	dbtest.Main(m, dbtest.WithParallelism(3), dbtest.WithSetting("jit", "off"))
}

// Tenant is the default tenant.
var Tenant = uuid.MustParse("00000000-0000-0000-0000-000000000001")

// Statements and expressions for queue q, partition p and group g.
const (
	PushFive      = `SELECT queen.push_v1('q', '1', 'p', i::text) FROM generate_series(0, 4) i`
	TakeFirst     = `SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => true)`
	TakeRest      = `SELECT "offset" FROM generate_series(1, 5) i, queen.pop_v1('q', 10 + i, 'g', p_auto_ack => true)`
	ConfigureQ    = `SELECT queen.configure_queue_v1('q', '{"ordered": %t}')`
	CountResets   = `SELECT count(*) FROM queen.group_resets`
	AbandonResets = `UPDATE queen.group_resets SET continued_at = continued_at - interval '1 minute'`
	HideQ         = `SELECT queen.delete_queue_v1('q') ->> 'deleted'`
	PartitionP    = `(SELECT id FROM queen.log_partitions WHERE name = 'p')`
)

// FillPartitions returns a statement that pushes one message to each of n partitions of queue q.
func FillPartitions(n int) string {
	return fmt.Sprintf(`SELECT queen.push_many_v1('q', array_agg('1'::json), array_agg('p' || i)) FROM generate_series(1, %d) i`, n)
}

// ResetStepSize returns a statement that sets how many partitions one step of a reset changes.
func ResetStepSize(partitions int) string {
	return fmt.Sprintf(`CREATE OR REPLACE FUNCTION queen._reset_batch_size() RETURNS integer LANGUAGE sql AS 'SELECT %d'`, partitions)
}

// ExecAll runs statements that must succeed.
func ExecAll(t *testing.T, conn *pgx.Conn, statements ...string) {
	t.Helper()
	for _, sql := range statements {
		_, err := conn.Exec(t.Context(), sql)
		require.NoError(t, err, sql)
	}
}

// StartCluster starts a migrated cluster for a test that needs its own settings.
func StartCluster(t *testing.T, settings map[string]string) (*pgx.Conn, string) {
	t.Helper()
	dir, err := os.MkdirTemp("", "regent-cluster-")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(dir)) })
	require.NoError(t, os.Chmod(dir, 0o711)) // as root, the server has another user
	server, err := embedded.Start(t.Context(), embedded.Options{DataDir: filepath.Join(dir, "data"), TCP: true, Settings: settings})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, server.Stop(context.Background())) })
	require.NoError(t, migrate.Up(t.Context(), server.DSN(), nil))
	conn, err := pgx.Connect(t.Context(), server.DSN())
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn, server.DSN()
}

// OnlyWideIsWide makes the queue named wide behave as if it had millions of partitions.
const OnlyWideIsWide = `CREATE OR REPLACE FUNCTION queen._is_wide(p_queue_id uuid, p_partitions integer DEFAULT 1024)
	RETURNS boolean LANGUAGE sql STABLE AS $$ SELECT EXISTS (SELECT FROM queen.queues q WHERE q.id = p_queue_id AND q.name = 'wide')
		AND p_partitions IS DISTINCT FROM queen._max_counted_partitions() $$`

// Remains counts what is left of deleted queues and of rows without a partition.
const Remains = `SELECT
	(SELECT count(*) FROM queen.queues WHERE deleted_at IS NOT NULL) +
	(SELECT count(*) FROM queen.log_segments s WHERE NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.id = s.partition_id)) +
	(SELECT count(*) FROM queen.log_txns s WHERE NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.id = s.partition_id)) +
	(SELECT count(*) FROM queen.log_dlq s WHERE NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.id = s.partition_id)) +
	(SELECT count(*) FROM queen.log_consumers s WHERE NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.id = s.partition_id))`

// RunScript runs several statements, separated by semicolons.
func RunScript(t *testing.T, d *dbtest.Database, sql string) {
	t.Helper()
	_, err := d.Pool.Exec(t.Context(), sql, pgx.QueryExecModeSimpleProtocol)
	require.NoError(t, err, sql)
}
