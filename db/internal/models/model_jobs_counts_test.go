package models

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/internal/enginetest"
)

// jobCounts are the counts of a group, or of the whole queue.
type jobCounts struct {
	pending, processing int64
	lag                 time.Duration
}

// counts returns the counts of some groups in a partition. A message that was redriven to another group may count as
// pending or processing until the group has passed it, and does so with withForeign.
func (q *jobQueue) counts(p *jobPartition, withForeign bool, groups ...string) (c jobCounts) {
	for _, j := range p.jobs[p.start:] {
		pending := false
		for _, group := range groups {
			t := p.readers[group].tasks[j.offset]
			pending = pending || t.isPending() || withForeign && t.isForeign()
			if q.isLeased(t) || withForeign && t.isForeign() {
				c.processing++
			}
		}
		if pending {
			c.pending, c.lag = c.pending+1, max(c.lag, q.now-j.pushedAt)
		}
	}
	c.processing = min(c.processing, c.pending)
	return c
}

// requireCounts compares counts with those of some partitions and groups.
func (r *jobsRun) requireCounts(what string, got jobCounts, partitions []*jobPartition, groups ...string) {
	var least, most jobCounts
	add := func(sum *jobCounts, c jobCounts) {
		*sum = jobCounts{sum.pending + c.pending, sum.processing + c.processing, max(sum.lag, c.lag)}
	}
	for _, p := range partitions {
		add(&least, r.counts(p, false, groups...))
		add(&most, r.counts(p, true, groups...))
	}
	nearest := jobCounts{
		min(max(got.pending, least.pending), most.pending), min(max(got.processing, least.processing), most.processing),
		min(max(got.lag, least.lag), most.lag),
	}
	require.Equal(r.t, nearest, got, "%s of %v", what, groups)
}

func wholeHours(seconds int64) time.Duration {
	return (time.Duration(seconds) * time.Second).Truncate(time.Hour)
}

// checkCounts compares the numbers that users see with the model.
func (r *jobsRun) checkCounts() {
	p, group := oneOf(r, r.partitions...), r.someGroup()
	r.checkGroupCounts(group)
	r.checkStates(p, group)
	r.checkAttempts(p, group)
	var got jobCounts
	var lag int64
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT pending, processing, lag_seconds FROM queen.queue_status`).Scan(&got.pending, &got.processing, &lag))
	got.lag = wholeHours(lag)
	r.requireCounts("queue_status", got, r.partitions, jobGroups...)
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT pending, processing, lag_seconds FROM queen.partition_status WHERE partition = $1`, p.name).
		Scan(&got.pending, &got.processing, &lag))
	got.lag = wholeHours(lag)
	r.requireCounts("partition_status of "+p.name, got, []*jobPartition{p}, jobGroups...)
}

func (r *jobsRun) checkGroupCounts(group string) {
	raw, err := r.q.QueueDepth(r.ctx, generated.QueueDepthParams{Queue: jobsQueue, ConsumerGroup: &group, TenantID: enginetest.Tenant})
	require.NoError(r.t, err)
	var depth depthDocument
	require.NoError(r.t, json.Unmarshal(raw, &depth))
	var pending, lag, consumed int64
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT pending, lag_seconds, consumed FROM queen.group_status WHERE consumer_group = $1`, group).
		Scan(&pending, &lag, &consumed))
	r.requireCounts("group_status", jobCounts{pending, depth.Processing, wholeHours(lag)}, r.partitions, group)
	r.requireCounts("depth", jobCounts{depth.Pending, depth.Processing, wholeHours(lag)}, r.partitions, group)
	var finished, passed int64
	for _, p := range r.partitions {
		reader := p.readers[group]
		finished, passed = finished+reader.consumed, passed+reader.passedEarlier+reader.passed()
	}
	if !r.wasOrdered {
		passed = 0
	}
	require.Equal(r.t, min(max(consumed, finished), finished+passed), consumed, "consumed by %s", group)
}

// passed returns the messages that the group cannot receive. An ordered partition may count them as consumed.
func (r *jobReader) passed() int64 {
	return r.count(func(t *task) bool { return !t.finished && !t.isPending() })
}

func (r *jobsRun) checkStates(p *jobPartition, group string) {
	since, until := time.Unix(0, 0), time.Now().AddDate(1, 0, 0)
	rows, err := r.q.ListMessagePreviews(r.ctx, generated.ListMessagePreviewsParams{
		Queue: new(jobsQueue), Partition: &p.name, ConsumerGroup: &group, Since: &since, Until: &until, MaxRows: 200, TenantID: enginetest.Tenant,
	})
	require.NoError(r.t, err)
	require.Len(r.t, rows, len(p.jobs)-int(p.start), "messages of %s", p.name)
	for _, row := range rows {
		if t := p.readers[group].tasks[row.Offset]; !t.isForeign() {
			require.Equal(r.t, r.state(t), row.State, "state of %s", t)
		}
	}
}

// checkAttempts compares the attempts in the status of each unfinished job with the model.
func (r *jobsRun) checkAttempts(p *jobPartition, group string) {
	for _, t := range p.readers[group].tasks[p.start:] {
		if !t.inexact && t.isPending() && !r.wasOrdered {
			var attempts int
			require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT attempts FROM queen.get_job_v1(queen.reference_v1($1, $2, $3, $4), $5)`,
				jobsQueue, p.name, t.id, t.offset, group).Scan(&attempts))
			require.Equal(r.t, t.attempts, attempts, "attempts of %s", t)
		}
	}
}

func (r *jobsRun) state(t *task) string {
	switch {
	case r.isLeased(t):
		return "processing"
	case !t.finished:
		return "pending"
	case r.deadLetters[t.deadLetter] != nil:
		return "dead_letter"
	}
	return "completed"
}

// retainedFrom returns the first message that the rules of retention keep. withForeign is as for counts.
func (q *jobQueue) retainedFrom(p *jobPartition, withForeign bool) int64 {
	isOlder := func(j *job, seconds int) bool {
		return seconds > 0 && q.now-j.pushedAt > time.Duration(seconds)*time.Second
	}
	start, completed := p.start, true
	for _, j := range p.jobs[p.start:] {
		for _, reader := range p.readers {
			t := reader.tasks[j.offset]
			completed = completed && !t.isPending() && !(withForeign && t.isForeign())
		}
		if !j.endsPush {
			continue
		}
		overLimit := q.options.Messages > 0 && len(p.jobs)-int(start) > q.options.Messages && int(j.offset) < len(p.jobs)-1
		if !overLimit && !isOlder(j, q.options.Age) && !(completed && isOlder(j, q.options.Completed)) {
			break
		}
		start = j.offset + 1
	}
	return start
}

// retentionCut is what the preview says about a partition.
type retentionCut struct {
	Partition  string
	LastOffset int64
	Unread     int64
}

// applyRetention checks the preview, and then what maintenance deletes.
func (r *jobsRun) applyRetention() {
	var preview struct{ Partitions []retentionCut }
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT queen.get_retention_preview_v1($1)`, jobsQueue).Scan(&preview))
	r.exec(`CALL queen.run_maintenance_v1()`)
	for _, p := range r.partitions {
		r.checkPreview(p, slices.DeleteFunc(slices.Clone(preview.Partitions), func(c retentionCut) bool { return c.Partition != p.name }))
		// What a limit deletes may let completedRetentionSeconds go on.
		least, most := r.retainedFrom(p, true), *p
		for before := int64(-1); before != most.start; {
			before, most.start = most.start, r.retainedFrom(&most, false)
		}
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT log_start FROM queen.partition_head WHERE id = $1`, p.id).Scan(&p.start))
		r.note("retention: %s starts at %d", p.name, p.start)
		require.Equal(r.t, min(max(p.start, least), most.start), p.start, "the first retained message of %s", p.name)
	}
	require.NoError(r.t, enginetest.StatsMismatches(r.ctx, r.conn))
}

func (r *jobsRun) checkPreview(p *jobPartition, cuts []retentionCut) {
	after, unread := *p, int64(0)
	for _, cut := range cuts {
		after.start, unread = cut.LastOffset+1, unread+cut.Unread
	}
	require.Equal(r.t, min(max(after.start, r.retainedFrom(p, true)), r.retainedFrom(p, false)), after.start, "the preview of %s", p.name)
	lost := func(withForeign bool) int64 {
		return r.counts(p, withForeign, jobGroups...).pending - r.counts(&after, withForeign, jobGroups...).pending
	}
	require.Equal(r.t, min(max(unread, lost(false)), lost(true)), unread, "unread messages in the preview of %s", p.name)
}
