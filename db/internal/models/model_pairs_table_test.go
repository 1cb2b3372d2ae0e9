package models

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// taskCode is what the code of an application says about a task and its jobs.
type taskCode struct {
	keyOption, unique, priority                                   string
	hasID, hasHook, hasMaxConcurrency, hasRateLimit, hasNoRetries bool
	isJobFirst                                                    bool // a job is enqueued before the definition arrives
	delay, expires                                                time.Duration
	keyConcurrency, keyRate                                       int
}

// pairOption is an option of a task or job. covers has its names in the Go client and in SQL. A case has at most one
// option of each family.
type pairOption struct {
	name, family, covers string
	set                  func(*taskCode)
}

var pairOptions = []pairOption{
	{"no key", "key", "", func(*taskCode) {}},
	{"order_by", "key", "OrderBy ordered", func(c *taskCode) { c.keyOption = "order_by" }},
	{"one_run_per", "key", "OneRunPer conflation", func(c *taskCode) { c.keyOption = "one_run_per" }},
	{"one_run_per with unique", "key", "", func(c *taskCode) { c.keyOption, c.unique = "one_run_per", "payload" }},
	{"partition_by", "key", "PartitionBy partition needsPartition", func(c *taskCode) { c.keyOption = "partition_by" }},
	{"unique", "unique", "unique", func(c *taskCode) { c.unique = "payload" }},
	{"unique_key", "unique", "UniqueBy uniqueKey needsUniqueKey", func(c *taskCode) { c.unique = "key" }},
	{"priority", "priority", "priority", func(c *taskCode) { c.priority = "low" }},
	{"id", "id", "ID transactionId", func(c *taskCode) { c.hasID = true }},
	{"delay", "delay", "Delay At delayMs deliverAt", func(c *taskCode) { c.delay = 50 * time.Minute }},
	{"expires", "expires", "Expires expiresMs expiresAt", func(c *taskCode) { c.expires = 100 * time.Minute }},
	{"retry_limit", "retries", "retryLimit", func(c *taskCode) { c.hasNoRetries = true }},
	{"on_failure", "hook", "OnFailure", func(c *taskCode) { c.hasHook = true }},
	{"max_concurrency", "concurrency", "maxConcurrency", func(c *taskCode) { c.hasMaxConcurrency = true }},
	{"rate_limit", "rate", "rateLimit", func(c *taskCode) { c.hasRateLimit = true }},
	{"partition_concurrency", "key concurrency", "partitionConcurrency", func(c *taskCode) { c.keyConcurrency = 1 }},
	{"partition_rate", "key rate", "partitionRate", func(c *taskCode) { c.keyRate = 4 }},
	{"job first", "start", "", func(c *taskCode) { c.isJobFirst = true }},
}

// pairWay is a way to create jobs.
type pairWay struct {
	name, covers string
	store        func(*pairsRun, []*enqueued)
}

var pairWays = []pairWay{
	{"with the code", "", (*pairsRun).enqueueAsClient},
	{"one by one", "", (*pairsRun).enqueueSingly},
	{"by the stored definition", "jobs", (*pairsRun).enqueueByDefinition},
	{"debounced", "debounceKey", (*pairsRun).debounce},
	{"enqueue_many_v1", "headers", (*pairsRun).enqueueManyV1},
	{"a push", "", (*pairsRun).pushPlainly},
	{"a plain timer", "", (*pairsRun).setPlainTimers},
	{"a schedule", "Cron Timezone schedules", func(r *pairsRun, jobs []*enqueued) { r.fireSchedules(jobs, false) }},
	{"a schedule by the stored definition", "", func(r *pairsRun, jobs []*enqueued) { r.fireSchedules(jobs, true) }},
}

// pairEvent is something that can happen to the jobs of a case. It first brings about the state that it needs.
type pairEvent struct {
	name, covers string
	happen       func(*pairsRun)
}

var pairEvents = []pairEvent{
	{"starts", "", func(r *pairsRun) { r.runningJob() }},
	{"completes", "", func(r *pairsRun) { r.endAttempt("completed", nil) }},
	{"fails", "Timeout Backoff MaxBackoff retryBackoffMs retryBackoffMaxMs", func(r *pairsRun) { r.endAttempt("failed", nil) }},
	{"fails for good", "RetryOn", func(r *pairsRun) { r.endAttempt("dlq", nil) }},
	{"is postponed", "Rollout", (*pairsRun).postpone},
	{"records a step", "Steps", (*pairsRun).recordStep},
	{"sleeps", "", (*pairsRun).sleep},
	{"waits for a signal", "", (*pairsRun).waitForSignal},
	{"gets a signal", "", (*pairsRun).signalAwaited},
	{"gets a signal while delayed", "", (*pairsRun).signalDelayed},
	{"spawns children", "", func(r *pairsRun) { r.spawn(false) }},
	{"waits for children", "", func(r *pairsRun) { r.spawn(true) }},
	{"is canceled after its child was requested again", "", (*pairsRun).cancelParentOfShared},
	{"crashes", "", func(r *pairsRun) { r.runningJob(); r.wait(2) }},
	{"waits past its expiry", "", func(r *pairsRun) { r.wait(3) }},
	{"is canceled", "", func(r *pairsRun) { r.cancel(r.conn, r.subject) }},
	{"is canceled while it runs", "", func(r *pairsRun) { r.runningJob(); r.cancel(r.conn, r.subject) }},
	{"is canceled in bulk", "", (*pairsRun).cancelAll},
	{"is redriven", "", func(r *pairsRun) { r.deadLetter(); r.redriveAll() }},
	{"is redriven after a change", "", func(r *pairsRun) { r.deadLetter(); r.request("off"); r.redriveAll() }},
	{"is rewound", "", (*pairsRun).rewind},
	{"is moved", "", (*pairsRun).move},
	{"is enqueued again", "", (*pairsRun).repeat},
	{"is requested while it runs", "", (*pairsRun).requestDuringRun},
	{"is overtaken by a later request", "", (*pairsRun).overtake},
	{"is changed and changed back", "", func(r *pairsRun) { r.request("off", "on") }},
	{"a pause", "", (*pairsRun).pause},
	{"holds its task", "", func(r *pairsRun) { r.hold("task") }},
	{"holds its key", "", func(r *pairsRun) { r.hold("key") }},
	{"a seek", "", (*pairsRun).trySeeks},
	{"a second group", "", (*pairsRun).addSecondGroup},
	{"an open transaction", "", (*pairsRun).holdTransaction},
	{"a deployment", "", (*pairsRun).deploy},
	{"a rollback", "", (*pairsRun).rollBack},
}

// workerOptions never reach the database. The model of the client libraries has them.
const workerOptions = "Concurrency"

func TestPairsCoverEveryOption(t *testing.T) {
	t.Parallel()
	// sql/tests/journal has each way to cancel a job with OnCancel, and to end one with a Mailbox. Parameters only decides the stored
	// form of a payload, which sql/tests/jobs/job_parameters.sql checks for each way to create a job.
	covered := workerOptions + " OnCancel Parameters Mailbox"
	for _, option := range pairOptions {
		covered += " " + option.covers
	}
	for _, way := range pairWays {
		covered += " " + way.covers
	}
	for _, event := range pairEvents {
		covered += " " + event.covers
	}
	for _, name := range append(clientOptions(t), sqlOptions(t)...) {
		require.Contains(t, strings.Fields(strings.ToLower(covered)), strings.ToLower(name), "add the option %s to the table of pairs", name)
	}
}

// clientOptions reads the options of tasks and jobs from the source of the Go client, which this package may not import.
func clientOptions(t *testing.T) (names []string) {
	paths, err := filepath.Glob("../../../api/sdk/go/task*.go")
	require.NoError(t, err)
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for node := range ast.Preorder(file) {
			spec, ok := node.(*ast.TypeSpec)
			if !ok || spec.Name.Name != "TaskOptions" && spec.Name.Name != "EnqueueOptions" {
				continue
			}
			for _, field := range spec.Type.(*ast.StructType).Fields.List {
				for _, name := range field.Names {
					if name.IsExported() {
						names = append(names, name.Name)
					}
				}
			}
		}
	}
	require.Subset(t, names, []string{"OrderBy", "Delay"})
	return names
}

// sqlOptions returns the members of definitions and jobs, which the error for an unknown one lists.
func sqlOptions(t *testing.T) (names []string) {
	conn := dbtest.Reused(t).Conn(t)
	members := regexp.MustCompile(`the members are ([\w, ]*\w)`)
	for _, call := range []string{`ensure_job_queue_v1('q', '{"?": 1}')`, `ensure_job_queue_v1('q', '{"jobs": {"?": 1}}')`, `enqueue_many_v2('q', '{1}', '{"?": 1}')`} {
		_, err := conn.Exec(t.Context(), "SELECT queen."+call)
		require.Regexp(t, members, err)
		names = append(names, strings.Split(members.FindStringSubmatch(err.Error())[1], ", ")...)
	}
	return names
}
