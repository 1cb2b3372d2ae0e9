package models

import (
	"encoding/json"
	"math/rand/v2"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
)

// pagedJob is a job of log_query_jobs_v1.
type pagedJob struct{ Reference, ProgressText, OutputText, Parent string }

// viewedJob is the same job in the view. At is the time by which a range selects it.
type viewedJob struct {
	pagedJob
	At         time.Time
	EnqueuedAt *time.Time
}

// queryPages returns the jobs of all pages, whose sizes it asks for one at a time.
func (r *statesRun) queryPages(filter map[string]any, size func() int32) (jobs []pagedJob) {
	document, err := json.Marshal(filter)
	require.NoError(r.t, err)
	for arg, more := (generated.QueryJobsParams{Filter: document}), true; more; more = arg.After != nil {
		arg.MaxRows = size()
		raw, err := r.q.QueryJobs(r.ctx, arg)
		require.NoError(r.t, err)
		var page struct {
			Jobs []pagedJob
			Next *string
		}
		require.NoError(r.t, json.Unmarshal(raw, &page))
		require.LessOrEqual(r.t, len(page.Jobs), int(arg.MaxRows))
		jobs, arg.After = append(jobs, page.Jobs...), page.Next
	}
	return jobs
}

// checkJobPages checks that pages of any sizes, taken together, equal the whole list, also within a range of times. That list has
// the jobs that the view has in the range, with the results of their statuses, and a count finds as many.
func (r *statesRun) checkJobPages() {
	rows, _ := r.conn.Query(r.ctx, `
		SELECT j.reference, coalesce(s.progress::text, ''), coalesce(s.output::text, ''), coalesce(queen.describe_job_v1(j.reference) ->> 'parent', ''),
			coalesce(j.finished_at, j.enqueued_at), j.enqueued_at
		FROM queen.jobs j, queen.get_job_v2(j.reference) s WHERE j.task = 'q'`)
	jobs, err := pgx.CollectRows(rows, pgx.RowToStructByPos[viewedJob])
	require.NoError(r.t, err)

	random := rand.New(rand.NewPCG(uint64(len(r.trace)), uint64(len(jobs)))) // its own, so that the check does not change the steps
	filter, from, to := map[string]any{"queue": "q"}, time.Time{}, r.began.AddDate(100, 0, 0)
	if len(jobs) > 0 && random.IntN(2) == 0 {
		from = jobs[random.IntN(len(jobs))].At
		filter["from"] = from
	}
	if len(jobs) > 0 && random.IntN(2) == 0 {
		to = jobs[random.IntN(len(jobs))].At
		filter["to"] = to
	}
	var want []pagedJob
	for _, job := range jobs {
		// A job that was enqueued after its expiry has ended at that time, but did not exist then.
		if !job.At.Before(from) && job.At.Before(to) && (job.EnqueuedAt == nil || job.EnqueuedAt.Before(to)) {
			want = append(want, job.pagedJob)
		}
	}
	whole := r.queryPages(filter, func() int32 { return 1000 })
	require.ElementsMatch(r.t, want, whole, "the jobs of %v among %+v", filter, jobs)
	require.Equal(r.t, whole, r.queryPages(filter, func() int32 { return 1 + random.Int32N(12) }), "the pages of %v", filter)
	var counted int
	require.NoError(r.t, r.conn.QueryRow(r.ctx,
		`SELECT sum(value::integer) FROM json_each_text(queen.log_count_matching_jobs_v1($1) -> 'counts')`, filter).Scan(&counted))
	require.Len(r.t, whole, counted, "the count of %v", filter)
}
