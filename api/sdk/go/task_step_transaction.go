package regent

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
)

const recordStatement = `SELECT queen.record_result_v1($1::text::uuid, $2, $3, $4, $5::text::json, $6)`

// StepPgx is [Step] in a new transaction on Regent's database, which also records the result, so that its writes commit
// exactly once. After an error it rolls back. run must not end the transaction itself. On an encrypted queue, the result must
// be nil.
//
// pool is a *pgxpool.Pool, and Tx is pgx.Tx. The method Reset is never called: it keeps a transaction or a connection from
// being passed, because a step cannot be part of another transaction.
func StepPgx[T any, R Row, Tx interface {
	PgxTransaction[R]
	Rollback(context.Context) error
}](ctx context.Context, name string, pool interface {
	Begin(context.Context) (Tx, error)
	Reset()
}, run func(context.Context, Tx) (T, error)) (T, error) {
	var tx Tx
	begin := func(ctx context.Context) (_ *stepTransaction, err error) {
		if tx, err = pool.Begin(ctx); err != nil {
			return nil, err
		}
		return &stepTransaction{newQuerier(tx.QueryRow), func() error { return tx.Commit(ctx) }, func() error { return tx.Rollback(ctx) }}, nil
	}
	return runStep(ctx, name, begin, func(ctx context.Context) (T, error) { return run(ctx, tx) })
}

// StepSQL is [StepPgx] for database/sql.
func StepSQL[T any](ctx context.Context, name string, db *sql.DB, run func(context.Context, *sql.Tx) (T, error)) (T, error) {
	var tx *sql.Tx
	begin := func(ctx context.Context) (_ *stepTransaction, err error) {
		if tx, err = db.BeginTx(ctx, nil); err != nil {
			return nil, err
		}
		return &stepTransaction{newQuerier(tx.QueryRowContext), tx.Commit, tx.Rollback}, nil
	}
	return runStep(ctx, name, begin, func(ctx context.Context) (T, error) { return run(ctx, tx) })
}

// stepTransaction is the transaction of a step, from any driver.
type stepTransaction struct {
	query            querier
	commit, rollback func() error
}

type beginFunction func(context.Context) (*stepTransaction, error)

// inTransaction calls f in a transaction, and records its result there unless the database does not know the job.
func (s *runningStep) inTransaction(ctx context.Context, begin beginFunction, f stepFunction) (json.RawMessage, error) {
	tx, err := begin(ctx)
	if err != nil {
		return nil, err
	}
	defer tx.rollback() // which does nothing after a commit
	value, err := f(ctx)
	if err != nil {
		return nil, err
	}
	canceled := false
	if s.run != nil && !s.run.worker.client.isCaptured() {
		canceled, err = s.recordIn(ctx, tx, value)
	}
	if err == nil {
		err = tx.commit()
	}
	if canceled { // only now, because it cancels ctx
		s.run.noteCanceled()
	}
	// The text is that of pgx.ErrTxClosed. A retry would repeat the writes that f has committed.
	if err != nil && ctx.Err() == nil && (errors.Is(err, sql.ErrTxDone) || err.Error() == "tx is closed") {
		return nil, s.run.stop(misuse("step %q must not commit or roll back its transaction", s.name))
	}
	return value, err
}

// recordIn also reports whether the job has been canceled.
func (s *runningStep) recordIn(ctx context.Context, tx *stepTransaction, value json.RawMessage) (canceled bool, err error) {
	m := s.run.message()
	query := tx.query.forValue(value, "step", m.PartitionID.String())
	err = query(ctx, recordStatement, m.PartitionID.String(), orZero(m.Offset), m.LeaseID, s.name, string(value), m.ConsumerGroup).Scan(&canceled)
	switch state := sqlState(err); {
	case state == "QN400" || state == "QN413":
		return false, s.run.stop(misuse("%w", err))
	case lacksFunction(err):
		return false, fmt.Errorf("the transaction of step %q must be on Regent's database: %w", s.name, err)
	}
	return canceled, err
}
