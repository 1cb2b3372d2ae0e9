package migrate

import "fmt"

// lockAttempts gives a schema change about 45 seconds to acquire its locks.
const lockAttempts = 18

// do returns a statement that runs a PL/pgSQL body.
func do(body string) string { return "DO $regent$\nBEGIN\n" + body + "\nEND\n$regent$;" }

// withLockAttempts returns a statement that runs a PL/pgSQL body under a short lock timeout, retrying on a timeout.
//
// Every query on a table queues behind a schema change that waits for an open transaction. A failed attempt
// therefore releases all its locks and pauses. The timeout starts at 100 ms and grows, so that later attempts
// outlast slow readers and make PostgreSQL cancel a conflicting autovacuum.
func withLockAttempts(body string, attempts int) string {
	return fmt.Sprintf(`DO $regent$
DECLARE
    v_timeout text := current_setting('lock_timeout');
BEGIN
    FOR v_attempt IN 1..%d LOOP
        BEGIN
            PERFORM set_config('lock_timeout', round(100 * 1.3 ^ (v_attempt - 1))::text, true);
%s
            PERFORM set_config('lock_timeout', v_timeout, true);
            RETURN;
        EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
            PERFORM pg_sleep(0.4);
        END;
    END LOOP;
    RAISE lock_not_available USING
        MESSAGE = 'open transactions hold locks in schema queen; migrate again when they have ended';
END
$regent$;`, attempts, body)
}
