// Package target resolves the server or database that a command connects to, from
// flags, environment variables and saved contexts. Its errors never contain secrets.
package target

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/connect"
)

// DefaultURL is the address of a local server with default settings.
const DefaultURL = "http://127.0.0.1:6632"

// Flags are the connection flags of a command.
type Flags struct {
	URL, DSN, Token string
	RetryFor        term.DurationFlag
}

// AddFlags declares the flags; retryFor is the default of --retry-for.
func (t *Flags) AddFlags(cmd *cobra.Command, retryFor time.Duration) {
	t.RetryFor = term.DurationFlag(retryFor)
	f := cmd.Flags()
	f.StringVar(&t.URL, "url", "", "address of the HTTP API (default: REGENT_URL, else the context, else "+DefaultURL+")")
	f.StringVar(&t.DSN, "dsn", "", "PostgreSQL connection string: call the SQL functions instead of the HTTP API")
	f.StringVar(&t.Token, "token", "", "bearer token for the HTTP API (default: REGENT_TOKEN, else the context's)")
	f.Var(&t.RetryFor, "retry-for", "how long to retry safe requests while the server is unavailable")
	ContextFlag(cmd)
	cmd.MarkFlagsMutuallyExclusive("url", "dsn", "context")
}

// Resolve returns the connection from the first of the flags, --context, the environment, the
// current context and the default. A context's token is sent only to that context's URL.
func (t *Flags) Resolve(cmd *cobra.Command) (to Connection, err error) {
	token := os.Getenv("REGENT_TOKEN")
	if t.DSN != "" {
		SetSource(cmd, "--dsn")
		if to.DSN, err = connect.CheckedDSN("--dsn", t.DSN); err != nil {
			return to, err
		}
	} else if t.URL != "" {
		SetSource(cmd, "--url")
	}
	if t.URL != "" || t.DSN != "" {
		return Connection{URL: t.URL, DSN: to.DSN, Token: cmp.Or(t.Token, token)}, nil
	}
	to, name, err := namedContext(cmd)
	switch {
	case err != nil:
		return to, err
	case name != "":
		to.Token = cmp.Or(t.Token, to.Token, token)
	case os.Getenv("REGENT_URL") != "":
		SetSource(cmd, "REGENT_URL")
		address := strings.Trim(os.Getenv("REGENT_URL"), " \t\r\n\"'") // files of variables can leave these
		if (Connection{URL: address}).Check() != nil {
			return to, fmt.Errorf("REGENT_URL is not an address like %s", DefaultURL)
		}
		return Connection{URL: address, Token: cmp.Or(t.Token, token)}, nil
	default:
		if to, name, err = currentContext(cmd); err != nil {
			return to, err
		}
		to.Token = cmp.Or(t.Token, token, to.Token)
	}
	switch {
	case to.URL != "":
		to.DSN = ""
	case to.DSN != "":
		to.DSN, err = connect.CheckedDSN(databaseOfContext(name), to.DSN)
		return to, err
	case name != "":
		return to, fmt.Errorf("context %q has neither an address nor a database (see \"regent context set --help\")", name)
	default:
		SetSource(cmd, defaultSource)
		to.URL = DefaultURL
	}
	return to, nil
}

const defaultSource = "the default"

// IsDefault reports whether Resolve has chosen DefaultURL because no setting names a server.
func IsDefault(cmd *cobra.Command) bool { return cmd.Annotations[SourceAnnotation] == defaultSource }
