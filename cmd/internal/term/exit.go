package term

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"regent.local/regent/db/dberr"
)

// Exit codes of every command.
const (
	ExitUser    = 1 // wrong arguments, bad input, a refusal that the user can cure
	ExitServer  = 2 // server or network
	ExitAuth    = 3 // not authorised
	ExitNothing = 4 // nothing to do
	ExitCheck   = 5 // a check failed
)

// CodedError is an error that knows the exit code it leads to.
type CodedError struct {
	code int
	err  error
}

func (e *CodedError) Error() string { return e.err.Error() }
func (e *CodedError) Unwrap() error { return e.err }
func (e *CodedError) ExitCode() int { return e.code }

// WithCode gives err an exit code; nil stays nil.
func WithCode(code int, err error) error {
	if err == nil {
		return nil
	}
	return &CodedError{code: code, err: err}
}

// NothingToDo is the outcome of a command that found nothing to work on.
func NothingToDo(format string, args ...any) error {
	return WithCode(ExitNothing, fmt.Errorf(format, args...))
}

// Interrupted says whether err is how ctx ended, which the user wanted. An answer
// that is not there any more is told by the cause of that.
func Interrupted(ctx context.Context, err error) bool {
	return ctx.Err() != nil && (errors.Is(err, ctx.Err()) || errors.Is(err, context.Cause(ctx)))
}

// ExitCode maps the error that ends a command. Errors of unknown origin are the
// user's: flags, files and arguments.
func ExitCode(err error) int {
	if err == nil {
		return 0
	}
	if badLogin(err) {
		return ExitAuth
	}
	var coded interface{ ExitCode() int }
	if errors.As(err, &coded) {
		return coded.ExitCode()
	}
	var db *dberr.Error
	var network *net.OpError // not net.Error, which every system error is
	switch {
	case errors.As(err, &db):
		return dberr.ExitCode(err)
	case errors.As(err, &network), errors.Is(err, context.DeadlineExceeded):
		return ExitServer
	}
	return ExitUser
}

// badLogin says whether PostgreSQL refused the user: SQLSTATE class 28, as for a
// wrong password. A server of the HTTP API calls
// that a database that is away, for its clients cannot cure it.
func badLogin(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && strings.HasPrefix(pg.Code, "28")
}

// IsDenied says whether the role lacks the right to what it asked for.
func IsDenied(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && (pg.Code == "42501" || pg.Code == "QN403")
}
