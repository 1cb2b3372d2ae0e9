package regentserver

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
)

func TestRoleThatIsMappedToATenant(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	require.NoError(t, migrate.Roles(t.Context(), db.DSN, apitest.Log()))
	role, dsn := apitest.CreateLogin(t, db, "queen_server")
	exec(t, db, `INSERT INTO queen.tenant_roles VALUES ('`+role+`', '`+apitest.TenantB+`')`)
	application, err := pgx.Connect(t.Context(), dsn)
	require.NoError(t, err)
	_, err = application.Exec(t.Context(), `SELECT queen.push_v1('q', '"from SQL"')`)
	require.NoError(t, err)
	require.NoError(t, application.Close(t.Context()))

	refused, err := Start(t.Context(), Options{DSN: dsn, Logger: apitest.Log()})
	if err == nil {
		require.NoError(t, refused.Close())
	}
	require.ErrorContains(t, err, "set REGENT_ROLE_TENANT=true")

	s := start(t, Options{DSN: dsn, Configure: func(c *api.Config) { c.RoleTenant = true }})
	consume(t, s, "q").expect("from SQL")
	expectWork(t, s, "other")
	awaitTrue(t, db, `SELECT bool_and(tenant_id = '`+apitest.TenantB+`') FROM queen.queues`)
}
