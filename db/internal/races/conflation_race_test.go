package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const (
	popLast = `SELECT "offset" FROM queen.pop_v1('q', 100, 'g', 'p', p_conflation => true)`
	ackLast = `SELECT conflated FROM queen.ack_v1((SELECT id FROM queen.log_partitions WHERE name = 'p'),
		(SELECT array_agg(transaction_id) FROM queen.read_v1('q', 'p', $1, 1)), NULL, 'g')`
	policy = `SELECT conflation::text || coalesce(nullif(conflation_conflict, false)::text, '') FROM queen.log_pop_v2('q', NULL, 'g', p_subscription_mode => 'all', p_conflation => $1)`
)

// A conflating pop never covers a message it did not see, so at least one delivery starts after the last push commits.
func TestConflationNeverCommitsPastWhatItSaw(t *testing.T) {
	t.Parallel()
	for _, when := range []string{"before the claim", "during the claim", "during the ack"} {
		t.Run(when, func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PushNext)
			r.A.Exec(t, enginetest.Begin)
			r.B.Exec(t, enginetest.Begin)
			if when == "before the claim" {
				r.Wants(r.B, enginetest.PushNext, int64(2))
			}
			r.Wants(r.A, popLast, int64(1))
			if when == "during the claim" {
				r.Wants(r.B, enginetest.PushNext, int64(2))
			}
			r.A.Exec(t, enginetest.Commit)
			r.A.Exec(t, enginetest.Begin)
			if when == "during the ack" {
				r.Wants(r.B, enginetest.PushNext, int64(2))
			}
			r.A.Exec(t, ackLast, int64(1))
			r.Got(r.A, int64(1))
			r.B.Exec(t, enginetest.Commit)
			r.A.Exec(t, enginetest.Commit)
			require.Equal(t, int64(1), r.Cursor())
			r.Wants(r.A, popLast, int64(2))
			r.Check()
		})
	}
}

// When two first pops request different policies, one wins and the other is informed. The loser does not wait, and
// delivers nothing until the winner commits.
func TestFirstRegistrationDecides(t *testing.T) {
	t.Parallel()
	for name, first := range map[string]bool{"conflating": true, "ordinary": false} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PushNext)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, policy, first)
			r.B.Exec(t, policy, !first)
			require.Zero(t, enginetest.Scalar[int](t, r.DB, "SELECT count(*)::int FROM queen.consumer_groups_metadata"))
			if first {
				r.Got(r.B, "false")
			} else {
				r.Got(r.B, "true")
			}
			r.A.Exec(t, enginetest.Commit)
			r.Exec("UPDATE queen.log_consumers SET worker_id = NULL, lease_expires_at = NULL, batch_end = NULL")
			r.B.Exec(t, policy, !first)
			require.Equal(t, map[bool]string{true: "truetrue", false: "falsetrue"}[first], r.B.Rows()[0][0])
			r.Check()
		})
	}
}
