package integration

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

var modelLanguages = []language{
	{name: "Go", command: []string{os.Args[0]}},
	{name: "TypeScript", tools: &node, command: []string{"node", "build/scenarios/model-worker.js"}},
	{name: "Python", tools: &python, command: []string{pythonProgram, "test/model_worker.py"}},
	{name: "asyncio", tools: &python, command: []string{pythonProgram, "test/model_worker.py", "asyncio"}},
}

// TestModelOfWorkers draws a plan from each seed (model_plan_test.go) and runs it with worker processes in each
// language (model_worker_test.go). It then checks the log of their handler calls (model_history_test.go) against what
// the manual promises (model_checks_test.go). Each check is a subtest. Its deadlines do not count the time in which a
// process or the database stood still (model_lag_test.go).
//
//test:slow
func TestModelOfWorkers(t *testing.T) { runModels(t, modelSeeds(t)) }

// The first seeds give each theme an ordered and an unordered queue, and then such a task. The last three have holds.
func TestModelOfWorkersWithEveryTheme(t *testing.T) {
	dbtest.Long(t)
	var seeds []uint64
	for i := range 2*len(themes) + 1 {
		seeds = append(seeds, uint64(i+1))
	}
	for i := range 2 * len(themes) {
		seeds = append(seeds, onTask+uint64(i+1))
	}
	runModels(t, append(seeds, withHolds+slowBacklogs, withHolds+onTask+slowBacklogs, withHolds+uint64(len(themes))+slowBacklogs))
}

// slowBacklogs is the seed of a theme whose work lasts longer than a hold, and that changes no control, which would lift it.
const slowBacklogs = 13

func runModels(t *testing.T, seeds []uint64) {
	prepareLanguages()
	t.Parallel()
	everyLanguage := dbtest.IsExploring() || os.Getenv("REGENT_MODEL_SEED") != ""
	for n, seed := range seeds {
		for i, l := range modelLanguages {
			if everyLanguage || n%len(modelLanguages) == i {
				t.Run(fmt.Sprintf("%d/%s", seed, l.name), func(t *testing.T) {
					t.Parallel()
					runModel(t, l, seed)
				})
			}
		}
	}
}

// modelSeeds returns REGENT_MODEL_SEED, or for each language a seed with an ordered queue, one with an unordered queue and one with
// a task, and one seed with holds. Under make explore it returns random ones.
// A seed fixes the plan, but not how the processes interleave.
func modelSeeds(t *testing.T) (seeds []uint64) {
	if text := os.Getenv("REGENT_MODEL_SEED"); text != "" {
		for word := range strings.SplitSeq(text, ",") {
			seed, err := strconv.ParseUint(word, 10, 64)
			require.NoError(t, err, "REGENT_MODEL_SEED")
			seeds = append(seeds, seed)
		}
		return seeds
	}
	if !dbtest.IsExploring() {
		unordered := uint64(len(themes))
		return []uint64{1, 3, 6, 14, unordered + 18, unordered + 15, unordered + 11, unordered + 7,
			onTask + 15, onTask + unordered + 7, onTask + unordered + 16, onTask + 11, withHolds + onTask + unordered + slowBacklogs}
	}
	for i := range uint64(8) {
		seeds = append(seeds, i%2*onTask+i/6*withHolds+uint64(rand.Uint32()))
	}
	return seeds
}

func runModel(t *testing.T, l language, seed uint64) {
	requireTools(t, l.tools)
	p := drawPlan(seed)
	t.Logf("REGENT_MODEL_SEED=%d: %s", seed, must(json.Marshal(p)))
	d := newDriver(t, l, p)
	d.run()
	require.NotContains(t, d.output.String(), impossibleTransition)
	for _, c := range modelChecks {
		t.Run(c.name, func(t *testing.T) {
			if found := findings(d.history, c.check); len(found) > 0 {
				t.Errorf("%s (1 of %d)", found[0], len(found))
			}
		})
	}
	t.Logf("%d calls in %d processes, %d dead letters, %d expired leases; lag %v of %v", len(d.calls), len(d.processes)-1,
		len(d.deadLetters), len(d.expiries), d.lag(0, never), d.latest.Round(time.Millisecond))
}
