package sdk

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
// the manual promises (model_checks_test.go).
//
// Leases and timeouts use real time. All processes therefore log a tick at a fixed interval, and the servers log their
// slow requests. The time in which anything was late counts toward no deadline.
func TestModelOfWorkers(t *testing.T) {
	dbtest.Slow(t)
	t.Parallel()
	var runs errgroup.Group
	runs.SetLimit(5) // more than t.Parallel would allow, because a run mostly waits
	for _, seed := range modelSeeds(t) {
		for i, l := range modelLanguages {
			// To save time, a theme runs in one language on an ordered queue, and in one on an unordered queue.
			skipped := roundOf(seed) < 2 && int(seed)%len(modelLanguages) != i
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

// modelSeeds returns two seeds for each theme and one without, many random ones in a long run, or
// REGENT_MODEL_SEED. A seed fixes the plan, but not how the processes interleave.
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
		seeds = append(seeds, uint64(i+1))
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
		var found []string
		c.check(d.history, func(format string, args ...any) { found = append(found, fmt.Sprintf(format, args...)) })
		if len(found) > 0 {
			d.violated(c.name, c.unlessOverloaded, fmt.Sprintf("%s (1 of %d)", found[0], len(found)))
		}
	}
	for _, v := range d.violations {
		if v.unlessOverloaded && d.overloaded() {
			t.Log("ignored, because the machine was overloaded:", v.text)
		} else {
			t.Error(v.text)
		}
	}
	t.Logf("%d calls in %d processes, %d dead letters; lag %v of %v, overloaded: %t", len(d.calls), len(d.processes)-1,
		len(d.deadLetters), d.lag(0, never), d.latest.Round(time.Millisecond), d.overloaded())
}
