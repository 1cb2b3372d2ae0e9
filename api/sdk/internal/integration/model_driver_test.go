package integration

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/db/dbtest"
)

// patience is how long the driver waits while no call starts. It is longer than any delay in a plan.
const patience = workerWait + 10*time.Second

// A driver carries out a plan, and starts each worker again when it has ended.
type driver struct {
	*testing.T
	*history
	sql      *fixture
	language language
	urls     []string
	log      eventLog
	unread   *bufio.Reader
	partial  []byte // the line that a process is still writing
	output   transcript
	workers  []worker
	running  sync.WaitGroup
	ending   bool     // workers are no longer started again
	current  controls // as last set
	// unfinished has the messages that the group has not finished, according to the tables.
	unfinished []int
	queried    time.Time // when it was read
	byPID      map[int]*process
	outage     sync.RWMutex // while the driver holds it, requests wait
}

type worker struct {
	id int
	*exec.Cmd
}

func newDriver(t *testing.T, l language, p plan) *driver {
	d := &driver{T: t, language: l, sql: &fixture{T: t, db: dbtest.New(t)}, workers: make([]worker, p.Workers)}
	p.Program, p.Dir, p.Database = "model", t.TempDir(), d.sql.databaseURL()
	d.history = &history{plan: p, python: l.tools == &python, began: time.Now(), pushed: map[int]moment{}}
	d.cancellations, d.retried = map[int]*cancellation{}, map[int]moment{}
	d.byPID = map[int]*process{}
	d.log = openEventLog(p.Dir, 0)
	reader := must(os.Open(d.log.Name()))
	d.unread = bufio.NewReader(reader)
	t.Cleanup(func() {
		_, _ = d.log.Close(), reader.Close() // the test is over
	})
	d.log.add(event{Kind: "spawn"})
	for range p.Servers {
		configure := func(cfg *api.Config) { cfg.DatabaseURL, cfg.PoolSize = d.sql.db.DSN, 4 }
		d.urls = append(d.urls, serveBehind(t, configure, d.timeRequest))
	}
	t.Cleanup(func() {
		d.running.Wait() // the end of the test's context has killed them
		if t.Failed() {
			d.keepLog()
		}
	})
	return d
}

// keepLog copies the log and the workers' output to a file that outlasts the test.
func (d *driver) keepLog() {
	kept := must(os.CreateTemp("", "regent-model-*.log"))
	defer kept.Close()
	must(fmt.Fprintf(kept, "%s\n%s", must(os.ReadFile(d.log.Name())), d.output.String()))
	d.Logf("the log, which begins at %d, is in %s", d.began.UnixMilli(), kept.Name())
}

// emptyRecorder notes the response to a pop without messages. It has a body only if the group conflates.
type emptyRecorder struct {
	http.ResponseWriter
	empty bool
}

func (r *emptyRecorder) WriteHeader(status int) {
	r.empty = status == http.StatusNoContent
	r.ResponseWriter.WriteHeader(status)
}

func (r *emptyRecorder) Write(body []byte) (int, error) {
	r.empty = r.empty || bytes.Contains(body, []byte(`"messages":[]`))
	return r.ResponseWriter.Write(body)
}

func (r *emptyRecorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }

// timeRequest logs a slow request. A pop that delivers may have taken its leases at any time while it waited.
func (d *driver) timeRequest(server http.Handler, w http.ResponseWriter, r *http.Request) {
	d.outage.RLock()
	d.outage.RUnlock() //lint:ignore SA2001 it only waits for the end of an outage
	began, response := time.Now(), &emptyRecorder{ResponseWriter: w}
	server.ServeHTTP(response, r)
	took := time.Since(began)
	if response.empty {
		took -= popWait
	}
	if took > popWait && !strings.HasPrefix(r.URL.Path, "/api/v1/wait") { // tasks wait there for longer
		d.log.add(event{Kind: "slow", Ms: int(took.Milliseconds())})
	}
}

func (d *driver) giveUp(format string, args ...any) {
	d.unreached = append(d.unreached, fmt.Sprintf(format, args...))
}

func (d *driver) run() {
	d.prepareQueue()
	d.set(d.Controls)
	for i, a := range d.Actions {
		since := d.latest
		d.await(func() bool { return d.started(0) > 0 && (d.started(since) >= 8*(i+1) || d.idle(time.Second)) })
		d.act(a)
	}
	if d.current.Rate.hourly() {
		d.spendTokens()
	}
	if d.has("hang") {
		d.outlastHangingCalls()
	}
	d.finished = d.await(func() bool { return len(d.unfinished) == 0 }) && !d.endless()
	if !d.finished {
		d.giveUp("the messages %v were not finished after %d calls in %d processes", d.unfinished, len(d.calls), len(d.processes)-1)
	}
	d.ending = true
	for i := range d.workers {
		d.act(action{Do: "stop", N: i})
	}
	d.readCount()
	d.readResults()
	if d.finished {
		d.readStatuses()
	}
}

func (d *driver) prepareQueue() {
	if d.Task != "" {
		d.sql.defineTask(d.Task)
	}
	d.sql.configure(fmt.Sprintf(`{"retryLimit":%d,"maxDeliveries":%d}`, d.RetryLimit, d.MaxDeliveries))
	must(d.sql.db.Pool.Exec(d.Context(), recordExpiries))
	if d.Priorities {
		d.sql.configure(`{"ordered":false,"spreadPartitions":1}`)
	}
	d.push(filter(d.all(), func(n int) bool {
		return (!d.Options.Conflation || n%d.PerPartition == 0) && (!d.Priorities || d.partitionOf(n) < 2)
	}))
}

// pushMore gives a conflating group its messages while it runs: the next one of each partition that has begun, unless
// four are unfinished. Some therefore arrive during a call or a back-off, and some after their partition is empty.
func (d *driver) pushMore() {
	messages := filter(d.unfinished, func(n int) bool {
		first := n - n%d.PerPartition
		begun := len(d.callsOf(first)) > 0 || !slices.Contains(d.unfinished, first)
		return d.pushed[n] == 0 && d.pushed[n-1] > 0 && begun && (n-4 < first || !slices.Contains(d.unfinished, n-4))
	})
	if len(messages) > 0 {
		d.push(messages)
	}
}

func (d *driver) push(messages []int) {
	var tasks, partitions, ids, headers []string
	for _, n := range messages {
		partition, id := d.plan.pushedAs(n)
		header := "{}"
		if d.Priorities {
			header = fmt.Sprintf(`{"regent-priority":%q}`, []string{"low", "normal", "high"}[d.partitionOf(n)])
		}
		headers = append(headers, header)
		tasks = append(tasks, string(must(json.Marshal(d.task(n)))))
		partitions, ids = append(partitions, partition), append(ids, id)
	}
	d.sql.query(`SELECT status FROM queen.push_many_v2('q', $1::text[]::json[], $2, $3, NULL, $4::text[]::jsonb[])`, tasks, partitions, ids, headers)
	d.log.add(event{Kind: "pushed", Messages: messages})
	d.readLog()
}

func (d *driver) readResults() {
	d.deadLetters, d.effects = map[int]string{}, map[int]int{}
	for _, row := range d.sql.deadLetters() {
		id, text, _ := strings.Cut(row, " ")
		d.deadLetters[must(strconv.Atoi(id[1:]))] = text
	}
	for _, n := range d.sql.query(`SELECT payload::text FROM queen.pop_v1('effects', 1000)`) {
		d.effects[must(strconv.Atoi(n))]++
	}
	d.readExpiries()
}

func (d *driver) act(a action) {
	next := d.current
	switch a.Do {
	case "pause group", "pause queue":
		paused := next
		paused.GroupPaused, paused.QueuePaused = a.Do == "pause group", a.Do == "pause queue"
		d.set(paused)
		d.sleep(2 * time.Second)
		d.set(next)
	case "limit concurrency":
		next.MaxConcurrency = a.N
		next.PartitionConcurrency = min(next.PartitionConcurrency, a.N)
		d.set(next)
	case "limit rate":
		next.Rate = a.Rate
		d.set(next)
	case "limit partitions":
		next.PartitionConcurrency, next.PartitionRate = a.N, rate{15 * a.N, 1}
		d.set(next)
	case "seek":
		d.seek(a.N % d.Partitions)
	case "outage":
		d.outage.Lock()
		began := time.Now()
		time.Sleep(leaseTime + gracePeriod)
		d.log.add(event{Kind: "outage", Ms: int(time.Since(began).Milliseconds())})
		d.outage.Unlock()
	case "push high":
		d.push(d.all()[2*d.PerPartition:])
	case "switch order":
		next.Unordered = !next.Unordered
		d.set(next)
	case "stop", "kill":
		d.end(a.N%len(d.workers), a.Do)
	}
}

// set pauses or resumes the queue, or else changes its order and the controls of the group.
func (d *driver) set(c controls) {
	changes := map[string]any{"paused": c.GroupPaused, "maxConcurrency": nil, "rateLimit": nil, "partitionConcurrency": nil, "partitionRate": nil}
	if c.MaxConcurrency > 0 {
		changes["maxConcurrency"] = c.MaxConcurrency
	}
	if c.Rate.Messages > 0 {
		changes["rateLimit"] = c.Rate
	}
	if c.PartitionConcurrency > 0 {
		changes["partitionConcurrency"] = c.PartitionConcurrency
	}
	if c.PartitionRate.Messages > 0 {
		changes["partitionRate"] = c.PartitionRate
	}
	d.log.add(event{Kind: "change", Controls: &c})
	switch {
	case c.QueuePaused:
		d.sql.query(`SELECT queen.pause_queue_v1('q')::text`)
	case d.current.QueuePaused:
		d.sql.query(`SELECT queen.resume_queue_v1('q')::text`)
	case c != d.current:
		d.sql.configure(fmt.Sprintf(`{"ordered":%t}`, !c.Unordered))
		d.sql.query(`SELECT queen.set_group_controls_v1('q', 'g', $1)::text`, changes)
	}
	d.log.add(event{Kind: "changed"})
	d.current = c
	d.poll()
}

// end stops or kills a worker, and waits for its process to end.
func (d *driver) end(i int, how string) {
	if !d.await(func() bool { return d.processes[d.workers[i].id].ready != never }) {
		how = "kill"
	}
	w := d.workers[i]
	exited := func() bool { return d.processes[w.id].exited != never }
	d.log.add(event{Kind: how, Process: w.id})
	_ = w.Process.Signal(map[string]os.Signal{"stop": syscall.SIGTERM, "kill": os.Kill}[how]) // it may have ended
	if !d.await(exited) && how == "stop" && !d.endless() {
		d.giveUp("process %d did not end after a stop", w.id)
		d.end(i, "kill")
	}
}

// spendTokens waits until the workers have used up an hourly limit, and then removes it. A bucket starts full, and
// only started messages, and leases that expire or that a seek ends, keep their tokens. The lease of a hanging call also
// holds some.
func (d *driver) spendTokens() {
	limits := ratePeriods(d.history)
	limit := limits[len(limits)-1]
	countable := func() bool {
		d.readExpiries()
		return len(limits) == 1 && len(d.expiries) == 0 && len(d.seeks) == 0 && !d.has("hang")
	}
	if !d.await(func() bool {
		return d.started(limit.requested) >= limit.value.Messages || len(d.unfinished) == 0 || !countable()
	}) {
		d.giveUp("only %d messages started under the limit %v", d.started(limit.requested), limit.value)
	}
	d.await(func() bool { return d.idle(time.Second) })
	d.act(action{Do: "limit rate"})
}

// outlastHangingCalls waits until all that hanging calls may not hold up is done and their leases would have expired.
// It then lets them return.
func (d *driver) outlastHangingCalls() {
	d.act(action{Do: "limit concurrency"}) // their leases would count against it
	var waiting []int
	if !d.await(func() bool {
		waiting = slices.Clone(d.unfinished)
		for _, c := range d.calls {
			if c.end == never && c.did("hang") && !d.Options.ReleaseAbandoned {
				waiting = filter(waiting, func(n int) bool { return !d.holdsUp(c, n, d.current.Unordered) })
			}
		}
		return len(waiting) == 0 && (len(d.unfinished) == 0 || d.idle(callTimeout+gracePeriod+leaseTime+time.Second))
	}) {
		d.giveUp("the messages %v were not finished while calls were hanging", waiting)
	}
	d.act(d.AfterHang)
	require.NoError(d, os.WriteFile(filepath.Join(d.Dir, "gate"), nil, 0o600))
}

// await waits for a condition, and returns false if the workers will not reach it.
func (d *driver) await(done func() bool) bool {
	since := d.latest
	for d.poll(); !done(); d.poll() {
		if d.elapsed(since, d.now()) > patience && d.idle(patience) || d.endless() {
			return false
		}
		require.Less(d, d.latest-d.now(), 5*time.Minute, "a worker is not responding")
		time.Sleep(tickInterval / 2)
	}
	return true
}

func (d *driver) sleep(length time.Duration) {
	since := d.latest
	d.await(func() bool { return d.elapsed(since, d.now()) > length })
}

// idle reports whether for that long no call has started, no control has changed and no process has become ready.
func (d *driver) idle(length time.Duration) bool {
	since := max(d.changes[len(d.changes)-1].done, d.lastReady)
	if len(d.calls) > 0 {
		since = max(since, d.calls[len(d.calls)-1].start)
	}
	return d.elapsed(since, d.now()) > length
}

// poll updates the history and starts the workers that are not running. Its ticks also show a slow database.
func (d *driver) poll() {
	if time.Since(d.queried) >= popWait/2 {
		d.readUnfinished()
	}
	if len(d.calls) > 0 && (len(d.counts) == 0 || d.latest-d.counts[len(d.counts)-1].to > popWait) {
		d.readCount()
	}
	if d.Options.Conflation {
		d.pushMore()
	}
	d.controlJobs()
	d.log.add(event{Kind: "tick"})
	d.readLog()
	for i, w := range d.workers {
		if w.id > 0 {
			p := d.processes[w.id]
			if p.exited == never {
				continue
			}
			if d.died(p) && p.killed == never && w.ProcessState.ExitCode() != 9 {
				d.Fatalf("process %d: %v\n%s", w.id, w.ProcessState, d.output.String())
			}
		}
		if !d.ending {
			d.spawn(i)
		}
	}
}

// plannedName is the name that the plan has for the partition p. It lacks the number of a spread partition, which a task chooses.
const plannedName = `regexp_replace(p.name, '^(Default.*)-\d+$', '\1')`

func (d *driver) readUnfinished() {
	d.queried, d.unfinished = time.Now(), nil
	for _, n := range d.sql.query(`SELECT ((array_position($2::text[], n.name) - 1) * $1 + o)::text
		FROM queen.partition_head p JOIN queen.queues q ON q.id = p.queue_id
		CROSS JOIN `+plannedName+` n (name)
		LEFT JOIN queen.log_consumers c ON c.partition_id = p.id, generate_series(0, $1::int - 1) o
		WHERE q.name = 'q' AND n.name = ANY ($2::text[]) AND (p.head_offset >= 0 OR n.name NOT LIKE 'Default%') AND (o > coalesce(c.committed, -1)
			OR EXISTS (SELECT FROM queen.log_open_messages m WHERE m.partition_id = p.id AND m."offset" = o))`, d.PerPartition, d.partitionNames()) {
		d.unfinished = append(d.unfinished, must(strconv.Atoi(n)))
	}
}

// readCount logs the numbers that an operator would see.
func (d *driver) readCount() {
	began, e := time.Now(), event{Kind: "count"}
	d.request(http.MethodGet, "/api/v1/resources/queues/q/depth?group="+d.sql.group(), &e.Depth)
	e.Ms = int(time.Since(began).Milliseconds()) + 1
	d.log.add(e)
	d.readLog()
}

func (d *driver) request(method, path string, result any) {
	response := must(http.DefaultClient.Do(must(http.NewRequestWithContext(d.Context(), method, d.urls[0]+path, nil))))
	defer response.Body.Close()
	require.Equal(d, http.StatusOK, response.StatusCode)
	require.NoError(d, json.NewDecoder(response.Body).Decode(result))
}

func (d *driver) readLog() {
	for {
		line, err := d.unread.ReadBytes('\n')
		if d.partial = append(d.partial, line...); err == io.EOF {
			return
		}
		require.NoError(d, err)
		var e event
		require.NoError(d, json.Unmarshal(d.partial, &e))
		d.add(e)
		d.partial = nil
	}
}

func (d *driver) spawn(i int) {
	config := d.modelConfig
	config.Process = len(d.processes)
	config.URL = d.urls[config.Process%len(d.urls)]
	cmd := exec.CommandContext(d.Context(), d.language.command[0], d.language.command[1:]...)
	if d.language.tools != nil {
		cmd.Dir = d.language.tools.dir
	}
	cmd.Env = clientEnv(workerEnv+"="+string(must(json.Marshal(config))), "PYTHONPATH=.")
	cmd.Stdout, cmd.Stderr = &d.output, &d.output
	d.log.add(event{Kind: "spawn", Process: config.Process})
	d.readLog()
	require.NoError(d, cmd.Start())
	d.workers[i], d.byPID[cmd.Process.Pid] = worker{config.Process, cmd}, d.processes[config.Process]
	d.running.Go(func() {
		_ = cmd.Wait() // poll checks the exit code
		d.log.add(event{Kind: "exit", Process: config.Process})
	})
}
