package races

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const largePayload = `to_json(repeat('x', 5000))`

// waysWithKey has the ways to enqueue a job with the key $1 and no id in an application's transaction, other than as an
// arrival. Each returns its reference.
var waysWithKey = map[string]string{
	"large":    `SELECT reference FROM queen.enqueue_v2('q', ` + largePayload + `, jsonb_build_object('partition', $1::text, 'headers', '{"a": "b"}'::jsonb), '{}')`,
	"unique":   `SELECT reference FROM queen.enqueue_v2('q', '1', jsonb_build_object('partition', $1::text, 'uniqueKey', random()::text))`,
	"expiring": `SELECT reference FROM queen.enqueue_v2('q', '1', jsonb_build_object('partition', $1::text, 'expiresMs', 600000), '{}')`,
	"enqueue_many_v2": `SELECT reference FROM queen.enqueue_many_v2('q', '{1,2,3}', jsonb_build_array(jsonb_build_object('partition', $1::text),
		jsonb_build_object('partition', random()::text), jsonb_build_object('partition', $1::text)))`,
	"enqueue_v1": `SELECT queen.enqueue_v1('q', ` + largePayload + `, $1, p_headers => 'null')`,
}

// A test that is slow cannot make these transactions deadlock, because neither waits for long.
func TestCrossedKeysBothCommit(t *testing.T) {
	t.Parallel()
	for _, begin := range []string{enginetest.Begin, repeatableRead} {
		t.Run(begin, func(t *testing.T) {
			r := enginetest.NewRace(t, defineTask)
			for name, enqueue := range waysWithKey {
				a, b := name+" a", strings.Repeat("😀/", 127)+name[len(name)-1:] // the longest that a key can be
				for _, partitions := range []string{"new", "existing"} {
					var references []any
					note := func(rows [][]any) {
						for _, row := range rows {
							references = append(references, row[0])
						}
					}
					r.A.Exec(t, begin)
					r.B.Exec(t, begin)
					r.A.Exec(t, enqueue, a)
					note(r.A.Rows())
					r.B.Exec(t, enqueue, b)
					note(r.B.Rows())
					r.A.Go(enqueue, b)
					r.B.Go(enqueue, a)
					r.Done(r.A)
					r.Done(r.B)
					note(r.A.Rows())
					note(r.B.Rows())
					r.A.Exec(t, enginetest.Commit)
					r.B.Exec(t, enginetest.Commit)
					r.Exec(fireDue)
					for _, reference := range references {
						state := enginetest.Scalar[string](t, r.DB, `SELECT state FROM queen.get_job_v2($1)`, reference)
						require.Equal(t, "pending", state, "%s, %s partitions", name, partitions)
					}
					r.Exec(completeJobs)
				}
			}
			r.Check()
		})
	}
}

func TestOnlyTheJobsOfABusyKeyAreScheduled(t *testing.T) {
	r := enginetest.NewRace(t, defineTask)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, waysWithKey["large"], "a")
	r.B.Exec(t, `SET lock_timeout = '7s'`)
	r.B.Exec(t, enginetest.Begin)
	r.B.Exec(t, waysWithKey["enqueue_many_v2"], "a")
	jobs := r.B.Rows()
	r.Wants(r.B, `SHOW lock_timeout`, "7s")
	r.B.Exec(t, enginetest.Commit)
	states := func() (all []string) {
		for _, job := range jobs {
			all = append(all, enginetest.Scalar[string](t, r.DB, `SELECT state FROM queen.get_job_v2($1)`, job[0]))
		}
		return all
	}
	r.Exec(fireDue)
	require.Equal(t, []string{"scheduled", "pending", "scheduled"}, states())
	r.A.Exec(t, enginetest.RollBack)
	r.Exec(fireDue)
	require.Equal(t, []string{"pending", "pending", "pending"}, states())
	r.Check()
}

// The wait is long enough here to observe it.
func TestAKeyThatIsSoonFreeNeedsNoTimer(t *testing.T) {
	r := enginetest.NewRace(t, defineTask, enginetest.LongLockWaits("100ms"))
	for name, enqueue := range waysWithKey {
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enqueue, name)
		r.Blocked(r.B, enqueue, name)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
	}
	r.Wants(r.B, `SELECT FROM queen.log_timers`)
}

func TestABusyKeyIsAwaitedWhereATimerWouldNotDo(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ definition, setUp, options string }{
		"order_by":             {definition: `{"ordered": true}`},
		"one_run_per":          {definition: `{"conflation": true}`},
		"an id":                {options: `, "transactionId": "x"`},
		"firing switched off":  {setUp: `SELECT queen.set_kv_switches_v1(p_timers_fire => false)`},
		"timers switched off":  {setUp: `SELECT queen.set_kv_switches_v1(p_timers_schedule => false)`},
		"a quota without room": {setUp: `SELECT queen.set_kv_quota_v1(p_max_timers => 0)`},
		"a disabled tenant":    {setUp: `SELECT queen.set_kv_quota_v1(p_enabled => false)`},
	} {
		t.Run(name, func(t *testing.T) {
			definition := "{}"
			if c.definition != "" {
				definition = c.definition
			}
			r := enginetest.NewRace(t, fmt.Sprintf(`SELECT queen.define_job_queue_v1('q', '%s'); %s`, definition, c.setUp))
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, waysWithKey["large"], "a")
			r.B.Exec(t, `SET lock_timeout = '10ms'`)
			for _, enqueue := range []string{`enqueue_v2('q', ` + largePayload + `, '{"partition": "a"%s}', '{}')`, `enqueue_many_v1('q', '{1}', '{"partition": "a"%s}')`} {
				r.B.Go(`SELECT queen.` + fmt.Sprintf(enqueue, c.options))
				r.Fails(r.B, "55P03")
			}
		})
	}
}
