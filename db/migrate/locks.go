package migrate

import (
	"context"
	stdsql "database/sql"
	"fmt"

	"github.com/pressly/goose/v3"
)

const (
	// lockAttempts gives a schema change about 45 seconds to acquire its locks.
	lockAttempts = 18
	// lastSelfLockingMigration is the newest migration that handles lock waits itself.
	lastSelfLockingMigration = 14
)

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

// usesLockAttempts reports whether the migrator retries m under a short lock timeout.
// A migration that runs outside a transaction cannot be rolled back, so it is not retried.
func (m migration) usesLockAttempts() bool {
	return m.version > lastSelfLockingMigration && !m.noTransaction
}

// script returns the SQL that applies m inside a transaction.
func (m migration) script() string {
	if !m.usesLockAttempts() {
		return m.file.text
	}
	return withLockAttempts("EXECUTE $migration$\n"+m.file.text+"$migration$;", lockAttempts) + "\n"
}

// forGoose returns a goose migration that runs the script of m.
func (m migration) forGoose() *goose.Migration {
	return goose.NewGoMigration(m.version, &goose.GoFunc{RunTx: func(ctx context.Context, tx *stdsql.Tx) error {
		_, err := tx.ExecContext(ctx, m.script())
		return err
	}}, nil)
}
