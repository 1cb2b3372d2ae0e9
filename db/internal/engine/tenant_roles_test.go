package engine

import (
	"crypto/rand"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// A role that loses its tenant mapping is rejected, instead of acting for the default tenant, until the doctor's
// statement restores the mapping.
//
//test:slow
func TestLostTenantMappingFailsClosed(t *testing.T) {
	t.Parallel()
	const (
		create = `CREATE ROLE $role; GRANT USAGE ON SCHEMA queen TO $role;
			GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA queen TO $role;`
		drop = `DROP OWNED BY $role; DROP ROLE $role;`
	)
	for name, lose := range map[string]string{
		"role recreated": drop + create,
		// A restore loads no row of the table if one of the roles is missing.
		"table not restored": `TRUNCATE queen.tenant_roles`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := dbtest.New(t)
			conn := d.Conn(t)
			role := `"App ` + rand.Text() + `"`
			exec := func(sql string) error {
				_, err := conn.Exec(t.Context(), strings.ReplaceAll(sql, "$role", role))
				return err
			}
			asRole := func(call string) error {
				return exec(`SET LOCAL SESSION AUTHORIZATION $role; SELECT queen.` + call)
			}
			findings := func() []finding { return about(runDoctor(t, conn, ""), "tenants", "") }

			require.NoError(t, exec(create+`SELECT queen.push_v1('private', '1');
				INSERT INTO queen.tenant_roles VALUES ('$role', 'b0000000-0000-4000-8000-000000000001')`))
			require.NoError(t, asRole(`push_v1('own', '1')`))
			require.Empty(t, findings())

			require.NoError(t, exec(lose))
			for _, call := range []string{
				`get_queue_v1('private')`, `list_queues_v1()`, `read_v1('private')`, `get_maintenance_v1()`,
				`push_v1('private', '2')`, `push_many_v1('private', '{2}')`, `pop_v1('private')`,
			} {
				require.ErrorContains(t, asRole(call), "QN403", call)
			}
			found := findings()
			require.NotEmpty(t, found)
			require.Equal(t, "error", found[0].Severity)
			for _, f := range found {
				applyFix(t, d, conn, f)
			}
			require.Empty(t, findings())
			require.NoError(t, asRole(`get_queue_v1('own')`))
			require.ErrorContains(t, asRole(`get_queue_v1('private')`), "QN404")

			// A renamed role keeps its tenant, and the doctor records the new name.
			renamed := `"App ` + rand.Text() + `"`
			require.NoError(t, exec(`ALTER ROLE $role RENAME TO `+renamed))
			role = renamed
			require.NoError(t, asRole(`get_queue_v1('own')`))
			require.Len(t, findings(), 1)
			applyFix(t, d, conn, findings()[0])
			require.Empty(t, findings())

			// Deleting the mapping is deliberate and returns the role to the default tenant.
			require.NoError(t, exec(`DELETE FROM queen.tenant_roles WHERE role = '$role'::regrole`))
			require.NoError(t, asRole(`get_queue_v1('private')`))
			require.NoError(t, exec(drop))
		})
	}
}
