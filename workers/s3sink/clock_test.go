package s3sink

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

const day = 24 * time.Hour

// clockFixture is a fixture with an adjustable clock, whose sink has archived message 1 of queue q.
type clockFixture struct {
	*fixture
	clock *dbtest.Clock
	s     *Sink
}

func setupClock(t *testing.T) clockFixture {
	f := clockFixture{fixture: setup(t)}
	f.clock = f.db.Clock(t)
	f.exec(`SELECT queen.push_v1('q', '1')`)
	f.s = f.sink("QUEEN_S3_MAX_WINDOW_MS=1000")
	f.pass(time.Minute)
	return f
}

// pass steps the clock and lets the sink catch up.
func (f clockFixture) pass(by time.Duration) {
	f.clock.Step(f.t, by)
	f.drain(f.s, "q")
}

func (f clockFixture) repair() string {
	return f.column(`SELECT queen.repair_clock_v1() ->> 'repaired'`)[0]
}

func (f clockFixture) requireArchived(want string) {
	f.t.Helper()
	f.pass(time.Minute)
	require.Equal(f.t, "ok", f.status("q").State)
	require.Empty(f.t, f.problems("q", Filter{}))
	_, err := f.restore(RestoreOptions{Queue: "q", To: "copy"})
	require.NoError(f.t, err)
	require.Equal(f.t, want, payloads(f.stored("copy")))
}

func TestClockThatWasAheadIsReportedAndRepaired(t *testing.T) {
	t.Parallel()
	for name, meanwhile := range map[string]func(clockFixture){
		"the pointer moved":     func(f clockFixture) { f.exec(`SELECT queen.push_v1('q', '2')`); f.pass(day) },
		"a window was archived": func(f clockFixture) { f.pass(day); f.exec(`SELECT queen.push_v1('q', '2')`); f.pass(time.Minute) },
		"the sink did not run": func(f clockFixture) {
			f.clock.Step(f.t, day)
			f.exec(`SELECT queen.log_mark_clock_v1(), queen.push_v1('q', '2')`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := setupClock(t)
			meanwhile(f)
			f.pass(-day)
			f.exec(`SELECT queen.log_mark_clock_v1(), queen.push_v1('q', '3')`)
			f.pass(10 * time.Minute)
			status := f.status("q")
			require.Equal(t, "failing", status.State)
			require.Contains(t, *status.LastError, "queen.repair_clock_v1()")
			require.GreaterOrEqual(t, status.LagSeconds, int64(600))

			require.Equal(t, "true", f.repair())
			f.exec(`SELECT queen.push_v1('q', '4')`)
			f.requireArchived("1 2 3 4")
		})
	}
}

// The object of an open window may be in the archive already, so its messages must keep their times until it commits.
func TestClockRepairWaitsForAnOpenWindow(t *testing.T) {
	f := setupClock(t)
	f.pass(day)
	f.exec(`SELECT queen.push_v1('q', '2')`)
	f.exec(`CREATE FUNCTION public.refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''no commit''; END'`)
	f.exec(`CREATE TRIGGER refuse BEFORE DELETE ON queen.kv FOR EACH ROW EXECUTE FUNCTION public.refuse()`)
	f.clock.Step(t, time.Minute)
	_, err := f.step(f.s, "q")
	require.ErrorContains(t, err, "no commit")
	f.exec(`DROP TRIGGER refuse ON queen.kv`)
	f.clock.Step(t, -day)

	require.Equal(t, "false", f.repair())
	committed, err := f.s.runQueue(t.Context(), "q")
	require.NoError(t, err)
	require.True(t, committed, "the first call makes the sink due")
	require.Equal(t, "true", f.repair())
	f.exec(`SELECT queen.push_v1('q', '3')`)
	f.requireArchived("1 2 3")
}
