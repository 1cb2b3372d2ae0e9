package connect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/jackc/pgx/v5/pgconn"
)

// timeline identifies the history that a primary writes. Each promotion raises the number. Numbers
// of different systems are not comparable: pg_upgrade starts a new system at 1.
type timeline struct {
	system string
	number uint64
}

// The name of a WAL file starts with its timeline. The control file has it only after a checkpoint.
const timelineQuery = `
	SELECT system_identifier, pg_catalog.left(pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()), 8)
	FROM pg_catalog.pg_control_system() WHERE NOT pg_catalog.pg_is_in_recovery()`

// withheldCodes are the SQLSTATEs of a service that revokes or does not implement those functions.
var withheldCodes = []string{"42501", "42883", "0A000", "55000"}

// readTimeline returns the zero timeline for a standby, and for a server that does not reveal it.
func readTimeline(ctx context.Context, conn *pgconn.PgConn) (timeline, error) {
	result := conn.ExecParams(ctx, timelineQuery, nil, nil, nil, nil).Read()
	pg, reported := errors.AsType[*pgconn.PgError](result.Err)
	switch {
	case reported && slices.Contains(withheldCodes, pg.Code):
		return timeline{}, nil
	case result.Err != nil:
		return timeline{}, fmt.Errorf("read the timeline: %w", result.Err)
	case len(result.Rows) == 0:
		return timeline{}, nil
	}
	number, err := strconv.ParseUint(string(result.Rows[0][1]), 16, 32)
	return timeline{system: string(result.Rows[0][0]), number: number}, err
}
