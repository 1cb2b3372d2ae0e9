package enginetest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// seedEnv names the variable that makes every randomized test use one given seed.
const seedEnv = "REGENT_MODEL_SEED"

// Sized returns full under make explore, and short otherwise.
func Sized[T any](short, full T) T {
	if dbtest.IsExploring() {
		return full
	}
	return short
}

// ChooseSeeds returns 1 to n by default, n random seeds under make explore, or only the seed in REGENT_MODEL_SEED. A seed
// fixes the operations of each client, but not how concurrent clients interleave.
func ChooseSeeds(t *testing.T, n int) []uint64 {
	t.Helper()
	seeds := make([]uint64, n)
	for i := range seeds {
		seeds[i] = Sized(uint64(i+1), rand.Uint64()>>1)
	}
	if text := os.Getenv(seedEnv); text != "" {
		seed, err := strconv.ParseUint(text, 10, 64)
		require.NoError(t, err, seedEnv)
		seeds = []uint64{seed}
	}
	return seeds
}

func logSeed(t *testing.T, seed uint64) {
	t.Helper()
	t.Logf("replay with %s%s=%d", Sized("", "REGENT_TEST_EXPLORE=1 "), seedEnv, seed)
}

// TestSeed logs and returns the seed of a test that runs once.
func TestSeed(t *testing.T) uint64 {
	t.Helper()
	seed := ChooseSeeds(t, 1)[0]
	logSeed(t, seed)
	return seed
}

// ForSeeds runs test as a parallel subtest for each of n seeds.
func ForSeeds(t *testing.T, n int, test func(t *testing.T, seed uint64)) {
	t.Helper()
	for _, seed := range ChooseSeeds(t, n) {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			t.Parallel()
			logSeed(t, seed)
			test(t, seed)
		})
	}
}
