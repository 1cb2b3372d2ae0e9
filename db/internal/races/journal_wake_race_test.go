package races

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

// pauseAfterStatus makes a session that has read the status of a job wait for an advisory lock.
const pauseAfterStatus = `
ALTER FUNCTION queen._message_jobs RENAME TO _real_message_jobs;
CREATE FUNCTION queen._message_jobs(p_partition_id uuid, p_offset bigint, p_id text, p_group text, p_now timestamptz)
RETURNS SETOF queen.job_row_v2 LANGUAGE plpgsql STABLE SET lock_timeout = 0 AS $$
BEGIN
    RETURN QUERY SELECT * FROM queen._real_message_jobs(p_partition_id, p_offset, p_id, p_group, p_now);
    PERFORM pg_advisory_xact_lock_shared(1);
END $$`

// A check that finds a job running must be repeated, even if the job has no lease a moment later.
func TestJobIsPostponedDuringTheCheckOfItsSignal(t *testing.T) {
	for _, definition := range []string{`{}`, `{"ordered": true}`} {
		t.Run(definition, func(t *testing.T) {
			r := newJournalRace(t, definition)
			r.Exec(pauseAfterStatus)
			r.Exec(`SELECT queen.enqueue_v1('q', '1')`)
			r.Exec(leaseJob)
			r.Wants(r.A, fmt.Sprintf(awaitJob, "signal_wait", "go"), "waiting")
			r.Wants(r.A, signalJob, "false")
			r.A.Exec(t, `SELECT pg_advisory_lock(1)`)
			r.B.Go(checkJobs)
			r.B.WaitBlocked(t)
			r.Wants(r.A, postponeJob, "true")
			r.A.Exec(t, `SELECT pg_advisory_unlock(1)`)
			require.NoError(t, r.B.Wait(t))
			requireWoken(t, r, "the signal was missed")
		})
	}
}
