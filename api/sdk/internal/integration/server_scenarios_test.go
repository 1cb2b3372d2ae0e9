package integration

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/migrate"
)

// serverScenarios show that the state of a server or a queue neither ends a job that has not run, nor keeps other jobs from running.
var serverScenarios = []scenario{
	{name: "the handler of a redriven job sees its first id, and can acknowledge it", run: func(f *fixture) {
		f.defineTask(unorderedTask)
		f.push("a", "commit")
		f.query(`SELECT a.success::text FROM queen.pop_v1('q', 1) p, queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, NULL, 'dlq') a`)
		f.query(`SELECT queen.redrive_jobs_step_v1('{"task": "q"}')::text`)
		f.start(workerConfig{})
		f.awaitDone(2)
		id, reference, _ := strings.Cut(f.lines("commits")[0], " ")
		require.Equal(f, "1", id)
		require.Equal(f, []string{"1 completed 1"}, f.query(`SELECT concat_ws(' ', transaction_id, state, attempts) FROM queen.get_job_v2($1)`, reference))
	}},
	{name: "a worker refuses an older server and pops nothing", tier: quick, run: func(f *fixture) {
		older := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			f.output.addLine("request", r.URL.Path)
			w.Header().Set("Regent-Release", fmt.Sprint(migrate.Release-1))
		}))
		f.Cleanup(older.Close)
		f.url = older.URL
		refusal := fmt.Sprintf("the server is Regent 0.%d.0, but this client needs 0.%d.0 or later; upgrade the server first", migrate.Release-1, migrate.Release)
		for _, cfg := range []workerConfig{{}, {Program: "echoWorker"}} {
			before := strings.Count(f.output.String(), refusal)
			f.start(cfg)
			f.requireExit(1)
			f.await(before+1, refusal)
		}
		require.Empty(f, f.linesExcept("request", "/livez"))
		require.NotContains(f, f.output.String(), "retrying")
	}},
	{name: "a job waits for a server that has its key", run: func(f *fixture) {
		r := newRemote(f, workerConfig{Tasks: []remoteTask{{Name: "q", RetryLimit: new(0)}}})
		keyed := apitest.NewServerOn(f.T, f.db, apitest.WithKeys(apitest.KeyA, ""))
		keyed.SetEncryption("q", true)
		secret := keyed.PushOne("q", "Default", apitest.Quote(r.jobsURL+"secret")).Reference
		r.awaitReason(secret, "could not decrypt")

		f.url = keyed.Web.URL
		r.start(r.config)
		r.awaitCall("secret", 1)
		r.requireCompletedAtFirstAttempt(secret)
		r.await(1, "jobs are waiting because a server cannot decrypt them")
	}},
	{name: "the failure hook runs for a job from before the encryption", run: func(f *fixture) {
		r := newRemote(f, workerConfig{Tasks: []remoteTask{{Name: "q", Hook: true, RetryLimit: new(0)}}})
		r.enqueue("q", "held", `{}`)
		f.query(`SELECT queen.configure_queue_v1('q', '{"encryptionEnabled": true}')::text`)
		r.end("held", 1, "fail")
		f.awaitQuery(`SELECT queue FROM queen.log_timers`)
		f.exec(`CALL queen.run_maintenance_v1()`)
		r.end("held-hook", 1, "")
	}},
	{name: "the first jobs of a process are spooled during an outage", run: func(f *fixture) {
		ts, link := apitest.NewSpoolServer(f.T, f.TempDir())
		link.SetDown(true)
		f.url, f.input = ts.Web.URL, strings.NewReader("urgent 1\nurgent 2\nplain 3\n")
		f.start(workerConfig{Program: "remoteSite", Tasks: []remoteTask{{Name: "urgent", Priority: "high", RetryLimit: new(7)}, {Name: "plain"}}})
		f.requireExit(0)

		link.SetDown(false)
		ts.ReplaySpool()
		require.ElementsMatch(f, []string{`"1"`, `"2"`}, ts.PopPayloads("urgent", ""))
		require.Equal(f, []string{`"3"`}, ts.PopPayloads("plain", ""))
		for queue, want := range map[string]string{"urgent": "7 86400", "plain": "12 86400"} {
			options := ts.Options(queue)
			require.Equal(f, want, fmt.Sprint(options["retryLimit"], " ", options["completedRetentionSeconds"]), queue)
		}
	}},
	{name: "an uncommitted first job delays only its own task", run: func(f *fixture) {
		tx := must(f.db.Pool.Begin(f.Context()))
		defer func() { _ = tx.Rollback(f.Context()) }()
		must(tx.Exec(f.Context(), `SELECT queen.ensure_job_queue_v1('new')`))
		r := newRemote(f, workerConfig{Tasks: []remoteTask{{Name: "new"}, {Name: "other"}}})
		r.enqueue("other", "other", `{}`)
		r.awaitCall("other", 1)

		must(tx.Exec(f.Context(), `SELECT queen.enqueue_v2('new', to_json($1::text))`, r.jobsURL+"new"))
		require.NoError(f, tx.Commit(f.Context()))
		r.awaitCall("new", 1)
		f.awaitQuery(`SELECT name FROM queen.workers WHERE jsonb_array_length(tasks) = 2`)
	}},
	{name: "a worker stops while a task waits for its definition", run: func(f *fixture) {
		f.hold(func(r *request) bool { return strings.HasSuffix(r.URL.Path, "/new/definition") })
		f.start(workerConfig{Program: "remoteWorker", Tasks: []remoteTask{{Name: "new"}, {Name: "other"}}})
		f.awaitLine("request", "/api/v1/pop/queue/other")
		f.terminate()
		f.requireExit(0)
		require.Equal(f, []string{"other"}, f.query(`SELECT name FROM queen.queues`))
	}},
}

func (r *remote) requireCompletedAtFirstAttempt(reference string) {
	r.Helper()
	r.awaitQuery(fmt.Sprintf(`SELECT state FROM queen.get_job_v2('%s') WHERE state = 'completed'`, reference))
	require.Equal(r, []string{"1"}, r.query(`SELECT attempts::text FROM queen.get_job_v2($1)`, reference))
}
