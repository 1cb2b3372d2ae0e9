package connect_test

import (
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/connect"
)

// describe says where a configuration connects, and how well each attempt is protected.
func describe(c *pgx.ConnConfig) string {
	var words []string
	for _, to := range append([]*pgconn.FallbackConfig{{Host: c.Host, Port: c.Port, TLSConfig: c.TLSConfig}}, c.Fallbacks...) {
		protection := "verified"
		switch {
		case to.TLSConfig == nil:
			protection = "plain"
		case to.TLSConfig.InsecureSkipVerify:
			protection = "encrypted"
		case to.TLSConfig.RootCAs != nil:
			protection = "verified by file"
		}
		words = append(words, fmt.Sprintf("%s:%d %s", to.Host, to.Port, protection))
	}
	if c.DefaultQueryExecMode != pgx.QueryExecModeCacheStatement {
		words = append(words, "pooler")
	}
	if len(c.RuntimeParams) > 0 {
		words = append(words, fmt.Sprint(c.RuntimeParams))
	}
	return strings.Join(words, ", ")
}

func TestURLsOfOtherLibraries(t *testing.T) {
	t.Parallel()
	web, authority := httptest.NewTLSServer(nil), filepath.Join(t.TempDir(), "ca.pem")
	web.Close()
	require.NoError(t, os.WriteFile(authority, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw}), 0o600))
	const (
		plain, alchemy, jdbc        = "postgres://app:a+b@db/shop?", "postgresql+asyncpg://app:a+b@db/shop?", "jdbc:postgresql://db/shop?user=app&password=a%2Bb&"
		prefer, encrypted, verified = "db:5432 encrypted, db:5432 plain", "db:5432 encrypted", "db:5432 verified"
	)
	for dsn, want := range map[string]string{
		plain + "schema=public&connection_limit=5&pool_timeout=2&socket_timeout=9": prefer,
		plain + "pgbouncer=true":                                            prefer + ", pooler",
		plain + "pgbouncer=false&statement_cache_size=100":                  prefer,
		plain + "sslmode=require&sslaccept=strict":                          verified,
		plain + "sslaccept=strict&sslcert=" + authority:                     "db:5432 verified by file",
		plain + "sslmode=require&sslaccept=accept_invalid_certs&sslcert=ca": encrypted,
		plain + "sslmode=disable&sslaccept=strict":                          "db:5432 plain",

		plain + "sslmode=no-verify":                   encrypted,
		plain + "ssl=true":                            encrypted,
		plain + "ssl=1":                               verified,
		plain + "ssl=0":                               prefer,
		plain + "sslmode=verify-full&ssl=true":        verified,
		plain + "sslmode=disable&ssl=true":            encrypted,
		plain + "uselibpqcompat=true&sslmode=require": encrypted,
		plain + "options=-c+jit=off&":                 prefer + ", map[options:-c jit=off]",
		plain + "application_name=a+b":                prefer + ", map[application_name:a+b]",

		alchemy + "ssl=require":     encrypted,
		alchemy + "ssl=verify-full": verified,
		alchemy + "prepared_statement_cache_size=0&application_name=a+b": prefer + ", pooler, map[application_name:a b]",
		alchemy + "ssl=disable&host=a:1&host=b%3A2&host=c":               "a:1 plain, b:2 plain, c:5432 plain",

		jdbc + "ssl=true":                 verified,
		jdbc + "ssl":                      verified,
		jdbc + "ssl=true&sslmode=require": encrypted,
		jdbc + "ssl=true&sslfactory=org.postgresql.ssl.NonValidatingFactory":                          encrypted,
		jdbc + "ApplicationName=shop&currentSchema=sales&prepareThreshold=0&targetServerType=primary": prefer + ", pooler, map[application_name:shop]",
		"jdbc:postgresql:shop?user=app&password=a%2Bb&sslmode=disable":                                "localhost:5432 plain",
	} {
		require.NoError(t, connect.CheckDSN("dsn", dsn), dsn)
		translated, err := connect.Translate(dsn)
		require.NoError(t, err, dsn)
		for _, form := range []string{dsn, translated} {
			pool, err := connect.Parse(form, connect.Options{})
			require.NoError(t, err, form)
			c := pool.ConnConfig
			require.Equal(t, want, describe(c), form)
			require.Equal(t, []string{"app", "a+b", "shop"}, []string{c.User, c.Password, c.Database}, form)
		}
	}
}

func TestErrorsNameTheParameter(t *testing.T) {
	t.Parallel()
	for _, pair := range []string{
		"sslidentity=s3cret.p12", "sslaccept=s3cret", "ssl=s3cret", "sslmode=s3cret", "sslmode=%zz", "sslfactory=s3cret", "socketFactory=s3cret",
		"gssEncMode=require", "targetServerType=s3cret", "sslcert=s3cret.pem", "sslrootcert=s3cret.pem", "connect_timeout=s3cret",
		"unheardOf=s3cret", "unix_sock=/s3cret",
	} {
		err := connect.CheckDSN("dsn", "postgres://app:s3cret@db/shop?"+pair)
		require.ErrorContains(t, err, strings.Split(pair, "=")[0]+" ", pair)
		require.NotContains(t, err.Error(), "s3cret")
	}
	require.ErrorContains(t, connect.CheckDSN("dsn", "prisma+postgres://host/?api_key=s3cret"), "direct")
	err := connect.CheckDSN("dsn", "postgres://db/shop?user=app&password=a&s3cret=b")
	require.ErrorContains(t, err, "unknown keyword")
	require.NotContains(t, err.Error(), "s3cret", "it may be the rest of the password")
}

func TestConnectionStringsFromFilesAndDjango(t *testing.T) {
	t.Parallel()
	const rest, pairs = "://app:s3cret@db/shop?sslmode=verify-full", "host=db password='s3cret'"
	const url = "postgresql" + rest
	for dsn, want := range map[string]string{
		url + "\n": url, "\ufeff " + url + "\r\n": url, `"` + url + "\"\n": url, "'" + url + "'": url, `"'` + url + `'"`: url,
		"postgis" + rest: url, "'pgsql" + rest + "'": url, "psql" + rest: url, "timescalegis" + rest: url, "postgresql+psycopg" + rest + "\n": url,
		`"` + pairs + `"`: pairs, pairs: pairs, `host=db password=a\ `: `host=db password=a\ `,
	} {
		got, err := connect.CheckedDSN("DATABASE_URL", dsn)
		require.NoError(t, err, dsn)
		require.Equal(t, want, got)
	}
	for _, dsn := range []string{`""`, `" "`, `"`, `"` + url, `"` + url + "'", "mysql" + rest, `"postgis://app:a@s3cret@db/shop"`} {
		err := connect.CheckDSN("DATABASE_URL", dsn)
		require.ErrorContains(t, err, "DATABASE_URL", dsn)
		require.NotContains(t, err.Error(), "s3cret")
	}
	_, err := connect.Parse(`""`, connect.Options{})
	require.Error(t, err, "empty quotes must not select the default database")
}
