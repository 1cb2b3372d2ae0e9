package console_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPartialCountsAndListsAreMarked(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.push_v1('q', '1', 'p' || i) FROM generate_series(1, 5) i`)
	s.sql(`SELECT queen.pop_v1('q', 1, 'g', p_partition => 'p' || i, p_auto_ack => true, p_subscription_mode => 'all') FROM generate_series(1, 3) i`)
	const counts, partitions = "jobs?queue=q&group=g&panel=counts", "group?queue=q&group=g&panel=partitions"

	page := s.get(counts + "&maxPartitions=2")
	require.Contains(t, page.text(), "Scheduled 0 Pending 0+ Running 0+ Retrying 0+ Postponed Dead letter 0+ Canceled 0+ Completed 3+ Only about 2 partitions")
	require.Contains(t, page.Body.String(), "maxPartitions=20&")
	require.Contains(t, s.text(counts+"&maxPartitions=20"), "Pending 2 Running 0 Retrying 0 Postponed Dead letter 0 Canceled 0 Completed 3")
	require.NotContains(t, s.text(counts+"&maxPartitions=20"), "+")
	require.Equal(t, http.StatusBadRequest, s.get(counts+"&maxPartitions=many").Code)

	require.Contains(t, s.text(partitions+"&maxPartitions=2"), "others may be further behind")
	require.NotContains(t, s.text(partitions+"&maxPartitions=2"), "up to date")
	require.Regexp(t, "p4 Waiting .* p5 Waiting", s.text(partitions))
	require.NotContains(t, s.text(partitions), "examined")

	s.sql(`INSERT INTO queen.log_partitions (queue_id, name) SELECT id, i FROM queen.queues, generate_series(1, 10000) i`)
	require.Contains(t, s.text("partitions?queue=q&sort=pending"), "Only about 10,000 partitions")
}

// A group whose workers have never run has no cursors, but its jobs are looked for in every partition.
func TestJobsOfAWideQueueAreNotRefreshed(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.configure_queue_v1('q'), queen.pop_v1('q', 1, 'g', p_subscription_mode => 'all')`)
	s.sql(`INSERT INTO queen.log_partitions (queue_id, name) SELECT id, i FROM queen.queues, generate_series(1, 1001) i`)
	s.sql(`SELECT queen.log_refresh_all_stats_v1(p_wait => true) FROM generate_series(1, 2)`)
	require.Contains(t, s.text("jobs?queue=q&group=g&panel=counts"), "reload to update")
}
