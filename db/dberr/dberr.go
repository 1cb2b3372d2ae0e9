// Package dberr maps database errors to what users see: a kind, an HTTP status, an exit code and whether a retry can
// help. Stored functions raise QNxxx codes; other errors are classified by SQLSTATE or Go type.
//
// It never inspects message text, and never exposes the text of an unexpected error or a connection failure to clients.
package dberr

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/puddle/v2"
)

// Error kinds. Match them with errors.Is on the result of From.
var (
	ErrInvalid     = errors.New("invalid argument")         // QN400, SQLSTATE class 22
	ErrDenied      = errors.New("not allowed")              // QN403
	ErrNotFound    = errors.New("not found")                // QN404
	ErrConflict    = errors.New("conflict")                 // QN409
	ErrDuplicate   = errors.New("duplicate")                // 23505 raised by a function, not by a constraint
	ErrTooLarge    = errors.New("too large")                // QN413
	ErrLimited     = errors.New("over quota")               // QN429
	ErrUnavailable = errors.New("not available now")        // QN503, database unavailable, full or read-only
	ErrRetry       = errors.New("collision, try it again")  // serialization, deadlock, lock timeout
	errInternal    = errors.New("fault inside the service") // anything else
)

// Error is a classified database error. It wraps the original error.
type Error struct {
	Code    string // QNxxx or the SQLSTATE; "" when the database did not respond
	Message string // safe to show to a client
	Detail  string // safe to show to a client; set only by stored functions and class 22
	Hint    string // as Detail
	Field   string // the invalid argument or option, "" when unknown

	kind  error
	cause error
}

// Error returns the client's message.
func (e *Error) Error() string { return e.Message }

// Is reports whether target is this error's kind.
func (e *Error) Is(target error) bool { return target == e.kind }

// Unwrap returns the original error, for logs.
func (e *Error) Unwrap() error { return e.cause }

// outcome is how an error kind is reported to users.
type outcome struct {
	status int
	exit   int
	retry  bool
}

func (e *Error) outcome() outcome {
	switch e.kind {
	case ErrInvalid:
		return outcome{http.StatusBadRequest, 1, false}
	case ErrDenied:
		return outcome{http.StatusForbidden, 3, false}
	case ErrNotFound:
		return outcome{http.StatusNotFound, 1, false}
	case ErrConflict, ErrDuplicate:
		return outcome{http.StatusConflict, 1, false}
	case ErrTooLarge:
		return outcome{http.StatusRequestEntityTooLarge, 1, false}
	case ErrLimited:
		return outcome{http.StatusTooManyRequests, 2, true}
	case ErrUnavailable, ErrRetry:
		return outcome{http.StatusServiceUnavailable, 2, true}
	}
	return outcome{http.StatusInternalServerError, 2, false}
}

// From translates any error. It returns nil for nil: compare the *Error itself
// with nil before it becomes an error value.
func From(err error) *Error {
	if err == nil {
		return nil
	}
	if known, ok := errors.AsType[*Error](err); ok {
		return known
	}
	if pg, ok := errors.AsType[*pgconn.PgError](err); ok {
		return fromPg(pg, err)
	}
	for _, kind := range kinds {
		if errors.Is(err, kind) {
			return &Error{Message: err.Error(), kind: kind, cause: err}
		}
	}
	if isUnavailable(err) {
		return &Error{Message: "the database is not available", kind: ErrUnavailable, cause: err}
	}
	return &Error{Message: "internal error", kind: errInternal, cause: err}
}

var kinds = []error{ErrInvalid, ErrDenied, ErrNotFound, ErrConflict, ErrDuplicate, ErrTooLarge, ErrLimited, ErrUnavailable, ErrRetry}

// fromPg classifies a PostgreSQL error. A rejected login means that nothing ran, whatever its code.
func fromPg(pg *pgconn.PgError, cause error) *Error {
	e := &Error{Code: pg.Code, kind: kindOf(pg.Code), cause: cause}
	if _, ok := errors.AsType[*pgconn.ConnectError](cause); ok {
		e.kind = ErrUnavailable
	}
	duplicate := pg.Code == "23505" && pg.ConstraintName == ""
	if duplicate {
		e.kind = ErrDuplicate
	}
	switch {
	case duplicate, describesInput(pg.Code):
		e.Message, e.Detail, e.Hint, e.Field = pg.Message, pg.Detail, pg.Hint, pg.ColumnName
	case isDiskFull(pg):
		e.Message = "the database's disk is full"
	case pg.Code == "57014":
		e.Message = "the database is not available, or the call exceeded its statement timeout"
	case e.kind == ErrUnavailable:
		e.Message = "the database is not available"
	case e.kind == ErrRetry:
		e.Message = "another call was in the way, try it again"
	default:
		e.Message = "internal error"
	}
	return e
}

// DiskFull reports whether a call failed because the database's disk is full.
func DiskFull(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && isDiskFull(pg)
}

// isDiskFull also recognizes a login that fails because PostgreSQL cannot write its cache of the catalog, for which
// older versions have no SQLSTATE.
func isDiskFull(pg *pgconn.PgError) bool {
	return pg.Code == "53100" || pg.File == "relcache.c" && (pg.Routine == "write_item" || pg.Routine == "write_relcache_init_file")
}

// describesInput reports whether PostgreSQL's message describes the caller's input.
func describesInput(code string) bool {
	return len(code) == 5 && (code[:2] == "QN" || code[:2] == "22")
}

var byCode = map[string]error{
	"QN400": ErrInvalid,
	"QN403": ErrDenied,
	"QN404": ErrNotFound,
	"QN409": ErrConflict,
	"QN413": ErrTooLarge,
	"QN429": ErrLimited,
	"QN503": ErrUnavailable,
	"40001": ErrRetry,       // serialization_failure
	"40P01": ErrRetry,       // deadlock_detected
	"55P03": ErrRetry,       // lock_not_available
	"57014": ErrUnavailable, // query_canceled: statement_timeout
	"25006": ErrUnavailable, // read_only_sql_transaction: a standby
}

func kindOf(code string) error {
	if kind, ok := byCode[code]; ok {
		return kind
	}
	if len(code) != 5 {
		return errInternal
	}
	switch {
	case code[:2] == "22":
		return ErrInvalid
	case code[:2] == "08", code[:2] == "53", code[:4] == "57P0":
		return ErrUnavailable
	}
	return errInternal
}

// isUnavailable recognizes network, pool and deadline errors.
func isUnavailable(err error) bool {
	var network net.Error
	var connect *pgconn.ConnectError
	switch {
	case errors.As(err, &connect), errors.As(err, &network):
		return true
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, net.ErrClosed):
		return true
	case errors.Is(err, puddle.ErrClosedPool), errors.Is(err, puddle.ErrNotAvailable):
		return true
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled), errors.Is(err, os.ErrDeadlineExceeded):
		return true
	}
	return pgconn.SafeToRetry(err)
}

// HTTPStatus returns the response status for err, or 200 for nil. A 429 or 503 response also needs Retry-After.
func HTTPStatus(err error) int {
	if err == nil {
		return http.StatusOK
	}
	return From(err).outcome().status
}

// Retryable reports whether the same call may succeed later. The failed call may still have committed if the connection
// was lost.
func Retryable(err error) bool {
	return err != nil && From(err).outcome().retry
}

// ExitCode returns the exit code for err: 0 for nil, the result of an ExitCode method in the chain if there is one, and
// otherwise the code of its kind.
func ExitCode(err error) int {
	if err == nil {
		return 0
	}
	var own interface{ ExitCode() int }
	if errors.As(err, &own) {
		return own.ExitCode()
	}
	return From(err).outcome().exit
}

// CutOff reports whether the connection was lost during a call, leaving its outcome unknown. A read-only call can be
// retried.
func CutOff(err error) bool {
	var pg *pgconn.PgError
	var connect *pgconn.ConnectError
	var network *net.OpError
	switch {
	case err == nil, errors.As(err, &connect):
		return false
	case errors.As(err, &pg):
		return sessionEnded(pg)
	case errors.As(err, &network):
		return !network.Timeout()
	}
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

// Disconnected reports whether a call failed because it did not reach a primary or lost its connection, as during a
// failover. Retrying soon then adds no load to the database.
func Disconnected(err error) bool {
	return CutOff(err) || pgconn.SafeToRetry(err) || errors.As(err, new(*pgconn.ConnectError)) || ReadOnly(err)
}

// ReadOnly reports whether a write was sent to a standby or a read-only session.
func ReadOnly(err error) bool { return err != nil && From(err).Code == "25006" }

// StalePlan reports whether a prepared statement failed because a function or table changed. Nothing ran, so the caller
// can retry once immediately; the driver prepares the statement again.
func StalePlan(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && (pg.Code == "0A000" || pg.Code == "26000")
}

// ErrNotReplicated reports a commit that the synchronous standbys have not confirmed. It is visible now, but a failover
// can lose it. Its kind is ErrUnavailable and its outcome is unknown.
var ErrNotReplicated error = &Error{Message: "the database has not confirmed that the change is replicated", kind: ErrUnavailable}

// Unknown classifies the outcome of a call that was sent. The call committed if err is nil. Otherwise it may have
// committed if Unknown returns true, and certainly did not if it returns false. The outcome is unknown unless PostgreSQL
// itself reported that the statement failed, or nothing reached it.
func Unknown(err error) bool {
	var pg *pgconn.PgError
	var connect *pgconn.ConnectError
	switch {
	case err == nil, pgconn.SafeToRetry(err), errors.As(err, &connect):
		return false
	case errors.As(err, &pg):
		return sessionEnded(pg)
	}
	return true
}

// sessionEnded reports whether an error is about the connection rather than the statement. Poolers report a lost server
// connection with class 08 and send no unlocalized severity.
func sessionEnded(pg *pgconn.PgError) bool {
	severity := cmp.Or(pg.SeverityUnlocalized, pg.Severity)
	return severity == "FATAL" || severity == "PANIC" || strings.HasPrefix(pg.Code, "08") || strings.HasPrefix(pg.Code, "57P0")
}
