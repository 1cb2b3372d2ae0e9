package db

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// Push, pop and ack wait for the shorter of 5 s and the caller's lock_timeout, and leave the setting unchanged.
func TestShorterLockTimeoutWins(t *testing.T) {
	t.Parallel()
	conn := dbtest.New(t).Conn(t)
	_, err := conn.Exec(t.Context(), `
		CREATE TABLE public.seen (timeout text);
		CREATE FUNCTION public.record_timeout() RETURNS trigger LANGUAGE plpgsql AS $$
		BEGIN INSERT INTO public.seen VALUES (current_setting('lock_timeout')); RETURN NULL; END $$;
		CREATE TRIGGER seen AFTER INSERT ON queen.log_segments EXECUTE FUNCTION public.record_timeout();
		CREATE TRIGGER seen AFTER UPDATE ON queen.log_consumers EXECUTE FUNCTION public.record_timeout()`)
	require.NoError(t, err)
	for caller, want := range map[string]string{"0": "5s", "200ms": "200ms", "1min": "5s", "1d": "5s"} {
		_, err = conn.Exec(t.Context(), `BEGIN; SET LOCAL lock_timeout = '`+caller+`';
			SELECT queen.push_v1('q', '1'), queen.push_many_v1('q', '{1,2}');
			SELECT queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id) FROM queen.pop_v1('q');
			SELECT queen.nack_v1(partition_id, ARRAY[transaction_id], lease_id) FROM queen.pop_v1('q');
			SELECT queen.ack_lease_v1(lease_id) FROM queen.pop_discovery_v1('q')`)
		require.NoError(t, err)
		var inside, after string
		require.NoError(t, conn.QueryRow(t.Context(),
			`SELECT string_agg(DISTINCT timeout, ' '), current_setting('lock_timeout') FROM public.seen`).Scan(&inside, &after))
		require.Equal(t, want, inside)
		require.Equal(t, caller, after)
		_, err = conn.Exec(t.Context(), "ROLLBACK")
		require.NoError(t, err)
	}
}
