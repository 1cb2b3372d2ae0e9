package integration

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// limitedQueue creates an unordered queue whose leases outlast the test, and gives its group g the controls.
func limitedQueue(ts *apitest.Server, queue, controls string) {
	ts.Exec(`SELECT queen.configure_queue_v1($1, '{"ordered": false, "leaseTime": 3600}')`, queue)
	ts.Exec(`SELECT queen.set_group_controls_v1($1, 'g', $2)`, queue, controls)
}

// buffersRead returns the pages of Regent's tables and indexes that all sessions have read.
func buffersRead(ts *apitest.Server) int {
	ts.T.Helper()
	flushStatistics(ts)
	return ts.QueryInt(`SELECT sum(pg_stat_get_blocks_fetched(c.oid))::int FROM pg_class c WHERE c.relnamespace = 'queen'::regnamespace`)
}

// Both queues are in one database, so that their indexes have the same depth.
func TestClaimCostDoesNotDependOnPartitionsAtTheirLimit(t *testing.T) {
	t.Parallel()
	for name, controls := range map[string]string{
		"concurrency": `{"partitionConcurrency": 1}`, "rate": `{"partitionRate": {"messages": 1, "perSeconds": 86400}}`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ts := apitest.NewServer(t, apitest.WithNewDatabase)
			for queue, partitions := range map[string]int{"few": 10, "many": 10_000} {
				limitedQueue(ts, queue, controls)
				ts.Fill(queue, partitions, 2)
				delivered := 0
				for delivered < partitions {
					got := ts.Pop(queue, apitest.GroupG+"batch=1000&leases=1000&unorderedBatch=1&wait=true&timeout=60000")
					require.NotEmpty(t, got.Messages)
					delivered += len(got.Messages)
				}
				require.Equal(t, partitions, delivered)
			}
			// The cheapest round is the one into which no listing or check of the server has fallen.
			cost := map[string]int{"few": math.MaxInt, "many": math.MaxInt}
			for round := range 20 {
				for queue := range cost {
					startListing(ts, queue)
					free := fmt.Sprint("free", round)
					ts.PushOne(queue, free, "1")
					before := buffersRead(ts)
					require.Equal(t, free, ts.Pop(queue, apitest.GroupG+"batch=1&wait=true&timeout=60000").Partition)
					cost[queue] = min(cost[queue], buffersRead(ts)-before)
				}
			}
			t.Log(cost)
			require.Positive(t, cost["few"])
			// Either queue can read a fifth more than the other, depending on where its rows lie. A claim that visited the
			// limited partitions would read hundreds of times as much.
			require.LessOrEqual(t, cost["many"], cost["few"]*3/2)
		})
	}
}

// The leases last an hour, and the timeout ends before the periodic listing, so only the completion can wake the pop.
func TestCompletionWakesAPopForAFullPartition(t *testing.T) {
	t.Parallel()
	ts, other := apitest.TwoServers(t)
	for name, complete := range map[string]func(wire.PopResponse){
		"same server":    func(got wire.PopResponse) { ts.AckAll(got, "completed") },
		"another server": func(got wire.PopResponse) { other.AckAll(got, "completed") },
		"SQL":            func(got wire.PopResponse) { ts.Exec(`SELECT queen.ack_lease_v1($1, 'g')`, got.LeaseID) },
	} {
		for _, age := range []time.Duration{0, 600 * time.Millisecond} { // the end of a young lease is not recorded
			queue := fmt.Sprint(len(name), "-", age)
			limitedQueue(ts, queue, `{"partitionConcurrency": 2}`)
			startListing(ts, queue)
			ts.Fill(queue, 1, 4)
			held := []wire.PopResponse{ts.Pop(queue, apitest.GroupG+"batch=1"), other.Pop(queue, apitest.GroupG+"batch=1")}
			for i := range 2 {
				waiting := ts.PopLater("/api/v1/pop/queue/" + queue + "?" + apitest.GroupG + "batch=1&wait=true&timeout=9000")
				ts.WaitForWaiters(1)
				time.Sleep(age)
				require.Empty(t, waiting, "the partition is full")
				complete(held[i])
				got := <-waiting
				require.Equal(t, 200, got.Status, "%s, %s, lease %d", name, age, i)
				require.EqualValues(t, 2+i, apitest.DecodeOK[wire.PopResponse](t, got.Response).Messages[0].Data)
			}
		}
	}
}

func TestPrioritiesHoldOnTwoServers(t *testing.T) {
	t.Parallel()
	one, two := apitest.TwoServers(t)
	limitedQueue(one, "q", `{"paused": true}`)
	const each, consumers = 30, 4
	priorities := []string{"high", "normal", "low"}
	for _, priority := range slices.Backward(priorities) {
		var items []string
		for i := range each {
			items = append(items, fmt.Sprintf(`{"queue":"q","payload":%[1]q,"transactionId":"%[1]s%d","headers":{"regent-priority":%[1]q}}`, priority, i))
		}
		two.Push(apitest.Items(items...))
	}
	// Concurrent pops have no order, so each round is compared with what the earlier ones have left.
	var want []string
	for _, priority := range priorities {
		want = append(want, slices.Repeat([]string{priority}, each)...)
	}
	for round := range slices.Chunk(want, consumers) {
		var pops []<-chan apitest.PopResult
		for i := range round {
			pops = append(pops, []*apitest.Server{one, two}[i%2].PopLater("/api/v1/pop/queue/q?"+apitest.GroupG+"batch=1&wait=true&timeout=30000"))
		}
		if &round[0] == &want[0] {
			one.WaitForWaiters(consumers / 2)
			two.WaitForWaiters(consumers / 2)
			one.SetControls(`{"paused": false}`)
		}
		var got []string
		for _, pop := range pops {
			got = append(got, apitest.DecodeOK[wire.PopResponse](t, (<-pop).Response).Messages[0].Data.(string))
		}
		require.ElementsMatch(t, round, got)
	}
}
