package races

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const spreadFour = `SELECT queen.configure_queue_v1('q', '{"spreadPartitions": 4}')`

func pushUnnamed(messages int) string {
	return fmt.Sprintf(`SELECT DISTINCT partition FROM queen.push_many_v1('q', array_fill('1'::json, '{%d}'))`, messages)
}

// A transaction that holds a spread partition never waits for another, whether that is locked or being created.
func TestLaterSpreadPushesPassOverHeldPartitions(t *testing.T) {
	t.Parallel()
	for name, before := range map[string][]string{"existing": {spreadFour, pushUnnamed(4)}, "new": {spreadFour}} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, before...)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, pushUnnamed(1))
			held := "Default-0"
			if r.A.Rows()[0][0] == held {
				held = "Default-1"
			}
			r.B.Exec(t, enginetest.Begin)
			r.B.Exec(t, `SELECT queen.push_v1('q', '1', $1)`, held)

			for _, push := range []string{
				pushUnnamed(40), `SELECT DISTINCT (queen.push_v1('q', '1')).partition FROM generate_series(1, 40)`,
			} {
				r.A.Exec(t, push)
				require.NotContains(t, r.A.Rows(), []any{held})
				require.Len(t, r.A.Rows(), 3, "the other partitions are still used")
			}
			r.A.Exec(t, enginetest.Commit)
			r.B.Exec(t, enginetest.Commit)
			r.Check()
		})
	}
}

// A transaction's first push waits only if every partition is held.
func TestFirstSpreadPushTriesTheOtherPartitions(t *testing.T) {
	t.Parallel()
	for name, before := range map[string][]string{"existing": {spreadFour, pushUnnamed(4)}, "new": {spreadFour}} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, before...)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, `SELECT queen.push_many_v1('q', '{1,2,3}', '{Default-0,Default-1,Default-3}')`)
			for _, push := range []string{pushUnnamed(1), pushUnnamed(9)} {
				for range 8 {
					r.Wants(r.B, push, "Default-2")
				}
			}
			r.A.Exec(t, `SELECT queen.push_v1('q', '1', 'Default-2')`)
			r.Blocked(r.B, pushUnnamed(1))
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			r.Check()
		})
	}
}

// The short path counts as a first push too, so a later one for several partitions does not wait for a spread one.
func TestAMixedPushAfterASingleOnePassesOverHeldPartitions(t *testing.T) {
	r := enginetest.NewRace(t, spreadFour, pushUnnamed(4))
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.push_many_v1('q', '{1,2,3}', '{Default-0,Default-1,Default-3}')`)
	r.B.Exec(t, enginetest.Begin)
	r.Wants(r.B, pushUnnamed(1), "Default-2")
	r.Wants(r.B, `SELECT partition FROM queen.push_many_v1('q', '{1,2,3}', '{Default,Default,p}')`, "Default-2", "Default-2", "p")
}

// A group is stored entirely or not at all, also if its locked partition is first met by another group of the call.
func TestASpreadGroupWithALockedPartitionIsBusy(t *testing.T) {
	r := enginetest.NewRace(t, spreadFour, pushUnnamed(4))
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.push_many_v1('q', '{1,2}', '{Default-1,p}')`)
	push := func(first string) string {
		return `SELECT DISTINCT grp || status FROM queen.log_push_v1('{q,q}', '{` + first + `,Default}', '{1,40}',
			array_fill('1'::text, '{41}'), ARRAY(SELECT generate_series(0, 40)::text), p_skip_locked => true) ORDER BY 1`
	}
	r.Wants(r.B, push("Default-1"), "0busy", "1busy")
	r.Wants(r.B, push("Default-2"), "0busy", "1busy")
	r.A.Exec(t, enginetest.Commit)

	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, enginetest.PushNext)
	r.Wants(r.B, push("p"), "0busy", "1queued")
}

func TestTransactionsWithSeveralSpreadPushesDoNotDeadlock(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	_, err := d.Pool.Exec(t.Context(), spreadFour)
	require.NoError(t, err)
	var producers errgroup.Group
	for i := range 4 {
		producers.Go(func() error {
			for range 30 {
				if _, err := d.Pool.Exec(t.Context(), pushUnnamed(1+i%2)+";"+pushUnnamed(1)+";"+pushUnnamed(3)); err != nil {
					return err
				}
			}
			return nil
		})
	}
	require.NoError(t, producers.Wait())
	var stored int
	require.NoError(t, d.Pool.QueryRow(t.Context(), `SELECT sum(frames) FROM queen.log_segments`).Scan(&stored))
	require.Equal(t, 30*(5+6+5+6), stored)
}
