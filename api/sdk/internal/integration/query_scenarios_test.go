package integration

import (
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

// queryScenarios are about a program that asks for the jobs of tasks which it has not defined.
// ts/scenarios/query-programs.ts and python/test/query_programs.py have the same programs.
var queryScenarios = []scenario{
	{name: "an admin page turns full pages, and acts on a range of times", run: func(f *fixture) {
		f.exec(`SELECT queen.define_job_queue_v1('reports', '{"ordered": false}');
			SELECT queen.enqueue_many_v1('reports', array_agg(to_json(n) ORDER BY n)) FROM generate_series(1, 500) n;
			SELECT queen.enqueue_v2('reports', to_json(-n), jsonb_build_object('delayMs', 86400000)) FROM generate_series(1, 3) n;
			UPDATE queen.log_timers SET updated_at = '2001-01-04Z'::timestamptz + payload::integer * interval '24 h'`)
		require.Equal(f, []string{"230 500 271", "230 270 41", "43 40 -3", "1 -2", "1 502", "error error 400"}, f.runProgram("adminPage"))
	}},
	{name: "a listed job has its results, and a reference leads to a job of any task or group", run: func(f *fixture) {
		f.exec(`SELECT queen.define_job_queue_v1(t, '{"ordered": false}') FROM unnest('{parents,children}'::text[]) t;
			SELECT queen.enqueue_v2('children', '1', jsonb_build_object('headers', jsonb_build_object('regent-parent', reference)))
			FROM queen.enqueue_v2('parents', '1');
			DO $$
			DECLARE
				m record;
			BEGIN
				SELECT * INTO STRICT m FROM queen.pop_v1('children');
				PERFORM queen.set_progress_v1(m.partition_id, m."offset", m.lease_id, '50');
				PERFORM queen.set_output_v1(m.partition_id, m."offset", m.lease_id, '7');
				PERFORM queen.ack_lease_v1(m.lease_id);
			END $$`)
		require.Equal(f, []string{"50 7 7", "pending canceled", "canceled pending", "error unknown"}, f.runProgram("storedReferences"))
	}},
}

func (p program) adminPage() {
	all := p.c.Jobs(regent.JobFilter{})
	for after, more := "", true; more; more = after != "" {
		page := must(p.c.Jobs(regent.JobFilter{}).Page(p, 230, after))
		say(len(page.Jobs), page.Jobs[0].PayloadText, page.Jobs[len(page.Jobs)-1].PayloadText)
		after = page.Next
	}
	day := time.Date(2001, 1, 2, 1, 0, 0, 0, time.FixedZone("", 3600))
	ofDay := p.c.Jobs(regent.JobFilter{Since: day, Until: day.Add(24 * time.Hour)})
	say(must(ofDay.Count(p)), must(ofDay.Page(p, 1, "")).Jobs[0].PayloadText)
	say(must(ofDay.Cancel(p)).Changed, must(all.Count(p)))
	say(outcome(second(all.Page(p, 0, ""))), outcome(second(all.Page(p, 1001, ""))), outcome(second(all.Page(p, 1, "damaged"))))
}

func (p program) storedReferences() {
	child := must(p.c.Jobs(regent.JobFilter{States: []rest.JobState{rest.JobCompleted}}).Page(p, 1, "")).Jobs[0]
	say(child.Progress, string(*child.Output), string(must(must(p.c.Job(child.Reference())).Wait(p))))
	parent := must(p.c.Job(child.Parent))
	say(must(parent.Status(p)).State, must(parent.Cancel(p)).State)
	event := must(p.c.Job(must(regent.Push(p, p.c, "q", regent.Item[int]{Value: 1}))[0].Reference))
	say(must(event.InGroup("a").Cancel(p)).State, must(event.InGroup("b").Status(p)).State)
	say(outcome(second(p.c.Job("damaged"))), must(must(p.c.Job(regent.JobReference("none", "", "1"))).Status(p)).State)
}
