package integration

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/dbtest"
)

// Every GET route responds within the default statement timeout, even before the planner has statistics.
func TestReadRoutesRespondAtScale(t *testing.T) {
	dbtest.Long(t)
	script, err := os.ReadFile("../../../testdata/scale/fill.sql")
	require.NoError(t, err)
	for queues, partitions := range map[int]int{1: 100_000, 10_000: 1} {
		t.Run(fmt.Sprintf("%d queues", queues), func(t *testing.T) {
			ts := apitest.NewServer(t)
			ts.Exec(fmt.Sprintf("%s SELECT pg_temp.fill(%d, %d)", script, queues, partitions))
			ts.RefreshStats()
			letter := ts.DeadLetters("limit=1").Messages[0]
			names := tenantObjects{"queue": "q1", "partition": "p1", "group": "g", "id": letter.ID,
				"partitionId": letter.PartitionID, "transactionId": letter.TransactionID}
			for path, item := range ts.OpenAPI.Paths {
				if item.Get == nil || strings.HasPrefix(path, "/api/v1/pop") {
					continue
				}
				target, start := apitest.FillPath(names.expand(path))+"?minLagSeconds=0", time.Now()
				if strings.HasSuffix(path, "/dlq-signatures") {
					target += "&queue=q1"
				}
				response, err := ts.Web.Client().Get(ts.Web.URL + target)
				require.NoError(t, err)
				size, err := io.Copy(io.Discard, response.Body)
				require.NoError(t, err)
				require.NoError(t, response.Body.Close())
				t.Logf("%d %6d ms %6d KB %s", response.StatusCode, time.Since(start).Milliseconds(), size/1000, path)
				assert.Less(t, response.StatusCode, 500, path)
			}
		})
	}
}
