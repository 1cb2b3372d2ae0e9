package connect

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/db/input"
)

// DSNHelp completes an error message that starts with the name of the setting.
const DSNHelp = "is not a valid connection string: want postgres://USER:PASSWORD@HOST/DATABASE, with special characters percent-encoded, or host=HOST user=USER …"

// dsnKeywords are the driver's connection keywords.
var dsnKeywords = []string{"host", "port", "user", "password", "dbname", "database", "service", "servicefile", "passfile", "connect_timeout",
	"sslmode", "sslrootcert", "sslcert", "sslkey", "sslpassword", "sslcertmode", "sslnegotiation", "sslsni", "ssl", "channel_binding",
	"require_auth", "target_session_attrs", "krbsrvname", "krbspn", "min_protocol_version", "max_protocol_version"}

// dsnSettings are the PostgreSQL settings allowed in a DSN; others go in options='-c NAME=VALUE'.
// The driver treats any unknown keyword as a setting, so a misspelled "host" would connect to the
// local database.
var dsnSettings = []string{"application_name", "client_encoding", "client_min_messages", "datestyle", "default_transaction_isolation",
	"default_transaction_read_only", "extra_float_digits", "idle_in_transaction_session_timeout", "idle_session_timeout", "intervalstyle",
	"jit", "lock_timeout", "options", "plan_cache_mode", "role", "search_path", "statement_timeout", "synchronous_commit",
	"tcp_keepalives_count", "tcp_keepalives_idle", "tcp_keepalives_interval", "tcp_user_timeout", "timezone", "transaction_timeout", "work_mem",
	// Driver and pool settings.
	"default_query_exec_mode", "description_cache_capacity", "pool_health_check_period", "pool_max_conn_idle_time", "pool_max_conn_lifetime",
	"pool_max_conn_lifetime_jitter", "pool_max_conns", "pool_min_conns", "pool_min_idle_conns", "pool_ping_timeout", "statement_cache_capacity"}

var (
	dsnWord = regexp.MustCompile(`^[a-z][a-z0-9_]{0,62}$`)
	dsnOwn  = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*\.[A-Za-z_][A-Za-z0-9_.]*$`) // a setting of an extension
	// dsnSecret matches the keyword of a password, also a misspelled one.
	dsnSecret = regexp.MustCompile(`(?i)pas|pw|secret|token`)
	// dsnName matches a host name.
	dsnName = regexp.MustCompile(`^[\pL\pN._-]+$`)
	// dsnInside matches a URL or credentials where a name is expected.
	dsnInside = regexp.MustCompile(`(?s)://|:.*@`)
	// dsnTarget matches a URL, or a keyword that says where to connect.
	dsnTarget = regexp.MustCompile(`^postgres://|` + dsnPairs + `(host|port|user|password|dbname|database|service|passfile)\s*=`)
	// dsnLogin matches the scheme of a URL and any user information.
	dsnLogin = regexp.MustCompile(`^postgres(ql)?://([^@/]*@)?`)
	// dsnEmpty matches an empty name, as an unset variable leaves it. The driver would connect to its default instead.
	dsnEmpty = regexp.MustCompile(dsnBeforeKeyword + `(host|port|user|dbname|database|service)\s*=\s*(?:'\s*'|&|$)`)
	// dsnEmptyHost matches a URL with a port but no host, or a colon but no port, or with a gap in its list of hosts.
	dsnEmptyHost = regexp.MustCompile(`^postgres://(:\d+|([^/?]*,)?,[^/?]*|[^/?]+[:,])([/?]|$)`)
	// dsnHostGap matches such a gap in the value of the keyword.
	dsnHostGap = regexp.MustCompile(dsnBeforeKeyword + `host\s*=\s*'?(,|[^\s&']*,([,\s&']|$))`)
	// dsnSwallowed matches "user= password=x", where the driver reads the next keyword as the value. It leaves out a value
	// in Base64.
	dsnSwallowed = regexp.MustCompile(dsnPairs + dsnKeyword + `\s+([a-z_]+=|[A-Za-z_][\w.]*=[^=\s])`)
	// dsnUnescaped matches a password with an unescaped delimiter, whose end the driver would take for a name.
	dsnUnescaped = regexp.MustCompile(strings.Join([]string{
		`^postgres(ql)?://([^@/]*@|[^@/?]*/)[^?]*@`,              // an @ in the host or the database
		`^postgres(ql)?://[^@/]*\?[a-z_]+=[^@/]*@`,               // a query string in the user information
		`^postgres(ql)?://[^@/]*:.*\?(.*&)?(dbname|host)=[^&]*@`, // an @ in a parameter that errors print
		`^postgres(ql)?://[^@/]*:[^@/]*@.*\?(.*&)?user=[^&]*@`,   // the same for a user, whose name can have one,
		`^postgres(ql)?://[^@/]*:.*\?(.*&)?user=[^&]*@[^&]*/`,    // unless there is another login or a path follows
		dsnPairs + dsnKeyword + `\s*` + dsnQuoted + `\S`,         // text directly after a closing quote
	}, "|"))
)

// These parts of patterns skip whole values, so that the text of a password is never taken for a keyword.
const (
	dsnKeyword = `[^=:\s]+\s*=`
	dsnQuoted  = `'(?:[^'\\]|\\.)*'`
	dsnPairs   = `(?s)^\s*(?:` + dsnKeyword + `\s*(?:` + dsnQuoted + `|(?:[^'\s\\]|\\.)(?:[^\s\\]|\\.)*)\s+)*`
	// dsnBeforeKeyword also accepts a URL without user information.
	dsnBeforeKeyword = `(?:` + dsnPairs + `|^postgres://[^?]*\?(?:.*&)?)`
)

// CheckDSN rejects a DSN that is invalid or would connect somewhere unintended. from names the
// setting. Errors quote neither the DSN nor the driver, because any part may belong to a password.
func CheckDSN(from, dsn string) error {
	config, err := Parse(dsn, Options{})
	if keyword, ok := errors.AsType[*KeywordError](err); ok {
		return fmt.Errorf("%s: %w", from, keyword)
	}
	if err != nil {
		return fmt.Errorf("%s %s; also check any service, file paths and sslmode", from, DSNHelp)
	}
	plain := dsnLogin.ReplaceAllString(config.ConnString(), "postgres://")
	switch empty := dsnEmpty.FindStringSubmatch(plain); {
	case dsnSwallowed.MatchString(plain):
		return fmt.Errorf("%s has a keyword where a value is expected: write an empty value as '' and quote values that contain =", from)
	case !hasValidNames(config):
		return fmt.Errorf("%s %s", from, DSNHelp)
	case empty != nil:
		return fmt.Errorf("%s names an empty %s", from, empty[1])
	case dsnHostGap.MatchString(plain), dsnEmptyHost.MatchString(plain) && !strings.Contains(urlQuery(config.ConnString()), "host="):
		return fmt.Errorf("%s names an empty host or port", from)
	}
	if err := checkSettings(from, config); err != nil || dsnTarget.MatchString(plain) {
		return err
	}
	return fmt.Errorf("%s %s", from, DSNHelp)
}

// hasValidNames reports whether no host, user or database can be a part of a password. Errors of connections print them.
func hasValidNames(config *pgxpool.Config) bool {
	c, text := config.ConnConfig, config.ConnString()
	return isHost(c.Host) && !slices.ContainsFunc(c.Fallbacks, func(f *pgconn.FallbackConfig) bool { return !isHost(f.Host) }) &&
		!dsnInside.MatchString(c.Database) && !dsnInside.MatchString(c.User) && !dsnUnescaped.MatchString(text) && !dsnSwallowed.MatchString(text)
}

// isHost reports whether host is an IP address, a socket directory or a host name.
func isHost(host string) bool {
	_, err := netip.ParseAddr(host)
	return err == nil || filepath.IsAbs(host) || dsnName.MatchString(host)
}

// checkSettings rejects what neither the driver nor PostgreSQL knows.
func checkSettings(from string, config *pgxpool.Config) error {
	for _, name := range slices.Sorted(maps.Keys(config.ConnConfig.RuntimeParams)) {
		word, _, own := strings.Cut(strings.ToLower(name), ".")
		known := slices.Contains(dsnSettings, word)
		if own {
			known = dsnOwn.MatchString(name) && !known && !slices.Contains(dsnKeywords, word)
		}
		unknown := "an unknown keyword"
		if mayShow(config.ConnString(), name) {
			unknown = "the keyword " + name + " that Regent does not know"
		}
		near := input.Near(word, slices.Concat(dsnKeywords, dsnSettings)...)
		switch {
		case known:
		case !dsnWord.MatchString(word):
			return fmt.Errorf("%s %s", from, DSNHelp)
		case len(near) > 0 && len(near) <= 3:
			return fmt.Errorf("%s has %s; did you mean %s?", from, unknown, strings.Join(near, " or "))
		default:
			return fmt.Errorf("%s has %s: put PostgreSQL settings in options='-c NAME=VALUE' and quote values that contain spaces", from, unknown)
		}
	}
	return nil
}

// mayShow reports whether an error may quote a keyword. It may not if that can be the rest of a password with an
// unescaped character.
func mayShow(dsn, keyword string) bool {
	query := urlQuery(dsn)
	before, _, found := strings.Cut("&"+query, "&"+keyword+"=")
	return found && !dsnSecret.MatchString(before) && !strings.Contains(query, "@")
}

// CheckedDSN returns the translation of dsn if it passes CheckDSN.
func CheckedDSN(from, dsn string) (string, error) {
	if err := CheckDSN(from, dsn); err != nil {
		return "", err
	}
	return Translate(dsn)
}

// HasValidNames reports whether the driver accepts dsn, and no host, user or database in it looks like credentials.
func HasValidNames(dsn string) bool {
	config, err := Parse(dsn, Options{})
	return err == nil && hasValidNames(config)
}

// hidden is an error whose own text may contain a password.
type hidden struct {
	text  string
	cause error
}

func (e hidden) Error() string { return e.text }
func (e hidden) Unwrap() error { return e.cause }

// Conceal replaces the text of a failure to connect if the driver may have taken a part of the password for a name,
// which it would quote. It is for callers that must accept more than CheckDSN does.
func Conceal(dsn string, err error) error {
	if _, failed := errors.AsType[*pgconn.ConnectError](err); !failed || HasValidNames(dsn) {
		return err
	}
	return hidden{"cannot connect to the database, and the DSN probably " + DSNHelp, err}
}
