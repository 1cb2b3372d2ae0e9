package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/daemon"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/connect"
)

func TestContextCommands(t *testing.T) {
	s := clitest.Shared(t)
	file := clitest.IsolateConfig(t)
	clitest.ClearDatabaseEnv(t)
	t.Setenv("PG_HOST", "")
	t.Setenv("PG_USER", "")
	t.Setenv("PG_PASSWORD", "")
	password, _, _ := strings.Cut(strings.SplitN(s.DSN(t), ":", 3)[2], "@")
	run := func(code int, stdin string, args ...string) clitest.Result {
		t.Helper()
		got := clitest.Call(t, stdin, args...)
		require.Equal(t, code, got.Code, "%s%s", got.Out, got.Err)
		require.NotContains(t, got.Out+got.Err, "s3cret", args)
		require.NotContains(t, got.Out+got.Err, password, args)
		return got
	}
	require.Equal(t, "[]\n", run(0, "", "context", "list").Out)
	require.Contains(t, run(term.ExitUser, "", "context", "show").Err, "no context is in use")

	run(0, "s3cret\n", "context", "set", "http", "--url", s.URL, "--token", "-")
	run(0, s.DSN(t), "context", "set", "sql", "--dsn", "-")
	st, err := os.Stat(file)
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o600), st.Mode().Perm())
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Contains(t, string(text), "token: s3cret")

	require.Equal(t, "NAME  CURRENT  URL", run(0, "", "context", "list", "-o", "table").Out[:18])
	require.Contains(t, run(0, "", "context", "show", "sql").Out, `"dsn": "postgres://postgres@127.0.0.1:`)
	require.Contains(t, run(0, "", "context", "show", "http").Out, `"hasToken": true`)
	require.Contains(t, run(term.ExitUser, "", "queue", "list", "--context", "none").Err, `there is no context "none"`)

	// Each command by each context: named, in use, and by the environment.
	for _, name := range []string{"http", "sql"} {
		run(0, "", "queue", "list", "--context", name)
		run(0, "", "context", "use", name)
		require.Contains(t, run(0, "", "context", "show").Out, `"current": true`)
		run(0, "", "queue", "list")
	}
	run(0, "", "key", "list")
	run(term.ExitNothing, "", "migrate", "up")
	require.Contains(t, run(term.ExitUser, "", "key", "list", "--context", "http").Err, `context "http" has none`)
	require.Contains(t, run(term.ExitUser, "", "tail", "q", "--context", "http").Err, `context "http" has none`)
	require.Contains(t, run(term.ExitUser, "", "tail", "no-such-queue").Err, "does not exist")
	t.Setenv("REGENT_URL", "http://"+clitest.ClosedAddr)
	run(term.ExitServer, "", "queue", "list", "--retry-for", "1ms")
	run(0, "", "queue", "list", "--context", "sql")
	t.Setenv("REGENT_URL", "")
	t.Setenv("REGENT_CONTEXT", "none")
	run(term.ExitUser, "", "queue", "list")
	t.Setenv("REGENT_CONTEXT", "")

	// Changing the URL removes the token.
	require.Contains(t, run(0, "", "context", "set", "http", "--url", "http://elsewhere").Err, "is dropped")
	require.Contains(t, run(0, "", "context", "show", "http").Out, `"hasToken": false`)

	require.Contains(t, run(term.ExitUser, "", "context", "delete", "sql").Err, "use --yes to confirm")
	run(0, "", "context", "delete", "sql", "--dry-run", "--yes")
	run(0, "", "context", "delete", "sql", "--yes")
	run(term.ExitNothing, "", "context", "delete", "sql", "--yes")
	run(term.ExitUser, "", "context", "show")

	for want, args := range map[string][]string{
		`context "a b": want`:                    {"context", "set", "a b", "--url", "http://x"},
		"needs an address":                       {"context", "set", "x", "--token", "s3cret"},
		"--url is not an address":                {"context", "set", "x", "--url", "s3cret"},
		"--dsn is not a valid connection string": {"context", "set", "x", "--dsn", "postgres://u:s3cret/word@h/d"},
		"--token contains a control":             {"context", "set", "x", "--url", "http://x", "--token", "s3cret\n"},
		"standard input is empty":                {"context", "set", "x", "--url", "http://x", "--token", "-"},
		"cannot both be read":                    {"context", "set", "x", "--dsn", "-", "--token", "-"},
		"at least one of the flags":              {"context", "set", "x"},
		`there is no context "x" (see "`:         {"context", "use", "x"},
		"[context url] were all set":             {"queue", "list", "--context", "http", "--url", "http://x"},
	} {
		require.Contains(t, run(term.ExitUser, "", args...).Err, want)
	}
	require.NoError(t, os.Chmod(file, 0o640))
	require.Contains(t, run(term.ExitUser, "", "queue", "list").Err, "accessible to other users: run chmod 600")
	run(0, "", "queue", "list", "--url", s.URL)
	require.NoError(t, os.WriteFile(file, []byte("contexts: s3cret"), 0o600))
	require.NoError(t, os.Chmod(file, 0o600))
	require.Contains(t, run(term.ExitUser, "", "context", "list").Err, "cannot be read")
}

func TestEmptyAddressIsRejected(t *testing.T) {
	clitest.IsolateConfig(t)
	for flag, commands := range map[string][]string{
		"dsn": {"queue list", "queue delete q --yes", "push q", "tail q", "serve", "migrate up", "migrate --roles", "key list", "doctor", "verify", "top --once", "bench"},
		"url": {"queue list", "group delete g --yes", "top --once"},
	} {
		for _, line := range commands {
			for _, empty := range []string{"", " "} {
				got := clitest.Call(t, "", append(strings.Fields(line), "--"+flag, empty)...)
				require.Equal(t, term.ExitUser, got.Code, line)
				require.Equal(t, "regent: --"+flag+" is empty\n", got.Err, line)
			}
		}
	}
}

func TestWrongPasswordIsAuthError(t *testing.T) {
	t.Parallel()
	u, err := url.Parse(clitest.Shared(t).DSN(t))
	require.NoError(t, err)
	u.User = url.UserPassword(u.User.Username(), "wr0ng")
	for _, line := range []string{"queue list --retry-for 0s", "tail q --retry-for 0s", "migrate status", "migrate up", "key list", "doctor", "verify", "serve"} {
		got := clitest.Call(t, "", append(strings.Fields(line), "--dsn", u.String())...)
		require.Equal(t, term.ExitAuth, got.Code, "%s: %s", line, got.Err)
		require.NotContains(t, got.Err, "wr0ng", line)
	}
}

// Pool settings must not be sent to PostgreSQL.
func TestCommandsAcceptPoolSettings(t *testing.T) {
	t.Parallel()
	u, err := url.Parse(clitest.Shared(t).DSN(t))
	require.NoError(t, err)
	query := u.Query()
	query.Set("pool_max_conns", "3")
	u.RawQuery = query.Encode()
	for line, code := range map[string]int{"queue list": 0, "migrate status": 0, "migrate up": term.ExitNothing, "key list": 0, "tail no-such-queue": term.ExitUser} {
		got := clitest.Call(t, "", append(strings.Fields(line), "--dsn", u.String())...)
		require.Equal(t, code, got.Code, "%s: %s", line, got.Err)
		require.NotContains(t, got.Err, "pool_max_conns", line)
	}
}

// folderWithDSN changes to a directory that contains .regent/dsn and returns the context file's
// path.
func folderWithDSN(t *testing.T, dsn string) (file string) {
	t.Helper()
	file = clitest.IsolateConfig(t)
	clitest.ClearDatabaseEnv(t)
	for _, name := range []string{"PG_HOST", "PG_USER", "PG_PASSWORD"} {
		t.Setenv(name, "")
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.MkdirAll(daemon.DefaultDataDir, 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(daemon.DefaultDataDir, daemon.DSNFile), []byte(dsn), 0o600))
	require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o700))
	return file
}

func TestConnectionErrorsNameTheSetting(t *testing.T) {
	file := folderWithDSN(t, "host=127.0.0.1 port="+clitest.ClosedPort+" user=d dbname=d password=s3cret sslmode=disable")
	silent := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer silent.Close()
	contexts := "contexts:\n  prod: {url: 'http://me:s3cret@" + clitest.ClosedAddr + "'}\n  db: {dsn: 'postgres://me:s3cret@" + clitest.ClosedAddr + "/x?sslmode=disable'}\n  mute: {url: '" + silent.URL + "'}\n"
	for _, c := range []struct{ current, env, line, want string }{
		{"prod", "", "queue list", `cannot connect to http://me:xxxxx@` + clitest.ClosedAddr + ` (context "prod" in use): connection refused`},
		{"prod", "db", "queue list", `cannot connect to postgres://me@` + clitest.ClosedAddr + `/x (context "db" from REGENT_CONTEXT): connection refused`},
		{"", "", "queue list --context prod", `cannot connect to http://me:xxxxx@` + clitest.ClosedAddr + ` (context "prod" from --context): connection refused`},
		{"db", "", "doctor", `cannot connect to postgres://me@` + clitest.ClosedAddr + `/x (context "db" in use): connection refused`},
		{"", "", "tail q", "cannot connect to postgres://d@" + clitest.ClosedAddr + "/d (.regent/dsn): connection refused"},
		{"mute", "", "queue list", `EOF (server selected by context "mute" in use)`},
	} {
		require.NoError(t, os.WriteFile(file, []byte("current: "+c.current+"\n"+contexts), 0o600))
		t.Setenv("REGENT_CONTEXT", c.env)
		args := strings.Fields(c.line)
		if args[0] != "doctor" {
			args = append(args, "--retry-for", "1ms")
		}
		got := clitest.Call(t, "", args...)
		require.Equal(t, term.ExitServer, got.Code, "%s: %s", c.line, got.Err)
		require.Contains(t, got.Err, c.want)
		require.NotContains(t, got.Err, "s3cret")
	}
}

// An incomplete context does not fall back to another database.
func TestIncompleteContextIsRejected(t *testing.T) {
	file := folderWithDSN(t, "host=127.0.0.1 port="+clitest.ClosedPort)
	text := "contexts:\n  prod: {url: 'http://" + clitest.ClosedAddr + "'}\n  none: {token: s3cret}\n  bad: {dsn: 'hosst=x'}\n"
	refused := func(want, line string) {
		t.Helper()
		got := clitest.Call(t, "", strings.Fields(line)...)
		require.Equal(t, term.ExitUser, got.Code, "%s: %s", line, got.Err)
		require.Contains(t, got.Err, want, line)
		require.NotContains(t, got.Err, "s3cret", line)
	}
	for name, want := range map[string]string{
		"prod": `this command needs a database, and context "prod" has none`,
		"none": `this command needs a database, and context "none" has none`,
		"bad":  `the database of context "bad" has an unknown keyword; did you mean host?`,
	} {
		require.NoError(t, os.WriteFile(file, []byte("current: "+name+"\n"+text), 0o600))
		for _, line := range []string{"migrate up", "migrate status", "migrate --roles", "key list", "doctor", "verify", "tail q"} {
			refused(want, line)
			refused(want, line+" --context "+name)
		}
		if name == "prod" {
			continue
		}
		if name == "none" {
			want = `context "none" has neither an address nor a database`
		}
		refused(want, "queue delete q --yes")
		refused(want, "queue delete q --yes --context "+name)
	}
	t.Setenv("REGENT_CONTEXT", "prod")
	refused(`context "prod" has none`, "tail q")
}

// Invalid and misleading DSNs are rejected without printing the password.
func TestDSNValidation(t *testing.T) {
	file := clitest.IsolateConfig(t)
	clitest.ClearDatabaseEnv(t)
	const none, encode, far, empty = "is not a valid connection string", "percent-encoded", "where a value is expected", "names an empty "
	for dsn, want := range map[string]string{
		"app:s3cret@host/db":                 none,
		"app:s3cret@host/db?sslmode=disable": none,
		"postgers://app:s3cret@h/db?a=b":     none,
		"hosst=x":                            "did you mean host?",
		"HOST=x":                             "did you mean host?",
		"host=h gssencmode=require":          "gssencmode must be disable or prefer",
		"host=/tmp hostaddr=127.0.0.1":       "together with one host name",
		"hostname=127.0.0.1":                 "did you mean host?",
		"host.x=h":                           "did you mean host?",
		"host=127.0.0.1 port=" + clitest.ClosedPort + " dbnam=x":        "did you mean dbname?",
		"postgres://" + clitest.ClosedAddr + "/x?statement=":            "did you mean statement_timeout or statement_cache_capacity?",
		"host=h password=my s3cretword=x":                               "options='-c NAME=VALUE' and quote values that contain spaces",
		"host=h PASSWORD=s3cret sslmode=bad":                            none,
		"host=h password = s3cret sslmode=no":                           "file paths and sslmode",
		"host=h password='s3cret":                                       none,
		"host=h password='s3'cret":                                      none,
		"host=h password='s3' cret=x":                                   "quote values that contain spaces",
		"host=h pool_max_conns=s3cret":                                  none,
		"host=h default_query_exec_mode=x":                              none,
		"sslmode=disable":                                               none,
		"application_name=x":                                            none,
		" ":                                                             "is empty",
		"postgres://a:x@s3cret#pw@h/x":                                  encode,
		"postgres://a:12/s3cret@h/x":                                    encode,
		"postgres://a:s3@s3cret@h:1x":                                   encode,
		"postgres://a:12/s?dbname=s3cret@h":                             encode,
		"postgres://a:b@c/s?user=s3cret@h":                              encode,
		"postgres://a:1?user=s3cret@h":                                  encode,
		"postgres://a:1/s?user=s3cret@h/x":                              encode,
		"postgres://a:1/s?host=/s3cret@h/x":                             encode,
		"postgres://a:1/s?x=y&s3cret@h=x":                               encode,
		"host=a@s3cret":                                                 encode,
		"host=a:s3cret dbname=x":                                        encode,
		"host=h password='s3'user=cret":                                 none,
		"dbname=postgres://a:s3cret@h/x":                                none,
		"dbname=a:s3cret@h user=x":                                      none,
		"host=postgres://h/x":                                           none,
		"password= host=prod":                                           far,
		"host=h password=\n user=s3cret":                                far,
		"user= password=s3cret host=h":                                  far,
		"host=h password= dbname=":                                      far,
		"postgres://a:s3cret@:1/x":                                      empty + "host",
		"postgres://a:s3cret@,localhost/x":                              empty + "host",
		"postgres://a:s3cret@localhost,/x":                              empty + "host",
		"postgres://a:s3cret@localhost:/x":                              empty + "host or port",
		"postgres://h/x?host=&port=1":                                   empty + "host",
		"host=''":                                                       empty + "host",
		"host=":                                                         empty + "host",
		"host=a, dbname=x":                                              empty + "host",
		"postgres://a,,b/x":                                             empty + "host",
		"postgres://h/x?host=a,,b":                                      empty + "host",
		"host=h user=' '":                                               empty + "user",
		"host=h user= Password=s3cret":                                  far,
		"application_name='a host=b'":                                   none,
		"postgres://h/x?default_query_exec_mode=exec&password=a&mode=b": "has an unknown keyword",
		"host=a,,b":                                                     empty + "host",
		"host=h dbname=":                                                empty + "dbname",
		"host=h user='' dbname=x":                                       empty + "user",
	} {
		require.Error(t, connect.CheckDSN("--dsn", dsn), "the commands would connect to %s", dsn)
		for _, line := range []string{"queue delete q --yes", "tail q", "migrate up", "key list", "doctor", "verify", "serve"} {
			got := clitest.Call(t, "", append(strings.Fields(line), "--dsn", dsn)...)
			require.Equal(t, term.ExitUser, got.Code, "%s %q: %s", line, dsn, got.Err)
			require.Contains(t, got.Err, want, "%s %q", line, dsn)
			require.NotContains(t, got.Err, "s3", line)
		}
		if dsn == " " {
			continue
		}
		got := clitest.Call(t, "", "context", "set", "bad", "--dsn", dsn)
		require.Equal(t, term.ExitUser, got.Code, dsn)
		require.NotContains(t, got.Err, "s3", dsn)
		require.NoFileExists(t, file)
		require.Equal(t, "(invalid connection string)", target.RedactDSN(dsn), dsn)
		t.Setenv("DATABASE_URL", dsn)
		got = clitest.Call(t, "", "migrate", "up")
		require.Equal(t, term.ExitUser, got.Code, "%q: %s", dsn, got.Err)
		require.Contains(t, got.Err, "DATABASE_URL")
		t.Setenv("DATABASE_URL", "")
	}
	for _, dsn := range []string{
		"postgres://", "postgres:///db", "postgresql://a:b%40%23@h1,h2/x?application_name=y&TimeZone=UTC&queen.tenant=1", "host = h", "user=a",
		"dbname=x options='-c jit=off' statement_timeout=5s pool_max_conns=3", "postgres://h/x?user=me@server", "postgres:///x?host=/tmp/a%40b",
		"postgres://a:x#y@h/x", "postgres://a:12?y@h/x", "postgres://?host=/tmp/a@b", "postgres://a@/x", "postgres://:5433/x?host=/tmp",
		"postgres://[::1]:5433,h:5434,%2Ftmp/x", "host=/tmp port=5433", "host=a,b port=5433,", "host=h password = 'a b=c'", "host=h password=a=b",
		"host = h password = YWJjZA==", `host=h password=a\ b`, "host=h password=", "postgres://h:1/x?user=a&password=b@c", "postgres://a@h/x?password=b@c",
		"jdbc:postgresql://h:5432/x?user=me@server&password=b@c", "postgres://a:b@h:5432/x?host=/tmp",
		"host=h password=YWJjZA== dbname=x", "host=h password='a= b=c'", "host=h password='abc=' options='-c jit=off' application_name='a=b'",
		"host=h password='a host=,'", "postgres://a:?x@h/x", "postgres://a:x,?y@h/x", "postgres://a:user=x@h/x",
		"host=h dbname=a@b password='it\\'s'",
	} {
		require.NoError(t, connect.CheckDSN("--dsn", dsn), dsn)
	}
}

// No error contains four consecutive letters of a password.
func TestNoErrorShowsAPassword(t *testing.T) {
	clitest.IsolateConfig(t)
	clitest.ClearDatabaseEnv(t)
	t.Setenv("REGENT_LISTEN", "")
	t.Setenv("PGHOST", "127.0.0.1")
	t.Setenv("PGPORT", clitest.ClosedPort)
	contexts, err := target.LoadContexts()
	require.NoError(t, err)
	hidden := func(got clitest.Result, password, dsn string) {
		t.Helper()
		require.NotZero(t, got.Code, dsn)
		for i := range len(password) - 3 {
			if piece := password[i : i+4]; strings.Trim(piece, "zZqQxXyY") == "" {
				require.NotContains(t, got.Out+got.Err, piece, dsn)
			}
		}
	}
	for _, odd := range []string{"@", "/", "?", "#", ":", "%", "%z", " ", "=", "'", "\\", "&", ",", "[", "]", "://", "@/", "/@", "?@", ":@", " =", "' ", "= ", "@:", "?a=", "/?dbname=", "?user="} {
		password := "zqxyZQXY" + odd + "xyzqXYZQ" + odd + "yqzxYQZX"
		for _, form := range []string{
			"postgres://u:P@" + clitest.ClosedAddr + "/x", "postgres://u:P@127.0.0.1:1x", "postgresql://P@127.0.0.1:1x/", "postgres://u:P", "postgres://u:1/P@" + clitest.ClosedAddr,
			"postgres://" + clitest.ClosedAddr + "/x?password=P&sslmode=bad", "postgres://" + clitest.ClosedAddr + "/x?user=a&pass=P", "u:P@" + clitest.ClosedAddr + "/x", clitest.ClosedAddr + "/x?password=P",
			"host=127.0.0.1 port=" + clitest.ClosedPort + " password=P", "host=127.0.0.1 port=" + clitest.ClosedPort + " password = P sslmode=bad", "host=127.0.0.1 port=1x PASSWORD=P", "host=127.0.0.1 port=" + clitest.ClosedPort + " password='P' x=1",
			"host=127.0.0.1 port=" + clitest.ClosedPort + " pasword=P", "password= P host=", "host=u:P@127.0.0.1 port=" + clitest.ClosedPort, "dbname=postgres://u:P@" + clitest.ClosedAddr + "/x", "Postgres://u:P@" + clitest.ClosedAddr + "/x?a=b",
		} {
			dsn := strings.Replace(form, "P", password, 1)
			hidden(clitest.Call(t, "", "migrate", "status", "--dsn", dsn), password, dsn)
		}
		dsn := "postgres://u:" + password + "@127.0.0.1:1x/x"
		hidden(clitest.Call(t, "", "queue", "list", "--url", dsn), password, dsn)
		contexts.Contexts["bad"] = target.Connection{DSN: dsn}
		require.NoError(t, contexts.Save())
		hidden(clitest.Call(t, "", "migrate", "status", "--context", "bad"), password, dsn)
		for _, name := range []string{"DATABASE_URL", "PG_HOST", "PG_USER", "PG_DATABASE", "REGENT_LISTEN"} {
			t.Setenv("PG_HOST", "127.0.0.1")
			t.Setenv("PG_PORT", clitest.ClosedPort)
			t.Setenv(name, dsn)
			hidden(clitest.Call(t, "", "serve", "--port", "0"), password, name+"="+dsn)
			clitest.ClearDatabaseEnv(t)
			t.Setenv("REGENT_LISTEN", "")
		}
	}
}

// Without a context file, commands use the default URL.
func TestNoContexts(t *testing.T) {
	clitest.IsolateConfig(t)
	t.Setenv("XDG_CONFIG_HOME", "")
	t.Setenv("HOME", "")
	var remote target.Flags
	cmd := &cobra.Command{}
	remote.AddFlags(cmd, 0)
	got, err := remote.Resolve(cmd)
	require.NoError(t, err)
	require.Equal(t, target.Connection{URL: target.DefaultURL}, got)
	require.Equal(t, term.ExitUser, clitest.Call(t, "", "context", "set", "x", "--url", "http://x").Code)
}

// stubServer serves handler on a loopback port until the test ends.
func stubServer(t *testing.T, handler http.HandlerFunc) *httptest.Server {
	s := httptest.NewServer(clitest.WithLivez(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Regent-Release", "1000")
		handler(w, r)
	}))
	t.Cleanup(s.Close)
	return s
}

func TestDatabaseURLRejectsABadPort(t *testing.T) {
	for _, port := range []string{"many", "0", "-1", "65536", "5432x", "5432 5433"} {
		clitest.ClearDatabaseEnv(t)
		t.Setenv("PG_PORT", port)
		for _, args := range [][]string{{"migrate", "status"}, {"serve", "--port", "0"}, {"doctor"}} {
			got := clitest.Call(t, "", args...)
			require.Equal(t, term.ExitUser, got.Code, args)
			require.Contains(t, got.Err, fmt.Sprintf("PG_PORT must be a port from 1 to 65535, got %q", port), args)
		}
	}
	for cmd, args := range map[*cobra.Command][]string{newServeCmd(): {"--dsn", "postgres://db/x"}, newDevCmd(): nil} {
		require.NoError(t, cmd.ParseFlags(args))
		_, err := (&listenFlags{}).config(cmd)
		require.NoError(t, err, "%s does not ask for it", cmd.Name())
	}
}

func TestSecretFromStandardInputLosesItsByteOrderMark(t *testing.T) {
	t.Parallel()
	flags := contextFlags{token: "-"}
	require.NoError(t, flags.readSecrets(strings.NewReader("\ufeffabc\r\n")))
	require.Equal(t, "abc", flags.token)
}

func TestAddressFromAFileOfVariables(t *testing.T) {
	clitest.IsolateConfig(t)
	t.Setenv("REGENT_TOKEN", "secret\n")
	for address, want := range map[string]string{
		`"http://` + clitest.ClosedAddr + "\"\n": "connection refused", `""`: "REGENT_URL is not an address", "ftp://x": "REGENT_URL is not an address",
	} {
		t.Setenv("REGENT_URL", address)
		require.Contains(t, clitest.Call(t, "", "queue", "list", "--retry-for", "0").Err, want)
	}
}
