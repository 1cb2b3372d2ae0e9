package migrate

import (
	"os"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

// Backup and reset scripts that know only schema queen leave one schema without the other.
func TestEitherSchemaCanBeMissing(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, Up(t.Context(), b.dsn, nil))
	complete := lines(t, b.conn, catalogue)

	execSQL(t, b.conn, `SELECT queen.push_v1('q', '1'); DROP SCHEMA queen_streams CASCADE`)
	require.ErrorContains(t, Check(t.Context(), b.conn), "queen_streams is missing")
	require.Equal(t, []string{"error"}, lines(t, b.conn, `SELECT severity FROM queen.doctor_v1() WHERE check_name = 'streams'`))
	require.NoError(t, Up(t.Context(), b.dsn, nil))
	require.Len(t, lines(t, b.conn, catalogue), len(complete))
	require.Equal(t, 1, scalar[int](t, b.conn, `SELECT count(*) FROM queen.read_v1('q')`))

	execSQL(t, b.conn, `DROP SCHEMA queen CASCADE`)
	require.NoError(t, Up(t.Context(), b.dsn, nil))
	require.NoError(t, Check(t.Context(), b.conn))
}

func TestOwnerWithoutCreateOnTheDatabase(t *testing.T) {
	t.Parallel()
	role := "schema_owner_" + strconv.Itoa(os.Getpid())
	t.Cleanup(func() { execSQL(t, openConn(t, serverDSN), `DROP ROLE `+role) })
	b := setup(t)
	execSQL(t, b.conn, `CREATE ROLE `+role+` LOGIN PASSWORD 'secret'; CREATE SCHEMA queen AUTHORIZATION `+role)
	dsn := withDatabase(t, b.dsn, b.conn.Config().Database, role, "secret")

	err := Up(t.Context(), dsn, nil)
	remedy := `CREATE SCHEMA queen_streams AUTHORIZATION ` + role
	require.ErrorIs(t, err, ErrStreamsSchema)
	require.ErrorContains(t, err, remedy)
	require.Zero(t, scalar[int](t, b.conn, `SELECT count(*) FROM pg_tables WHERE schemaname = 'queen'`))

	execSQL(t, b.conn, remedy)
	require.NoError(t, Up(t.Context(), dsn, nil))
	require.False(t, scalar[bool](t, b.conn, `SELECT has_schema_privilege('public', 'queen_streams', 'USAGE, CREATE')`))
}
