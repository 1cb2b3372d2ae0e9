//test:slow
package connect_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/connect"
	"regent.local/regent/db/dbtest"
)

func TestMain(m *testing.M) { dbtest.Main(m) }

func open(t *testing.T, dsn string) *pgxpool.Pool {
	t.Helper()
	config, err := connect.Parse(dsn+"&default_query_exec_mode=exec", connect.Options{})
	require.NoError(t, err)
	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	require.NoError(t, err)
	t.Cleanup(pool.Close)
	return pool
}

func TestSessionSettings(t *testing.T) {
	for _, c := range []struct {
		name, initial, query string
		pooled               bool
		want, severity       string
	}{
		{"synchronous_commit", "off", "", false, "on", connect.Warning},
		{"synchronous_commit", "remote_apply", "", false, "remote_apply", ""},
		{"synchronous_commit", "local", "", false, "local", ""},
		{"synchronous_commit", "on", "&synchronous_commit=off", false, "off", connect.Warning},
		{"synchronous_commit", "on", "&options=-csynchronous_commit%3Doff", false, "off", connect.Warning},
		{"synchronous_commit", "off", "", true, "off", connect.Error},
		{"synchronous_commit", "off", "&synchronous_commit=on", true, "off", connect.Error},
		{"synchronous_commit", "off", "&synchronous_commit=off", true, "off", connect.Warning},
		{"default_transaction_isolation", "serializable", "", false, "read committed", connect.Note},
		{"default_transaction_isolation", "serializable", "", true, "serializable", connect.Error},
		{"standard_conforming_strings", "off", "", false, "on", ""},
		{"client_min_messages", "error", "", true, "error", connect.Warning},
		{"array_nulls", "off", "", false, "on", ""},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			d := dbtest.NewEmpty(t)
			_, err := d.Pool.Exec(t.Context(), fmt.Sprintf("ALTER DATABASE %s SET %s = '%s'", d.Name, c.name, c.initial))
			require.NoError(t, err)
			dsn := d.DSN
			if c.pooled {
				dsn = dbtest.StartPooler(t, d.Pool.Config().ConnConfig).DSN(d.Name)
			}
			pool := open(t, dsn+c.query)
			var got, fsync string
			require.NoError(t, pool.QueryRow(t.Context(), "SELECT current_setting($1), current_setting('fsync')", c.name).Scan(&got, &fsync))
			require.Equal(t, c.want, got)
			problems, err := connect.Check(t.Context(), pool)
			require.NoError(t, err)
			severities := map[string]string{}
			for _, p := range problems {
				severities[p.Setting] = p.Severity
			}
			require.Equal(t, c.severity, severities[c.name])
			require.Equal(t, fsync == "off", severities["fsync"] == connect.Warning)
		})
	}
}

func TestFsyncNeedNotBeOnOnNeon(t *testing.T) {
	t.Parallel()
	problems, err := connect.Check(t.Context(), open(t, dbtest.NewEmpty(t).DSN+"&neon.safekeepers=localhost:5454"))
	require.NoError(t, err)
	i := slices.IndexFunc(problems, func(p connect.Problem) bool { return p.Setting == "fsync" })
	if i >= 0 { // it is on only in a database of REGENT_TEST_DSN
		require.Equal(t, []string{connect.Note, ""}, []string{problems[i].Severity, problems[i].Fix})
	}
}

func TestSeveralHostsRequireAWritableOne(t *testing.T) {
	d := dbtest.NewEmpty(t)
	target := d.Pool.Config().ConnConfig
	second, err := pgxpool.ParseConfig(dbtest.StartPooler(t, target).DSN(d.Name))
	require.NoError(t, err)
	_, err = d.Pool.Exec(t.Context(), "ALTER DATABASE "+d.Name+" SET default_transaction_read_only = on")
	require.NoError(t, err)
	_, err = d.Pool.Exec(t.Context(), "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = $1 AND pid <> pg_backend_pid()", d.Name)
	require.NoError(t, err)
	both := fmt.Sprintf("%s&host=%s,%s&port=%d,%d", d.DSN, target.Host, second.ConnConfig.Host, target.Port, second.ConnConfig.Port)
	require.ErrorContains(t, open(t, both).Ping(t.Context()), "read only")
	require.NoError(t, open(t, both+"&target_session_attrs=any").Ping(t.Context()))
	require.NoError(t, open(t, d.DSN).Ping(t.Context()), "a single host may be read-only")
}

func TestLibpqKeywords(t *testing.T) {
	pool, err := connect.Parse("host=db hostaddr=127.0.0.1 sslmode=require ssl_min_protocol_version=TLSv1.3 keepalives=1 "+
		"keepalives_idle=30 gssencmode=prefer sslcompression=0 fallback_application_name=app", connect.Options{})
	require.NoError(t, err)
	config := pool.ConnConfig
	require.Equal(t, map[string]string{"application_name": "app"}, config.RuntimeParams)
	require.EqualValues(t, tls.VersionTLS13, config.TLSConfig.MinVersion)
	for _, pair := range []string{"gssencmode=require", "sslcrl=file", "keepalives=x", "ssl_max_protocol_version=2", "hostaddr=name"} {
		_, err := connect.Parse("host=db "+pair, connect.Options{})
		require.ErrorContains(t, err, strings.Split(pair, "=")[0])
	}
}

func TestLibpqVariablesCountAsTheirKeywords(t *testing.T) {
	for _, c := range []struct{ variable, value, override string }{
		{"PGGSSENCMODE", "require", "gssencmode=disable"}, {"PGSSLCRL", "file", "sslcrl=''"}, {"PGSSLCRLDIR", "folder", "sslcrldir=''"},
		{"PGREQUIREPEER", "postgres", "requirepeer=''"}, {"PGHOSTADDR", "name", "hostaddr=''"}, {"PGREQUIRESSL", "1", "sslmode=require"},
		{"PGSSLMINPROTOCOLVERSION", "2", "ssl_min_protocol_version=TLSv1.2"}, {"PGSSLMAXPROTOCOLVERSION", "2", "ssl_max_protocol_version=TLSv1.3"},
	} {
		t.Run(c.variable, func(t *testing.T) {
			t.Setenv("PGSSLMODE", "")
			t.Setenv(c.variable, c.value)
			_, err := connect.Parse("host=db", connect.Options{})
			require.ErrorContains(t, err, c.variable)
			_, err = connect.Parse("host=db "+c.override, connect.Options{})
			require.NoError(t, err)
		})
	}
	t.Setenv("PGSSLMINPROTOCOLVERSION", "TLSv1.3")
	t.Setenv("PGHOSTADDR", "127.0.0.1")
	pool, err := connect.Parse("host=db sslmode=require", connect.Options{})
	require.NoError(t, err)
	require.EqualValues(t, tls.VersionTLS13, pool.ConnConfig.TLSConfig.MinVersion)
	addresses, err := pool.ConnConfig.LookupFunc(t.Context(), "db")
	require.NoError(t, err)
	require.Equal(t, []string{"127.0.0.1"}, addresses)
}

// A frozen server accepts connections and never responds. No connect_timeout is set.
func TestUnresponsiveFirstHostIsSkipped(t *testing.T) {
	d := dbtest.NewEmpty(t)
	frozen, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer frozen.Close()
	target := d.Pool.Config().ConnConfig
	pool := open(t, fmt.Sprintf("%s&host=127.0.0.1,%s&port=%d,%d", d.DSN, target.Host, frozen.Addr().(*net.TCPAddr).Port, target.Port))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	require.NoError(t, pool.Ping(ctx))
}
