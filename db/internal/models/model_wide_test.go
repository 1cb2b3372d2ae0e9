package models

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// wideRun applies the same operations to two queues, of which only one counts as wide.
type wideRun struct {
	t      *testing.T
	conn   *pgx.Conn
	clock  *dbtest.Clock
	rng    *rand.Rand
	times  []string        // moments between operations
	sought map[string]bool // the groups that a seek of the whole queue has moved
	log    []string
}

// A group cannot tell that a wide queue leaves out cursors. The other model tests check the narrow queue.
func TestWideQueuesBehaveLikeOthers(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, enginetest.Sized(2, 4), func(t *testing.T, seed uint64) {
		db := dbtest.New(t)
		r := wideRun{t: t, clock: db.Clock(t), conn: db.Conn(t), rng: rand.New(rand.NewPCG(seed, 1)),
			times: []string{"2000-01-01"}, sought: map[string]bool{}}
		r.exec(enginetest.OnlyWideIsWide)
		r.exec(enginetest.ResetStepSize(3))
		r.both(fmt.Sprintf(`SELECT queen.configure_queue_v1('$queue', '{"ordered": %t}') IS NULL`, seed%2 == 0))
		r.both(`SELECT count(*) FROM generate_series(0, 7) i, queen.push_v1('$queue', '0', 'p' || i)`)
		for range enginetest.Sized(120, 600) {
			r.pass()
			r.operate()
			r.both(`SELECT p.name, g.consumer_group, greatest(g.finished_to, p.log_start - 1)
					FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id, queen._read_positions(p.id, q.id) g
					WHERE q.name = '$queue'`)
			r.both(`SELECT g.consumer_group, g.lag FROM queen._count_groups(NULL, now()) g
					JOIN queen.queues q ON q.id = g.queue_id WHERE q.name = '$queue'`)
			require.Empty(t, r.query(`SELECT * FROM queen._hidden_partitions(ARRAY(SELECT id FROM queen.log_partitions))`),
				strings.Join(r.log, "\n"))
		}
		enginetest.CheckInvariants(t, r.conn)
	})
}

func (r *wideRun) exec(sql string) {
	_, err := r.conn.Exec(r.t.Context(), sql)
	require.NoError(r.t, err, sql)
}

// query returns the sorted rows of a statement as text.
func (r *wideRun) query(sql string) (rows []string) {
	require.NoError(r.t, r.conn.QueryRow(r.t.Context(), `SELECT array_agg(x::text ORDER BY x::text) FROM (`+sql+`) x`).Scan(&rows), sql)
	return rows
}

// both runs a statement for each queue, and requires equal results.
func (r *wideRun) both(sql string) {
	narrow, wide := r.query(strings.ReplaceAll(sql, "$queue", "narrow")), r.query(strings.ReplaceAll(sql, "$queue", "wide"))
	require.Equal(r.t, narrow, wide, "%s\nafter\n%s", sql, strings.Join(r.log, "\n"))
}

func (r *wideRun) do(format string, args ...any) {
	sql := fmt.Sprintf(format, args...)
	r.log = append(r.log, strings.Join(strings.Fields(sql), " "))
	r.both(sql)
}

// reset seeks or deletes a group with a call that lacks its closing parenthesis. In the wide queue it mostly does so in
// steps, between which time passes and messages arrive.
func (r *wideRun) reset(group, format string, args ...any) {
	inSteps := r.rng.IntN(4) > 0
	r.do(`SELECT `+format+`, p_in_steps => %t AND '$queue' = 'wide') ->> 'success'`, append(args, inSteps)...)
	for r.query(enginetest.CountResets)[0] != "(0)" {
		r.pass()
		r.do(`SELECT "offset" FROM queen.push_v1('$queue', '1', 'p%d')`, r.rng.IntN(8))
		require.Empty(r.t, r.query(`SELECT * FROM queen.pop_v1('wide', 1, '`+group+`', 'p1')`))
		r.exec(enginetest.AbandonResets + `; SELECT queen.log_reclaim_step_v1(12)`)
	}
}

// pass lets time pass, and sometimes marks the clock and advances the scan watermarks.
func (r *wideRun) pass() {
	r.clock.Step(r.t, time.Duration(r.rng.IntN(2500))*time.Millisecond)
	if r.rng.IntN(6) == 0 {
		r.clock.Step(r.t, time.Hour) // registration treats recent partitions differently
	}
	r.times = append(r.times, strings.Trim(r.query(`SELECT queen._utc(clock_timestamp())`)[0], `()"`))
	if r.rng.IntN(3) == 0 {
		r.exec(`INSERT INTO queen.clock_marks VALUES (clock_timestamp(), '3') ON CONFLICT DO NOTHING`)
	}
	if r.rng.IntN(4) == 0 {
		r.exec(`SELECT queen._advance_watermark(m.queue_id, m.consumer_group) FROM queen.consumer_groups_metadata m`)
	}
}

func (r *wideRun) operate() {
	group := []string{"g", "h", queueMode}[r.rng.IntN(3)]
	part := fmt.Sprint("p", r.rng.IntN(8+len(r.times)/20))
	at := r.times[len(r.times)-1-r.rng.IntN(1+r.rng.IntN(len(r.times)))]
	start := []string{"'all'", "'new'", "NULL, p_subscription_from => '" + at + "'"}[r.rng.IntN(3)]
	target := []string{"true", "false, '" + at + "'"}[r.rng.IntN(2)]
	// A seek does not visit an emptied partition of a wide queue, so that one still reports what was deleted unread.
	delivered := fmt.Sprintf(`partition, first_offset, last_offset, CASE WHEN %t THEN skipped END`, !r.sought[group])
	switch roll := r.rng.IntN(100); {
	case roll < 30:
		r.do(`SELECT "offset" FROM queen.push_v1('$queue', '1', '%s')`, part)
	case roll < 45:
		r.do(`SELECT %s FROM queen.log_pop_v2('$queue', NULL, '%s', 1000, 0, p_auto_ack => true, p_subscription_mode => %s)`,
			delivered, group, start)
	case roll < 53:
		r.do(`SELECT count(*) FROM queen.log_subscribe_v1('$queue', '%s', %s)`, group, start)
	case roll < 61:
		r.do(`SELECT %s FROM queen.log_pop_v2('$queue', '%s', '%s', 1, p_lease_seconds => 86000, p_auto_ack => %t,
			p_subscription_mode => %s)`, delivered, part, group, r.rng.IntN(2) == 0, start)
	case roll < 75:
		r.do(`SELECT s.frames, s.unread FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id,
			queen._retention_step(p.id, queen._retention_rules(%s => '%s')) s WHERE q.name = '$queue' AND p.name = '%s'`,
			[]string{"p_age_before", "p_completed_before"}[r.rng.IntN(2)], at, part)
	case roll < 80:
		r.do(`SELECT queen.seek_consumer_group_v1('$queue', '%s', %s, p_dry_run => true) ->> 'preview'`, group, target)
	case roll < 86:
		r.reset(group, `queen.seek_consumer_group_v1('$queue', '%s', %s`, group, target)
		r.sought[group] = true
	case roll < 89:
		r.do(`SELECT queen.seek_consumer_group_v1('$queue', '%s', %s, p_partition => 'p%d') ->> 'updated'`, group, target, r.rng.IntN(8))
	case roll < 92 && !r.sought[group]:
		r.exec(fmt.Sprintf(`SELECT queen.update_subscription_v1('%s', '%s')`, group, at))
		r.log = append(r.log, "subscription of "+group+" from "+at)
	default:
		r.reset(group, `queen.delete_consumer_group_v1('%s', '$queue', %t`, group, r.rng.IntN(5) > 0)
		r.sought[group] = false
	}
}
