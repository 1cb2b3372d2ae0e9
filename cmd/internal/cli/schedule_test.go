package cli

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

// runner returns a function that runs a command on a back end and checks its exit code.
func runner(t *testing.T, backend []string) func(code int, stdin string, args ...string) clitest.Result {
	return func(code int, stdin string, args ...string) clitest.Result {
		t.Helper()
		got := clitest.Call(t, stdin, clitest.With(backend, args...)...)
		require.Equal(t, code, got.Code, "%v: %s%s", args, got.Out, got.Err)
		return got
	}
}

func TestScheduleCommands(t *testing.T) {
	t.Parallel()
	backends := clitest.Backends(t, clitest.Shared(t))
	for backendName, backend := range backends {
		queue, name := "schedule-"+backendName, "new/year ü?"
		run := func(code int, verb string, args ...string) clitest.Result {
			t.Helper()
			return runner(t, backend)(code, "", append([]string{"schedule", verb, queue, name}, args...)...)
		}
		definition := []string{"@yearly", `{"n":  1.50}`, "--timezone", "Asia/Tokyo", "--header", "a=b=c", "--catch-up", "ALL"}
		require.Contains(t, run(0, "set", definition...).Out, `-12-31T15:00:00Z"`)
		for _, other := range backends {
			require.Equal(t, run(0, "show").Out, clitest.Call(t, "", clitest.With(other, "schedule", "show", queue, name)...).Out)
		}
		require.Regexp(t, `(?s)"a": "b=c".*"catchUp": "all"`, run(0, "show").Out)
		require.Contains(t, runner(t, backend)(0, "", "queue", "export", queue).Out, "@yearly", "before the queue exists")
		require.Contains(t, runner(t, backend)(term.ExitUser, "", "queue", "export", queue+"-none").Err, "does not exist")
		run(0, "pause")
		require.Contains(t, run(0, "set", append(definition, "-o", "table")...).Out, "unchanged; it is paused")
		require.Contains(t, runner(t, backend)(0, "", "schedule", "list", queue, "-o", "table").Out, "Asia/Tokyo  paused")
		require.Contains(t, run(0, "resume", "-o", "table").Out, "updated; next at ")
		run(0, "fire")
		require.Contains(t, runner(t, backend)(0, "", "pop", queue, "--wait", "1m").Out, `{"n":  1.50}`)
		require.Contains(t, runner(t, backend)(0, "", "schedule", "preview", "0 0 29 2 *").Out, "-02-29T00:00:00Z")

		require.Contains(t, run(term.ExitUser, "set", "0 0 */2 * 1-5", "1").Err, "crontab")
		require.Contains(t, run(term.ExitUser, "set", "0 25 * * *", "1").Err, `invalid hour "25"`)
		require.Contains(t, run(term.ExitUser, "set", "@daily", "text").Err, "must be one JSON value")
		require.Contains(t, run(term.ExitUser, "set", "@daily", "1", "--header", "a").Err, "NAME=VALUE")
		require.Contains(t, run(term.ExitUser, "delete").Err, "use --yes")
		run(0, "delete", "--yes", "--dry-run")
		run(0, "delete", "--yes")
		run(term.ExitNothing, "delete", "--yes")
		for _, verb := range []string{"show", "pause", "fire"} {
			require.Regexp(t, "no schedule|not found", run(term.ExitUser, verb).Err)
		}
	}
}

func TestManifestSchedules(t *testing.T) {
	t.Parallel()
	for name, backend := range clitest.Backends(t, clitest.Shared(t)) {
		queue, run := "manifest-schedules-"+name, runner(t, backend)
		apply := func(code int, schedules string, flags ...string) clitest.Result {
			t.Helper()
			return run(code, "queue: "+queue+"\noptions: {leaseTime: 7}\n"+schedules, append([]string{"queue", "apply", "-f", "-"}, flags...)...)
		}
		const first = "schedules:\n  a: {cron: '@yearly', payload: {z: 1.50, a: [True, ~, '007', 2027-01-01, <é>]}, headers: {h: v}}\n"
		const both = first + "  b: {cron: '@every 90d', timezone: Asia/Tokyo, payload: null, catchUp: none}\n"
		for wrong, cause := range map[string]string{
			"{cron: '0 0 30 2 *', payload: 1}":      "at line 5: check expression: cron never fires",
			"{cron: '@daily'}":                      ":5: schedules.b.payload: missing",
			"{cron: '@daily', payload: 0x10}":       ":5: schedules.b.payload: the number 0x10",
			"{cron: '@daily', payload: &a [*a]}":    "nested too deeply",
			"{cron: '@daily', payload: 1, tz: UTC}": ":5: schedules.b.tz: unknown field",
		} {
			require.Contains(t, apply(term.ExitUser, first+"  b: "+wrong).Err, cause)
		}
		require.Contains(t, apply(0, both, "--dry-run", "-o", "table").Out, "schedule b")
		require.Equal(t, "[]\n", run(0, "", "schedule", "list", queue).Out)
		apply(0, both)
		require.Contains(t, run(0, "", "schedule", "show", queue, "a", "-o", "ndjson").Out, `{"z":1.50,"a":[true,null,"007","2027-01-01","<é>"]}`)
		run(0, "", "schedule", "pause", queue, "a")
		apply(term.ExitNothing, both)
		apply(term.ExitNothing, "")

		for _, format := range []string{"yaml", "json"} {
			exported := run(0, "", "queue", "export", queue, "-o", format).Out
			run(term.ExitNothing, exported, "queue", "apply", "-f", "-")
			copied := strings.Replace(exported, queue, queue+format, 1)
			run(0, copied, "queue", "apply", "-f", "-")
			require.Equal(t, copied, run(0, "", "queue", "export", queue+format, "-o", format).Out)
			require.Regexp(t, `(?s)leaseTime"?: 7.*paused"?: true.*@every 90d`, copied)
		}
		require.Contains(t, apply(term.ExitUser, first).Err, `schedule "b"`)
		apply(0, first, "--yes")
		run(term.ExitUser, "", "schedule", "show", queue, "b")
		require.Regexp(t, `"c" at line .*crontab`, apply(term.ExitUser, first+"  c: {cron: '0 0 */2 * 1-5', payload: 1}").Err)
		require.Regexp(t, "^regent: warning: .*dlqAfterMaxRetries.*\n$", run(0, "", "queue", "configure", queue, "--dead-letter-queue=false").Err)
	}
}

func TestOperatorsAndManifestsKeepWhatATaskDeclares(t *testing.T) {
	t.Parallel()
	server := clitest.Shared(t)
	conn, err := pgx.Connect(t.Context(), server.DSN(t))
	require.NoError(t, err)
	defer conn.Close(t.Context())
	for name, backend := range clitest.Backends(t, server) {
		queue, run := "declared-schedules-"+name, runner(t, backend)
		define := func(schedules string) {
			_, err := conn.Exec(t.Context(), "SELECT queen.define_job_queue_v1($1, $2)", queue, `{"schedules":[`+schedules+`]}`)
			require.NoError(t, err)
		}
		define(`{"name":"cron","cron":"0 0 29 2 *","timezone":"Asia/Tokyo","payload":7,"unique":true,"priority":"high","expiresMs":9000}`)
		const rest = `.*Asia/Tokyo.*"regent-expires-ms":"9000","regent-priority":"high","regent-unique-key".*"payload":7`
		require.Regexp(t, "0 1 29 2"+rest, run(0, "", "schedule", "set", queue, "cron", "0 1 29 2 *", "null", "-o", "ndjson").Out)
		require.Regexp(t, "0 2 29 2"+rest, run(0, "", "schedule", "set", queue, "cron", "0 2 29 2 *", "-o", "ndjson").Out)
		require.Contains(t, run(term.ExitUser, "", "schedule", "set", queue, "new", "@yearly").Err, "give a PAYLOAD")

		exported := run(0, "", "queue", "export", queue, "-o", "yaml").Out
		require.NotContains(t, exported, "cron")
		outdated := exported + "  schedules: {cron: {cron: '@yearly', payload: 7}}"
		require.Contains(t, run(term.ExitNothing, outdated, "queue", "apply", "-f", "-").Err, "belongs to the code")
		run(term.ExitNothing, exported+"  schedules: {}", "queue", "apply", "-f", "-", "--yes")
		define("")
		run(term.ExitNothing, outdated, "queue", "apply", "-f", "-")

		run(0, "", "schedule", "set", queue, "own", "0 0 29 2 *", "7", "--unique")
		require.Contains(t, run(0, "", "schedule", "set", queue, "own", "0 1 29 2 *", "-o", "ndjson").Out, "regent-unique-key")
		require.NotContains(t, run(0, "", "schedule", "set", queue, "own", "0 1 29 2 *", "--unique=false", "-o", "ndjson").Out, "regent-unique-key")
	}
}
