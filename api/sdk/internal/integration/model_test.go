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
	"golang.org/x/sync/errgroup"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/prerequisite"
)

var modelLanguages = []language{
	{name: "Go", command: []string{os.Args[0]}},
	{name: "TypeScript", tools: &node, command: []string{"node", "build/scenarios/model-worker.js"}},
	{name: "Python", tools: &python, command: []string{pythonProgram, "test/model_worker.py"}},
	{name: "asyncio", tools: &python, command: []string{pythonProgram, "test/model_worker.py", "asyncio"}},
}

// TestModelOfWorkers draws a plan from each seed (model_plan_test.go) and runs it with worker processes in each
// language (model_worker_test.go). It then checks the log of their handler calls (model_history_test.go) against what
// the manual promises (model_checks_test.go). Each check is a subtest, which is skipped if the machine was too slow to
// judge it (model_lag_test.go).
func TestModelOfWorkers(t *testing.T) {
	dbtest.Slow(t)
	t.Parallel()
	var runs errgroup.Group
	runs.SetLimit(5) // more than t.Parallel would allow, because a run mostly waits
	for _, seed := range modelSeeds(t) {
		for i, l := range modelLanguages {
			// To save time, a seed runs in one language.
			skipped := int(seed)%len(modelLanguages) != i
			if skipped && !dbtest.IsLong() && os.Getenv("REGENT_MODEL_SEED") == "" {
				continue
			}
			runs.Go(func() error {
				t.Run(fmt.Sprintf("%d/%s", seed, l.name), func(t *testing.T) { runModel(t, l, seed) })
				return nil
			})
		}
	}
	require.NoError(t, runs.Wait())
}

// modelSeeds returns REGENT_MODEL_SEED, or one seed for every two themes and one without a theme. Each theme has two
// seeds, of which the second has an unordered queue, and the commit chooses one of the four. A long run has all, and many
// random ones. A seed fixes the plan, but not how the processes interleave.
func modelSeeds(t *testing.T) (seeds []uint64) {
	if text := os.Getenv("REGENT_MODEL_SEED"); text != "" {
		for word := range strings.SplitSeq(text, ",") {
			seed, err := strconv.ParseUint(word, 10, 64)
			require.NoError(t, err, "REGENT_MODEL_SEED")
			seeds = append(seeds, seed)
		}
		return seeds
	}
	for i := range 2*len(themes) + 1 {
		theme, round := i%len(themes), i/len(themes)
		if round == 2 || dbtest.Chosen(fmt.Sprint("themes ", theme/2), 2*round+theme%2, 4) {
			seeds = append(seeds, uint64(i+1))
		}
	}
	for dbtest.IsLong() && len(seeds) < 80 {
		seeds = append(seeds, uint64(rand.Uint32()))
	}
	return seeds
}

func runModel(t *testing.T, l language, seed uint64) {
	if l.tools != nil {
		if missing := l.tools.ready(t); missing != "" {
			prerequisite.Missing(t, "%s", missing)
		}
	}
	p := drawPlan(seed)
	t.Logf("REGENT_MODEL_SEED=%d: %s", seed, must(json.Marshal(p)))
	d := newDriver(t, l, p)
	d.run()
	require.NotContains(t, d.output.String(), impossibleTransition)
	for _, c := range modelChecks {
		t.Run(c.name, func(t *testing.T) {
			judge(t, d.history, c.check)
			if !d.finished && !t.Failed() {
				t.Skip("the run did not finish")
			}
		})
	}
	t.Logf("%d calls in %d processes, %d dead letters, %d expired leases; lag %v of %v", len(d.calls), len(d.processes)-1,
		len(d.deadLetters), len(d.expiries), d.lag(0, never), d.latest.Round(time.Millisecond))
}
