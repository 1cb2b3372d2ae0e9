package client

import (
	"errors"
	"fmt"
	"strings"
	"syscall"

	"github.com/jackc/pgx/v5/pgconn"

	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/dberr"
)

// NotInstalledMessage is the advice for a database without current functions.
const NotInstalledMessage = "the stored functions are missing or out of date in this database: run regent migrate up"

// IsNotInstalled reports whether err is about a missing function or schema.
func IsNotInstalled(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && (pg.Code == "42883" || pg.Code == "3F000")
}

// InvalidField returns the argument or option that a call has refused, or "".
func InvalidField(err error) string {
	if status, ok := errors.AsType[*StatusError](err); ok {
		return status.invalid
	}
	if refusal := dberr.From(err); refusal != nil {
		return refusal.Field
	}
	return ""
}

// cannotConnect describes a failed connection to address, which came from the setting from. It
// adds advice if the connection was refused.
func cannotConnect(address, from, advice string, cause error) error {
	if from != "" {
		address += " (" + from + ")"
	}
	if errors.Is(cause, syscall.ECONNREFUSED) {
		return fmt.Errorf("cannot connect to %s: connection refused; %s (%w)", address, advice, cause)
	}
	return fmt.Errorf("cannot connect to %s: %w", address, cause)
}

// ErrorLine formats err as one line. from is the setting that selected the server, or empty.
func ErrorLine(err error, from string) string {
	var failed *pgconn.ConnectError
	if _, ok := errors.AsType[*pgconn.ParseConfigError](err); ok { // its text may show a password
		err = errors.New("the value " + connect.DSNHelp)
	}
	var network *NetworkError
	switch {
	case errors.As(err, &network) && network.address != "":
		err = cannotConnect(network.address, from, "start a server with \"regent dev\" or \"regent serve\", or specify another with --url or REGENT_URL", err)
	case errors.As(err, &network) && from != "":
		err = fmt.Errorf("%w (server selected by %s)", err, from)
	case errors.As(err, &failed):
		err = cannotConnect(target.DatabaseAddress(failed.Config), from, "specify another database with --dsn or DATABASE_URL; \"regent dev\" writes its DSN to .regent/dsn", err)
	}
	lines := strings.FieldsFunc(err.Error(), func(r rune) bool { return r == '\n' || r == '\r' })
	for i, l := range lines {
		lines[i] = strings.TrimSpace(l)
	}
	return term.Escape(strings.Join(lines, "; "))
}
