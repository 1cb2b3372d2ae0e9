package integration

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dberr"
	"regent.local/regent/db/dbtest"
)

// waitLimit bounds every wait of a scenario. It is far below the workers' pop wait of one hour.
var waitLimit = min(dbtest.Scaled(time.Minute), 5*time.Minute)

// keptLease is the lease time, in milliseconds, of a scenario that waits for renewals but must not lose a lease.
// It implies fixture.longLeases.
const keptLease = 5000

// fixture is the database, server and worker process of one scenario in one language.
type fixture struct {
	*testing.T
	language
	db        *dbtest.Database
	url, gate string
	pushed    int
	task      taskKind // empty if "q" is a plain queue
	worker    *exec.Cmd
	// keepsDefaults prevents the call of shortenRetries.
	keepsDefaults bool
	// input, if set, is the standard input of the next worker.
	input io.Reader
	// output holds what all workers printed, and the lines of fixture.proxy.
	output transcript
	// outage, if not 0, is the status with which the proxy responds instead of the server.
	outage atomic.Int32
	// longLeases makes the proxy ask for leases of an hour, so that no stall ends one. Workers still go by their own lease time.
	longLeases atomic.Bool
	// intercept, if set, sees each request first, and reports whether it has responded.
	intercept atomic.Pointer[func(http.ResponseWriter, *request) bool]
	// connections has the client address of each request as a key.
	connections sync.Map
	// inFlight has each request that is being served as a key.
	inFlight sync.Map
	// processes holds all that start has started.
	processes []*exec.Cmd
}

func newFixture(t *testing.T, l language) *fixture {
	f := &fixture{T: t, language: l, db: dbtest.Reused(t), gate: filepath.Join(t.TempDir(), "gate")}
	f.url = listen(t, startKeptServer(t, f.db), f.proxy)
	t.Cleanup(func() {
		if strings.Contains(f.output.String(), impossibleTransition) {
			t.Error(impossibleTransition)
		}
		if t.Failed() {
			t.Log(f.output.String())
		}
	})
	return f
}

// query returns the only column of a statement's rows.
func (f *fixture) query(sql string, args ...any) []string {
	f.Helper()
	rows, _ := f.db.Pool.Query(f.Context(), f.inGroup(sql), args...)
	values, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(f, err)
	return values
}

func (f *fixture) exec(sql string) {
	f.Helper()
	_, err := f.db.Pool.Exec(f.Context(), f.inGroup(sql))
	require.NoError(f, err)
}

// update changes rows that the server may be using. Such statements do not follow its order of locks, so they start
// again instead of waiting for one, which could end in a deadlock.
func (f *fixture) update(sql string) {
	f.Helper()
	for start := time.Now(); ; {
		_, err := f.db.Pool.Exec(f.Context(), `SET LOCAL lock_timeout = '20ms'; `+sql)
		// PostgreSQL can report a timeout as a cancellation if the lock is granted at the same moment.
		if err == nil || !slices.Contains([]string{"55P03", "57014", "40P01"}, dberr.From(err).Code) || time.Since(start) > waitLimit {
			require.NoError(f, err)
			return
		}
	}
}

func (f *fixture) configure(options string) {
	f.query(`SELECT queen.configure_queue_v1('q', $1)::text`, options)
}

// push pushes a job for each action. Jobs are numbered from 1, and the number is also their id.
func (f *fixture) push(partition string, actions ...string) {
	for _, action := range actions {
		f.pushed++
		f.query(`SELECT status FROM queen.push_v1('q', $1, $2, $3)`, job{f.pushed, action}, partition, fmt.Sprint(f.pushed))
	}
}

// spread pushes a job to each of n new partitions, in one transaction.
func (f *fixture) spread(n int, action string) {
	f.query(`SELECT r.status FROM (
		SELECT array_agg(json_build_object('n', i, 'do', $3::text)) AS jobs, array_agg('p' || i) AS names, array_agg(i::text) AS ids
		FROM generate_series($1::int + 1, $1 + $2::int) i) j, queen.push_many_v1('q', jobs, names, ids) r`, f.pushed, n, action)
	f.pushed += n
}

// shortenRetries gives a handler the three quick retries and the unlimited crashes that the scenarios assume, except for
// the options that a scenario has set.
func (f *fixture) shortenRetries(cfg *workerConfig) {
	cfg.BackoffMs = cmp.Or(cfg.BackoffMs, 1000)
	f.query(`SELECT queen.configure_queue_v1('q', options)::text
		FROM (SELECT '{"retryLimit":3,"maxDeliveries":0}'::jsonb
			- coalesce((SELECT set_options FROM queen.queues WHERE name = 'q' AND deleted_at IS NULL), '{}')) o (options)
		WHERE options <> '{}'`)
}

func (f *fixture) start(cfg workerConfig) {
	if cfg.Program == "" && f.task == "" && !f.keepsDefaults {
		f.shortenRetries(&cfg)
	}
	cfg.URL, cfg.Gate, cfg.Task = f.url, f.gate, f.task
	if cfg.LeaseMs == keptLease {
		f.longLeases.Store(true)
	}
	config, err := json.Marshal(cfg)
	require.NoError(f, err)
	ctx, cancel := context.WithCancel(f.Context())
	worker := exec.CommandContext(ctx, f.command[0], f.command[1:]...)
	if f.tools != nil {
		worker.Dir = f.tools.dir
	}
	worker.Env = clientEnv(workerEnv+"="+string(config), "PYTHONPATH=.")
	output := f.output.file(f)
	worker.Stdin, worker.Stdout, worker.Stderr = f.input, output, output
	f.Cleanup(func() {
		cancel()
		_ = worker.Wait() // the worker was killed or had already exited
	})
	require.NoError(f, worker.Start())
	f.worker, f.processes = worker, append(f.processes, worker)
}

func (f *fixture) terminate() { require.NoError(f, f.worker.Process.Signal(syscall.SIGTERM)) }

// requireExit waits for the worker to end. After the last worker, it also waits for the requests that the server is still
// serving, because they can take, renew or release leases.
func (f *fixture) requireExit(code int) {
	f.Helper()
	worker := f.worker.Process
	defer time.AfterFunc(2*waitLimit, func() { _ = worker.Kill() }).Stop()
	err := f.worker.Wait()
	require.Equal(f, code, f.worker.ProcessState.ExitCode(), "%v", err)
	if !slices.ContainsFunc(f.processes, func(p *exec.Cmd) bool { return p.ProcessState == nil }) {
		f.awaitResponses(func(*request) bool { return true })
	}
}

// awaitResponses waits until no request that matches is being served.
func (f *fixture) awaitResponses(matches func(*request) bool) {
	f.Helper()
	require.Eventually(f, func() bool {
		for r := range f.inFlight.Range {
			if matches(r.(*request)) {
				return false
			}
		}
		return true
	}, waitLimit, 5*time.Millisecond, "requests are still being served")
}

func (f *fixture) openGate() { require.NoError(f, os.WriteFile(f.gate, nil, 0o600)) }

// lines returns the rest of each output line that starts with word.
func (f *fixture) lines(word string) (found []string) {
	for line := range strings.Lines(f.output.String()) {
		if rest, ok := strings.CutPrefix(line, word+" "); ok {
			found = append(found, strings.TrimSpace(rest))
		}
	}
	return found
}

// handled returns the job numbers of all handler calls, separated by spaces.
func (f *fixture) handled() string {
	runs := f.lines("run")
	for i := range runs {
		runs[i], _, _ = strings.Cut(runs[i], " ")
	}
	return strings.Join(runs, " ")
}

// await waits until the output contains text n times.
func (f *fixture) await(n int, text string) {
	f.Helper()
	require.Eventually(f, func() bool { return strings.Count(f.output.String(), text) >= n }, waitLimit, 5*time.Millisecond, "%d times %q", n, text)
}

// awaitOutput waits until a part of the output matches pattern.
func (f *fixture) awaitOutput(pattern string) {
	f.Helper()
	matcher := regexp.MustCompile(pattern)
	require.Eventually(f, func() bool { return matcher.MatchString(f.output.String()) }, waitLimit, 5*time.Millisecond, pattern)
}

// awaitLine waits until a line that starts with word matches pattern.
func (f *fixture) awaitLine(word, pattern string) {
	f.Helper()
	require.Eventually(f, func() bool { return f.count(word, pattern) > 0 }, waitLimit, 5*time.Millisecond, "%s %s", word, pattern)
}

// count returns the number of lines that start with word and whose rest matches pattern.
func (f *fixture) count(word, pattern string) int {
	matcher := regexp.MustCompile("^(" + pattern + ")$")
	return len(slices.DeleteFunc(f.lines(word), func(rest string) bool { return !matcher.MatchString(rest) }))
}

// linesExcept returns those of lines(word) that do not match pattern.
func (f *fixture) linesExcept(word, pattern string) []string {
	return slices.DeleteFunc(f.lines(word), regexp.MustCompile("^("+pattern+")$").MatchString)
}

// awaitLeases waits until the group holds n leases.
func (f *fixture) awaitLeases(n int) {
	f.Helper()
	require.Eventually(f, func() bool { return f.leases() == n }, waitLimit, 5*time.Millisecond, "%d leases", n)
}

func (f *fixture) leases() int {
	return len(f.query(`SELECT worker_id FROM queen.log_consumers WHERE worker_id IS NOT NULL
		UNION SELECT lease_id FROM queen.log_open_messages WHERE lease_id IS NOT NULL`))
}

// awaitDone waits until the group has finished n messages. Each further message gives it more time.
func (f *fixture) awaitDone(n int) {
	f.Helper()
	for before, since := -1, time.Now(); ; time.Sleep(20 * time.Millisecond) {
		done := must(strconv.Atoi(f.query(`SELECT (coalesce(sum(committed + 1), 0) - (SELECT count(*) FROM queen.log_open_messages))::text
			FROM queen.log_consumers`)[0]))
		if done == n {
			return
		} else if done > before {
			before, since = done, time.Now()
		}
		require.Less(f, time.Since(since), waitLimit, "%d of %d messages done", done, n)
	}
}

// awaitQuery waits until a statement returns a row.
func (f *fixture) awaitQuery(sql string) {
	f.Helper()
	require.Eventually(f, func() bool { return len(f.query(sql)) > 0 }, waitLimit, 20*time.Millisecond, sql)
}

// available pops the jobs that another consumer of the group can get now.
func (f *fixture) available() []string {
	return f.query(`SELECT transaction_id FROM queen.pop_v1('q', 100, 'g')`)
}

// deadLetters returns the job number and error of each dead letter.
func (f *fixture) deadLetters() []string {
	return f.query(`SELECT transaction_id || ' ' || error FROM queen.log_dlq ORDER BY "offset"`)
}

func (f *fixture) expireLeases() { f.expireLeasesWhere("true") }

// expireLeasesWhere expires the leases whose id, called lease, meets a condition, and tells the server.
func (f *fixture) expireLeasesWhere(condition string) { f.update(leaseExpiry(condition)) }

func leaseExpiry(condition string) string {
	return `WITH ordered AS (
			UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 second'
			WHERE (SELECT ` + condition + ` FROM (SELECT worker_id AS lease) l WHERE lease IS NOT NULL) RETURNING partition_id, consumer_group
		), unordered AS (
			UPDATE queen.log_open_messages SET due_at = now() - interval '1 second'
			WHERE (SELECT ` + condition + ` FROM (SELECT lease_id AS lease) l WHERE lease IS NOT NULL) RETURNING partition_id, consumer_group
		), due AS (
			UPDATE queen.log_consumers SET next_due = '2000-01-01' WHERE (partition_id, consumer_group) IN (TABLE unordered)
		)
		SELECT queen._record_lease_changes(array_agg(partition_id), array_agg(consumer_group))
		FROM (TABLE ordered UNION TABLE unordered) l HAVING count(*) > 0`
}

// databaseURL returns the DSN as a URL, the only form that all drivers accept.
func (f *fixture) databaseURL() string {
	c := f.db.Pool.Config().ConnConfig
	settings := url.Values{"host": {c.Host}, "port": {fmt.Sprint(c.Port)}, "user": {c.User}, "password": {c.Password}}
	return "postgresql:///" + c.Database + "?" + settings.Encode()
}

// impossibleTransition is what a Go worker logs instead of panicking.
const impossibleTransition = "impossible change of a lease's state"
