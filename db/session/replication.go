package session

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"regent.local/regent/db/dberr"
)

// unreplicatedKey marks, in a connection's custom data, that a commit did not wait for the standby.
const unreplicatedKey = "regent.unreplicated"

// WatchReplication prepares connections for CheckReplicated. When the wait for a synchronous standby
// is canceled, PostgreSQL reports a successful commit and only sends a warning.
func WatchReplication(config *pgx.ConnConfig) {
	next := config.OnNotice
	config.OnNotice = func(conn *pgconn.PgConn, notice *pgconn.Notice) {
		if notice.Routine == "SyncRepWaitForLSN" {
			conn.CustomData()[unreplicatedKey] = true
		}
		if next != nil {
			next(conn, notice)
		}
	}
}

// CheckReplicated returns dberr.ErrNotReplicated if a commit on conn stopped waiting for the standby.
// It then closes conn, as every other unknown outcome does.
func CheckReplicated(ctx context.Context, conn *pgx.Conn) error {
	if conn.PgConn().CustomData()[unreplicatedKey] == nil {
		return nil
	}
	conn.Close(ctx)
	return dberr.ErrNotReplicated
}

// AwaitReplication waits until the synchronous standbys, if any, have everything that conn has read.
// Call it before reporting the effect of an earlier commit, such as a duplicate, as stored. It
// commits an empty WAL record, because a transaction that writes nothing does not wait. Every error
// matches dberr.ErrNotReplicated.
func AwaitReplication(ctx context.Context, conn *pgx.Conn) error {
	// Two statements, because PostgreSQL checks the privilege to call a function even if no row needs it.
	var synchronous bool
	err := conn.QueryRow(ctx, `SELECT pg_catalog.current_setting('synchronous_standby_names') <> ''
		AND pg_catalog.current_setting('synchronous_commit') NOT IN ('off', 'local')`).Scan(&synchronous)
	if err == nil && synchronous {
		_, err = conn.Exec(ctx, `SELECT pg_catalog.pg_logical_emit_message(true, 'regent', ''::text)`)
	}
	if err != nil {
		// The cause is not wrapped: it must not make the preceding call look safe to retry.
		return fmt.Errorf("%w: %v", dberr.ErrNotReplicated, err)
	}
	return CheckReplicated(ctx, conn)
}
