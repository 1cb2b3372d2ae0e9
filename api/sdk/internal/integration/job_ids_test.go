package integration

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
)

const (
	enqueueInTypeScript = `
import { Regent } from './build/src/index.js';
const count = new Regent(process.env.REGENT_URL).task('count', {}, async () => {});
await Promise.all(Array.from({ length: 20 }, (_, n) => count.enqueue(n)));`

	enqueueInPython = `
import os
from regent import Regent

@Regent(os.environ["REGENT_URL"]).task("count")
def count(n: int) -> None: ...

for n in range(20):
    count.enqueue(n)`
)

// In each client, the ids from the same 128 ms select the same reserved partition.
//
//test:slow
func TestJobsOfTheSameTimeShareAPartition(t *testing.T) {
	requireTools(t, &node, &python)
	t.Parallel()
	f := &fixture{T: t, db: dbtest.Reused(t)}
	url := serveOn(t, func(cfg *api.Config) { cfg.DatabaseURL, cfg.PoolSize = f.db.DSN, 4 })
	client, count := must(regent.New(url)), regent.NewTask("count", regent.TaskOptions[int]{}, nil)
	for n := range 20 {
		must(count.Enqueue(t.Context(), client, n))
	}
	node.run(t, url, "node", "--input-type=module", "--eval", enqueueInTypeScript)
	python.run(t, url, pythonProgram, "-c", enqueueInPython)

	// An application that pushes such an id again finds the job.
	require.Equal(t, []string{"60"}, f.query(`
		SELECT count(DISTINCT id)::text
		FROM queen.log_segments s, unnest(s.transaction_ids) id, queen.push_v1('count', '0', p_transaction_id => id) p
		WHERE p.status = 'duplicate' AND id ~ '^[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$'
		  AND p.partition = 'Default-' || 1996 + ('x' || substr(id, 10, 4))::bit(16)::integer / 128 % 4`))
}
