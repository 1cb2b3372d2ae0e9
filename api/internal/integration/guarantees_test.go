package integration

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
)

func TestUncommittedPushIsNeverOvertaken(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	ts.PopNothing("q", "consumerGroup=g&subscriptionMode=all")
	release := ts.LockPartition("q", "p")
	second := make(chan string, 1)
	go func() { second <- ts.PushOne("q", "p", `"m2"`).Status }()
	ts.WaitForBlockedSession()
	require.Empty(t, ts.Pop("q", "consumerGroup=g&autoAck=true").Messages, "nothing passes the open push")
	release()
	require.Equal(t, "queued", <-second)
	require.Equal(t, []string{"held", "m2"}, apitest.Payloads(ts.Pop("q", "consumerGroup=g&autoAck=true")))
}

// sendConcurrently runs n calls at once and counts the responses by status.
func sendConcurrently(ts *apitest.Server, n int, call func(i int) (method, target, body string)) map[int]int {
	ts.T.Helper()
	var mu sync.Mutex
	var calls sync.WaitGroup
	seen := map[int]int{}
	for i := range n {
		calls.Go(func() {
			method, target, body := call(i)
			r, err := ts.Try(context.Background(), method, target, body)
			if err != nil {
				ts.T.Error(err)
			}
			mu.Lock()
			defer mu.Unlock()
			seen[r.Status]++
		})
	}
	calls.Wait()
	return seen
}

func TestConcurrentPushesGetContiguousOffsetsAndArePoppedOnce(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongAcquireWait)
	got := sendConcurrently(ts, 200, func(i int) (string, string, string) {
		return "POST", "/api/v1/push", apitest.Items(apitest.Item("q", "p", fmt.Sprint(i)))
	})
	require.Equal(t, map[int]int{201: 200}, got)
	seen := map[string]bool{}
	for {
		part := ts.Pop("q", "batch=7&autoAck=true")
		if len(part.Messages) == 0 {
			break
		}
		for _, payload := range apitest.Payloads(part) {
			require.False(t, seen[payload])
			seen[payload] = true
		}
	}
	require.Len(t, seen, 200)
	require.Equal(t, 200, ts.QueryInt(`SELECT max(end_offset) + 1 FROM queen.log_segments`))
}

func TestNamesWithSeparatorsDoNotCollide(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for _, sep := range []string{"|", ":", "/", ",", "#", "_", "."} {
		one, other := [2]string{"a" + sep + "b", "c"}, [2]string{"a", "b" + sep + "c"}
		leases := map[string]bool{}
		for _, part := range [][2]string{one, other} {
			r := ts.Push(fmt.Sprintf(`{"items":[{"queue":%q,"partition":%q,"payload":1,"transactionId":"X"}]}`, part[0], part[1]))
			require.Equal(t, "queued", r[0].Status, sep)
		}
		for _, part := range [][2]string{one, other} {
			r := ts.Get("/api/v1/pop/queue/" + url.PathEscape(part[0]) + "/partition/" + url.PathEscape(part[1]))
			require.Equal(t, http.StatusOK, r.Status, sep)
			var got wire.PopResponse
			r.Decode(t, &got)
			require.Len(t, got.Messages, 1)
			leases[got.LeaseID] = true
		}
		require.Len(t, leases, 2, sep)
	}
	require.Equal(t, 14, ts.QueryInt(`SELECT count(*) FROM queen.log_partitions`))
}

func TestServerLogContainsNoPayload(t *testing.T) {
	t.Parallel()
	var out apitest.LogBuffer
	ts := apitest.NewLoggingServer(t, &out, slog.LevelDebug)
	for _, body := range []string{apitest.Items(apitest.Item("q", "p", `{"secret":"s3cret"},"x":tru`)), `{"items":[` + strings.Repeat(`"s3cret`, 6000), `{"transactionId":"s3cret","status":[]}`} {
		for _, target := range []string{"/api/v1/push", "/api/v1/ack", "/api/v1/configure"} {
			w := httptest.NewRecorder()
			ts.Handler().ServeHTTP(w, httptest.NewRequest("POST", "http://127.0.0.1"+target, strings.NewReader(body)))
			require.Equal(t, http.StatusBadRequest, w.Code)
			require.NotContains(t, w.Body.String(), "s3cret")
			require.Less(t, w.Body.Len(), 400)
		}
	}
	require.NotContains(t, out.String(), "s3cret")
}

func TestConcurrentFirstUseCreatesAQueueOnce(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongAcquireWait)
	for round := range 5 {
		queue := fmt.Sprint("q", round)
		got := sendConcurrently(ts, 90, func(i int) (string, string, string) {
			switch {
			case i < 40:
				return "POST", "/api/v1/push", apitest.Items(apitest.Item(queue, "p", fmt.Sprint(i)))
			case i < 80:
				return "GET", "/api/v1/pop/queue/" + queue + "?consumerGroup=g&subscriptionMode=all&leaseSeconds=60", ""
			}
			return "POST", "/api/v1/configure", `{"queue":"` + queue + `","options":{"retryLimit":9}}`
		})
		require.Equal(t, 90, got[201]+got[200]+got[204], "%v", got)
		require.Equal(t, 40, got[201])
		_ = ts.Pop(queue, "consumerGroup=g") // creates the cursor if all pops came before the pushes
	}
	require.Equal(t, 5, ts.QueryInt(`SELECT count(*) FROM queen.queues WHERE retry_limit = 9`))
	require.Equal(t, 5, ts.QueryInt(`SELECT count(*) FROM queen.log_partitions`))
	require.Equal(t, 5, ts.QueryInt(`SELECT count(*) FROM queen.log_consumers`))
	require.Equal(t, 5, ts.QueryInt(`SELECT count(*) FROM queen.partition_head WHERE head_offset = 39`))
}

//test:slow
func TestOppositePartitionOrdersNeverDeadlock(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongAcquireWait)
	ts.Configure(`{"queue":"q","options":{"retentionEnabled":true,"retentionMessages":20}}`)
	ts.Push(apitest.Items(apitest.Item("q", "A", "0"), apitest.Item("q", "B", "0")))
	var swept atomic.Bool
	var rounds atomic.Int64
	// The load continues until retention has run beside it.
	running := func() bool {
		wanted := apitest.Size[int64](150, 2000)
		return rounds.Load() < wanted || !swept.Load() && rounds.Load() < 100*wanted
	}
	var unexpected atomic.Int64
	var calls sync.WaitGroup
	for worker := range 6 {
		calls.Go(func() {
			order := []string{"A", "B"}
			if worker%2 == 1 {
				slices.Reverse(order)
			}
			for ; running(); rounds.Add(1) {
				countUnexpected(&unexpected, ts, "POST", "/api/v1/push", apitest.Items(apitest.Item("q", order[0], "1"), apitest.Item("q", order[1], "1")), 201)
				group := fmt.Sprintf("g%d", worker/2)
				got := ts.Pop("q", "consumerGroup="+group+"&partitions=2&batch=20&subscriptionMode=all")
				slices.Reverse(got.Messages)
				switch {
				case len(got.Messages) == 0:
				case worker%3 == 0: // acks in the opposite order of its pushes
					operations := make([]string, 0, len(got.Messages)+2)
					for _, m := range got.Messages {
						operations = append(operations, fmt.Sprintf(`{"type":"ack","transactionId":%q,"partitionId":%q,"leaseId":%q,"consumerGroup":%q}`, m.TransactionID, m.PartitionID, m.LeaseID, group))
					}
					for _, part := range order {
						operations = append(operations, `{"type":"push","items":[`+apitest.Item("q", part, "2")+`]}`)
					}
					countUnexpected(&unexpected, ts, "POST", "/api/v1/transaction", `{"operations":[`+strings.Join(operations, ",")+`]}`, 200)
				default:
					ts.AckAll(got, "completed")
				}
			}
		})
	}
	calls.Go(func() {
		for running() {
			ts.Exec(`CALL queen.run_maintenance_v1()`)
			swept.Store(ts.QueryInt(`SELECT coalesce(sum(log_start), 0) FROM queen.log_partitions`) > 0)
		}
	})
	calls.Wait()
	require.Zero(t, unexpected.Load())
	require.True(t, swept.Load(), "retention ran during the load")
	require.Zero(t, ts.QueryInt(`SELECT deadlocks FROM pg_stat_database WHERE datname = current_database()`))
}

func TestConcurrentPopsLeaseAMessageOnce(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongAcquireWait)
	other := apitest.NewServerOn(t, ts.DB, apitest.WithLongAcquireWait)
	for round := range apitest.Size(9, 20) {
		ts.PushOne("q", fmt.Sprint("p", round%3), "1")
		var winners, unexpected atomic.Int64
		var calls sync.WaitGroup
		for i := range 50 {
			calls.Go(func() {
				server := []*apitest.Server{ts, other}[i%2]
				r, err := server.Try(context.Background(), "GET", "/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&leaseSeconds=60", "")
				switch {
				case err == nil && r.Status == http.StatusOK:
					winners.Add(1)
				case err != nil || r.Status != http.StatusNoContent:
					unexpected.Add(1)
				}
			})
		}
		calls.Wait()
		require.EqualValues(t, 1, winners.Load(), "round %d", round)
		require.Zero(t, unexpected.Load())
		ts.Exec(`UPDATE queen.log_consumers c SET committed = batch_end, batch_end = NULL, worker_id = NULL, lease_expires_at = NULL WHERE worker_id IS NOT NULL`)
	}
}

//test:slow
func TestEveryMessageIsDeadLetteredOnceDespiteFaults(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	messages := apitest.Size(120, 500)
	ts.Configure(`{"queue":"q","options":{"retentionEnabled":true,"completedRetentionSeconds":1}}`)
	for i := range messages {
		ts.PushOne("q", fmt.Sprint("p", i%4), fmt.Sprintf(`{"n": %d}`, i))
	}
	// Retention can delete the messages as soon as they are completed.
	ts.Exec(`UPDATE queen.log_segments SET created_at = created_at - interval '1 minute'`)
	ts.Exec(`UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '1 minute'`)
	// Faults follow the number of calls and not the clock, so a slow machine gets as many.
	turns := make(chan struct{}, 1)
	var noise sync.WaitGroup
	noise.Go(func() {
		for range turns {
			ts.Exec(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'regent' ORDER BY random() LIMIT 1`)
			ts.Exec(`CALL queen.run_maintenance_v1()`)
			ts.Exec(`UPDATE queen.log_consumers SET lease_expires_at = clock_timestamp() WHERE lease_expires_at < clock_timestamp() + interval '59.5 s'`)
		}
	})
	filed := `SELECT count(*) FROM queen.log_dlq`
	end := time.Now().Add(2 * time.Minute)
	for i := 0; ts.QueryInt(filed) < messages && time.Now().Before(end); i++ {
		if i%6 == 0 {
			select {
			case turns <- struct{}{}:
			default:
			}
		}
		r, err := ts.Try(context.Background(), "GET", "/api/v1/pop/queue/q?batch=1&leaseSeconds=60", "")
		if err != nil || r.Status != http.StatusOK {
			continue
		}
		var got wire.PopResponse
		r.Decode(t, &got)
		m := got.Messages[0]
		_, _ = ts.Try(context.Background(), "POST", "/api/v1/ack", fmt.Sprintf(`{"transactionId":%q,"partitionId":%q,"leaseId":%q,"status":"dlq"}`, m.TransactionID, m.PartitionID, m.LeaseID))
	}
	close(turns)
	noise.Wait()
	require.Equal(t, messages, ts.QueryInt(filed))
	require.Equal(t, messages, ts.QueryInt(`SELECT count(DISTINCT payload) FROM queen.log_dlq WHERE payload LIKE '{"n": %}'`))
	require.Positive(t, ts.QueryInt(`SELECT coalesce(sum(log_start), 0) FROM queen.log_partitions`), "retention ran during the test")
}

// Added columns and recreated functions must not break the statements that a running server has prepared.
//
//test:slow
func TestPreparedStatementsSurviveAnUpgrade(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	round := func() {
		for range 12 { // more than the pool has connections
			ts.PushOne("q", "p", "1")
			got := ts.Pop("q", "")
			require.Equal(t, http.StatusOK, ts.Post("/api/v1/lease/"+got.LeaseID+"/extend", "").Status)
			ts.AckAll(got, "completed")
			ts.Options("q")
			require.Equal(t, http.StatusOK, ts.Get("/api/v1/resources/queues").Status)
		}
	}
	ts.PushOne("q", "p", "0")
	round()
	ts.Exec(`ALTER TABLE queen.queues ADD COLUMN zz integer; ALTER TABLE queen.log_segments ADD COLUMN zz text; ALTER TABLE queen.log_consumers ADD COLUMN zz text; ALTER TABLE queen.log_partitions ADD COLUMN zz text`)
	round()
	ts.Exec(`DO $do$ DECLARE r record; BEGIN
		FOR r IN SELECT oid, pg_get_functiondef(oid) AS def FROM pg_proc WHERE pronamespace = 'queen'::regnamespace AND proname IN ('log_push_v1', 'log_claim_v1', 'log_pop_v2', 'log_ack_v2', 'get_queue_v1') LOOP
			EXECUTE 'DROP FUNCTION ' || r.oid::regprocedure;
			EXECUTE r.def;
		END LOOP; END $do$`)
	round()
	ts.Exec(`DO $do$ BEGIN
		EXECUTE 'CREATE OR REPLACE VIEW queen.lease_row AS SELECT v.*, NULL::text AS zz FROM (' || rtrim(pg_get_viewdef('queen.lease_row'), ';') || ') v';
	END $do$`)
	round()
}

func TestZeroSQLArgumentsMeanTheDefaults(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"q","options":{"leaseTime":7700}}`)
	ts.PushOne("q", "p", "1")
	rows, err := db.New(ts.DB.Pool).PopV2(t.Context(), db.PopV2Params{Queue: "q", Batch: 1, MaxPartitions: 1, TenantID: ident.DefaultTenant})
	require.NoError(t, err)
	require.Len(t, rows, 1)
	require.InDelta(t, 7700, time.Until(*rows[0].LeaseExpiresAt).Seconds(), 600, "not zero: the queue's own")
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.log_consumers WHERE consumer_group = '__QUEUE_MODE__'`), "not the empty name")
	verdicts, err := db.New(ts.DB.Pool).Ack(t.Context(), db.AckParams{PartitionIds: []uuid.UUID{*rows[0].PartitionID}, ConsumerGroups: []string{ident.QueueMode},
		LeaseIds: []*string{nil}, Counts: []int32{1}, TransactionIds: []string{consume.TransactionID(new(consume.SliceOf(&rows[0])), 0)}, Statuses: []string{"completed"}, Errors: []*string{nil}, TenantID: ident.DefaultTenant})
	require.NoError(t, err)
	require.True(t, verdicts[0].Success, "no lease id is no lease id")
}

// No server caches the options of a queue.
func TestConfigurationAppliesImmediatelyOnEveryServer(t *testing.T) {
	t.Parallel()
	one, two := apitest.TwoServers(t, apitest.WithoutListener)
	fresh := func(queue, options string) { one.Configure(`{"queue":"` + queue + `","options":` + options + `}`) }
	item := func(queue string) string {
		return `{"items":[{"queue":"` + queue + `","partition":"p","transactionId":"same","payload":1}]}`
	}
	statusOf := func(queue string) string { t.Helper(); return two.Push(item(queue))[0].Status }

	fresh("dedup", `{"dedupWindowSeconds":0}`)
	require.Equal(t, "queued", statusOf("dedup"))
	require.Equal(t, "queued", statusOf("dedup"))
	fresh("dedup", `{"dedupWindowSeconds":60}`)
	require.Equal(t, "duplicate", statusOf("dedup"), "the next push")
	fresh("dedup", `{"dedupWindowSeconds":0}`)
	require.Equal(t, "queued", statusOf("dedup"))

	two.PushOne("lease", "p", `1`)
	for _, seconds := range []int{1000, 2000, 7} {
		fresh("lease", fmt.Sprintf(`{"leaseTime":%d}`, seconds))
		two.Take("lease", "batch=1")
		require.InDelta(t, seconds, two.QueryInt(`SELECT extract(epoch FROM lease_expires_at - lease_acquired_at)::int FROM queen.log_consumers c
			JOIN queen.log_partitions p ON p.id = c.partition_id JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'lease'`), 1)
		one.Exec(`UPDATE queen.log_consumers SET worker_id = NULL, lease_expires_at = NULL, batch_end = NULL`)
	}

	two.PushOne("gates", "p", `1`)
	empty := func() {
		t.Helper()
		require.Equal(t, http.StatusNoContent, two.Get("/api/v1/pop/queue/gates?autoAck=true").Status)
	}
	fresh("gates", `{"delayedProcessing":3600}`)
	empty()
	fresh("gates", `{"delayedProcessing":0,"windowBuffer":3600}`)
	empty()
	fresh("gates", `{"windowBuffer":0}`)
	require.Len(t, two.Pop("gates", "autoAck=true").Messages, 1)

	two.PushOne("secret", "p", `1`)
	fresh("secret", `{"encryptionEnabled":true}`)
	require.Equal(t, http.StatusServiceUnavailable, two.Post("/api/v1/push", item("secret")).Status, "the server has no key")
	require.Zero(t, two.QueryInt(`SELECT count(*) FROM queen.log_segments WHERE payloads[1] = '1' AND partition_id IN (SELECT id FROM queen.log_partitions
		WHERE queue_id = (SELECT id FROM queen.queues WHERE name = 'secret')) AND base_offset > 0`), "no plaintext once encryption is on")

	two.PushOne("hold", "p", `1`)
	require.Len(t, two.Pop("hold", "wait=true&batch=10&leaseSeconds=1000").Messages, 1, "no hold yet")
	one.Exec(`UPDATE queen.log_consumers SET worker_id = NULL, lease_expires_at = NULL, batch_end = NULL`)
	hold := dbtest.Scaled(200 * time.Millisecond)
	fresh("hold", fmt.Sprintf(`{"minPopWaitTime":%d}`, hold.Milliseconds()))
	began := time.Now()
	require.Len(t, two.Pop("hold", "wait=true&batch=10").Messages, 1)
	require.GreaterOrEqual(t, time.Since(began), hold*9/10, "the next pop holds back")
	one.Exec(`UPDATE queen.log_consumers SET worker_id = NULL, lease_expires_at = NULL, batch_end = NULL`)
	fresh("hold", `{"minPopWaitTime":60000}`)
	// A pop is also empty if it times out before its first call.
	two.Await("the timeout ends the hold", func() bool { return len(two.Pop("hold", "wait=true&batch=10&timeout=200").Messages) == 1 })
	one.Exec(`UPDATE queen.log_consumers SET worker_id = NULL, lease_expires_at = NULL, batch_end = NULL`)
	fresh("hold", `{"minPopWaitTime":0}`)
	began = time.Now()
	require.Len(t, two.Pop("hold", "wait=true&batch=10&timeout=60000").Messages, 1)
	require.Less(t, time.Since(began), 50*time.Second, "and the next does not")
}

// Retention waits for a group whose pop is waiting on another server, even while delivery is delayed: the pop
// creates its cursor early.
func TestRetentionKeepsDelayedMessagesForAWaitingGroup(t *testing.T) {
	t.Parallel()
	one, two := apitest.TwoServers(t, apitest.WithoutListener)
	one.Configure(`{"queue":"q","options":{"delayedProcessing":3600,"retentionEnabled":true,"completedRetentionSeconds":1}}`)
	waiting := two.PopLater("/api/v1/pop/queue/q?wait=true&timeout=60000&autoAck=true&consumerGroup=slow")
	require.Eventually(t, func() bool { return one.QueryInt(`SELECT count(*) FROM queen.consumer_groups_metadata`) == 1 }, 20*time.Second, 5*time.Millisecond)
	one.PushOne("q", "p", `"for both"`)
	require.Eventually(t, func() bool {
		return one.QueryInt(`SELECT count(*) FROM queen.log_consumers WHERE consumer_group = 'slow'`) == 1
	}, 20*time.Second, 5*time.Millisecond,
		"the waiting group gets a cursor")
	one.Exec(`UPDATE queen.log_segments SET created_at = created_at - interval '2 hours'`)
	require.Len(t, one.Pop("q", "consumerGroup=fast&subscriptionMode=all&autoAck=true").Messages, 1)
	one.Exec(`SELECT queen._retention_step(id, queen._retention_rules(p_completed_before => clock_timestamp())) FROM queen.log_partitions`)
	got := <-waiting
	require.Equal(t, http.StatusOK, got.Status)
	require.Contains(t, string(got.Body), "for both")
}
