package cli

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHoldsAreShownAndLifted(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		_, _, lease := s.startWithSteps()
		s.post("holds", object{"partitionId": lease["partitionId"], "leaseId": lease["leaseId"], "hold": "task", "delayMs": 3600000})
		waiting := s.reference(s.run(0, "job enqueue Q --id other -o table"))
		require.Regexp(t, `why: +A job has put its task on hold until 2.*\nlift with: +regent queue resume`, s.run(0, "job status "+waiting+" -o table"))
		require.Contains(t, s.run(0, "task limit Q -o table"), "on hold until 2")
		require.Contains(t, s.run(4, "pop Q"), "on hold until 2")

		s.run(0, "queue resume Q")
		require.NotContains(t, s.run(0, "task limit Q -o table"), "on hold")
		s.run(0, "pop Q")
	})
}
