package integration

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/loopback"
	"regent.local/regent/db/embedded"
)

const (
	pagesPerDocument = 8
	productionLease  = 4 * time.Second
)

// production runs a document pipeline on two servers, with a worker in each language. All workers have the same tasks, so
// one language resumes what another has begun.
type production struct {
	*fixture
	scriptServer
	scriptsURL string
	postgres   *embedded.Server
	options    embedded.Options
	servers    [2]struct {
		address string
		process *exec.Cmd
	}
	workers   []*exec.Cmd // one for each of languages
	documents []string
	values    map[string]*documentValues
	trips     []*productionTrip
	faults    map[string]int
	// isDeployed gives new documents the second version of the code.
	isDeployed bool
}

// TestStepsInProduction checks that through kills and freezes of workers, a kill of a server, a crash of PostgreSQL and a
// deployment, each step with a transaction commits once, each item has one child, every parent completes, a rewound saga
// books again, and the hook of a canceled one sees all of its bookings. Each document must read the values that it has accepted,
// and its readers must show what the recorded runs of its steps have emitted.
func TestStepsInProduction(t *testing.T) {
	dbtest.Long(t)
	requireTools(t, &node, &python)
	must(regentCommand())
	t.Parallel()
	p := newProduction(t)
	for range map[bool]int{false: 1, true: 5}[dbtest.IsExploring()] {
		for i := range p.workers {
			p.during("killed workers", func() { p.replaceWorker(i, syscall.SIGKILL) })
			p.during("frozen workers", func() { p.freeze(p.workers[(i+2)%len(p.workers)]) })
		}
		p.during("killed servers", func() {
			require.NoError(t, p.servers[0].process.Process.Kill())
			_ = p.servers[0].process.Wait()
			p.startServer(0)
		})
		p.during("crashes of PostgreSQL", p.crashDatabase)
	}
	p.during("deployments", p.deploy)
	p.approveAll()
	p.checkTotals()
	p.checkValues()
	p.checkTrips()
}

func newProduction(t *testing.T) *production {
	dir, err := os.MkdirTemp("", "regent-production-") // the path of a socket must be short
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, os.RemoveAll(dir)) })
	p := &production{options: embedded.Options{DataDir: dir, TCP: true, Port: loopback.Port(t), Durable: true}, faults: map[string]int{},
		values: map[string]*documentValues{}}
	p.postgres, err = embedded.Start(t.Context(), p.options)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, p.postgres.Stop(context.Background())) })
	pool, err := pgxpool.New(t.Context(), p.postgres.DSN())
	require.NoError(t, err)
	t.Cleanup(pool.Close)
	p.fixture, p.scriptsURL = &fixture{T: t, db: &dbtest.Database{Pool: pool}}, serveHandler(t, p)
	p.output.file(t)
	t.Cleanup(func() {
		if output := p.output.String(); t.Failed() {
			t.Log(output[max(len(output)-100_000, 0):])
		}
	})
	for i := range p.servers {
		p.servers[i].address = loopback.Address(t)
		p.startServer(i)
	}
	p.exec(createEffects)
	p.workers = make([]*exec.Cmd, len(languages))
	for i := range p.workers {
		p.startWorker(i)
	}
	// So many kills could make a job seem to cause them.
	p.exec(`SELECT queen.configure_queue_v1(name, '{"maxDeliveries": 100}') FROM unnest('{documents,pages,trips,trips.on_cancel}'::text[]) name`)
	return p
}

func (p *production) startServer(i int) {
	server := &p.servers[i]
	process := exec.CommandContext(p.Context(), must(regentCommand()), "serve", "--migrate")
	_, port, _ := strings.Cut(server.address, ":")
	process.Env = append(os.Environ(), "DATABASE_URL="+p.postgres.DSN(), "QUEEN_BIND_ADDR=127.0.0.1", "PORT="+port, "DB_POOL_SIZE=6")
	process.Dir, process.Stdout, process.Stderr = p.TempDir(), p.output.file(p), p.output.file(p)
	require.NoError(p, process.Start())
	p.Cleanup(func() { _ = process.Wait() })
	server.process = process
	require.Eventually(p, func() bool {
		response, err := http.Get("http://" + server.address + "/readyz")
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	}, waitLimit, 50*time.Millisecond, "the start of a server")
}

func (p *production) startWorker(i int) {
	p.language, p.url = languages[i], "http://"+p.servers[i%2].address
	p.start(workerConfig{Program: "scripts", Scripts: p.scriptsURL, Database: p.databaseURL(), LeaseMs: int(productionLease.Milliseconds()),
		ScriptTasks: []scriptTask{{Name: "documents", Steps: true, Mailbox: true, RetryLimit: 100, Concurrency: 4},
			{Name: "pages", Steps: true, RetryLimit: 100, Concurrency: 6}, {Name: "trips", Steps: true, RetryLimit: 100, Concurrency: 2, CancelHook: true}}})
	p.workers[i] = p.worker
	p.awaitQuery(fmt.Sprintf(`SELECT name FROM queen.workers WHERE name LIKE '%%:%d'`, p.worker.Process.Pid))
}

// work takes a little time, so that faults often find a step in progress.
func work(name string) op {
	return do(name, func() { time.Sleep(time.Duration(rand.IntN(150)) * time.Millisecond) })
}

func documentScript(document string, isDeployed bool) []op {
	var pages []op
	for i := range pagesPerDocument {
		pages = append(pages, item(fmt.Sprint(document, "/", i)))
	}
	opening := []op{transaction("reserve", write("reserve"), narratedWork("reserving")), plainStep("charge", op{Do: "key", Name: "key"}, narratedWork("charging"))}
	closing := []op{waitForSignal("approved"), transaction("publish", write("publish"), narratedWork("publishing"))}
	if isDeployed {
		slices.Reverse(pages)
		slices.Reverse(opening)
		closing = append(closing, transaction("index", write("index")))
	}
	// The sleep interrupts every spawn, and the next run may have the other order.
	crawl := slices.Insert(pages, pagesPerDocument/2, transaction("crawl", write("crawl"), narratedWork("crawling")), sleep("pause").withMs(300))
	return slices.Concat(opening, []op{receive("note"), spawnFrom("pages", "pages", crawl...)}, closing, []op{closeMailbox, resultsOf("pages")})
}

// during causes a fault while new documents are in progress.
func (p *production) during(fault string, cause func()) {
	p.addDocuments(10)
	p.addTrips(2)
	p.awaitQuery(`SELECT '' FROM pg_stat_activity WHERE state = 'idle in transaction' AND query LIKE 'INSERT INTO effects%'`)
	time.Sleep(time.Duration(rand.IntN(600)) * time.Millisecond)
	p.changeTrips()
	cause()
	p.visitDocuments(20)
	p.faults[fault]++
}

// addDocuments also approves most of them, some while they are delayed.
func (p *production) addDocuments(n int) {
	for i := range n {
		document := fmt.Sprint("document-", len(p.documents))
		p.documents = append(p.documents, document)
		p.scriptOf(document).replace(documentScript(document, p.isDeployed)...)
		for page := range pagesPerDocument {
			p.scriptOf(fmt.Sprint(document, "/", page)).replace(transaction("scan", write("scan"), work("scanning")), value(page))
		}
		options := map[string]any{}
		if i%3 == 2 {
			options["delayMs"] = 100 * i
		}
		reference := p.query(`SELECT reference FROM queen.enqueue_v2('documents', to_json($1::text), $2)`, document, options)[0]
		p.scriptOf(document).storedAs = reference
		p.values[document] = &documentValues{}
		p.sendNote(document)
		if i%2 == 0 {
			p.approve(document)
		} else if earlier := len(p.documents) - 1 - n; earlier >= 0 && i > 1 {
			p.approve(p.documents[earlier])
		}
	}
}

func (p *production) approve(document string) {
	p.query(`SELECT queen.signal_job_v1($1, 'approved')::text`, p.scriptOf(document).storedAs)
}

func (p *production) approveAll() {
	for _, document := range p.documents {
		p.approve(document)
	}
}

func (p *production) replaceWorker(i int, signal syscall.Signal) {
	p.worker = p.workers[i]
	require.NoError(p, p.worker.Process.Signal(signal))
	p.requireExit(map[syscall.Signal]int{syscall.SIGKILL: -1, syscall.SIGTERM: 0}[signal])
	p.startWorker(i)
}

// freeze lasts until other workers have taken the jobs, so that the frozen one then tries to commit their steps again.
func (p *production) freeze(worker *exec.Cmd) {
	require.NoError(p, worker.Process.Signal(syscall.SIGSTOP))
	time.Sleep(productionLease + 2*time.Second)
	require.NoError(p, worker.Process.Signal(syscall.SIGCONT))
}

// crashDatabase ends PostgreSQL without a checkpoint, so that it recovers from its log.
func (p *production) crashDatabase() {
	require.NoError(p, syscall.Kill(p.postgres.PID(), syscall.SIGQUIT))
	<-p.postgres.Done()
	_ = p.postgres.Stop(p.Context()) // it may report the crash
	restarted, err := embedded.Start(p.Context(), p.options)
	require.NoError(p, err)
	p.postgres = restarted
	p.db.Pool.Reset()
}

// deploy changes the code of all jobs, including those that have started, and replaces the workers one by one.
func (p *production) deploy() {
	p.isDeployed = true
	for _, document := range p.documents {
		p.scriptOf(document).replace(documentScript(document, true)...)
	}
	for i := range p.workers {
		p.addDocuments(3)
		p.replaceWorker(i, syscall.SIGTERM)
	}
}

func (p *production) number(sql string) int {
	return must(strconv.Atoi(p.query(`SELECT (` + sql + `)::text`)[0]))
}

func (p *production) checkTotals() {
	const jobs = ` FROM queen.jobs WHERE state <> 'completed' AND (task, state) <> ('trips', 'canceled')`
	const unfinished = `SELECT concat_ws(' ', payload, state, last_error, queen.explain_job_v1(reference))` + jobs
	for began := time.Now(); !p.changeTrips() || p.number(`SELECT count(*)`+jobs) > 0; time.Sleep(time.Second) {
		require.Empty(p, p.query(unfinished+` AND state = 'dead_letter' AND task <> 'trips'`))
		if time.Since(began) > 3*waitLimit {
			p.Fatalf("these jobs have not ended:\n%s", strings.Join(p.query(unfinished), "\n"))
		}
	}
	documents := len(p.documents)
	require.Empty(p, p.query(`SELECT job || ' ' || effect FROM effects WHERE job LIKE 'document%' GROUP BY job, effect HAVING count(*) > 1`), "steps that have committed twice")
	for effect, want := range map[string]int{"reserve": documents, "crawl": documents, "publish": documents, "scan": documents * pagesPerDocument} {
		require.Equal(p, want, p.number(`SELECT count(*) FROM effects WHERE effect = '`+effect+`'`), "the commits of %s", effect)
	}
	require.Equal(p, documents*pagesPerDocument, p.number(`SELECT count(*) FROM queen.jobs WHERE task = 'pages'`), "the children")
	require.Equal(p, documents, p.number(`SELECT count(*) FROM queen.jobs WHERE task = 'documents'
		AND ARRAY(SELECT jsonb_array_elements_text(output::jsonb)::integer ORDER BY 1) = ARRAY(SELECT generate_series(0, `+fmt.Sprint(pagesPerDocument-1)+`))`),
		"the parents that have the result of each page once")
	var runs, transactions, charges int
	for _, document := range p.documents {
		keys := p.scriptOf(document).valuesOf("key")
		require.Len(p, slices.Compact(slices.Clone(keys)), 1, "the keys of %s", document)
		charges += len(keys)
	}
	for _, s := range p.scripts.Range {
		runs += s.(*script).runCount()
		for _, name := range []string{"(reserve)", "(crawl)", "(publish)", "(index)", "(scan)"} {
			transactions += s.(*script).count(name)
		}
	}
	commits := p.number(`SELECT count(*) FROM effects WHERE job LIKE 'document%'`)
	require.Greater(p, transactions, commits, "no fault has interrupted a step")
	p.Logf("faults: %v", p.faults)
	p.Logf("%d parents and %d children completed in %d runs; %d steps with a transaction began %d times and each committed once; %d other steps ran %d times",
		documents, documents*pagesPerDocument, runs, commits, transactions, documents, charges)
}
