package integration

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/workers"
)

// A site enqueues plain jobs for two tasks, ten times a second, while other jobs of these tasks make trouble. No trouble
// ends before such bystanders have been enqueued, run and deleted.
//
//test:slow
func TestGuaranteeOneBadJobDoesNotStopTheOthers(t *testing.T) { runBystanders(t, "Python") }

func TestBystandersInTheOtherClients(t *testing.T) {
	dbtest.Long(t)
	runBystanders(t, "Go", "TypeScript", "asyncio")
}

func runBystanders(t *testing.T, names ...string) {
	prepareLanguages()
	t.Parallel()
	for _, l := range languages {
		if !slices.Contains(names, l.name) {
			continue
		}
		t.Run(l.name, func(t *testing.T) {
			t.Parallel()
			requireTools(t, l.tools)
			config := workerConfig{LeaseMs: 2 * keptLease, GraceMs: 20, Tasks: []remoteTask{{Name: "a"}, {Name: "b"}}}
			b := &bystanders{remote: newRemote(newFixture(t, l), config)}
			b.exec(`SELECT queen.configure_queue_v1(name, '{"completedRetentionSeconds": 1}') FROM queen.queues`)
			t.Cleanup(workers.Start(t.Context(), workers.Retention(db.New(b.db.Pool), workers.RetentionConfig{Every: time.Second}, slog.New(slog.DiscardHandler))))
			b.startSite()
			b.besideCrashes()
			b.besideJobsThatStay()
		})
	}
}

type bystanders struct {
	*remote
	site    io.Writer
	checked int // the number of bystanders that are known to be deleted

	mu   sync.Mutex
	sent []time.Time // to the site; the index is the name of the bystander
}

func (b *bystanders) startSite() {
	input, site, err := os.Pipe()
	require.NoError(b, err)
	defer input.Close()
	worker := b.worker
	b.input, b.site = input, site
	b.start(workerConfig{Program: "remoteSite", Tasks: b.config.Tasks})
	b.input, b.worker = nil, worker
	b.send("a", "first")
	b.awaitCall("first", 1)
	var load sync.WaitGroup
	b.Cleanup(load.Wait)
	load.Go(func() {
		defer site.Close()
		for n := 0; b.Context().Err() == nil; n++ {
			b.mu.Lock()
			b.sent = append(b.sent, time.Now())
			b.mu.Unlock()
			b.send([]string{"a", "b"}[n%2], fmt.Sprint(n))
			time.Sleep(dbtest.Scaled(50 * time.Millisecond))
		}
	})
}

func (b *bystanders) send(task, name string) { fmt.Fprintln(b.site, task, b.jobsURL+name) }

func (b *bystanders) sentTimes() []time.Time {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.sent
}

// requireProgress waits until the bystanders so far and 20 further ones have run and are deleted. Behind a job that stays,
// its own segment and the newest of its partition remain.
func (b *bystanders) requireProgress(trouble string, allowed time.Duration) {
	b.Helper()
	var longest time.Duration
	var payloads []string
	for end := len(b.sentTimes()) + 20; b.checked < end; b.checked++ {
		name := fmt.Sprint(b.checked)
		b.awaitCall(name, 1)
		started, _ := b.started.Load(name)
		longest = max(longest, started.(time.Time).Sub(b.sentTimes()[b.checked]))
		payloads = append(payloads, `"`+b.jobsURL+name+`"`)
	}
	b.Logf("%s: the longest wait of %d bystanders was %v", trouble, len(payloads), longest.Round(time.Millisecond))
	require.Less(b, longest, allowed+waitLimit/2, trouble)
	require.Eventually(b, func() bool {
		return len(b.query(`SELECT p.name FROM queen.log_partitions p JOIN queen.log_segments s ON s.partition_id = p.id
			WHERE s.end_offset >= p.log_start AND s.payloads && $1::text[] AND s.payloads::text NOT LIKE '%held%'
			  AND EXISTS (SELECT FROM queen.log_segments n WHERE n.partition_id = p.id AND n.base_offset > s.base_offset)`, payloads)) == 0
	}, waitLimit, 200*time.Millisecond, "%s: the bystanders are not deleted", trouble)
}

// besideCrashes lets a job crash the worker twice beside a healthy long one, which is then the first to run as a suspect.
func (b *bystanders) besideCrashes() {
	lease := millis(b.config.LeaseMs)
	b.send("b", "held-long")
	b.awaitCall("held-long", 1)
	b.requireProgress("a long job", 0)
	crashing := b.enqueue("a", "held-crashing", `{"partition":"crashing"}`)
	const isCrashing = `partition_id = (SELECT id FROM queen.log_partitions WHERE name = 'crashing')`
	crash := func(call int) {
		b.end("held-crashing", call, "crash")
		b.requireExit(9)
		b.expireLeases()
	}
	crash(1)
	b.start(b.config)
	b.awaitCall("held-long", 2)
	b.requireProgress("a crash", lease)

	crash(2)
	b.update(`UPDATE queen.log_open_messages SET due_at = now() + interval '1 hour' WHERE ` + isCrashing)
	b.start(b.config)
	b.awaitCall("held-long", 3)
	b.expireLeasesWhere(isCrashing)
	b.requireProgress("a long suspect", lease)
	b.awaitReason(crashing, "several crashes")

	b.end("held-long", 3, "")
	b.config.Tasks[0].TimeoutMs = 2000 // for the jobs that hang next
	// If the long job has used up the worker's pause, the third run is not alone, and only the fourth is blamed.
	for call := 3; len(b.deadLetters()) == 0; call++ {
		require.LessOrEqual(b, call, 4)
		crash(call)
		b.start(b.config)
		require.Eventually(b, func() bool {
			b.endWaitsForWorkers()
			return len(b.deadLetters()) > 0 || b.count("run", "held-crashing") > call
		}, waitLimit, 100*time.Millisecond)
	}
	b.requireProgress("the last crash", lease)
	require.Regexp(b, `^\[held-crashing maxDeliveries[^:]*:[^:]*$`, fmt.Sprint(b.deadLetters()))
}

// besideJobsThatStay adds one trouble after another, and ends none.
func (b *bystanders) besideJobsThatStay() {
	b.send("b", "held-postponed")
	b.end("held-postponed", 1, "postpone")
	b.send("b", "held-failing")
	b.end("held-failing", 1, "fail") // its retry runs throughout
	b.requireProgress("a postponed and a failing job", 0)

	for i := range 10 { // the task's whole concurrency
		b.send("a", fmt.Sprint("held-hanging-", i))
	}
	b.await(10, "regent: handler abandoned")
	b.requireProgress("hung jobs", millis(b.config.Tasks[0].TimeoutMs))

	tx, err := b.db.Pool.Begin(b.Context())
	require.NoError(b, err)
	defer func() { require.NoError(b, tx.Rollback(context.Background())) }()
	_, err = tx.Exec(b.Context(), `SELECT queen.enqueue_many_v1('a', array_agg(to_json(i)), jsonb_agg(jsonb_build_object('transactionId', 'invoice-' || i)))
		FROM generate_series(1, 200) i`)
	require.NoError(b, err)
	b.requireProgress("an open transaction", 0)
	require.Len(b, b.deadLetters(), 1)
}
