package engine

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// The first message of the queue always fails, so its consumer rolls back the pop together with its own work.
func TestRolledBackPopDoesNotBlockOtherPartitions(t *testing.T) {
	t.Parallel()
	const (
		push = `SELECT queen.push_v1('q', '1', (i % 5)::text) FROM generate_series(0, 19) i;`
		pop  = `SELECT queen.pop_v1('q', 100, p_auto_ack => true, p_max_partitions => 0);`
		work = `DO $$
		DECLARE
			v_done integer := 0;
		BEGIN
			FOR i IN 1..500 LOOP
				IF (SELECT m.partition <> '0' FROM queen.pop_v1('q', p_auto_ack => true) m) THEN
					v_done := v_done + 1;
					COMMIT;
				ELSE
					ROLLBACK;
				END IF;
				EXIT WHEN v_done = 16;
			END LOOP;
			ASSERT v_done = 16, v_done::text;
		END $$`
	)
	for name, setup := range map[string]string{
		"new group":        push,
		"new partitions":   pop + push,
		"existing cursors": push + pop + push,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			conn := dbtest.Reused(t).Conn(t)
			_, err := conn.Exec(t.Context(), setup)
			require.NoError(t, err)
			_, err = conn.Exec(t.Context(), work)
			require.NoError(t, err)
		})
	}
}
