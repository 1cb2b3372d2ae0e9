package integration

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// payloadsOf returns the payloads of the jobs in queue q to which the references lead.
func payloadsOf(ts *apitest.Server, results []apitest.PushResult) (payloads []int) {
	ts.T.Helper()
	for _, result := range results {
		job := apitest.DecodeOK[wire.Job](ts.T, ts.Get("/api/v1/jobs/"+result.Reference))
		require.Equal(ts.T, "pending", job.State, "item %d", result.Index)
		payloads = append(payloads, ts.QueryInt(`SELECT payload::text::int FROM queen.read_v1('q', $1, $2) LIMIT 1`, job.Partition, job.Offset))
	}
	return payloads
}

func TestReferencesLeadToTheirJobsAfterAnInterruptedPush(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		lost    apitest.Transfer
		spooled bool
	}{{apitest.CallResponse, false}, {apitest.CallResponse, true}, {apitest.CallRequest, true}} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			t.Parallel()
			ts, faults := apitest.NewFaultyServer(t, apitest.WithLongLockWait, func(c *api.Config) { c.BufferDir = t.TempDir() })
			push := func(items ...string) []apitest.PushResult {
				time.Sleep(time.Millisecond) // the resolution of the time in a reference
				faults.DropNext(c.lost, func() { faults.SetDown(c.spooled) })
				results := ts.Push(apitest.Items(items...))
				require.Equal(t, c.spooled, results[0].Status == "buffered")
				faults.SetDown(false)
				ts.ReplaySpool()
				return results
			}
			ts.Exec(`SELECT queen.configure_queue_v1('q', '{"ordered": false}')`)
			ts.Push(`{"items":[{"queue":"q","payload":0,"transactionId":"old"}]}`)
			results := push(`{"queue":"q","payload":1,"headers":{"regent-priority":"low"}}`, `{"queue":"q","payload":2,"transactionId":"old"}`,
				`{"queue":"q","payload":3,"transactionId":"reused"}`, `{"queue":"q","payload":4}`)

			ts.Exec(`SELECT queen.configure_queue_v1('q', '{"ordered": false, "dedupWindowSeconds": 0}')`)
			results = append(results, push(`{"queue":"q","payload":5,"transactionId":"reused"}`)...)
			require.Equal(t, []int{1, 0, 3, 4, 5}, payloadsOf(ts, results))
		})
	}
}
