package s3sink

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestHoldDelaysRetentionAndCompaction(t *testing.T) {
	f := setup(t)
	f.exec(`SELECT queen.configure_queue_v1('q', '{"retentionEnabled": true, "retentionSeconds": 1,
		"cleanupPolicy": "compact,delete", "deleteRetentionSeconds": 0}')`)
	f.push("q", 0, "1", "2", "null")
	f.exec(`SELECT queen.push_v1('q', '4', 'p')`)
	f.backdate(time.Minute)
	s := f.sink()
	f.compact("q")
	f.retain("q")
	f.drain(s, "q")
	require.Equal(t, "1 2 null 4", payloads(f.archived("q")))
	f.compact("q")
	require.Equal(t, "4", payloads(f.stored("q")))
	f.retain("q")
	require.Empty(t, f.stored("q"))
	require.Zero(t, f.status("q").RecordsLost)
}

func TestLossesAreListed(t *testing.T) {
	f := setup(t)
	f.push("q", 0, "0")
	f.push("q", time.Hour, "1")
	f.push("q", 3*time.Hour, "2")
	f.push("q", 5*time.Hour, "3")
	s := f.sink()
	_, err := f.step(s, "q")
	require.NoError(t, err)
	for _, keep := range []int{2, 1} {
		f.exec(`SELECT queen.configure_queue_v1('q', jsonb_build_object('retentionEnabled', true, 'retentionMessages', $1::int,
			'retentionSinkHoldMaxSeconds', 60))`, keep)
		f.retain("q")
	}
	require.EqualValues(t, 2, f.status("q").RecordsLost)
	f.drain(s, "q")
	require.EqualValues(t, 2, f.status("q").RecordsLost)
	require.Equal(t, "0 3", payloads(f.archived("q")))
	require.Contains(t, string(f.read(filepath.Join(f.Dir, "queen/_queen/q/windows/0000000002.json"))), `"lost":[{"partition":"p","from":1,"to":2,`)

	require.Equal(t, []string{"lost"}, f.problems("q", Filter{Since: new(past.Add(3 * time.Hour))}), "listed by an earlier window")
	require.Empty(t, f.problems("q", Filter{Since: new(past.Add(4 * time.Hour))}))
	require.Empty(t, f.problems("q", Filter{Partition: new("other")}))
	_, err = f.restore(RestoreOptions{Queue: "q", To: "copy"})
	require.ErrorIs(t, err, ErrIncomplete)
}

func TestDeletedQueueIsRecordedAsLost(t *testing.T) {
	f := setup(t)
	for _, queue := range []string{"idle", "uploading"} {
		f.push(queue, 0, "1", "2")
		s := f.sink()
		if queue == "uploading" {
			f.leaveIntent(queue)
		}
		f.exec(`SELECT queen.delete_queue_v1($1)`, queue)
		f.push(queue, time.Hour, "3")
		committed, _ := f.step(s, queue)
		require.False(t, committed, "the losses are not recorded yet")
		f.exec(`SELECT queen.log_reclaim_step_v1() FROM generate_series(1, 3)`)
		f.drain(s, queue)
		require.Equal(t, "3", payloads(f.archived(queue)))
		require.EqualValues(t, 2, f.status(queue).RecordsLost)
		require.Equal(t, []string{"lost"}, f.problems(queue, Filter{}))
	}
}

func TestDoctorFindings(t *testing.T) {
	f := setup(t)
	f.push("q", 0, "1")
	f.leaveIntent("q")
	const findings = ` FROM queen.doctor_v1() WHERE object LIKE '%sink%'`
	require.Equal(t, []string{"error archiving fails:"}, f.column(`SELECT severity || ' ' || left(finding, 16)`+findings))
	f.exec(`UPDATE queen.sink_queues SET failure = NULL`)
	for _, c := range []struct{ cause, finding string }{
		{`SELECT queen.configure_queue_v1('q', '{"retentionSinkHoldMaxSeconds": 200000}')`, "the hold ends at 200000 s"},
		{`UPDATE queen.maintenance_leases SET enabled = false`, "paused"},
	} {
		f.exec(c.cause)
		found := f.column(`SELECT finding` + findings)
		require.Len(t, found, 1)
		require.Contains(t, found[0], c.finding)
		f.exec(f.column(`SELECT statement` + findings)[0])
		require.Empty(t, f.column(`SELECT finding`+findings))
	}
	f.exec(`UPDATE queen.maintenance_leases SET next_due_at = now() - interval '1 h'; UPDATE queen.queues SET created_at = now() - interval '1 h'`)
	require.Equal(t, []string{"no server archives it"}, f.column(`SELECT left(finding, 21)`+findings))
	require.Empty(t, f.column(`SELECT task FROM queen.maintenance_status WHERE task LIKE 'sink%'`), "other tenants can read this view")
}
