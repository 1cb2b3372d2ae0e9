package races

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/robfig/cron/v3"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// randomCronField returns *, a step or a list of values, ranges and steps.
func randomCronField(random *rand.Rand, low, high int, names string) string {
	value := func(n int) string {
		if names != "" && random.IntN(2) == 0 {
			return strings.Fields(names)[n-low]
		}
		return fmt.Sprint(n)
	}
	step := func() string { return fmt.Sprint("/", 1+random.IntN(high-low)) }
	switch random.IntN(5) {
	case 0, 1:
		return "*"
	case 2:
		return "*" + step()
	}
	items := make([]string, 1+random.IntN(3))
	for i := range items {
		first := low + random.IntN(high-low+1)
		span := value(first) + "-" + value(first+random.IntN(high-first+1))
		items[i] = []string{value(first), value(first), span, span + step(), value(first) + step()}[random.IntN(5)]
	}
	return strings.Join(items, ",")
}

// The library fires whenever the clock shows a matching time. That is also the rule here, except for fixed times of day
// at a clock change, which sql/tests/schedules/schedule_times.sql covers.
//
//test:slow
func TestCronTimesAgreeWithALibrary(t *testing.T) {
	t.Parallel()
	conn, random, compared := dbtest.New(t).Conn(t), rand.New(rand.NewPCG(1, 2)), 0
	parser := cron.NewParser(cron.SecondOptional | cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow)
	for range 2000 {
		fields := []string{
			randomCronField(random, 0, 59, ""), randomCronField(random, 0, 59, ""), randomCronField(random, 0, 23, ""),
			randomCronField(random, 1, 31, ""), randomCronField(random, 1, 12, "jan FEB Mar apr may jun jul aug sep oct nov dec"),
			randomCronField(random, 0, 6, "sun MON Tue wed thu fri sat"),
		}
		if fields[3] != "*" && fields[5] != "*" { // a step from * would be refused as ambiguous
			fields[3], fields[5] = strings.Replace(fields[3], "*", "1-31", 1), strings.Replace(fields[5], "*", "0-6", 1)
		}
		expression := strings.Join(fields[random.IntN(2):], " ")
		zone, err := time.LoadLocation([]string{"UTC", "Asia/Kathmandu", "Europe/Berlin", "America/New_York"}[random.IntN(4)])
		require.NoError(t, err)
		at := time.UnixMilli(1_600_000_000_000 + random.Int64N(400_000_000_000)).In(zone)
		if _, change := at.ZoneBounds(); change.After(at) && change.Year() < 2037 && random.IntN(2) == 0 {
			at = change.Add(time.Duration(random.Int64N(int64(3*time.Hour))) - 2*time.Hour).Truncate(time.Millisecond)
		}
		reference, err := parser.Parse(expression)
		require.NoError(t, err, expression)
		var times []time.Time
		err = conn.QueryRow(t.Context(), `SELECT queen.cron_times_v1($1, $2, $3)`, expression, zone.String(), at).Scan(&times)
		if reference.Next(at).IsZero() {
			require.ErrorContains(t, err, "never fires", expression)
			continue
		}
		require.NoError(t, err, expression)
		for _, got := range times {
			want := reference.Next(at)
			if fields[2] == "*" || !nearClockChange(want) && !nearClockChange(got.In(zone)) {
				require.Equal(t, want.UTC(), got.UTC(), "%s in %s after %s", expression, zone, at)
				compared++
			}
			at = got.In(zone)
		}
	}
	require.Greater(t, compared, 9000)
}

// nearClockChange reports whether a time is in the hour after a clock change.
func nearClockChange(at time.Time) bool {
	change, _ := at.ZoneBounds()
	return at.Sub(change) < time.Hour
}

func concurrentStepsFireEachTimeOnce(t *testing.T) {
	t.Parallel()
	database := dbtest.New(t)
	_, err := database.Pool.Exec(t.Context(), `
		SELECT queen.set_schedule_v1('q', i::text, '@every 1h', '1', p_catch_up => 'all') FROM generate_series(1, 30) i;
		UPDATE queen.schedules SET next_at = next_at - interval '10 hours', fire_at = fire_at - interval '10 hours'`)
	require.NoError(t, err)
	var sessions errgroup.Group
	for worker := range 4 {
		conn := database.Conn(t)
		sessions.Go(func() error {
			for n, due := 0, true; due; n++ {
				// A step that rolls back leaves no trace, and a changed payload neither loses nor repeats a time.
				_, err := conn.Exec(t.Context(), fmt.Sprintf(`BEGIN; SELECT queen.log_fire_timers_step_v1(7); %s;
					SELECT queen.set_schedule_v1('q', '%d', '@every 1h', '%d', p_catch_up => 'all')`, []string{enginetest.Commit, enginetest.Commit, enginetest.RollBack}[n%3], 1+n%30, worker))
				if err == nil {
					err = conn.QueryRow(t.Context(), `SELECT EXISTS (SELECT FROM queen.schedules WHERE next_at < now())
						OR EXISTS (SELECT FROM queen.log_timers)`).Scan(&due)
				}
				if err != nil {
					return err
				}
			}
			return nil
		})
	}
	require.NoError(t, sessions.Wait())
	require.Equal(t, "300 300", enginetest.Scalar[string](t, database, `SELECT count(*) || ' ' || count(DISTINCT transaction_id) FROM queen.read_v1('q', 'Default', 0, 1000)`))
}

func TestFiringSkipsOnlyAScheduleBeingChanged(t *testing.T) {
	r := enginetest.NewRace(t)
	const set = `SELECT status FROM queen.set_schedule_v1('q', '%[1]s', '@yearly', '%[2]d', 'UTC', '%[1]s')`
	r.Exec(fmt.Sprintf(set, "changed", 1))
	r.Exec(fmt.Sprintf(set, "same", 1))
	r.Exec(`UPDATE queen.schedules SET next_at = '2020-01-01Z', fire_at = '2020-01-01Z'`)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, fmt.Sprintf(set, "changed", 2), "updated")
	r.Wants(r.A, fmt.Sprintf(set, "same", 1), "unchanged")
	r.Wants(r.B, fireTimers, "same fired 1")
	r.A.Exec(t, enginetest.Commit)
	r.Exec(`CALL queen.run_maintenance_v1()`)
	r.Wants(r.B, `SELECT payload::text FROM queen.read_v1('q', 'changed', 0)`, "2")

	// Workers that start together create one schedule.
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, fmt.Sprintf(set, "new", 1), "created")
	r.Blocked(r.B, fmt.Sprintf(set, "new", 1))
	r.A.Exec(t, enginetest.Commit)
	r.Done(r.B)
	r.Got(r.B, "unchanged")
}

// Plans made for an empty table must not read the schedules that are not due.
func TestScheduleCostIgnoresOtherSchedules(t *testing.T) {
	r := enginetest.NewRaceOn(t, dbtest.New)
	r.Exec(`ALTER TABLE queen.schedules SET (autovacuum_enabled = off)`)
	r.Exec(`VACUUM ANALYZE queen.schedules`)
	calls := []string{
		`SELECT 1 FROM queen.set_schedule_v1('q', 's', '@yearly', '1')`, `SELECT 1 FROM queen.set_schedule_v1('q', 's', '@yearly', '2')`,
		`UPDATE queen.schedules SET next_at = '2020-01-01Z', fire_at = '2020-01-01Z' WHERE name = 's'`, fireTimers,
		`SELECT 1 FROM queen.list_schedules_v1('q', p_limit => 3)`, `SELECT queen.delete_schedule_v1('q', 's')`,
	}
	for _, call := range calls {
		r.A.Exec(t, call)
	}
	r.Exec(`SELECT queen.set_schedule_v1('a', 'model', '@yearly', '1')`)
	r.Exec(`INSERT INTO queen.schedules (tenant_id, queue, name, next_at, fire_at, created_at, updated_at, encrypted, cron, timezone, rule, catch_up, partition, payload)
		SELECT tenant_id, queue, i, next_at, fire_at, now(), now(), false, cron, timezone, rule, catch_up, partition, payload
		FROM queen.schedules, generate_series(1, 20000) i`)
	const blocks = `SELECT sum(pg_stat_get_xact_blocks_fetched(oid))::bigint FROM pg_class WHERE relname LIKE 'schedules%'`
	r.A.Exec(t, enginetest.Begin)
	for _, call := range calls {
		r.A.Exec(t, blocks)
		before := r.A.Rows()[0][0].(int64)
		r.A.Exec(t, call)
		r.A.Exec(t, blocks)
		if !strings.HasPrefix(call, "UPDATE") {
			require.Less(t, r.A.Rows()[0][0].(int64)-before, int64(60), call)
		}
	}
	r.A.Exec(t, enginetest.Commit)
}
