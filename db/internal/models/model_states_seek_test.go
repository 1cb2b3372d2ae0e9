package models

import (
	"maps"
	"slices"

	"github.com/stretchr/testify/require"
)

// seekTo makes a seek whose targets in each partition are known. arguments are those of the call from $3 on. The messages
// from the target on start again, and the unfinished ones before it are skipped, except for the started jobs of a task if
// the seek repeats a finished one.
func (r *statesRun) seekTo(group string, targets map[string]int, arguments string, values ...any) {
	var preview, result struct{ Skipped *int }
	call := `SELECT queen.seek_consumer_group_v1('q', $1, p_dry_run => $2, ` + arguments + `)`
	require.NoError(r.t, r.conn.QueryRow(r.ctx, call+` -> 'preview'`, append([]any{group, true}, values...)...).Scan(&preview))
	require.NoError(r.t, r.conn.QueryRow(r.ctx, call, append([]any{group, false}, values...)...).Scan(&result))
	r.note("seek %s to %v", group, targets)
	isTask, repeats := r.isTask && group == r.main, false
	for partition, to := range targets {
		repeats = repeats || slices.ContainsFunc(r.logs[partition][to:], func(m *storedMessage) bool {
			p := m.in(group)
			return p.ending != nil && !m.deleted && !m.in(group).isForeign() && !r.isCanceled(p)
		})
	}
	skipped := 0
	for _, partition := range slices.Sorted(maps.Keys(targets)) {
		skipped += r.moveGroup(group, r.logs[partition], targets[partition], isTask && repeats)
	}
	if isTask && repeats && skipped > 0 {
		excuse(r.t, "A seek back past a backlog")
	}
	r.expireJobs()
	r.checkStatuses(group, group)
	require.NotNil(r.t, result.Skipped, "the seek does not report how many it has skipped")
	require.Equal(r.t, *preview.Skipped, *result.Skipped, "the number of skipped messages in the preview and in the result")
	require.True(r.t, skipped == *result.Skipped || !isTask && skipped < *result.Skipped, "%d were skipped, not %d", skipped, *result.Skipped)
}

// moveGroup applies a seek to one partition, and returns the number of unfinished messages that it has skipped.
func (r *statesRun) moveGroup(group string, log []*storedMessage, to int, keepsStarted bool) (skipped int) {
	kept := map[*storedMessage]bool{}
	if keepsStarted {
		kept = r.keptBySeek(log[:to])
	}
	for _, m := range log {
		switch p := m.in(group); {
		case kept[m], m.offset >= to && r.isCoveredByKept(p, kept):
		case m.offset >= to:
			p.output = "" // also for the jobs that it has replaced
			delete(m.progress, group)
		case p.ending == nil:
			if r.isUnfinished(p) {
				skipped++
			}
			r.end(p, "skipped", false)
		}
	}
	return skipped
}

// keptBySeek returns those of a task's jobs before the target that a seek back has left alone. That must be so for one that
// is running or has failed, and must not be so unless a job up to it has been delivered. For the others, their status decides.
func (r *statesRun) keptBySeek(earlier []*storedMessage) map[*storedMessage]bool {
	kept, mayStay := map[*storedMessage]bool{}, false
	for _, m := range earlier {
		p := m.in(r.main)
		if p.ending != nil || m.deleted {
			continue
		}
		var state string
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT state FROM queen._states($1, $2, $3, $3, clock_timestamp())`, m.partitionID, r.main, m.offset).Scan(&state))
		mayStay = mayStay || p.delivered
		kept[m] = state != "skipped" && (state != "canceled" || r.isLeased(p))
		switch {
		case !r.isUnfinished(p):
		case r.isLeased(p), p.failed, p.postponedUntil > r.now:
			require.True(r.t, kept[m], "the seek back has skipped the started job %s", p)
		case kept[m]:
			require.True(r.t, mayStay, "the seek has not skipped %s", p)
		}
	}
	return kept
}

// isCoveredByKept reports whether a job after the target is in an ordered partition that stays as it is, because an earlier
// job has started.
func (r *statesRun) isCoveredByKept(p *progress, kept map[*storedMessage]bool) (covered bool) {
	if len(kept) == 0 || p.ending != nil {
		return false
	}
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT EXISTS (SELECT FROM queen.log_consumers
		WHERE partition_id = $1 AND consumer_group = $2 AND committed < $3)`, p.partitionID, r.main, lastKept(kept)).Scan(&covered))
	return covered
}

func lastKept(kept map[*storedMessage]bool) int {
	last := -1
	for m, isKept := range kept {
		if isKept {
			last = max(last, m.offset)
		}
	}
	return last
}
