package migrate

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

// stopping is the release after small(1, 1), whose servers it does not admit.
func stopping() source {
	src := indexed()
	src.oldestServer = 2
	return src
}

func TestUpgradeThatNeedsAStopRefusesARunningServer(t *testing.T) {
	t.Parallel()
	startExtensionServer(t).forEachWay(t, "running", func(t *testing.T, b testDB, upgrade upgrader) {
		require.NoError(t, upgrade(b, small(1, 1)))
		server := openConn(t, b.dsn+" application_name='regent listen'")
		require.ErrorContains(t, upgrade(b, stopping()), "servers before 0.2.0 cannot run during this upgrade")
		require.Equal(t, 1, scalar[int](t, b.conn, `SELECT max(version_id)::int FROM queen.schema_migrations`))

		require.NoError(t, server.Close(t.Context()))
		require.NoError(t, upgrade(b, stopping()))
		require.NoError(t, check(t.Context(), b.conn, stopping()))
	})
}

func TestOtherServersDoNotStopAnUpgrade(t *testing.T) {
	t.Parallel()
	b, other := setup(t), setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, small(1, 1)))
	require.NoError(t, up(t.Context(), other.dsn, nil, small(1, 1)))
	openConn(t, other.dsn+" application_name='regent listen'")
	require.NoError(t, up(t.Context(), b.dsn, nil, stopping()), "a server of another database")

	admitting := indexed()
	admitting.oldestServer = 1
	require.NoError(t, up(t.Context(), other.dsn, nil, admitting), "a server that the upgrade admits")
}

func TestUpgradeThatNeedsAStopIsOneTransaction(t *testing.T) {
	t.Parallel()
	b, untouched := setup(t), setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, small(1, 1)))
	require.NoError(t, up(t.Context(), untouched.dsn, nil, small(1, 1)))
	broken := stopping()
	broken.functions.(fstest.MapFS)["010/f.sql"].Data = []byte("SELECT 1 / 0")
	require.ErrorContains(t, up(t.Context(), b.dsn, nil, broken), "division by zero")
	requireSameCatalogue(t, untouched, b)
}
