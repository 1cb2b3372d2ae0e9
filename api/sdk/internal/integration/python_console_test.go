package integration

import (
	"io"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/db/dbtest"
)

// argumentsWorker has tasks that return what they have received, as Python writes it.
const argumentsWorker = `
import os
from regent import Regent

regent = Regent(os.environ["REGENT_URL"])

@regent.task("sync")
def sync(account: int) -> str:
    return repr((account,))

@regent.task("send")
def send(user: int, subject: str = "Welcome") -> str:
    return repr((user, subject))

@regent.task("purge")
def purge(filter: dict[str, int], dry_run: bool = False) -> str:
    return repr((filter, dry_run))

regent.work()
`

var hiddenInput = regexp.MustCompile(`<input type="hidden" name="([^"]*)" value="([^"]*)"`)

// TestConsoleEnqueuesForPython enters one value, and arguments by name, into the console's dialog.
//
//test:slow
func TestConsoleEnqueuesForPython(t *testing.T) {
	requireTools(t, &python)
	t.Parallel()
	database := dbtest.New(t)
	server := serveOn(t, func(cfg *api.Config) { cfg.DatabaseURL, cfg.PoolSize = database.DSN, 8 })
	worker := exec.CommandContext(t.Context(), pythonProgram, "-c", argumentsWorker)
	worker.Dir, worker.Env, worker.Stderr = python.dir, clientEnv("REGENT_URL="+server), t.Output()
	require.NoError(t, worker.Start())
	t.Cleanup(func() { _ = worker.Wait() }) // the end of the test's context kills it
	await := func(want, query string, args ...any) {
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			var got string
			require.NoError(c, database.Pool.QueryRow(t.Context(), query, args...).Scan(&got))
			require.Equal(c, want, got, args)
		}, dbtest.Scaled(time.Minute), 50*time.Millisecond)
	}
	await("3", `SELECT count(*)::text FROM queen.queue_definitions`)

	for _, c := range []struct{ task, entered, received string }{
		{"sync", `7`, `(7,)`},
		{"sync", `{"account": 7}`, `(7,)`},
		{"send", `7`, `(7, 'Welcome')`},
		{"send", `{"user": 7}`, `(7, 'Welcome')`},
		{"send", `{"subject": "Hello", "user": 7}`, `(7, 'Hello')`},
		{"purge", `{"age": 30}`, `({'age': 30}, False)`},
		{"purge", `{"filter": {"age": 30}, "dry_run": true}`, `({'age': 30}, True)`},
	} {
		address := server + "/console/enqueue?queue=" + c.task
		dialog, err := http.Get(address)
		form := url.Values{"payload": {c.entered}}
		for _, input := range hiddenInput.FindAllStringSubmatch(bodyOf(t, dialog, err), -1) {
			form.Set(input[1], strings.ReplaceAll(input[2], "&amp;", "&"))
		}
		require.True(t, form.Has("dialog.id"))
		result, err := http.PostForm(address, form)
		bodyOf(t, result, err)
		reference := must(url.Parse(result.Header.Get("HX-Redirect"))).Query().Get("reference")
		await(c.received, `SELECT coalesce(output::json #>> '{}', last_error, state) FROM queen.get_job_v2($1)`, reference)
	}
}

func bodyOf(t *testing.T, response *http.Response, err error) string {
	t.Helper()
	require.NoError(t, err)
	defer response.Body.Close()
	body := string(must(io.ReadAll(response.Body)))
	require.Equal(t, http.StatusOK, response.StatusCode, body)
	return body
}
