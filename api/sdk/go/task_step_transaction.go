package regent

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"
)

const (
	beginStepStatement = `SELECT queen.begin_step_v1($1::text::uuid, $2, $3, $4, $5)`
	// The function may have changed its role to one without rights in the schema queen. Deferred triggers get that role back.
	swapRoleStatement   = `SELECT pg_catalog.current_setting('role'), pg_catalog.set_config('role', $1, true)`
	finishStepStatement = `SELECT queen.finish_step_v2($1::text::uuid, $2, $3, $4, $5::text::json, $6, $7), pg_catalog.set_config('role', $8, true)`

	// maxRepeats limits how often a transaction is repeated after a serialization failure or a deadlock.
	maxRepeats = 20
)

// StepPgx is [Step] in a new transaction on Regent's database, which also records the result, so that its writes commit
// exactly once. After an error it rolls back, and after a serialization failure or a deadlock it calls run again. If run ends
// the transaction itself, the job becomes a dead letter. On an encrypted queue, the result must be nil.
//
// Regent's statement comes first, so PostgreSQL refuses SET TRANSACTION ISOLATION LEVEL in run. Set the level in the pool's
// default_transaction_isolation. After a timeout, run has five seconds to return a result before the transaction is rolled back.
//
// pool is a *pgxpool.Pool, and Tx is pgx.Tx. The method Reset is never called: it keeps a transaction or a connection from
// being passed, because a step cannot be part of another transaction.
func StepPgx[T any, R Row, Tx interface {
	PgxTransaction[R]
	Rollback(context.Context) error
}](ctx context.Context, name string, pool interface {
	Begin(context.Context) (Tx, error)
	Reset()
}, run func(context.Context, Tx) (T, error), options ...StepOption) (T, error) {
	var tx Tx
	begin := func(ctx context.Context) (_ *stepTransaction, err error) {
		if tx, err = pool.Begin(ctx); err != nil {
			return nil, err
		}
		return &stepTransaction{newQuerier(tx.QueryRow), func() error { return tx.Commit(ctx) }, func() error { return tx.Rollback(ctx) }}, nil
	}
	return runStep(ctx, name, begin, func(ctx context.Context) (T, error) { return run(ctx, tx) }, options)
}

// StepSQL is [StepPgx] for database/sql.
func StepSQL[T any](ctx context.Context, name string, db *sql.DB, run func(context.Context, *sql.Tx) (T, error), options ...StepOption) (T, error) {
	var tx *sql.Tx
	begin := func(ctx context.Context) (_ *stepTransaction, err error) {
		if tx, err = db.BeginTx(ctx, nil); err != nil {
			return nil, err
		}
		return &stepTransaction{newQuerier(tx.QueryRowContext), tx.Commit, tx.Rollback}, nil
	}
	return runStep(ctx, name, begin, func(ctx context.Context) (T, error) { return run(ctx, tx) }, options)
}

// stepTransaction is the transaction of a step, from any driver.
type stepTransaction struct {
	query            querier
	commit, rollback func() error
}

type beginFunction func(context.Context) (*stepTransaction, error)

// refusedStep is an error of Regent's own statements that is not the step's: another run has recorded the step or is in it,
// the lease is lost, or the database is not Regent's.
type refusedStep struct{ error }

// inTransaction calls f in a transaction, and repeats that after a conflict with another.
func (s *runningStep) inTransaction(ctx context.Context, begin beginFunction, f stepFunction) (json.RawMessage, error) {
	for repeats := 0; ; repeats++ {
		value, err := s.transact(ctx, begin, f)
		if state := sqlState(err); state != "40001" && state != "40P01" || repeats == maxRepeats {
			return value, err
		}
		if !sleep(ctx, rand.N(time.Duration(repeats+1)*10*time.Millisecond)) {
			return value, err
		}
	}
}

// transact makes one transaction, and records the step in it unless the database does not know the job.
func (s *runningStep) transact(ctx context.Context, begin beginFunction, f stepFunction) (value json.RawMessage, err error) {
	// The transaction ends with ctx, except that a function which is running at a timeout has some time for a late result.
	txCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	var wasCalled atomic.Bool
	defer context.AfterFunc(ctx, func() {
		if wasCalled.Load() && errors.Is(context.Cause(ctx), ErrTimeout) {
			sleep(txCtx, lateRequestTime)
		}
		cancel()
	})()
	call := func() (json.RawMessage, error) {
		wasCalled.Store(true)
		value, err := f(ctx)
		if err == nil && !errors.Is(context.Cause(ctx), ErrTimeout) {
			err = ctx.Err()
		}
		return value, err
	}

	tx, err := begin(txCtx)
	if err != nil {
		return nil, err
	}
	defer tx.rollback() // which does nothing after a commit
	if s.run == nil || s.run.worker.client.isCaptured() {
		value, err = call()
	} else {
		value, err = s.recordIn(txCtx, tx, call)
	}
	if err == nil {
		err = s.classify(txCtx, tx.commit())
	}
	return value, err
}

// recordIn writes the step's entry before it calls f, so that no commit can lack it, and its value afterward.
func (s *runningStep) recordIn(ctx context.Context, tx *stepTransaction, f func() (json.RawMessage, error)) (value json.RawMessage, err error) {
	m := s.run.message()
	partition, offset := m.PartitionID.String(), orZero(m.Offset)
	var role, ownRole string
	if err := tx.query(ctx, beginStepStatement, partition, offset, m.LeaseID, s.name, m.ConsumerGroup).Scan(&role); err != nil {
		return nil, s.classify(ctx, err)
	}
	if value, err = f(); err != nil {
		return nil, err
	}
	canceled := false
	if err = tx.query(ctx, swapRoleStatement, role).Scan(&ownRole, new(string)); err == nil {
		query := tx.query.forValue(value, "step", partition)
		err = query(ctx, finishStepStatement, partition, offset, m.LeaseID, s.name, string(value), s.call.order, m.ConsumerGroup, ownRole).
			Scan(&canceled, new(string))
	}
	if canceled {
		s.run.noteCanceled()
	}
	return value, s.classify(ctx, err)
}

// classify returns an error of Regent's statements or of the commit as misuse, as a refusedStep, or as the step's own.
func (s *runningStep) classify(ctx context.Context, err error) error {
	switch state := sqlState(err); {
	case err == nil:
		return nil
	case state == "QN400" || state == "QN413":
		return s.run.stop(misuse("%w", err))
	case ctx.Err() == nil && (errors.Is(err, sql.ErrTxDone) || err.Error() == "tx is closed"): // the text of pgx.ErrTxClosed
		return s.run.stop(misuse("step %q must not commit or roll back its transaction", s.name))
	case state == "QN409" || state == "55P03":
		return refusedStep{fmt.Errorf("step %q cannot be recorded: %w", s.name, err)}
	case lacksFunction(err):
		return refusedStep{fmt.Errorf("the transaction of step %q must be on Regent's database: %w", s.name, err)}
	}
	return err
}
