package cli

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/term"
)

func TestAdoptDetachAndDeleteATask(t *testing.T) {
	eachBackend(t, func(s session) {
		s.pipe(0, "1\n2\n", "push Q")
		require.Contains(s.t, s.run(0, "task adopt Q --dry-run -o table"), "a task, with 2 unfinished jobs, 0 timers and 0 schedules")
		s.run(term.ExitUser, "task adopt Q")
		s.run(term.ExitNothing, "task detach Q --yes")
		s.run(0, "task adopt Q --yes")
		s.run(term.ExitNothing, "task adopt Q --yes")
		s.run(term.ExitUser, "pop Q --auto-ack")

		s.run(0, "timer schedule Q 3 --in 1h --key k")
		require.Contains(s.t, s.run(0, "queue delete Q --dry-run -o table"), "1 delayed job, 0 schedules")
		require.Contains(s.t, s.run(0, "task detach Q --yes -o table"), "which has 2 unfinished jobs")
		require.Contains(s.t, s.run(0, "pop Q --auto-ack"), `"data":1`)
	})
}
