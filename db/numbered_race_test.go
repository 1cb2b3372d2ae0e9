package db

import "testing"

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
			r := newRace(t, create)
			r.a.Exec(t, begin)
			r.a.Exec(t, c.first)
			r.blocked(r.b, c.second)
			r.a.Exec(t, commit)
			r.fails(r.b, c.state)
		})
	}
	t.Run("a push waits for Default while it is renamed", func(t *testing.T) {
		r := newRace(t, pushKey)
		r.a.Exec(t, begin)
		r.a.Exec(t, numberFour)
		r.blocked(r.b, pushKey)
		r.a.Exec(t, commit)
		r.done(r.b)
		r.got(r.b, "Default-3")
	})
	t.Run("a push has an older snapshot", func(t *testing.T) {
		r := newRace(t, create)
		r.a.Exec(t, begin)
		r.b.Exec(t, `BEGIN ISOLATION LEVEL REPEATABLE READ`)
		r.b.Exec(t, `SELECT 1`)
		r.a.Exec(t, numberFour)
		r.a.Exec(t, commit)
		r.b.Go(pushNamed)
		r.fails(r.b, "40001")
	})
	t.Run("cleanup finds an unused partition", func(t *testing.T) {
		r := newRace(t, `SELECT queen.log_push_v1('{q}', '{Default-1}', '{0}', '{}')`)
		r.a.Exec(t, begin)
		r.a.Exec(t, numberFour)
		r.b.Exec(t, `SELECT queen.log_cleanup_partitions_step_v1(p_now => now() + interval '1 year')`)
		r.a.Exec(t, commit)
		r.wants(r.b, `SELECT count(*) FROM queen.log_partitions`, int64(4))
	})
}
