package compat

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// besideSteps uses only the Python client of release 7. It runs a child, and then cancels a job that sleeps.
const besideSteps = `
import sys, threading
from regent import Regent

url, token, queue, child, sleeper = sys.argv[1:]
regent = Regent(url, token=token)
pages = regent.task("pages")(lambda number: 2 * number)
stop = threading.Event()
worker = threading.Thread(target=lambda: regent.work(stop=stop, no_signals=True))
worker.start()
print(pages.job(child).wait(timeout=120))
stop.set()
worker.join()
documents = regent.task(queue)(lambda name: None)
print(documents.job(sleeper).status().state)
print(documents.job(sleeper).cancel().state)
`

// A client from before steps can run the children of a job, and can read and cancel a job that waits.
func TestReleasedClientBesideSteps(t *testing.T) {
	partOfCI(t)
	t.Parallel()
	in := install(t, current)
	in.serve(current)
	in.exec(`SELECT queen.ensure_job_queue_v1(name) FROM unnest('{documents,pages}'::text[]) name`)
	suspend := func(call string) (reference string) {
		reference = in.query(`SELECT reference FROM queen.enqueue_v2('documents', '"document"')`)[0]
		m := decode[leasedJob](in, in.query(`SELECT json_build_object('partitionId', partition_id, 'offset', "offset", 'leaseId', lease_id,
			'transactionId', transaction_id)::text FROM queen.pop_v2('documents', 1)`)[0])
		in.exec(`SELECT queen.`+call, m.PartitionID, m.Offset, m.LeaseID)
		in.exec(`SELECT queen.log_ack_v2(ARRAY[$1::uuid], ARRAY[$2], ARRAY[$3], '{1}', ARRAY[$4], '{unstarted}', p_retry_after_seconds => '{86400}')`,
			m.PartitionID, queueMode, m.LeaseID, m.TransactionID)
		return reference
	}
	sleeper := suspend(`log_await_entry_v1($1, $2, $3, 'sleep', 'night', p_timeout_ms => 86400000)`)
	parent := suspend(`log_spawn_jobs_v1($1, $2, $3, 'parts', 0, true, 'pages', '{21}', '[{}]', '{21}')`)
	const firstChild = `queen.list_children_v1($1, 'parts') #>> `
	child := in.query(`SELECT `+firstChild+`'{children,0,reference}'`, parent)[0]

	path := filepath.Join(t.TempDir(), "beside_steps.py")
	require.NoError(t, os.WriteFile(path, []byte(besideSteps), 0o600))
	program := preparePython(t, releases[7-1], source(path))[0]
	require.Equal(t, "42\nretrying\ncanceled\n", in.runScript(program, current, "documents", child, sleeper))
	in.awaitRow("the child's output", `SELECT WHERE `+firstChild+`'{children,0,output}' = '42'`, parent)
}
