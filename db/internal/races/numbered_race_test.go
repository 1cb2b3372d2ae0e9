package races

import (
	"testing"

	"regent.local/regent/db/internal/enginetest"
)

const numberFour = `SELECT queen.configure_queue_v1('q', '{"numberedPartitions": 4}')`

func TestNumberingAQueueWhilePartitionsChange(t *testing.T) {
	t.Parallel()
	const create, pushNamed = `SELECT queen.configure_queue_v1('q')`, `SELECT queen.push_v1('q', '1', 'anna')`
	const pushKey = `SELECT partition FROM queen.push_v1('q', '1', p_key => 'abc')`
	for name, c := range map[string]struct{ first, second, state string }{
		"a named partition comes first": {pushNamed, numberFour, "QN400"},
		"a named partition comes later": {numberFour, pushNamed, "QN400"},
		"Default comes later":           {numberFour, pushKey, "40001"},
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, create)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, c.first)
			r.Blocked(r.B, c.second)
			r.A.Exec(t, enginetest.Commit)
			r.Fails(r.B, c.state)
		})
	}
	t.Run("a push waits for Default while it is renamed", func(t *testing.T) {
		r := enginetest.NewRace(t, pushKey)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, numberFour)
		r.Blocked(r.B, pushKey)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, "Default-3")
	})
	t.Run("a push has an older snapshot", func(t *testing.T) {
		r := enginetest.NewRace(t, create)
		r.A.Exec(t, enginetest.Begin)
		r.B.Exec(t, `BEGIN ISOLATION LEVEL REPEATABLE READ`)
		r.B.Exec(t, `SELECT 1`)
		r.A.Exec(t, numberFour)
		r.A.Exec(t, enginetest.Commit)
		r.B.Go(pushNamed)
		r.Fails(r.B, "40001")
	})
	t.Run("cleanup finds an unused partition", func(t *testing.T) {
		r := enginetest.NewRace(t, `SELECT queen.log_push_v1('{q}', '{Default-1}', '{0}', '{}')`)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, numberFour)
		r.B.Exec(t, `SELECT queen.log_cleanup_partitions_step_v1(p_now => now() + interval '1 year')`)
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, `SELECT count(*) FROM queen.log_partitions`, int64(4))
	})
}
