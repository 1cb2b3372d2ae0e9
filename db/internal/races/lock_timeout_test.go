package races

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// Push, pop and ack wait for the shorter of 5 s and the caller's lock_timeout, and leave the setting unchanged.
func TestShorterLockTimeoutWins(t *testing.T) {
	t.Parallel()
	conn := dbtest.Reused(t).Conn(t)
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

// The same holds for administration, the key-value store and maintenance, whose own limits are at most 5 s.
func TestShorterLockTimeoutWinsInAdministration(t *testing.T) {
	t.Parallel()
	conn := dbtest.Reused(t).Conn(t)
	_, err := conn.Exec(t.Context(), `
		SELECT queen.push_many_v1('q', '{1,2}'), queen.kv_put_v1('n', 'k', '1'), queen.schedule_v1('q', '1', now());
		SELECT queen.pop_v1('q', p_group => 'g', p_subscription_mode => 'all');
		SELECT queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id, p_status => 'dlq') FROM queen.pop_v1('q');
		CREATE FUNCTION public.record_timeout() RETURNS trigger LANGUAGE plpgsql AS $$
		BEGIN PERFORM set_config('test.seen', current_setting('lock_timeout'), true); RETURN NULL; END $$;
		DO $$ DECLARE t regclass; BEGIN
			FOR t IN SELECT oid FROM pg_class WHERE relnamespace = 'queen'::regnamespace AND relkind = 'r' LOOP
				EXECUTE format('CREATE TRIGGER seen AFTER INSERT OR UPDATE OR DELETE ON %s EXECUTE FUNCTION public.record_timeout()', t);
			END LOOP;
		END $$`)
	require.NoError(t, err)
	for _, call := range []string{
		`configure_queue_v1('q', '{"retryLimit": 9}')`,
		`delete_queue_v1('q')`,
		`delete_queue_v1('absent')`,
		`delete_consumer_group_v1('g')`,
		`delete_consumer_group_v1('g', 'q')`,
		`seek_consumer_group_v1(p_queue => 'q', p_group => 'g', p_to_end => true)`,
		`update_subscription_v1('g', '2020-01-01')`,
		`delete_dead_letters_v1('q')`,
		`delete_dead_letters_step_v1('q')`,
		`delete_dead_letter_v1(id) FROM queen.log_dlq`,
		`delete_message_v1(partition_id, transaction_id) FROM queen.log_dlq`,
		`replay_dead_letter_v1(id) FROM queen.log_dlq`,
		`retry_message_v1(partition_id, transaction_id) FROM queen.log_dlq`,
		`kv_put_v1('n', 'k', '2')`,
		`kv_put_if_v1('n', 'new', '2', 0)`,
		`kv_incr_v1('n', 'k')`,
		`kv_delete_v1('n', 'k')`,
		`kv_apply_v1('[{"op": "delete", "ns": "n", "key": "k"}]')`,
		`log_fire_timers_step_v1()`,
		`log_purge_hashes_step_v1(id, 'infinity') FROM queen.log_partitions`,
		`log_refresh_all_stats_v1()`,
		`log_refresh_retained_bytes_v1()`,
	} {
		for caller, want := range map[string]string{"20ms": "^20ms$", "0": "^(5s|50ms)$"} {
			_, err = conn.Exec(t.Context(), fmt.Sprintf(`BEGIN; SET LOCAL lock_timeout = '%s'; SELECT queen.%s`, caller, call))
			require.NoError(t, err, call)
			var inside, after string
			require.NoError(t, conn.QueryRow(t.Context(),
				`SELECT current_setting('test.seen'), current_setting('lock_timeout')`).Scan(&inside, &after), call)
			require.Regexp(t, want, inside, call)
			require.Equal(t, caller, after, call)
			_, err = conn.Exec(t.Context(), "ROLLBACK")
			require.NoError(t, err)
		}
	}
}
