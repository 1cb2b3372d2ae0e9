package regent

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestSuspectsCloseTheGateForOneLeaseTimeInAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &gate{changed: make(chan struct{})}
		var ordinary, first, second pass
		requireTurn := func(p *pass, want bool, after time.Duration) {
			t.Helper()
			began := time.Now()
			require.Equal(t, want, g.takeTurn(t.Context(), p, time.Minute))
			require.Equal(t, after, time.Since(began))
		}

		require.True(t, g.enter(&ordinary, false))
		requireTurn(&first, true, 30*time.Second) // beside the call that does not end
		require.False(t, g.enter(&pass{}, false))
		g.endTurn(&first)
		require.False(t, g.blocks())

		time.Sleep(10 * time.Second)
		requireTurn(&first, true, 0)
		requireTurn(&second, false, 30*time.Second) // the rest of the minute
		require.False(t, g.blocks())
		requireTurn(&second, false, 0)
		g.endTurn(&first)
		requireTurn(&second, true, 0)
		require.False(t, g.blocks())
		g.endTurn(&second)

		time.Sleep(time.Minute)
		time.AfterFunc(time.Second, func() { g.leave(&ordinary) })
		requireTurn(&first, true, time.Second)
		require.True(t, g.blocks())
	})
}
