package models

import (
	"maps"
	"slices"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

// seekTo makes a seek whose targets in each partition are known. arguments are those of the call from $3 on. The messages
// from the target on start again, and the unfinished ones before it are skipped. The group of a task is refused.
func (r *statesRun) seekTo(group string, targets map[string]int, arguments string, values ...any) {
	if r.isTask && group == r.main {
		r.refuseSeek(arguments, values...)
		return
	}
	var preview, result struct{ Skipped *int }
	call := `SELECT queen.seek_consumer_group_v1('q', $1, p_dry_run => $2, ` + arguments + `)`
	require.NoError(r.t, r.conn.QueryRow(r.ctx, call+` -> 'preview'`, append([]any{group, true}, values...)...).Scan(&preview))
	require.NoError(r.t, r.conn.QueryRow(r.ctx, call, append([]any{group, false}, values...)...).Scan(&result))
	r.note("seek %s to %v", group, targets)
	skipped := 0
	for _, partition := range slices.Sorted(maps.Keys(targets)) {
		skipped += r.moveGroup(group, r.logs[partition], targets[partition])
	}
	r.expireJobs()
	r.checkStatuses(group, group)
	require.NotNil(r.t, result.Skipped, "the seek does not report how many it has skipped")
	require.Equal(r.t, *preview.Skipped, *result.Skipped, "the number of skipped messages in the preview and in the result")
	require.LessOrEqual(r.t, skipped, *result.Skipped, "the number of skipped messages")
}

// refuseSeek checks that a seek of the task's group fails. The later checks of the jobs show that it has changed nothing.
func (r *statesRun) refuseSeek(arguments string, values ...any) {
	for _, isDryRun := range []bool{true, false} {
		_, err := r.conn.Exec(r.ctx, `SELECT queen.seek_consumer_group_v1('q', $1, p_dry_run => $2, `+arguments+`)`, append([]any{r.main, isDryRun}, values...)...)
		require.Equal(r.t, "QN409", enginetest.SQLState(err), "a seek of the task's group")
	}
}

// moveGroup applies a seek to one partition, and returns the number of unfinished messages that it has skipped.
func (r *statesRun) moveGroup(group string, log []*storedMessage, to int) (skipped int) {
	for _, m := range log {
		switch p := m.in(group); {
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
