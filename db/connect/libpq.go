package connect

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// KeywordError reports a libpq keyword that cannot be honored. It never contains the value.
type KeywordError struct{ Keyword, Reason string }

// Error implements error.
func (e *KeywordError) Error() string { return e.Keyword + " " + e.Reason }

// variables has libpq's environment variable for each keyword that matters here and that pgx does not know.
var variables = map[string]string{
	"gssencmode": "PGGSSENCMODE", "sslcrl": "PGSSLCRL", "sslcrldir": "PGSSLCRLDIR", "requirepeer": "PGREQUIREPEER", "hostaddr": "PGHOSTADDR",
	"ssl_min_protocol_version": "PGSSLMINPROTOCOLVERSION", "ssl_max_protocol_version": "PGSSLMAXPROTOCOLVERSION",
}

// UnsetVariables removes those variables from the environment of a process that uses only a private database. They describe another.
func UnsetVariables() {
	for _, variable := range variables {
		_ = os.Unsetenv(variable)
	}
}

// take removes a keyword that pgx would send to the server as a setting, and returns its value. As in libpq, its variable
// applies only if the keyword is absent, so an empty value overrides it.
func take(config *pgconn.Config, keyword string) string {
	value, given := config.RuntimeParams[keyword]
	delete(config.RuntimeParams, keyword)
	if variable := variables[keyword]; !given && variable != "" {
		return os.Getenv(variable)
	}
	return value
}

// refuse returns the error for a keyword. It also names the keyword's variable if that is set.
func refuse(keyword, reason string) error {
	if variable := variables[keyword]; variable != "" && os.Getenv(variable) != "" {
		reason = "(or " + variable + ") " + reason
	}
	return &KeywordError{keyword, reason}
}

// checkRequireSSL refuses libpq's former way to demand TLS, which pgx ignores, unless an sslmode overrides it.
func checkRequireSSL(dsn string) error {
	if strings.HasPrefix(os.Getenv("PGREQUIRESSL"), "1") && os.Getenv("PGSSLMODE") == "" && !strings.Contains(dsn, "sslmode") {
		return &KeywordError{"PGREQUIRESSL", "is not supported; set PGSSLMODE=require"}
	}
	return nil
}

// applyLibpqKeywords handles the keywords that pgx does not know. One that demands
// protection which pgx cannot provide is an error.
func applyLibpqKeywords(config *pgconn.Config) error {
	for _, ignored := range []string{"gsslib", "gssdelegation", "sslcompression", "load_balance_hosts"} {
		take(config, ignored)
	}
	for _, keyword := range []string{"sslcrl", "sslcrldir", "requirepeer"} {
		if take(config, keyword) != "" {
			return refuse(keyword, "is not supported")
		}
	}
	if !slices.Contains([]string{"", "disable", "prefer"}, take(config, "gssencmode")) {
		return refuse("gssencmode", "must be disable or prefer; use sslmode for encryption")
	}
	if name := take(config, "fallback_application_name"); name != "" && config.RuntimeParams["application_name"] == "" {
		config.RuntimeParams["application_name"] = name
	}
	if config.RuntimeParams["client_encoding"] == "auto" {
		config.RuntimeParams["client_encoding"] = "UTF8"
	}
	return errors.Join(applyHostAddr(config), applyKeepalives(config), applyTLSVersions(config))
}

// applyHostAddr connects to hostaddr and keeps host for certificate verification.
func applyHostAddr(config *pgconn.Config) error {
	addr := take(config, "hostaddr")
	if addr == "" {
		return nil
	}
	if net.ParseIP(addr) == nil || filepath.IsAbs(config.Host) || severalHosts(config) {
		return refuse("hostaddr", "must be one IP address, given together with one host name")
	}
	config.LookupFunc = func(context.Context, string) ([]string, error) { return []string{addr}, nil }
	return nil
}

func applyKeepalives(config *pgconn.Config) error {
	values := map[string]int{}
	for _, keyword := range []string{"keepalives", "keepalives_idle", "keepalives_interval", "keepalives_count"} {
		if text := take(config, keyword); text != "" {
			n, err := strconv.ParseUint(text, 10, 31)
			if err != nil {
				return refuse(keyword, "must be a whole number")
			}
			values[keyword] = int(n)
		}
	}
	if len(values) == 0 {
		return nil
	}
	enabled, given := values["keepalives"]
	dialer := &net.Dialer{Timeout: config.ConnectTimeout, KeepAlive: -1, KeepAliveConfig: net.KeepAliveConfig{
		Enable:   !given || enabled != 0,
		Idle:     time.Duration(values["keepalives_idle"]) * time.Second,
		Interval: time.Duration(values["keepalives_interval"]) * time.Second,
		Count:    values["keepalives_count"],
	}}
	config.DialFunc = dialer.DialContext
	return nil
}

func applyTLSVersions(config *pgconn.Config) error {
	versions := map[string]uint16{"": 0, "tlsv1": tls.VersionTLS10, "tlsv1.1": tls.VersionTLS11, "tlsv1.2": tls.VersionTLS12, "tlsv1.3": tls.VersionTLS13}
	var bounds [2]uint16
	for i, keyword := range []string{"ssl_min_protocol_version", "ssl_max_protocol_version"} {
		var ok bool
		if bounds[i], ok = versions[strings.ToLower(take(config, keyword))]; !ok {
			return refuse(keyword, "must be a version such as TLSv1.3")
		}
	}
	for _, host := range append([]*pgconn.FallbackConfig{{TLSConfig: config.TLSConfig}}, config.Fallbacks...) {
		if c := host.TLSConfig; c != nil {
			c.MinVersion, c.MaxVersion = cmp.Or(bounds[0], c.MinVersion), cmp.Or(bounds[1], c.MaxVersion)
		}
	}
	return nil
}
