package connect

import (
	"cmp"
	"errors"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file translates the URLs of Prisma, SQLAlchemy, asyncpg, node-postgres, postgres.js and JDBC to those of libpq,
// so that an application can pass on the URL that it already has. A URL that libpq accepts keeps its meaning, and no
// translation protects a connection less than the library would.

// dialect is what the scheme of a URL says about its library. Prisma and the Node drivers use libpq's scheme.
type dialect uint8

const (
	libpq dialect = iota
	sqlAlchemy
	jdbc
)

var (
	sqlAlchemyScheme = regexp.MustCompile(`^postgres(ql)?\+\w+://`)
	djangoScheme     = regexp.MustCompile(`^(postgis|pgsql|psql|timescale(gis)?)://`) // of dj-database-url and django-environ
	anyScheme        = regexp.MustCompile(`^[\w+]+:`)
	// libpqURL captures the query string. Unlike in package url, a password can contain ? and #, and hosts can be a list.
	libpqURL = regexp.MustCompile(`(?s)^postgres(?:ql)?://(?:[^@/]*@)?[^?]*\??(.*)`)
)

// unwrap removes what files of secrets and variables leave around a connection string: quotes, and for a URL also white
// space and a byte order mark. Empty quotes stay, because an empty string would select the default database.
func unwrap(dsn string) string {
	text := strings.Trim(dsn, " \t\r\n\ufeff")
	if last := len(text) - 1; last > 0 && (text[0] == '"' || text[0] == '\'') && text[last] == text[0] && strings.TrimSpace(text[1:last]) != "" {
		return unwrap(text[1:last])
	}
	if anyScheme.MatchString(text) {
		return text
	}
	return dsn // its last value may end with an escaped space
}

// plainScheme unwraps a connection string, and replaces the scheme of another library.
func plainScheme(dsn string) (string, dialect) {
	dsn = djangoScheme.ReplaceAllString(unwrap(dsn), "postgresql://")
	if scheme := sqlAlchemyScheme.FindString(dsn); scheme != "" {
		return "postgresql://" + dsn[len(scheme):], sqlAlchemy
	}
	rest, ok := strings.CutPrefix(dsn, "jdbc:postgresql:")
	switch {
	case !ok:
		return dsn, libpq
	case strings.HasPrefix(rest, "//"):
		return "postgresql:" + rest, jdbc
	}
	return "postgresql://localhost/" + strings.TrimPrefix(rest, "/"), jdbc
}

// applicationParameters configure the application's pool, queries and schema, which Regent does not use.
var applicationParameters = []string{
	// Prisma
	"schema", "connection_limit", "pool_timeout", "socket_timeout", "max_connection_lifetime", "max_idle_connection_lifetime",
	"single_use_connections",
	// SQLAlchemy, asyncpg and psycopg
	"async_fallback", "plugin", "command_timeout", "max_cached_statement_lifetime", "max_cacheable_statement_size", "prepare_threshold",
	// node-postgres and postgres.js, and the mark on the URLs that Supabase gives them
	"uselibpqcompat", "query_timeout", "binary", "keepAlive", "max", "idle_timeout", "max_lifetime", "keep_alive", "fetch_types", "supa",
	// JDBC
	"currentSchema", "loginTimeout", "socketTimeout", "cancelSignalTimeout", "tcpKeepAlive", "reWriteBatchedInserts", "stringtype",
	"defaultRowFetchSize", "loadBalanceHosts", "hostRecheckSeconds", "assumeMinServerVersion", "binaryTransfer", "autosave",
	"preparedStatementCacheQueries", "preparedStatementCacheSizeMiB", "preferQueryMode", "loggerLevel",
}

// renamedParameters have the same values in libpq.
var renamedParameters = map[string]string{
	"timeout": "connect_timeout", "connectTimeout": "connect_timeout", "ApplicationName": "application_name",
	"channelBinding": "channel_binding", "sslNegotiation": "sslnegotiation", "requireAuth": "require_auth", "kerberosServerName": "krbsrvname",
}

// poolerValues turn prepared statements off, which applications do for a transaction pooler.
var poolerValues = map[string]string{
	"pgbouncer": "true", "statement_cache_size": "0", "prepared_statement_cache_size": "0", "prepareThreshold": "0", "prepare": "false",
}

// enumeratedParameters give libpq's pair for each value, or "" where the default does the same.
var enumeratedParameters = map[string]map[string]string{
	"direct_tls": {"true": "sslnegotiation=direct", "false": ""},
	"gssEncMode": {"disable": "", "allow": "", "prefer": ""},
	"targetServerType": {
		"any": "target_session_attrs=any", "primary": "target_session_attrs=primary", "master": "target_session_attrs=primary",
		"secondary": "target_session_attrs=standby", "slave": "target_session_attrs=standby", "preferPrimary": "",
		"preferSecondary": "target_session_attrs=prefer-standby", "preferSlave": "target_session_attrs=prefer-standby",
	},
}

const javaClass = "names a Java class, which Regent cannot use"

// refusedParameters may protect the connection, so it must not be attempted without them.
var refusedParameters = map[string]string{
	"sslidentity":   "is not supported: convert the PKCS 12 file to PEM files, and give them as sslcert and sslkey",
	"socketFactory": javaClass, "sslhostnameverifier": javaClass, "sslpasswordcallback": javaClass, "authenticationPluginClassName": javaClass,
}

// Translate returns a connection string as libpq would write it. One that is not a URL only loses the quotes around it.
func Translate(dsn string) (string, error) {
	dsn, from := plainScheme(dsn)
	if strings.HasPrefix(dsn, "prisma://") || strings.HasPrefix(dsn, "prisma+postgres://") {
		return "", &KeywordError{"the scheme prisma", "belongs to Prisma's proxy: use the database's direct postgres:// URL"}
	}
	query := urlQuery(dsn)
	if query == "" {
		return dsn, nil
	}
	t := translation{from: from, tls: map[string]string{}}
	var err error
	for pair := range strings.SplitSeq(query, "&") {
		err = cmp.Or(err, t.add(pair))
	}
	if err = cmp.Or(err, t.addTLS()); err != nil {
		return "", err
	}
	t.addHosts()
	return strings.TrimSuffix(strings.TrimSuffix(dsn, query)+strings.Join(t.pairs, "&"), "?"), nil
}

// urlQuery returns the query string of a URL, or "" for keywords.
func urlQuery(dsn string) string {
	if match := libpqURL.FindStringSubmatch(dsn); match != nil {
		return match[1]
	}
	return ""
}

// refusedParameter returns the parameter of a translated URL for which the driver has probably refused it, or nil.
// The driver's own error cannot be shown, because it quotes values.
func refusedParameter(dsn string) *KeywordError {
	query, _ := url.ParseQuery(urlQuery(dsn)) // it skips what it cannot read
	if query.Has("sslcert") && !query.Has("sslkey") && os.Getenv("PGSSLKEY") == "" {
		return &KeywordError{"sslcert", "needs sslkey; if it is the certificate of the authority, as for Prisma, add sslaccept=strict"}
	}
	for _, name := range []string{"sslrootcert", "sslcert", "sslkey"} {
		path := query.Get(name)
		if _, err := os.Stat(path); err != nil && path != "" && path != "system" {
			return &KeywordError{name, "names a file that cannot be found; a relative path begins at the working directory"}
		}
	}
	if _, err := strconv.ParseUint(query.Get("connect_timeout"), 10, 31); err != nil && query.Has("connect_timeout") {
		return &KeywordError{"connect_timeout", "must be a whole number of seconds"}
	}
	return nil
}

// translation collects the query string of a URL. Values stay percent-encoded.
type translation struct {
	from  dialect
	pairs []string
	tls   map[string]string // the parameters that together decide sslmode
	hosts []string
}

func (t *translation) add(pair string) error {
	name, value, hasValue := strings.Cut(pair, "=")
	// Only libpq takes a plus sign literally, and refuses a second equals sign.
	if t.from != libpq || name == "options" && strings.HasPrefix(value, "-c+") {
		value = strings.ReplaceAll(value, "+", "%20")
	}
	if t.from != libpq || name == "options" {
		value = strings.ReplaceAll(value, "=", "%3D")
	}
	switch {
	case pair == "", slices.Contains(applicationParameters, name):
	case refusedParameters[name] != "":
		return &KeywordError{name, refusedParameters[name]}
	case name == "ssl" && value == "" && t.from == jdbc:
		t.tls[name] = "true"
	case !hasValue:
		t.pairs = append(t.pairs, pair) // the driver refuses it
	case slices.Contains([]string{"ssl", "sslmode", "sslaccept", "sslfactory", "sslcert"}, name):
		t.tls[name] = value
	case name == "host" && t.from == sqlAlchemy:
		t.hosts = append(t.hosts, value)
	case poolerValues[name] != "":
		if strings.EqualFold(value, poolerValues[name]) {
			t.pairs = append(t.pairs, "default_query_exec_mode=cache_describe")
		}
	case enumeratedParameters[name] != nil:
		plain, known := enumeratedParameters[name][value]
		if !known {
			return &KeywordError{name, "has a value that is not supported"}
		} else if plain != "" {
			t.pairs = append(t.pairs, plain)
		}
	default:
		t.pairs = append(t.pairs, cmp.Or(renamedParameters[name], name)+"="+value)
	}
	return nil
}

// sslModes are in the order of their strictness. The empty one leaves the choice to PGSSLMODE.
var sslModes = []string{"", "disable", "allow", "prefer", "require", "verify-ca", "verify-full"}

// addTLS adds the strictest sslmode that any parameter asks for.
func (t *translation) addTLS() error {
	mode, err := t.sslMode("sslmode")
	other, otherErr := t.sslMode("ssl")
	if err = errors.Join(err, otherErr); err != nil {
		return err
	}
	factory := t.tls["sslfactory"]
	if factory != "" && factory != "org.postgresql.ssl.LibPQFactory" && factory != "org.postgresql.ssl.NonValidatingFactory" {
		return &KeywordError{"sslfactory", javaClass + ": set sslmode and sslrootcert instead"}
	}
	if t.from == jdbc && t.tls["ssl"] == "true" && mode == "" && !strings.HasSuffix(factory, "NonValidatingFactory") {
		other = "verify-full"
	}
	mode = sslModes[max(slices.Index(sslModes, mode), slices.Index(sslModes, other))]

	// In a URL for Prisma, sslcert is the certificate of the authority and not that of the client.
	certificate := "sslcert"
	switch accept, isPrisma := t.tls["sslaccept"]; {
	case !isPrisma:
	case accept == "accept_invalid_certs", mode == "disable":
		certificate = ""
	case accept == "strict":
		certificate, mode = "sslrootcert", "verify-full"
	default:
		return &KeywordError{"sslaccept", "must be strict or accept_invalid_certs"}
	}
	if slices.ContainsFunc(t.pairs, func(pair string) bool { return strings.HasPrefix(pair, "sslkey=") }) {
		certificate = "sslcert"
	}
	if file, given := t.tls["sslcert"]; given && certificate != "" {
		t.pairs = append(t.pairs, certificate+"="+file)
	}
	if _, given := t.tls["sslmode"]; given || mode != "" {
		t.pairs = append(t.pairs, "sslmode="+mode)
	}
	return nil
}

// sslMode returns the mode that ssl or sslmode asks for.
func (t *translation) sslMode(name string) (string, error) {
	value, _ := url.PathUnescape(t.tls[name])
	switch value = strings.TrimSpace(value); {
	case value == "no-verify", name == "ssl" && value == "true": // as libpq reads ssl=true
		return "require", nil
	case name == "ssl" && value == "1": // only node-postgres has this form, and it verifies
		return "verify-full", nil
	case name == "ssl" && (value == "0" || value == "false"):
		return "", nil
	case slices.Contains(sslModes, value) && (value != "" || t.tls[name] == ""):
		return value, nil
	}
	return "", &KeywordError{name, "must be disable, allow, prefer, require, verify-ca or verify-full"}
}

var hostWithPort = regexp.MustCompile(`^([\w.-]+)(?::|%3[Aa])(\d+)$`)

// addHosts converts SQLAlchemy's host=a:5432&host=b:5433, of which libpq would keep only the last.
func (t *translation) addHosts() {
	ports := make([]string, len(t.hosts))
	for i, host := range t.hosts {
		if match := hostWithPort.FindStringSubmatch(host); match != nil {
			t.hosts[i], ports[i] = match[1], match[2]
		}
	}
	if len(t.hosts) > 0 {
		t.pairs = append(t.pairs, "host="+strings.Join(t.hosts, ","))
	}
	if cmp.Or(ports...) != "" {
		t.pairs = append(t.pairs, "port="+strings.Join(ports, ","))
	}
}
