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
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
)

// remoteTask is a task whose jobs the test controls. The payload is a URL, which the handler requests. It ignores every
// cancellation until the response tells it how to end. ts/scenarios/remote-programs.ts and python/test/remote_programs.py
// are the same application.
type remoteTask struct {
	Name       string          `json:"name"`
	Priority   regent.Priority `json:"priority,omitempty"`
	Keyed      bool            `json:"keyed,omitempty"` // each job has a key of its own
	RetryLimit *int            `json:"retryLimit,omitempty"`
	TimeoutMs  int             `json:"timeoutMs,omitempty"`
	Hook       bool            `json:"hook,omitempty"` // its failure hook requests the URL with "-hook" appended
}

func obey(_ context.Context, m regent.Message[string]) error {
	response := must(http.Get(m.Value))
	defer response.Body.Close()
	switch string(must(io.ReadAll(response.Body))) {
	case "crash":
		os.Exit(9)
	case "postpone":
		return regent.Postpone(30 * 24 * time.Hour)
	case "fail":
		return errors.New("it has failed")
	}
	return nil
}

func (p program) remoteTasks() map[string]*regent.Task[string, regent.NoOutput] {
	tasks := map[string]*regent.Task[string, regent.NoOutput]{}
	for _, t := range p.Tasks {
		o := regent.TaskOptions[string]{Priority: t.Priority, RetryLimit: t.RetryLimit, Timeout: millis(t.TimeoutMs)}
		if t.Keyed {
			o.OrderBy = func(url string) string { return url }
		}
		if t.Hook {
			o.OnFailure = func(ctx context.Context, f regent.Failure[string]) error {
				return obey(ctx, regent.Message[string]{Value: *f.Payload + "-hook"})
			}
		}
		tasks[t.Name] = regent.NewTask(t.Name, o, obey)
	}
	return tasks
}

func (p program) remoteSite() {
	tasks := p.remoteTasks()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		task, url, _ := strings.Cut(lines.Text(), " ")
		must(tasks[task].Enqueue(p, p.c, url))
	}
}

func (p program) remoteWorker() {
	worker := regent.NewWorker(p.c)
	worker.MaxRunning = p.MaxRunning
	for _, task := range p.remoteTasks() {
		worker.Add(task, regent.Consumer{Lease: millis(p.LeaseMs), Grace: millis(p.GraceMs)})
	}
	check(worker.Run(context.Background()))
}

// remote drives that application. A job has a name, and each call of its handler adds the line "run NAME" to the output.
// Those whose name begins with "held" last until the test ends them.
type remote struct {
	*fixture
	config  workerConfig
	jobsURL string
	orders  sync.Map // a channel for the latest call of each held job
	started sync.Map // the time of each job's first call
}

func newRemote(f *fixture, config workerConfig) *remote {
	r := &remote{fixture: f, config: config}
	jobs := httptest.NewServer(r)
	f.Cleanup(jobs.Close)
	r.jobsURL, r.config.Program = jobs.URL+"/?", "remoteWorker"
	r.start(r.config)
	r.awaitQuery(`SELECT name FROM queen.workers`)
	return r
}

func (r *remote) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	name, orders := request.URL.RawQuery, make(chan string, 1)
	r.started.LoadOrStore(name, time.Now())
	r.orders.Store(name, orders)
	r.output.addLine("run", name)
	if strings.HasPrefix(name, "held") {
		select {
		case order := <-orders:
			fmt.Fprint(w, order)
		case <-request.Context().Done():
		}
	}
}

// end waits for the given call of a held job, and tells it how to end.
func (r *remote) end(name string, call int, order string) {
	r.Helper()
	r.awaitCall(name, call)
	orders, _ := r.orders.Load(name)
	orders.(chan string) <- order
}

func (r *remote) awaitCall(name string, call int) {
	r.Helper()
	r.await(call, "run "+name+"\n")
}

// enqueue stores a job whose id is its name, with further options of enqueue_many_v1, and returns its reference.
func (r *remote) enqueue(task, name, options string) string {
	return r.query(`SELECT reference FROM queen.enqueue_many_v1($1, ARRAY[to_json($2::text)],
		jsonb_build_array($3::jsonb || jsonb_build_object('transactionId', $4::text)))`, task, r.jobsURL+name, options, name)[0]
}

// awaitReason waits until the explanation of why a job waits contains text.
func (r *remote) awaitReason(reference, text string) {
	r.Helper()
	require.Eventually(r, func() bool {
		return len(r.query(`SELECT cause FROM queen.explain_job_v1($1) WHERE strpos(explanation, $2) > 0`, reference, text)) > 0
	}, waitLimit, 100*time.Millisecond, text)
}
