package cli

import (
	"context"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func TestMigrateStatusEndsWithWhatIsPending(t *testing.T) {
	t.Parallel()
	base := clitest.Shared(t).DSN(t)
	execScript(t, base, "CREATE DATABASE pending")
	dsn := strings.Replace(base, "/postgres?", "/pending?", 1)
	status := func() string { return clitest.Call(t, "", "migrate", "status", "-o", "table", "--dsn", dsn).Out }
	require.Regexp(t, `^schema +behind\nfunctions +absent\npending migrations +1 to \d+.*\nblockers +none found\n$`, status())

	require.Equal(t, 0, clitest.Call(t, "", "migrate", "up", "--dsn", dsn).Code)
	require.Regexp(t, `^schema +current\nfunctions .*\nlast migration +\d+, applied .*\npending migrations +none\n$`, status())

	execScript(t, dsn, `DELETE FROM queen.schema_migrations WHERE version_id IN (3, 7, 8, 9);
		CREATE FUNCTION queen.obsolete() RETURNS int RETURN 1;
		CREATE VIEW public.mine AS SELECT queen.obsolete() FROM queen.queues`)
	require.Regexp(t, `\npending migrations +3, 7 to 9\n`+
		`blocker +view public.mine uses queen.obsolete, which the upgrade removes \(see docs/operate/upgrades.md#your-own-database-objects\)\n`+
		`risk +view public.mine uses queen.queues, .*\n$`, status())
}

func execScript(t *testing.T, dsn, sql string) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), dsn)
	require.NoError(t, err)
	defer conn.Close(context.WithoutCancel(t.Context()))
	_, err = conn.Exec(t.Context(), sql, pgx.QueryExecModeSimpleProtocol)
	require.NoError(t, err)
}

// The extension itself is tested in db/migrate; here another one bears its name.
func TestMigrateOnAnExtensionDatabase(t *testing.T) {
	t.Parallel()
	base := clitest.Shared(t).DSN(t)
	execScript(t, base, "CREATE DATABASE extended")
	dsn := strings.Replace(base, "/postgres?", "/extended?", 1)
	up := func() clitest.Result { return clitest.Call(t, "", "migrate", "up", "--dsn", dsn) }
	status := func() clitest.Result { return clitest.Call(t, "", "migrate", "status", "-o", "table", "--dsn", dsn) }
	require.Equal(t, 0, up().Code)
	require.Equal(t, 0, clitest.Call(t, "", "migrate", "up", "--if-needed", "--dsn", dsn).Code)
	require.NotContains(t, status().Out, "extension")

	execScript(t, dsn, `BEGIN; SET LOCAL allow_system_table_mods = on;
		UPDATE pg_extension SET extname = 'regent' WHERE extname = 'plpgsql'; COMMIT`)
	require.Equal(t, term.ExitNothing, up().Code)
	require.Regexp(t, `(?m)^schema +current\s+owner +extension regent, upgraded by ALTER EXTENSION regent UPDATE`, status().Out)

	execScript(t, dsn, `UPDATE queen.schema_functions SET hash = 'of an older release'`)
	behind := up()
	require.Equal(t, term.ExitUser, behind.Code)
	require.Equal(t, term.ExitUser, clitest.Call(t, "", "migrate", "up", "--if-needed", "--dsn", dsn).Code)
	require.Contains(t, behind.Err, "run ALTER EXTENSION regent UPDATE")
	require.NotContains(t, behind.Err, "migrate up")
	require.Regexp(t, `(?m)^schema +behind\s+owner +extension regent`, status().Out)
}
