package integration

import (
	"net/http"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"
)

// supervisorScenarios are about a worker for several queues.
var supervisorScenarios = []scenario{
	{name: "a task with the name of a log waits for its adoption while the others run", run: func(f *fixture) {
		f.exec(`SELECT queen.push_v2('events', '"unused"'); SELECT queen.pop_v2('events', p_auto_ack => true)`)
		r := newRemote(f, workerConfig{Tasks: []remoteTask{{Name: "events", Hook: true}, {Name: "mail"}}})
		f.await(1, "regent task adopt events")
		r.enqueue("events", "message", "{}")
		r.enqueue("mail", "job", "{}")
		r.awaitCall("job", 1)
		require.NotContains(f, f.output.String(), "run message")
		f.exec(`SELECT queen.adopt_task_v1('events')`)
		r.awaitCall("message", 1)
	}},
	{name: "a worker whose only task has the name of a log stops", run: func(f *fixture) {
		f.exec(`SELECT queen.push_v2('events', '"unused"')`)
		f.start(workerConfig{Program: "remoteWorker", Tasks: []remoteTask{{Name: "events", Hook: true}}})
		f.await(1, "regent task adopt events")
		require.Error(f, f.worker.Wait())
	}},
	{name: "a handler of events is refused the jobs of a task", run: func(f *fixture) {
		f.exec(`SELECT queen.define_job_queue_v1('q')`)
		f.push("a", "ok")
		f.onRequest(func(_ http.ResponseWriter, r *request) bool { // as if the handler named no group
			r.URL.RawQuery = strings.Replace(r.URL.RawQuery, "consumerGroup=g", "consumerGroup=__QUEUE_MODE__", 1)
			return false
		})
		f.start(workerConfig{})
		f.await(1, "a consumer group of its own")
		require.Empty(f, f.lines("run"))
		require.Equal(f, []string{"pending"}, f.query(`SELECT state FROM queen.jobs`))
	}},
	{name: "a signal lets the handlers of all queues finish, and its handling is then restored", run: func(f *fixture) {
		f.push("a", "wait", "ok")
		f.query(`SELECT status FROM queen.push_v1('batches', '{"n":7,"do":"wait"}')`)
		f.start(workerConfig{Loop: "several", GraceMs: hourMs, Linger: true})
		f.await(1, "run 1 1")
		f.await(1, "run 7 1")
		// Signals that arrive together, as when a wrapper forwards one, are not a first and a second.
		f.signal(syscall.SIGSTOP, syscall.SIGINT, syscall.SIGTERM, syscall.SIGCONT)
		f.await(1, "regent: stopping")
		f.openGate()
		f.await(1, "say ok")
		f.awaitDone(2)
		require.Equal(f, []string{"2"}, f.available())
		f.terminate()
		require.EqualError(f, f.worker.Wait(), "signal: terminated")
	}},
	{name: "a second signal cancels the handlers and waits for none that ignores this", run: func(f *fixture) {
		f.configure(`{"retryLimit":0}`)
		f.push("a", "stay")
		f.push("b", "ignore")
		f.start(workerConfig{Loop: "several", GraceMs: hourMs, Concurrency: 2})
		f.await(2, "run ")
		f.signal(syscall.SIGINT)
		f.await(1, "regent: stopping")
		time.Sleep(250 * time.Millisecond) // an earlier signal would count as the same
		f.signal(syscall.SIGINT)
		f.await(1, "say StopForced")
		_ = f.worker.Wait() // the status depends on whether the program or the worker ends the process
		require.True(f, f.worker.ProcessState.Exited())
		require.Contains(f, f.output.String(), "regent: handler canceled")
		require.Empty(f, f.deadLetters())
	}},
	{name: "abandoned handlers stop all queues and end the process", run: func(f *fixture) {
		f.push("a", "ignore")
		f.start(workerConfig{Loop: "several", TimeoutMs: 20, GraceMs: 20, MaxAbandoned: 1, Linger: true})
		f.requireExit(1)
		require.Equal(f, []string{"HandlersAbandoned"}, f.lines("say"))
	}},
	{name: "an error of one queue stops the others and is reported", run: func(f *fixture) {
		running := make(chan struct{})
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			if r.URL.Path != "/api/v1/pop/queue/batches" {
				return false
			}
			select {
			case <-running:
			case <-r.Context().Done():
			}
			http.Error(w, `{"error":"not this queue"}`, http.StatusForbidden)
			return true
		})
		f.push("a", "wait", "ok")
		f.start(workerConfig{Loop: "several", GraceMs: hourMs})
		f.await(1, "run 1 1")
		close(running)
		f.await(1, "regent: worker failed")
		require.Regexp(f, `worker failed.*queue \\?"batches`, f.output.String())
		f.openGate()
		f.requireExit(0)
		require.Equal(f, []string{"403"}, f.lines("say"))
		f.awaitDone(1)
		require.Equal(f, []string{"2"}, f.available())
	}},
	{name: "a time that is due while workers are replaced fires once", run: func(f *fixture) {
		var workers []*exec.Cmd
		startWorker := func() {
			pops := f.count("request", ".*/pop/queue/q")
			f.start(workerConfig{Loop: "several", Cron: "@every 1h"})
			f.await(len(workers)+1, "request /api/v1/schedules/batches/tick")
			f.await(pops+1, "request /api/v1/pop/queue/q")
			workers = append(workers, f.worker)
		}
		startWorker()
		f.update(`UPDATE queen.schedules SET next_at = now(), fire_at = now()`)
		f.terminate()
		f.requireExit(0)
		startWorker()
		startWorker()
		for range 2 {
			_, err := f.db.Pool.Exec(f.Context(), `CALL queen.run_maintenance_v1()`)
			require.NoError(f, err)
		}
		f.awaitDone(1)
		for _, f.worker = range workers[1:] {
			f.terminate()
			f.requireExit(0)
		}
		require.Equal(f, "99", f.handled())
		require.Len(f, f.query(`SELECT transaction_id FROM queen.read_v1('batches')`), 1)
	}},
	{name: "a schedule is retried without delaying the handlers, and an invalid one ends the worker", run: func(f *fixture) {
		f.push("a", "ok")
		f.start(workerConfig{Loop: "several", Cron: "never"})
		f.requireExit(0)
		require.Equal(f, []string{"400"}, f.lines("say"))
		require.Empty(f, f.handled())

		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			refused := strings.Contains(r.URL.Path, "/schedules/")
			if refused {
				http.Error(w, "a proxy's page", http.StatusServiceUnavailable)
			}
			return refused
		})
		f.exec(`SELECT queen.set_schedule_v1('batches', 'tick', '0 0 1-31/2 * 1-5', 'null'); UPDATE queen.schedules SET cron = '0 0 */2 * 1-5'`)
		f.start(workerConfig{Loop: "several", Cron: "0 0 */2 * 1-5"})
		f.awaitDone(1)
		f.intercept.Store(nil)
		f.await(1, "regent: schedule has a warning")
		require.Equal(f, []string{"tick"}, f.query(`SELECT name FROM queen.schedules`))
	}},
	{name: "a signal ends a worker whose server does not answer", run: func(f *fixture) {
		f.hold(func(*request) bool { return true })
		f.start(workerConfig{Loop: "several", Cron: "@daily"})
		f.await(1, "request /api/v1/schedules/")
		f.terminate()
		f.await(1, "say ok")
		f.requireExit(0)
	}},
	{name: "a worker's misuse has the same errors", run: func(f *fixture) {
		f.push("a", "ok")
		require.Equal(f, []string{
			`the worker has no handlers`, `queue "q" already has a handler`, `group "g" of queue "q" already has a handler`,
			`queue "q" already has a schedule "tick"`, `the worker is already running`, `nothing can be registered while the worker is running`,
		}, f.runProgram("registrations"))
	}},
}

func (f *fixture) signal(signals ...syscall.Signal) {
	for _, s := range signals {
		require.NoError(f, f.worker.Process.Signal(s))
	}
}
