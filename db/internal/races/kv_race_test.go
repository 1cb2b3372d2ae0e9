package races

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

func TestKVWriterSeesTheWriteItWaitedFor(t *testing.T) {
	t.Parallel()
	on := dbtest.Reused(t)
	first, second := on.Session(t, "first"), on.Session(t, "second")
	const (
		absent  = "SELECT"
		stored  = "SELECT queen.kv_put_v1('n', 'k', '5')"
		expired = "INSERT INTO queen.kv (namespace, key, value, expires_at) VALUES ('n', 'k', '5', now())"
		create  = "kv_put_if_v1('n', 'k', '7', 0)"
		swap    = "kv_put_if_v1('n', 'k', '7', (SELECT version FROM queen.kv))"
		incr    = "kv_incr_v1('n', 'k', p_max => 6)"
	)
	for _, c := range []struct{ before, first, second, want string }{
		{absent, incr, create, "exists 1"},
		{expired, incr, create, "exists 1"},
		{absent, incr, incr, "2"},
		{expired, incr, incr, "2"},
		{stored, incr, incr, "limit 6"},
		{stored, incr, swap, "version 6"},
		{stored, "kv_delete_v1('n', 'k')", swap, "absent"},
		{stored, "kv_delete_v1('n', 'k')", incr, "1"},
		{expired, "log_expire_kv_step_v1()", create, "7"},
	} {
		for _, statement := range []string{"DELETE FROM queen.kv", c.before, "BEGIN", "SELECT FROM queen." + c.first} {
			first.Exec(t, statement)
		}
		second.Go("SELECT concat_ws(' ', reason, value) FROM queen." + c.second)
		second.WaitBlocked(t)
		first.Exec(t, "COMMIT")
		require.NoError(t, second.Wait(t))
		require.Equal(t, c.want, second.Rows()[0][0], "%+v", c)
	}
}

func TestKVLocksInKeyOrder(t *testing.T) {
	t.Parallel()
	on := dbtest.ICU(t)
	first, second := on.Session(t, "first"), on.Session(t, "second")
	const incr = `{"op":"incr","ns":"n","key":%q,"delta":1,"forever":true}`
	first.Exec(t, "BEGIN")
	first.Exec(t, "SELECT FROM queen.kv_incr_v1('n', 'B')")
	second.Go("SELECT queen.kv_apply_v1($1) -> 0 ->> 'value'", fmt.Sprintf("["+incr+","+incr+"]", "a", "B"))
	second.WaitBlocked(t)
	first.Exec(t, "SELECT FROM queen.kv_incr_v1('n', 'a')")
	first.Exec(t, "COMMIT")
	require.NoError(t, second.Wait(t))
	require.Equal(t, "2", second.Rows()[0][0])
}

func TestKVMaintenanceKeepsARenewedKey(t *testing.T) {
	t.Parallel()
	on := dbtest.Reused(t)
	writer, sweeper := on.Session(t, "writer"), on.Session(t, "sweeper")
	writer.Exec(t, "INSERT INTO queen.kv (namespace, key, value, expires_at) VALUES ('n', 'old', '1', now()), ('n', 'renewed', '1', now())")
	writer.Exec(t, "BEGIN")
	writer.Exec(t, "SELECT FROM queen.kv_put_v1('n', 'renewed', '2', 3600)")
	sweeper.Exec(t, "CALL queen.run_maintenance_v1()")
	writer.Exec(t, "COMMIT")
	sweeper.Exec(t, "SELECT key FROM queen.kv JOIN queen.kv_usage USING (tenant_id)")
	require.Equal(t, [][]any{{"renewed"}}, sweeper.Rows())
}
