package migrate

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"
)

// This file has what only an upgrade needs for which the servers must be stopped.

// needsStop reports whether the installed release cannot run on the tables of want.
func (have state) needsStop(want target) bool {
	return have.inUse() && have.release < want.oldestServer
}

// sqlRefuseOldServers returns a statement that raises object_in_use if the upgrade needs a stop and a server is running.
//
// A server opens its connection for notifications only after it has accepted the schema, so a new one that waits for this
// upgrade has none. A server that has no such connection, or gives it another name, goes unnoticed. The statement waits
// a little, because a session ends only after its client.
func sqlRefuseOldServers(t target) string {
	return do(fmt.Sprintf(`DECLARE
    v_sessions text;
BEGIN
    IF pg_catalog.to_regclass('queen.schema_functions') IS NULL THEN
        RETURN;
    ELSIF (SELECT max(release) < %[1]d FROM queen.schema_functions) IS NOT TRUE THEN
        RETURN;
    END IF;
    FOR v_attempt IN 1..30 LOOP
        PERFORM pg_catalog.pg_stat_clear_snapshot();
        SELECT string_agg(concat_ws(' from ', pid, host(client_addr)), ', ' ORDER BY pid) INTO v_sessions
        FROM pg_catalog.pg_stat_activity WHERE datname = current_database() AND application_name = 'regent listen';
        IF v_sessions IS NULL THEN
            RETURN;
        END IF;
        PERFORM pg_catalog.pg_sleep(0.1);
    END LOOP;
    RAISE object_in_use USING MESSAGE = format(
        'servers before 0.%[1]d.0 cannot run during this upgrade; stop all servers and applications that use Regent, '
        'and upgrade again (the process ids of their sessions in PostgreSQL are %%s)', v_sessions);
END;`, t.oldestServer))
}

func (s *session) refuseOldServers(ctx context.Context, want target) error {
	_, err := s.conn.Exec(ctx, sqlRefuseOldServers(want))
	var refusal *pgconn.PgError
	if errors.As(err, &refusal) && refusal.Code == "55006" { // object_in_use
		return fmt.Errorf("%w: %s", ErrOldServer, refusal.Message)
	} else if err != nil {
		return fmt.Errorf("look for running servers: %w", err)
	}
	return nil
}

// sqlAdoptProgress takes over an unfinished upgrade by release 8 or an earlier one. Those recorded their migrations in
// schema_upgrade until they had replaced the functions. They also built the index of migration 16 before that migration,
// and postponed a statement of migration 27.
const sqlAdoptProgress = `IF pg_catalog.to_regclass('queen.schema_upgrade') IS NOT NULL THEN
    INSERT INTO ` + historyTable + ` (version_id, is_applied, tstamp)
    SELECT version_id, true, tstamp FROM queen.schema_upgrade
    WHERE is_applied AND version_id NOT IN (SELECT version_id FROM ` + historyTable + ` WHERE is_applied)
    ORDER BY version_id;
    DROP TABLE queen.schema_upgrade;
    IF NOT EXISTS (SELECT FROM ` + historyTable + ` WHERE version_id = 16) THEN
        DROP INDEX IF EXISTS queen.log_partitions_scan_idx;
    ELSIF EXISTS (SELECT FROM ` + historyTable + ` WHERE version_id = 27) THEN
        ALTER TABLE queen.group_stats
            DROP COLUMN IF EXISTS pinned_partitions, DROP COLUMN IF EXISTS pinned_messages, DROP COLUMN IF EXISTS pinned_since;
    END IF;
END IF;`
