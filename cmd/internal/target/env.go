package target

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"regent.local/regent/api"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/input"
)

// DatabaseURL decides which database a command talks to: the flag, else
// DATABASE_URL, else the PG_* variables with their defaults.
func DatabaseURL(cmd *cobra.Command, flag string) (string, error) {
	if flag != "" {
		SetSource(cmd, "--dsn")
		return connect.CheckedDSN("--dsn", flag)
	}
	if dsn := os.Getenv("DATABASE_URL"); dsn != "" {
		SetSource(cmd, "DATABASE_URL")
		return connect.CheckedDSN("DATABASE_URL", dsn)
	}
	SetSource(cmd, map[bool]string{true: "the PG_* variables", false: "the default"}[databaseNamed()])
	query, err := sslQuery()
	if err != nil {
		return "", err
	}
	user, password := envOr("PG_USER", "postgres"), envOr("PG_PASSWORD", "postgres")
	u := url.URL{Scheme: "postgres", User: url.UserPassword(user, password)}
	// An empty name falls through to the next one, unlike the other strings.
	u.Path = "/" + cmp.Or(os.Getenv("PG_DATABASE"), os.Getenv("PG_DB"), "postgres")
	number, err := api.DatabasePort(os.Getenv("PG_PORT"))
	if err != nil {
		return "", err
	}
	host, port := envOr("PG_HOST", "localhost"), strconv.Itoa(number)
	if strings.HasPrefix(host, "/") { // a socket directory
		query.Set("host", host)
		query.Set("port", port)
	} else {
		u.Host = net.JoinHostPort(strings.Trim(host, "[]"), port)
	}
	u.RawQuery = query.Encode()
	if !connect.HasValidNames(u.String()) {
		return "", errors.New("invalid PG_* variables: PG_HOST must be a host or socket directory, PG_USER and PG_DATABASE names, and PG_SSL_ROOT_CERT a file")
	}
	return u.String(), nil
}

// sslQuery translates the PG_*SSL* variables to libpq parameters.
func sslQuery() (url.Values, error) {
	on, err := EnvBool("PG_USE_SSL", false)
	if err != nil {
		return nil, err
	}
	verify, err := EnvBool("PG_SSL_REJECT_UNAUTHORIZED", true)
	if err != nil {
		return nil, err
	}
	root := os.Getenv("PG_SSL_ROOT_CERT")
	query := url.Values{}
	switch {
	case !on:
		query.Set("sslmode", "disable")
	case !verify:
		query.Set("sslmode", "require")
	default:
		query.Set("sslmode", "verify-full")
		if root != "" {
			query.Set("sslrootcert", root)
		}
	}
	return query, nil
}

// envOr keeps an empty value as empty: only an unset variable has the default.
func envOr(name, unset string) string {
	if v, ok := os.LookupEnv(name); ok {
		return v
	}
	return unset
}

// EnvBool reads a boolean variable. An unknown value is an error, so that a typo cannot disable a
// feature.
func EnvBool(name string, unset bool) (bool, error) {
	text := strings.TrimSpace(os.Getenv(name))
	if text == "" {
		return unset, nil
	}
	if value, err := input.Bool(text); err == nil {
		return value, nil
	}
	return false, term.WithCode(term.ExitUser, fmt.Errorf("%s is neither true nor false", name))
}
