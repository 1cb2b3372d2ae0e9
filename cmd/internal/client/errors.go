package client

import (
	"errors"
	"fmt"
	"strings"
	"syscall"

	"github.com/jackc/pgx/v5/pgconn"

	"regent.local/regent/cmd/internal/target"
)

// NotInstalledMessage is what to do where the functions are missing.
const NotInstalledMessage = "the functions of this database are not there or older than this program: run regent migrate up"

// IsNotInstalled says whether there is no such function, or no such schema.
func IsNotInstalled(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && (pg.Code == "42883" || pg.Code == "3F000")
}

// cannotConnect is the error of a server or a database that could not be reached at
// its address, which from has chosen; advice is for where nobody listens.
func cannotConnect(address, from, advice string, cause error) error {
	if from != "" {
		address += " (" + from + ")"
	}
	if errors.Is(cause, syscall.ECONNREFUSED) {
		return fmt.Errorf("cannot connect to %s: nobody listens there; %s (%w)", address, advice, cause)
	}
	return fmt.Errorf("cannot connect to %s: %w", address, cause)
}

// ErrorLine is the one line that a failing command says. Where it went was chosen by
// from, which may be empty.
func ErrorLine(err error, from string) string {
	var parse *pgconn.ParseConfigError
	var connect *pgconn.ConnectError
	if errors.As(err, &parse) { // its text may show a password
		err = errors.New("what was given " + target.DSNHelp)
	}
	var network *NetworkError
	switch {
	case errors.As(err, &network) && network.address != "":
		err = cannotConnect(network.address, from, "start a server with \"regent dev\" or \"regent serve\", or name another with --url or REGENT_URL", err)
	case errors.As(err, &network) && from != "":
		err = fmt.Errorf("%w (the server is that of %s)", err, from)
	case errors.As(err, &connect):
		err = cannotConnect(target.DatabaseAddress(connect.Config), from, "name another database with --dsn or DATABASE_URL, that of \"regent dev\" stands in .regent/dsn", err)
	}
	lines := strings.FieldsFunc(err.Error(), func(r rune) bool { return r == '\n' || r == '\r' })
	for i, l := range lines {
		lines[i] = strings.TrimSpace(l)
	}
	return strings.Join(lines, "; ")
}
