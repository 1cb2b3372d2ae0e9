package integration

import (
	"context"
	"encoding/json"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/prerequisite"
)

// TestDjango runs real projects on Django 6 with psycopg 3, and on Django 5.2 with django-tasks and psycopg2. The
// quick test runs only the project's own tests, and only on the version that needs no newer Python than the client.
func TestDjango(t *testing.T) {
	t.Parallel()
	t.Run("5", func(t *testing.T) {
		t.Parallel()
		var tests []string
		if testing.Short() {
			tests = []string{"test_app.AppTest.test_the_test_runner"}
		}
		runDjango(t, dbtest.New(t), "5", nil, tests...)
	})
	t.Run("6", func(t *testing.T) {
		dbtest.Slow(t)
		t.Parallel()
		database := dbtest.New(t)
		pooler, err := pgconn.ParseConfig(dbtest.StartPooler(t, database.Pool.Config().ConnConfig).DSN(database.Name))
		require.NoError(t, err)
		address, err := json.Marshal(map[string]any{"HOST": pooler.Host, "PORT": pooler.Port})
		require.NoError(t, err)
		runDjango(t, database, "6", []string{"POOLER=" + string(address)})
	})
}

// TestWagtail runs the tasks of Wagtail's newest long-term release.
func TestWagtail(t *testing.T) {
	dbtest.Long(t)
	t.Parallel()
	runDjango(t, dbtest.New(t), "wagtail", nil, "wagtail_site")
}

// runDjango runs the named tests, or else all, in an environment of .tools/install/django.
func runDjango(t *testing.T, database *dbtest.Database, environment string, variables []string, tests ...string) {
	program, err := regentCommand()
	require.NoError(t, err)
	client, err := filepath.Abs(python.dir)
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	defer cancel()
	var problems strings.Builder
	install := exec.CommandContext(ctx, tool("install/django"), environment)
	install.Stderr = &problems
	interpreter, err := install.Output()
	if err != nil {
		prerequisite.Missing(t, "install Django %s: %v\n%s", environment, err, &problems)
	}
	f := &fixture{db: database}
	cmd := exec.CommandContext(ctx, strings.TrimSpace(string(interpreter)), append([]string{"-m", "unittest"}, tests...)...)
	cmd.Dir = filepath.Join(client, "test", "django_app")
	// Without bytecode, each command would compile Django again.
	cmd.Env = clientEnv(append(variables, "DATABASE_URL="+f.databaseURL(), "REGENT_BIN="+program,
		"PYTHONPATH="+client+":"+filepath.Join(client, "test"), "PYTHONDONTWRITEBYTECODE=")...)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	t.Logf("%s", out)
}
