package models

import (
	"slices"

	"github.com/stretchr/testify/require"
)

// This file adds journals to TestModelPairsOfChanges. The jobs that have started have a step, the delayed one has a signal,
// and a job of the second task waits for a child in the first.

func (s *scene) checkEntryIsKept(j *sceneJob) {
	var page struct{ Entries []journalEntry }
	require.NoError(s.t, s.conn.QueryRow(s.ctx, `SELECT queen.get_journal_v1($1)`, j.reference).Scan(&page))
	require.True(s.t, slices.ContainsFunc(page.Entries, func(e journalEntry) bool { return e.Name == "early" }), "%s has lost its journal", j.name)
}

// addParent adds a job that is postponed for a year, so that it runs again only if the end of its child wakes it. Under
// one_run_per it may not wait, and completes instead.
func (s *scene) addParent(task, childTask *sceneTask) *sceneJob {
	parent := s.enqueue(task, "parent", map[string]any{"partition": "parent"})
	s.finishAttempt(task, parent, "", nil)
	withLease := func(calls string, values ...any) {
		s.exec(`SELECT `+calls+` FROM queen.get_job_v2($1) j, queen._job_delivery(j.partition_id, $2, j.offset) d`,
			append([]any{parent.reference, s.group()}, values...)...)
	}
	withLease(`queen.log_spawn_jobs_v1(j.partition_id, j.offset, d.worker_id, 'part', 0, true, $3, ARRAY['"child"'], $4, '{child}', p_group => $2)`,
		childTask.queue, []map[string]any{{"partition": "child"}})
	child := &sceneJob{name: "child", state: "pending"}
	child.reference, _ = s.childOf(parent)
	childTask.jobs = append(childTask.jobs, child)
	status := "completed"
	if parent.state = status; s.kind != "one_run_per" {
		withLease(`queen.log_await_entry_v1(j.partition_id, j.offset, d.worker_id, 'child_wait', 'part', p_group => $2)`)
		status, parent.state = "unstarted", "retrying"
	}
	withLease(`queen.log_ack_v2(ARRAY[j.partition_id], ARRAY[$2], ARRAY[d.worker_id], '{1}', '{parent}', ARRAY[$3], p_retry_after_seconds => '{31536000}')`, status)
	return parent
}

func (s *scene) childOf(parent *sceneJob) (reference, state string) {
	require.NoError(s.t, s.conn.QueryRow(s.ctx, `SELECT c ->> 'reference', c ->> 'state'
		FROM json_array_elements(queen.list_children_v1($1, 'part') -> 'children') c`, parent.reference).Scan(&reference, &state))
	return reference, state
}

// checkChild checks that a child counts as completed exactly if it has run.
func (s *scene) checkChild(parent *sceneJob, childTask *sceneTask) {
	if parent.state == "completed" {
		return // retention has deleted it
	}
	_, state := s.childOf(parent)
	if childTask.jobs[slices.IndexFunc(childTask.jobs, is("child"))].runs > 0 {
		require.Equal(s.t, "completed", state)
	} else {
		require.Contains(s.t, []string{"canceled", "unknown"}, state)
	}
}
