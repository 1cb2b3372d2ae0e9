package models

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

// crash kills the backend during a call. A table lock stops the call at a chosen point. For calls whose outcome can be
// looked up, the kill may instead race with the commit.
func (r *modelRun) crash(call modelCall) {
	victim := r.connect()
	defer func() { _ = victim.Close(r.ctx) }()
	pid := victim.PgConn().PID()
	if call.resolveUnknown != nil && r.chance(40) {
		r.note("crash at the end of: %s", call.text)
		done := make(chan error, 1)
		go func() { done <- call.run(newQueries(victim)) }()
		time.Sleep(time.Duration(r.rng.IntN(12000)) * time.Microsecond)
		enginetest.Terminate(r.t, r.conn, pid)
		if err := <-done; err != nil {
			call.resolveUnknown()
			return
		}
		call.apply()
		return
	}
	table := r.pick("queues", "log_partitions", "log_segments", "log_segments", "log_txns", "log_txns", "log_consumers", "log_open_messages", "log_lease_members", "log_dlq", "consumer_groups_metadata")
	mode := r.pick("SHARE", "EXCLUSIVE")
	r.note("crash at %s of %s in: %s", mode, table, call.text)
	blocker, err := r.conn.Begin(r.ctx)
	require.NoError(r.t, err)
	_, err = blocker.Exec(r.ctx, "LOCK TABLE queen."+pgx.Identifier{table}.Sanitize()+" IN "+mode+" MODE")
	require.NoError(r.t, err)
	done := make(chan error, 1)
	go func() { done <- call.run(newQueries(victim)) }()
	outcome, ended := r.untilBlocked(pid, done)
	if !ended {
		enginetest.Terminate(r.t, r.conn, pid)
		if <-done == nil {
			r.note("the call had already timed out without effect")
		}
	}
	require.NoError(r.t, blocker.Rollback(r.ctx))
	if ended {
		require.NoError(r.t, outcome)
		call.apply()
	}
}

// connect opens a connection that the caller closes.
func (r *modelRun) connect() *pgx.Conn {
	conn, err := pgx.Connect(r.ctx, r.dsn)
	require.NoError(r.t, err)
	return conn
}

// untilBlocked waits until the backend waits for a lock, or its call ends.
func (r *modelRun) untilBlocked(pid uint32, done chan error) (outcome error, ended bool) {
	ctx, cancel := context.WithTimeout(r.ctx, 30*time.Second)
	defer cancel()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for {
		var blocked bool
		require.NoError(r.t, r.conn.QueryRow(ctx, `SELECT count(*) > 0 FROM pg_locks WHERE pid = $1 AND NOT granted`, int32(pid)).Scan(&blocked))
		if blocked {
			return nil, false
		}
		select {
		case err := <-done:
			return err, true
		case <-tick.C:
		}
	}
}
