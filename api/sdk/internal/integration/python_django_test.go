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
)

// TestDjangoTasks runs a project's own tests, on the oldest supported version of Django.
func TestDjangoTasks(t *testing.T) {
	django := installDjango(t, "5")
	t.Parallel()
	django.run(t, dbtest.New(t), nil, "test_app.AppTest.test_the_test_runner")
}

// TestDjango5 runs real projects on Django 5.2 with django-tasks and psycopg2.
func TestDjango5(t *testing.T) {
	dbtest.Long(t)
	django := installDjango(t, "5")
	t.Parallel()
	django.run(t, dbtest.New(t), nil)
}

// TestDjango6 runs real projects on Django 6 with psycopg 3.
func TestDjango6(t *testing.T) {
	dbtest.Long(t)
	runDjango6(t)
}

//test:slow
func TestDjango6OneOfEachKind(t *testing.T) {
	runDjango6(t,
		"test_app.AppTest.test_the_test_runner", // transactions, results, options and the console
		"test_app.AppTest.test_gunicorn_and_a_worker",
		"test_steps",
		"test_production.ProductionTest.test_behind_pgbouncer",
		"test_released.ReleasedTest.test_the_first_migrate_and_then_tests_beside_the_jobs_of_development",
	)
}

func runDjango6(t *testing.T, tests ...string) {
	django := installDjango(t, "6")
	t.Parallel()
	database := dbtest.New(t)
	pooler, err := pgconn.ParseConfig(dbtest.StartPooler(t, database.Pool.Config().ConnConfig).DSN(database.Name))
	require.NoError(t, err)
	address, err := json.Marshal(map[string]any{"HOST": pooler.Host, "PORT": pooler.Port})
	require.NoError(t, err)
	django.run(t, database, []string{"POOLER=" + string(address)}, tests...)
}

// TestWagtail runs the tasks of Wagtail.
func TestWagtail(t *testing.T) {
	dbtest.Long(t)
	django := installDjango(t, "wagtail")
	t.Parallel()
	django.run(t, dbtest.New(t), nil, "wagtail_site")
}

// A djangoEnvironment has the paths of Python, in an environment of .tools/install/django, and of the regent command.
type djangoEnvironment struct{ interpreter, program string }

func installDjango(t *testing.T, environment string) djangoEnvironment {
	requireTools(t, &python)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	defer cancel()
	var problems strings.Builder
	install := exec.CommandContext(ctx, tool("install/django"), environment)
	install.Stderr = &problems
	interpreter, err := install.Output()
	require.NoError(t, err, "install Django %s: %s", environment, &problems)
	return djangoEnvironment{strings.TrimSpace(string(interpreter)), must(regentCommand())}
}

// run runs the named tests, or else all.
func (d djangoEnvironment) run(t *testing.T, database *dbtest.Database, variables []string, tests ...string) {
	ctx, cancel := context.WithTimeout(t.Context(), 40*time.Minute)
	defer cancel()
	f, client := &fixture{db: database}, must(filepath.Abs(python.dir))
	cmd := exec.CommandContext(ctx, d.interpreter, append([]string{"-m", "unittest"}, tests...)...)
	cmd.Dir = filepath.Join(client, "test", "django_app")
	cmd.Env = clientEnv(append(variables, "DATABASE_URL="+f.databaseURL(), "REGENT_BIN="+d.program,
		"PYTHONPATH="+client+":"+filepath.Join(client, "test"))...)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	t.Logf("%s", out)
}
