package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/prerequisite"
	"regent.local/regent/db/embedded"
)

// serveOn starts a server and returns the flags that reach it.
func serveOn(t *testing.T, dsn string, env ...string) []string {
	t.Helper()
	cmd := clitest.Program(t, "serve", "--port", "0", "--dsn", dsn)
	cmd.Env = append(append(cmd.Env, "DB_POOL_SIZE=4"), env...)
	s := clitest.LaunchCmd(t, cmd)
	t.Cleanup(func() { s.Signal(t, os.Interrupt) })
	return []string{"--url", s.URL}
}

func TestCommandsThroughPooler(t *testing.T) {
	t.Parallel()
	dsn, conn := ownDatabase(t, "pooled")
	succeed(t, nil, "", "migrate", "up", "--dsn", dsn)
	execAll(t, conn, "ALTER DATABASE pooled SET default_transaction_isolation = 'repeatable read'", "ALTER DATABASE pooled SET synchronous_commit = off")
	pooler := dbtest.StartPooler(t, conn.Config())
	backend := []string{"--dsn", pooler.DSN("pooled")}
	env := []string{"REGENT_EXEC_MODE=cache_describe", "REGENT_LISTEN=false"}

	fixes := regexp.MustCompile(`ALTER ROLE \S+ IN DATABASE pooled .*?;`).FindAllString(clitest.Call(t, "", clitest.With(backend, "doctor")...).Out, -1)
	require.Len(t, fixes, 2)
	serve := clitest.Program(t, clitest.With(backend, "serve", "--port", "0")...)
	serve.Env = append(serve.Env, env...)
	out, err := serve.CombinedOutput()
	require.Error(t, err)
	for _, fix := range fixes {
		require.Contains(t, string(out), fix)
	}
	execAll(t, conn, fixes...)
	pooler.Kill()
	pooler.Start()

	succeed(t, serveOn(t, backend[1], env...), "1\n", "push", "q")
	for range 2 { // the second round reuses the pooler's sessions
		succeed(t, backend, "2\n", "push", "q")
		succeed(t, backend, succeed(t, backend, "", "pop", "q").Out, "ack", "-")
		for _, line := range []string{"queue configure q", "queue list", "group list", "tail q", "top --once", "key list", "verify", "migrate status"} {
			succeed(t, backend, "", strings.Fields(line)...)
		}
	}
}

func TestUnusualDatabaseDefaults(t *testing.T) {
	t.Parallel()
	dsn, conn := ownDatabase(t, "unusual")
	for _, setting := range []string{"synchronous_commit = off", "default_transaction_isolation = serializable", "standard_conforming_strings = off",
		"array_nulls = off", "transform_null_equals = on", "datestyle = 'SQL, DMY'", "intervalstyle = sql_standard", "bytea_output = escape",
		"timezone = 'Asia/Kathmandu'", "search_path = nowhere"} {
		execAll(t, conn, "ALTER DATABASE unusual SET "+setting)
	}
	dsn += "&keepalives=1&keepalives_idle=30&gssencmode=disable&host=db.invalid&hostaddr=127.0.0.1"
	succeed(t, nil, "", "migrate", "up", "--dsn", dsn)
	execAll(t, conn, "ALTER TABLE queen.log_segments ADD CHECK (current_setting('synchronous_commit') = 'on')")
	for queue, backend := range map[string][]string{"http": serveOn(t, dsn, "REGENT_LISTEN="+dsn), "sql": {"--dsn", dsn}} {
		clitest.DeadLetterAll(t, backend, queue, "p", 2)
		succeed(t, backend, "", "dlq", "redrive", queue, "--yes", "--since", "1h ago")
		succeed(t, backend, "", "group", "seek", "g", queue, "--to", "1h ago", "--yes")
		require.Equal(t, 4, strings.Count(succeed(t, backend, "", "pop", queue, "--group", "g", "--batch", "9").Out, "\n"))
	}
	succeed(t, nil, "", "verify", "--dsn", dsn)
	doctor := clitest.Call(t, "", "doctor", "--dsn", dsn)
	require.Contains(t, doctor.Out, "synchronous_commit defaults to off", doctor.Err)
}

func TestLatin1Database(t *testing.T) {
	t.Parallel()
	dsn, conn := ownDatabase(t, "latin", "ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0")
	rejected := clitest.Call(t, "", "migrate", "up", "--dsn", dsn)
	require.Equal(t, term.ExitUser, rejected.Code)
	require.Contains(t, rejected.Err, "client_encoding=UTF8")

	converted := dsn + "&client_encoding=UTF8"
	succeed(t, nil, "", "migrate", "up", "--dsn", converted)
	execAll(t, conn, "SET client_encoding = 'UTF8'", `SELECT queen.push_v1('café', '"café"'), queen.push_v1('mixed', '"café"')`)
	var renewed int
	require.NoError(t, conn.QueryRow(t.Context(), `SELECT e.renewed
		FROM queen.pop_v1('café', 1, 'ÿÿ') p, queen.log_extend_lease_v1(p.lease_id, 60) e`).Scan(&renewed))
	require.Equal(t, 1, renewed)
	server := serveOn(t, converted)
	require.Contains(t, succeed(t, server, "", "pop", "café").Out, `"data":"café"`)
	emoji := clitest.Call(t, `"😀"`, clitest.With(server, "push", "café")...)
	require.Equal(t, term.ExitUser, emoji.Code, emoji.Err)
	require.Contains(t, emoji.Err, "LATIN1")

	// An existing installation without conversion returns text from both sources.
	server = serveOn(t, dsn)
	succeed(t, server, `"é😀"`, "push", "mixed")
	for group, backend := range map[string][]string{"http": server, "sql": {"--dsn", dsn}} {
		for _, args := range [][]string{{"pop", "mixed", "--group", group, "--from", "all", "--batch", "2"}, {"message", "list", "mixed"}} {
			out := succeed(t, backend, "", args...).Out
			require.Contains(t, out, `"café"`, "%s %v", group, args)
			require.Contains(t, out, `"é😀"`, "%s %v", group, args)
		}
	}
	require.Contains(t, clitest.Call(t, "", "doctor", "--dsn", dsn).Out, "sessions use LATIN1")
}

func TestSchemaOnlyDump(t *testing.T) {
	t.Parallel()
	source, _ := ownDatabase(t, "dump_source")
	copied, _ := ownDatabase(t, "dump_target")
	succeed(t, nil, "", "migrate", "up", "--dsn", source)
	bin, err := embedded.FindBinaries("")
	require.NoError(t, err)
	if _, err := os.Stat(filepath.Join(bin, "pg_dump")); err != nil {
		prerequisite.Missing(t, "this PostgreSQL has no pg_dump")
	}
	shell := func(line string) {
		line = strings.NewReplacer("SOURCE", `"$1"`, "TARGET", `-X -v ON_ERROR_STOP=1 "$2"`).Replace(line)
		out, err := exec.CommandContext(t.Context(), "sh", "-c", `PATH="$0:$PATH"; `+line, bin, source, copied).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	shell("pg_dump -s SOURCE | psql TARGET")
	var remedy string
	for _, line := range []string{"migrate up", "serve --port 0", "doctor"} {
		got := clitest.Call(t, "", append(strings.Fields(line), "--dsn", copied)...)
		remedy = regexp.MustCompile(`pg_dump .* TARGET`).FindString(got.Out + got.Err)
		require.NotEmpty(t, remedy, "%s: %v", line, got)
	}
	shell(remedy)
	succeed(t, serveOn(t, copied), "1\n", "push", "q")
}
