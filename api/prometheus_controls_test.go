package api

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// restrictGroups creates the paused queue stopped, and the queue mixed with the paused group audit and the limited group
// billing. The backlog of billing is ten minutes old, and that of the other groups an hour.
func (ts *testServer) restrictGroups() {
	ts.sql(`SELECT queen.push_many_v1(q, '{1,2,3}') FROM unnest('{stopped,mixed}'::text[]) q`)
	ts.sql(`SELECT queen.set_group_controls_v1('mixed', 'billing', '{"rateLimit": {"messages": 1, "perSeconds": 3600}}')`)
	ts.sql(`SELECT queen.pop_v1(q, 1, g, p_auto_ack => true) FROM (VALUES ('stopped', 'audit'), ('mixed', 'audit'), ('mixed', 'billing')) v (q, g)`)
	ts.sql(`SELECT queen.pause_queue_v1('stopped'), queen.set_group_controls_v1('mixed', 'audit', '{"paused": true}')`)
	ts.sql(`INSERT INTO queen.group_stats SELECT g.* FROM queen._count_groups(NULL, now()) g ON CONFLICT DO NOTHING`)
	ts.sql(`UPDATE queen.group_stats SET oldest_pending_at = now() - interval '10 min' * CASE consumer_group WHEN 'audit' THEN 6 ELSE 1 END
		WHERE consumer_group IN ('audit', 'billing')`)
}

func TestSeriesOfPausedAndLimitedGroups(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t).fresh()
	ts.restrictGroups()
	families := ts.scraped()
	require.Len(t, families["queen_queue_paused"].Metric, 1)
	require.EqualValues(t, 1, value(t, families, "queen_queue_paused", "queue=stopped"))
	require.Len(t, families["queen_group_paused"].Metric, 2)
	require.EqualValues(t, 1, value(t, families, "queen_group_paused", "queue=stopped", "group=audit"))
	require.EqualValues(t, 1, value(t, families, "queen_group_paused", "queue=mixed", "group=audit"))
	require.Len(t, families["queen_group_limited"].Metric, 1)
	require.EqualValues(t, 1, value(t, families, "queen_group_limited", "queue=mixed", "group=billing"))
	require.Zero(t, value(t, families, "queen_queue_unpaused_lag_seconds", "queue=stopped"))
	require.InDelta(t, 900, value(t, families, "queen_queue_unpaused_lag_seconds", "queue=mixed"), 300, "that of billing")
	require.EqualValues(t, 2, ts.count(`SELECT count(*) FROM queen.list_restrictions_v1(1)`), "one queue and one group")

	ts.sql(`SELECT queen.resume_queue_v1('stopped'), queen.set_group_controls_v1('mixed', g, '{"paused": null, "rateLimit": null}')
		FROM unnest('{audit,billing}'::text[]) g`)
	require.Zero(t, ts.count(`SELECT count(*) FROM queen.list_restrictions_v1()`))
}
