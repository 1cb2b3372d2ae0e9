package admission

import (
	"context"
	"math/rand/v2"
	"runtime"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestWorkThatGrowsFinishesWithinTheLimitPlusOneHold(t *testing.T) {
	t.Parallel()
	const limit, steps, largestStep = 4 * mib, 5, 2 * mib
	b := New(2*limit, 0)
	s := b.NewShare()
	var all sync.WaitGroup
	for seed := range uint64(20) {
		all.Go(func() {
			random, h := rand.New(rand.NewPCG(seed, 0)), s.Hold(t.Context(), new(Allowance))
			for range 50 {
				for range steps {
					assert.NoError(t, h.Reserve(random.IntN(largestStep)))
					assert.LessOrEqual(t, used(b), int64(limit+steps*largestStep))
					runtime.Gosched()
					h.Refund(random.IntN(largestStep / 4))
				}
				h.Release()
			}
		})
	}
	all.Wait()
	require.Zero(t, used(b))
}

func TestOnlyLargeWorkWaitsForAFullShare(t *testing.T) {
	t.Parallel()
	b := New(2*mib, 0)
	s := b.NewShare()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	large := s.Hold(ended, new(Allowance))
	require.NoError(t, large.Reserve(3*mib))
	admit(t, b, spaces(mib)).Release()

	var client Allowance
	require.NoError(t, s.Hold(ended, &client).Reserve(256*kib))
	require.ErrorIs(t, s.Hold(ended, &client).Reserve(1), ErrOverBudget)
	large.Release()
	require.NoError(t, s.Hold(ended, &client).Reserve(1))
}
