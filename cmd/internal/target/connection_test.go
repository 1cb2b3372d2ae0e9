package target

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

// The order is: flags, --context, environment, REGENT_CONTEXT, file, default.
func TestResolutionOrder(t *testing.T) {
	file := clitest.IsolateConfig(t)
	require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o700))
	require.NoError(t, os.WriteFile(file, []byte("current: both\ncontexts:\n  both: {url: 'http://both', dsn: host=d, token: t}\n  bare: {url: 'http://bare'}\n  db: {dsn: host=d}\n"), 0o600))
	for _, c := range []struct {
		args, env string
		want      Connection
		database  string // "": rejected
		by, dbBy  string // what chose them
	}{
		{"", "", Connection{URL: "http://both", Token: "t"}, "host=d", `context "both" in use`, `context "both" in use`},
		{"--token x", "", Connection{URL: "http://both", Token: "x"}, "host=d", `context "both" in use`, `context "both" in use`},
		{"", "REGENT_TOKEN=e", Connection{URL: "http://both", Token: "e"}, "host=d", `context "both" in use`, `context "both" in use`},
		{"--url http://u", "", Connection{URL: "http://u"}, "host=d", "--url", `context "both" in use`},
		{"--url http://u", "REGENT_TOKEN=e", Connection{URL: "http://u", Token: "e"}, "host=d", "--url", `context "both" in use`},
		{"--dsn host=f", "REGENT_URL=http://e", Connection{DSN: "host=f"}, "host=f", "--dsn", "--dsn"},
		{"", "REGENT_URL=http://e", Connection{URL: "http://e"}, "host=d", "REGENT_URL", `context "both" in use`},
		{"--token x", "REGENT_URL=http://e REGENT_TOKEN=e", Connection{URL: "http://e", Token: "x"}, "host=d", "REGENT_URL", `context "both" in use`},
		{"--context both", "REGENT_URL=http://e REGENT_TOKEN=e DATABASE_URL=host=e", Connection{URL: "http://both", Token: "t"}, "host=d", `context "both" from --context`, `context "both" from --context`},
		{"--context bare", "REGENT_TOKEN=e", Connection{URL: "http://bare", Token: "e"}, "", `context "bare" from --context`, `context "bare" from --context`},
		{"--context db", "", Connection{DSN: "host=d"}, "host=d", `context "db" from --context`, `context "db" from --context`},
		{"", "REGENT_CONTEXT=db", Connection{DSN: "host=d"}, "host=d", `context "db" from REGENT_CONTEXT`, `context "db" from REGENT_CONTEXT`},
		{"", "REGENT_CONTEXT=db REGENT_URL=http://e DATABASE_URL=host=e", Connection{URL: "http://e"}, "host=e", "REGENT_URL", "DATABASE_URL"},
		{"", "REGENT_CONTEXT=bare PG_HOST=h", Connection{URL: "http://bare"}, "postgres://postgres:postgres@h:5432/postgres?sslmode=disable", `context "bare" from REGENT_CONTEXT`, "the PG_* variables"},
		{"", "REGENT_CONTEXT=bare", Connection{URL: "http://bare"}, "", `context "bare" from REGENT_CONTEXT`, `context "bare" from REGENT_CONTEXT`},
		{"", "REGENT_CONTEXT=bare DATABASE_URL=host=e", Connection{URL: "http://bare"}, "host=e", `context "bare" from REGENT_CONTEXT`, "DATABASE_URL"},
		{"--dsn host=f", "REGENT_CONTEXT=bare", Connection{DSN: "host=f"}, "host=f", "--dsn", "--dsn"},
		{"--context both", "REGENT_CONTEXT=none", Connection{URL: "http://both", Token: "t"}, "host=d", `context "both" from --context`, `context "both" from --context`},
	} {
		t.Run(c.args+" "+c.env, func(t *testing.T) {
			clitest.ClearDatabaseEnv(t)
			for _, name := range []string{"PG_HOST", "PG_USER", "PG_PASSWORD"} {
				t.Setenv(name, "")
				require.NoError(t, os.Unsetenv(name))
			}
			for pair := range strings.FieldsSeq(c.env) {
				name, value, _ := strings.Cut(pair, "=")
				t.Setenv(name, value)
			}
			var target Flags
			cmd := &cobra.Command{}
			target.AddFlags(cmd, 0)
			require.NoError(t, cmd.ParseFlags(strings.Fields(c.args)))
			got, err := target.Resolve(cmd)
			require.NoError(t, err)
			require.Equal(t, c.want, got)
			require.Equal(t, c.by, cmd.Annotations[SourceAnnotation])
			database, err := ResolveDatabase(cmd, target.DSN)
			require.Equal(t, c.dbBy, cmd.Annotations[SourceAnnotation])
			require.Equal(t, c.database == "", err != nil)
			require.Equal(t, c.database, database)
		})
	}
}
