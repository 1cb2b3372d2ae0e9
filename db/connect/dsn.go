package connect

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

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
	// dsnGiven matches a keyword, its value and any text directly after the closing quote.
	dsnGiven = regexp.MustCompile(`(?s)([^=\s\v]+)[\s\v]*=([\s\v]*)('(?:[^'\\]|\\.)*'|(?:[^\s\v\\]|\\.)*)([^\s\v]?)`)
	// dsnPairs matches text that starts with keyword=.
	dsnPairs = regexp.MustCompile(`^([A-Za-z_][A-Za-z0-9_.]*)=(.*)`)
	// dsnQuery matches a query string within the user information.
	dsnQuery = regexp.MustCompile(`\?[a-z_]+=`)
	// dsnSecret matches the keyword of a password, also a misspelled one.
	dsnSecret = regexp.MustCompile(`(?i)pas|pw|secret|token`)
	// dsnName matches a host name.
	dsnName = regexp.MustCompile(`^[\pL\pN._-]+$`)
	// dsnHost is one host of a URL, in full.
	dsnHost = regexp.MustCompile(`^(\[[^\[\]]+\]|[^\[\]:\s]+)(:[^:]+)?$`)
	// dsnInside matches a URL or credentials where a name is expected.
	dsnInside = regexp.MustCompile(`(?s)://|:.*@`)
)

// CheckDSN rejects a DSN that is invalid or would connect somewhere unintended. from names the
// setting. Errors quote neither the DSN nor the driver, because any part may belong to a password.
func CheckDSN(from, dsn string) error {
	var keyword *KeywordError
	if _, err := Parse(dsn, Options{}); errors.As(err, &keyword) {
		return fmt.Errorf("%s: %w", from, keyword)
	}
	parts := readDSN(dsn)
	settings, ok := parseDSN(dsn)
	switch empty := parts.empty(); {
	case !ok && parts.has("service", "servicefile", "sslmode", "sslrootcert", "sslcert", "sslkey"):
		return fmt.Errorf("%s %s; check the service, the file paths and sslmode", from, DSNHelp)
	case !ok, parts.textAfterQuote, parts.hasUnescapedPassword():
		return fmt.Errorf("%s %s", from, DSNHelp)
	case parts.valueIsKeyword():
		return fmt.Errorf("%s has a keyword where a value is expected: write an empty value as '' and quote values that contain =", from)
	case empty != "":
		return fmt.Errorf("%s names an empty %s", from, empty)
	}
	if err := parts.checkSettings(from, settings); err != nil {
		return err
	}
	if !parts.isURL && !parts.has("host", "port", "user", "password", "dbname", "database", "service", "passfile") {
		return fmt.Errorf("%s %s", from, DSNHelp)
	}
	return nil
}

// parseDSN returns the runtime settings in dsn. It rejects names that contain a URL, because
// connection errors would print its password.
func parseDSN(dsn string) (settings map[string]string, ok bool) {
	config, err := Parse(dsn, Options{})
	if err != nil {
		return nil, false
	}
	hosts := []string{config.ConnConfig.Host}
	for _, f := range config.ConnConfig.Fallbacks {
		hosts = append(hosts, f.Host)
	}
	return config.ConnConfig.RuntimeParams, allOf(hosts, isHost) && !dsnInside.MatchString(config.ConnConfig.Database) && !dsnInside.MatchString(config.ConnConfig.User)
}

// isHost reports whether host is an IP address, a socket directory or a host name.
func isHost(host string) bool {
	_, err := netip.ParseAddr(host)
	return err == nil || filepath.IsAbs(host) || dsnName.MatchString(host)
}

// checkSettings rejects what neither the driver nor PostgreSQL knows.
func (p dsnParts) checkSettings(from string, settings map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		word, _, own := strings.Cut(strings.ToLower(name), ".")
		known := slices.Contains(dsnSettings, word)
		if own {
			known = dsnOwn.MatchString(name) && !known && !slices.Contains(dsnKeywords, word)
		}
		unknown := "an unknown keyword"
		if p.mayShow(name) {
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

// dsnPair is a keyword of a connection string with its value as it is written.
type dsnPair struct {
	word, value string
	afterSpace  bool // unquoted and preceded by a space
}

// dsnParts is a DSN as written. The driver's parsed form hides empty values and delimiters.
type dsnParts struct {
	isURL, hasLogin, textAfterQuote bool
	login, hosts, database, query   string // of a URL
	pairs                           []dsnPair
}

// readDSN splits a DSN as the driver does.
func readDSN(dsn string) (p dsnParts) {
	dsn, _ = plainScheme(dsn)
	rest, isURL := strings.CutPrefix(dsn, "postgresql://")
	if !isURL {
		rest, isURL = strings.CutPrefix(dsn, "postgres://")
	}
	if p.isURL = isURL; !isURL {
		for _, m := range dsnGiven.FindAllStringSubmatch(dsn, -1) {
			value := strings.TrimSuffix(strings.TrimPrefix(m[3], "'"), "'")
			p.textAfterQuote = p.textAfterQuote || m[4] != ""
			p.pairs = append(p.pairs, dsnPair{word: m[1], value: value, afterSpace: m[2] != "" && !strings.HasPrefix(m[3], "'")})
		}
		return p
	}
	if at := strings.IndexAny(rest, "@/"); at >= 0 && rest[at] == '@' {
		p.hasLogin, p.login, rest = true, rest[:at], rest[at+1:]
	}
	rest, query, asked := strings.Cut(rest, "?")
	p.hosts, p.database, _ = strings.Cut(rest, "/")
	if p.query = query; asked {
		for pair := range strings.SplitSeq(query, "&") {
			word, value, _ := strings.Cut(pair, "=")
			if plain, err := url.PathUnescape(word); err == nil {
				word = plain
			}
			p.pairs = append(p.pairs, dsnPair{word: strings.TrimSpace(word), value: value})
		}
	}
	return p
}

func (p dsnParts) has(words ...string) bool {
	return slices.ContainsFunc(p.pairs, func(d dsnPair) bool { return slices.Contains(words, d.word) })
}

// mayShow reports whether an error may quote a keyword. After a password with an unescaped &, it may be the rest of that.
func (p dsnParts) mayShow(word string) bool {
	for _, d := range p.pairs {
		if d.word == word || dsnSecret.MatchString(d.word) {
			return p.isURL && d.word == word
		}
	}
	return false
}

// blame returns the parameter of a URL for which the driver has probably refused it, or nil.
func (p dsnParts) blame() *KeywordError {
	if !p.isURL {
		return nil
	}
	if p.has("sslcert") && !p.has("sslkey", "sslaccept") && os.Getenv("PGSSLKEY") == "" {
		return &KeywordError{"sslcert", "needs sslkey; if it is the certificate of the authority, as for Prisma, add sslaccept=strict"}
	}
	for _, d := range p.pairs {
		value, _ := url.PathUnescape(d.value)
		switch d.word {
		case "sslrootcert", "sslcert", "sslkey":
			if _, err := os.Stat(value); err != nil && value != "" && value != "system" {
				return &KeywordError{d.word, "names a file that cannot be found; a relative path begins at the working directory"}
			}
		case "connect_timeout", "connectTimeout", "timeout":
			if _, err := strconv.ParseUint(value, 10, 31); err != nil {
				return &KeywordError{d.word, "must be a whole number of seconds"}
			}
		}
	}
	return nil
}

// hasUnescapedPassword reports whether an @ appears after the URL's user information, a sign of an
// unescaped password.
func (p dsnParts) hasUnescapedPassword() bool {
	return p.isURL && (strings.Contains(p.hosts+p.database, "@") || dsnQuery.MatchString(p.login) ||
		slices.ContainsFunc(p.pairs, func(d dsnPair) bool { return strings.Contains(d.word+d.value, "@") && !p.mayHoldAt(d) }))
}

// mayHoldAt reports whether an @ is legitimate in d: in a user name or, if the URL has no
// password, in a password or path.
func (p dsnParts) mayHoldAt(d dsnPair) bool {
	switch {
	case d.word == "user":
		return !p.hasLogin && !strings.ContainsAny(d.value, "/:")
	case d.word == "password":
		return !strings.Contains(p.login, ":") && (p.hasLogin || p.has("user"))
	}
	return strings.HasPrefix(d.value, "/") && !strings.Contains(p.login+p.hosts, ":")
}

// valueIsKeyword detects "password= host=db", where the driver reads "host=db" as the password.
func (p dsnParts) valueIsKeyword() bool {
	return slices.ContainsFunc(p.pairs, func(d dsnPair) bool {
		m := dsnPairs.FindStringSubmatch(d.value)
		return d.afterSpace && m != nil && (strings.Trim(m[2], "=") != "" || slices.Contains(dsnKeywords, strings.ToLower(m[1])))
	})
}

// empty returns the first keyword with an empty value, which the driver would replace with a
// default.
func (p dsnParts) empty() string {
	blank := func(s string) bool { return strings.TrimSpace(s) == "" }
	for _, d := range p.pairs {
		if d.word == "host" && slices.ContainsFunc(strings.Split(d.value, ","), blank) ||
			slices.Contains([]string{"port", "user", "dbname", "database", "service"}, d.word) && blank(d.value) {
			return d.word
		}
	}
	whole := func(s string) bool { return dsnHost.MatchString(s) }
	if p.hosts != "" && !p.has("host") && !allOf(strings.Split(p.hosts, ","), whole) {
		return "host or port"
	}
	return ""
}

func allOf(all []string, is func(string) bool) bool {
	return !slices.ContainsFunc(all, func(s string) bool { return !is(s) })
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
	_, ok := parseDSN(dsn)
	return ok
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
	if _, failed := errors.AsType[*pgconn.ConnectError](err); !failed {
		return err
	}
	if p := readDSN(dsn); HasValidNames(dsn) && !p.textAfterQuote && !p.hasUnescapedPassword() && !p.valueIsKeyword() {
		return err
	}
	return hidden{"cannot connect to the database, and the DSN probably " + DSNHelp, err}
}
