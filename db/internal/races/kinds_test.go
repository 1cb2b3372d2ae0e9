package races

import (
	"testing"

	"regent.local/regent/db/internal/enginetest"
)

func TestTheFirstCommitDecidesTheKind(t *testing.T) {
	const (
		configure = `SELECT queen.configure_queue_v1('new')`
		push      = `SELECT queen.push_v2('new', '1', 'a')`
		enqueue   = `SELECT queen.enqueue_v2('new', '2', '{"partition": "b"}')`
		define    = `SELECT queen.ensure_job_queue_v1('new')`
		kind      = `SELECT kind || ' ' || (SELECT count(*) FROM queen.consumer_groups_metadata) FROM queen.queues`
	)
	for name, c := range map[string]struct{ first, end, second, want string }{
		"an enqueue behind a push":                    {push, enginetest.Commit, enqueue, "log 0"},
		"an enqueue behind a push that fails":         {push, enginetest.RollBack, enqueue, "task 1"},
		"an enqueue behind one that fails":            {enqueue, enginetest.RollBack, enqueue, "task 1"},
		"an enqueue behind a definition":              {define, enginetest.Commit, enqueue, "task 1"},
		"a definition behind a push that fails":       {push, enginetest.RollBack, define, "task 1"},
		"an enqueue behind a change of configuration": {configure, enginetest.Commit, enqueue, "task 1"},
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, configure)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, c.first)
			r.Blocked(r.B, c.second)
			r.A.Exec(t, c.end)
			r.Done(r.B)
			r.Wants(r.A, kind, c.want)
		})
	}
	t.Run("pushes do not wait", func(t *testing.T) {
		r := enginetest.NewRace(t, configure)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, push)
		r.B.Exec(t, enginetest.FailOnWait)
		r.B.Exec(t, `SELECT queen.push_v2('new', '2', 'b')`)
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, kind, "log 0")
	})
}
