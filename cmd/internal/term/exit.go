package term

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"regent.local/regent/db/dberr"
)

// Exit codes of every command.
const (
	ExitUser    = 1 // invalid arguments or input
	ExitServer  = 2 // server or network
	ExitAuth    = 3 // not authorized
	ExitNothing = 4 // nothing to do
	ExitCheck   = 5 // a check failed
)

// CodedError is an error with an exit code.
type CodedError struct {
	code int
	err  error
}

// Error implements error.
func (e *CodedError) Error() string { return e.err.Error() }

// Unwrap returns the cause.
func (e *CodedError) Unwrap() error { return e.err }

// ExitCode returns the exit code for the error.
func (e *CodedError) ExitCode() int { return e.code }

// WithCode gives err an exit code; nil stays nil.
func WithCode(code int, err error) error {
	if err == nil {
		return nil
	}
	return &CodedError{code: code, err: err}
}

// NothingToDo returns an error with exit code ExitNothing.
func NothingToDo(format string, args ...any) error {
	return WithCode(ExitNothing, fmt.Errorf(format, args...))
}

// Interrupted reports whether err was caused by the cancellation of ctx.
func Interrupted(ctx context.Context, err error) bool {
	return ctx.Err() != nil && (errors.Is(err, ctx.Err()) || errors.Is(err, context.Cause(ctx)))
}

// ExitCode returns the exit code for err. Unclassified errors are user errors.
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
	var network *net.OpError // not net.Error, which also matches file errors
	switch {
	case errors.As(err, &db):
		return dberr.ExitCode(err)
	case errors.As(err, &network), errors.Is(err, context.DeadlineExceeded):
		return ExitServer
	}
	return ExitUser
}

// badLogin reports whether PostgreSQL rejected the login (SQLSTATE class 28). dberr classifies
// that as unavailable, which suits only the server.
func badLogin(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && strings.HasPrefix(pg.Code, "28")
}

// IsDenied reports whether err is a missing database privilege.
func IsDenied(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && (pg.Code == "42501" || pg.Code == "QN403")
}

// Interruptible returns a reader that fails when ctx ends, even if r is blocked.
func Interruptible(ctx context.Context, r io.Reader) io.ReadCloser {
	out, in := io.Pipe()
	stop := context.AfterFunc(ctx, func() { _ = in.CloseWithError(ctx.Err()) })
	go func() {
		_, err := io.Copy(in, r)
		_ = in.CloseWithError(err)
		stop()
	}()
	return out
}
