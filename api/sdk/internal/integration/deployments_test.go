package integration

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
)

// fleetOrder is the payload of an application's tasks, whose handlers request its URL.
type fleetOrder[Kind ~string] struct {
	URL  string `json:"url"`
	Kind Kind   `json:"kind"`
}

// plainKind is the only kind that release 1 knows.
type plainKind string

func (k *plainKind) UnmarshalText(text []byte) error {
	if *k = plainKind(text); *k != "plain" {
		return errors.New("unknown kind")
	}
	return nil
}

// runFleet runs the application with 50 tasks, as its site or as a worker. Release 2 adds a task, the kind "gift" and an
// order for the first task. ts/scenarios/deployments.ts is the same application.
func runFleet[Kind ~string](p program, isSite bool) {
	var tasks []*regent.Task[fleetOrder[Kind], regent.NoOutput]
	worker := regent.NewWorker(p.c)
	for i := range 49 + p.Release {
		var o regent.TaskOptions[fleetOrder[Kind]]
		if p.Release == 2 && i == 0 {
			o.OrderBy = func(fleetOrder[Kind]) string { return "customer" }
		}
		tasks = append(tasks, regent.NewTask(fmt.Sprint("task-", i), o, func(_ context.Context, m regent.Message[fleetOrder[Kind]]) error {
			return must(http.Get(m.Value.URL)).Body.Close()
		}))
		worker.Add(tasks[i], regent.Consumer{})
	}
	if !isSite {
		check(worker.Run(context.Background()))
		return
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var task int
		var order fleetOrder[Kind]
		must(fmt.Sscan(lines.Text(), &task, &order.Kind, &order.URL))
		must(tasks[task].Enqueue(p, p.c, order))
	}
}

var fleetReleases = map[int]func(program, bool){1: runFleet[plainKind], 2: runFleet[string]}

func (p program) site()  { fleetReleases[p.Release](p, true) }
func (p program) fleet() { fleetReleases[p.Release](p, false) }

// deployment drives the application, and records the requests of its handlers.
type deployment struct {
	*fixture
	handlersURL string

	mu         sync.Mutex
	site       io.Writer
	jobs       []deployedJob
	needsOrder bool
	// orderedRuns has the number of each job that needs order, when its handler starts and again when it ends.
	orderedRuns []int
}

type deployedJob struct {
	takes           time.Duration
	ordered, hasRun bool
}

func (d *deployment) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	n := must(strconv.Atoi(r.URL.RawQuery))
	note := func(hasRun bool) time.Duration {
		d.mu.Lock()
		defer d.mu.Unlock()
		if d.jobs[n].ordered {
			d.orderedRuns = append(d.orderedRuns, n)
		}
		d.jobs[n].hasRun = hasRun
		return d.jobs[n].takes
	}
	time.Sleep(note(false))
	note(true)
}

func (d *deployment) enqueue(count, task int, kind string, takes time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for range count {
		fmt.Fprintf(d.site, "%d %s %s?%d\n", task, kind, d.handlersURL, len(d.jobs))
		d.jobs = append(d.jobs, deployedJob{takes: takes, ordered: d.needsOrder && task == 0})
	}
}

func (d *deployment) startSite(release int) {
	input, site, err := os.Pipe()
	require.NoError(d, err)
	defer input.Close()
	d.Cleanup(func() { _ = site.Close() })
	d.input = input
	d.start(workerConfig{Program: "site", Release: release})
	d.mu.Lock()
	defer d.mu.Unlock()
	d.input, d.site = nil, site
}

func (d *deployment) startWorker(release int) *exec.Cmd {
	d.start(workerConfig{Program: "fleet", Release: release})
	d.awaitQuery(fmt.Sprintf(`SELECT name FROM queen.workers WHERE name LIKE '%%:%d'`, d.worker.Process.Pid))
	return d.worker
}

func (d *deployment) stopWorker(worker *exec.Cmd) {
	d.worker = worker
	d.terminate()
	d.requireExit(0)
	// A slow worker may have interrupted a pop whose response was under way. The test does not wait for such leases to expire.
	d.expireLeasesWhere(fmt.Sprintf(`lease IN (SELECT lease_id FROM queen.log_open_messages WHERE worker_name LIKE '%%:%[1]d'
		UNION SELECT worker_id FROM queen.log_consumers WHERE worker_name LIKE '%%:%[1]d')`, worker.Process.Pid))
}

// awaitJobs waits until the jobs that have been enqueued so far have run. A pop that has lost its session after the commit
// delays its jobs by the lease time.
func (d *deployment) awaitJobs() {
	d.Helper()
	waiting := func(among int) (numbers []int, all int) {
		d.mu.Lock()
		defer d.mu.Unlock()
		for n, job := range d.jobs[:among] {
			if !job.hasRun {
				numbers = append(numbers, n)
			}
		}
		return numbers, len(d.jobs)
	}
	_, jobs := waiting(0)
	for began := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		require.Empty(d, d.deadLetters())
		numbers, _ := waiting(jobs)
		if len(numbers) == 0 {
			return
		}
		if time.Since(began) > 3*waitLimit {
			d.Log("open messages:", d.query(`SELECT to_jsonb(m)::text FROM queen.log_open_messages m`))
			d.Log("unfinished partitions:", d.query(`SELECT jsonb_build_array(now(), p, c)::text FROM queen.log_partitions p
				LEFT JOIN queen.log_consumers c ON c.partition_id = p.id WHERE p.last_offset > coalesce(c.committed, -1)`))
			d.Log("stored messages:", d.query(`SELECT sum(last_offset + 1)::text FROM queen.log_partitions`))
			d.Fatalf("of %d jobs, %v have not run", jobs, numbers)
		}
	}
}

func (d *deployment) startLoad() (stop func()) {
	ctx, cancel := context.WithCancel(d.Context())
	var load sync.WaitGroup
	load.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			d.enqueue(1, i%50, "plain", 10*time.Millisecond)
			time.Sleep(dbtest.Scaled(50 * time.Millisecond))
		}
	})
	return func() {
		cancel()
		load.Wait()
	}
}

// TestTasksInProduction is the short form of TestDjangoInProduction.
func TestTasksInProduction(t *testing.T) {
	dbtest.Long(t)
	runDeployments(t, (*deployment).anOrdinaryDay)
}

// The old worker keeps popping the jobs that it refuses, while the new one waits for all its idle tasks together.
func TestRefusedJobsReachAnIdleWorker(t *testing.T) {
	dbtest.Long(t)
	runDeployments(t, func(d *deployment) {
		d.startSite(2)
		d.startWorker(1)
		d.startWorker(2)
		time.Sleep(45 * time.Second) // two waits of a pop
		for task := range 20 {
			d.enqueue(1, task, "gift", 0)
			time.Sleep(300 * time.Millisecond)
		}
		d.awaitJobs()
	})
}

func runDeployments(t *testing.T, run func(*deployment)) {
	prepareLanguages()
	t.Parallel()
	for _, l := range languages[:2] {
		t.Run(l.name, func(t *testing.T) {
			t.Parallel()
			requireTools(t, l.tools)
			d := &deployment{fixture: &fixture{T: t, language: l, db: dbtest.New(t)}}
			d.url = serveOn(t, func(cfg *api.Config) { cfg.DatabaseURL, cfg.PoolSize = d.db.DSN, 4 })
			handlers := httptest.NewServer(d)
			t.Cleanup(handlers.Close)
			t.Cleanup(func() {
				if t.Log(len(d.jobs), "jobs"); t.Failed() {
					t.Log(d.output.String())
				}
			})
			d.handlersURL = handlers.URL
			run(d)
		})
	}
}

func (d *deployment) anOrdinaryDay() {
	d.startSite(1)
	first, second := d.startWorker(1), d.startWorker(1)
	stopLoad := d.startLoad()
	defer stopLoad()

	// A burst of slow jobs arrives.
	for task := range 15 {
		d.enqueue(10, task, "plain", 500*time.Millisecond)
	}
	d.awaitJobs()

	// The site is deployed before the workers, which are replaced one by one.
	d.startSite(2)
	d.enqueue(1, 50, "plain", 0)
	d.enqueue(5, 1, "gift", 0)
	d.awaitQuery(`SELECT last_error FROM queen.log_open_messages WHERE refused_at IS NOT NULL`)
	d.stopWorker(first)
	d.startWorker(2)
	d.mu.Lock()
	d.needsOrder = true
	d.mu.Unlock()
	d.enqueue(10, 0, "plain", 20*time.Millisecond)

	// The remaining old worker restarts. It does not understand one of the ordered jobs.
	d.stopWorker(second)
	d.startWorker(1)
	d.enqueue(1, 0, "gift", 20*time.Millisecond)
	d.enqueue(10, 0, "plain", 20*time.Millisecond)
	d.awaitJobs()

	// The server loses all its sessions while jobs are running.
	for task := range 10 {
		d.enqueue(2, task, "plain", 500*time.Millisecond)
	}
	d.awaitQuery(`SELECT lease_id FROM queen.log_open_messages WHERE lease_id IS NOT NULL`)
	d.exec(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()`)
	d.db.Pool.Reset()
	for task := range 51 {
		d.enqueue(1, task, "gift", 0)
	}
	stopLoad()
	d.awaitJobs()
	d.awaitLeases(0)
	require.Empty(d, d.deadLetters())
	d.mu.Lock()
	defer d.mu.Unlock()
	require.GreaterOrEqual(d, len(d.orderedRuns), 2*24)
	require.IsNonDecreasing(d, d.orderedRuns)
}
