package console_test

import (
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHoldsAreExplainedAndLifted(t *testing.T) {
	s := newSite(t)
	const task, pop = "task?queue=hooks", `SELECT count(*) FROM queen.pop_v2('hooks', 10)`
	s.sql(`SELECT queen.define_job_queue_v1('hooks', '{"ordered": false}')`)
	s.sql(`SELECT queen.enqueue_many_v2('hooks', '{1}', '{"partition": "acme"}')`)
	s.call("stats/refresh", object{})
	require.NotContains(t, s.text(task), "Lift holds")
	s.sql(`SELECT queen.hold_jobs_v1(p.partition_id, p.lease_id, h, 3600000) FROM queen.pop_v2('hooks') p, unnest('{task,key}'::text[]) h`)
	waiting := s.value(`SELECT reference FROM queen.enqueue_many_v2('hooks', '{2}', '{"partition": "acme"}')`)
	s.call("stats/refresh", object{})

	require.Contains(t, s.text("tasks"), "hooks Held")
	require.Regexp(t, `put the task on hold until 2.* put 1 key on hold: acme until 2`, s.text(task))
	job := s.get("job?reference=" + url.QueryEscape(waiting))
	require.Regexp(t, `Why it does not run: A job has put its (task|key) on hold until 2`, job.text())
	require.Equal(t, "0", s.value(pop))

	s.ok(s.submit(s.follow(s.follow(job, "Show task"), "Lift holds")))
	require.Equal(t, "1", s.value(pop))
	require.NotContains(t, s.text(task), "on hold")
}
