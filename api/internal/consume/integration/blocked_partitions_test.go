package integration

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

// A pop that does not wait finds the one deliverable message, however many older partitions have none.
//
//test:slow
func TestPopFindsAMessageBehindManyBlockedPartitions(t *testing.T) {
	t.Parallel()
	// The new message is made an hour old, and its partition stays the last that was written.
	const age = `UPDATE queen.log_segments SET created_at = created_at - interval '1 hour' WHERE payloads = '{7}'`
	const leaseAll = `SELECT count(*) FROM generate_series(1, 2) i, queen.pop_v1('q', 1000 + i, 'g', p_max_partitions => 0)`
	for name, c := range map[string]struct{ options, before, after string }{
		"delayed":      {options: `"delayedProcessing":600`, after: age},
		"windowBuffer": {options: `"windowBuffer":600`, after: age},
		"leased":       {options: `"leaseTime":600`, before: leaseAll},
		"backing off": {before: leaseAll + `; UPDATE queen.log_consumers
			SET worker_id = NULL, lease_expires_at = NULL, batch_end = NULL, retry_at = now() + interval '1 hour'`},
		"emptied":                 {before: `SELECT queen._move_log_start(id, 1) FROM queen.log_partitions`},
		"before the subscription": {before: `SELECT queen.update_subscription_v1('g', clock_timestamp()::text)`},
	} {
		for _, pop := range []string{"first", "later"} {
			t.Run(name+"/"+pop+" pop of the server", func(t *testing.T) {
				t.Parallel()
				ts := apitest.NewServer(t)
				ts.Configure(`{"queue":"q","options":{` + c.options + `}}`)
				ts.Exec(`SELECT queen.pop_v1('q', 1, 'g')`)
				if pop == "later" {
					ts.PopNothing("q", apitest.GroupG)
					ts.WaitUntilListed("q", "g")
				}
				ts.Fill("q", apitest.Size(1100, 2000), 1)
				ts.Exec(c.before + `; SELECT queen.push_v1('q', '7', 'last'); ` + c.after)
				require.Contains(t, string(ts.Get("/api/v1/pop/queue/q?"+apitest.GroupG).Body), `"partition":"last"`)
			})
		}
	}
}
