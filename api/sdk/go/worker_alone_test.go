package regent

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestWaitForRunningCallsIsLimitedAndGrows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &gate{turn: make(chan struct{}, 1)}
		startCall := func(d time.Duration) {
			p := &pass{}
			require.True(t, g.enter(p, false))
			time.AfterFunc(d, func() { g.leave(p) })
		}
		requireTurn := func(want bool, after time.Duration) {
			t.Helper()
			began := time.Now()
			require.Equal(t, want, g.takeTurn(t.Context(), time.Minute))
			require.Equal(t, after, time.Since(began))
		}

		startCall(90 * time.Second)
		requireTurn(false, time.Minute)
		requireTurn(false, 0) // the same call is still running
		time.Sleep(time.Minute)
		startCall(90 * time.Second)
		requireTurn(true, 90*time.Second)
		require.False(t, g.enter(&pass{}, false))
		g.endTurn()

		startCall(90 * time.Second)
		requireTurn(false, time.Minute)
		time.Sleep(time.Minute)
	})
}
