package regentserver

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/workers"
)

func TestOverloadPostponesAPhaseButDoesNotStopIt(t *testing.T) {
	t.Parallel()
	var skipped []bool
	s := sweeper{observe: func(s api.Sweep) { skipped = append(skipped, s.Skipped) }, overloaded: func() bool { return true }}
	steps := 0
	loop := s.phase("usage", 2, &workers.Loop{Step: func(context.Context) (workers.Result, error) {
		steps++
		return workers.Result{Done: steps == 2}, nil
	}})
	for range 5 {
		_, err := loop.Step(t.Context())
		require.NoError(t, err)
	}
	require.Equal(t, []bool{true, true, false, false, true}, skipped)
}
