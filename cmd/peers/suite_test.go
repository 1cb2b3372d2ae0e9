package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/benchkit"
)

func TestRowsHaveUniqueNamesAndCompareWithSystemsThatRun(t *testing.T) {
	names := map[string]bool{}
	for _, topic := range topics {
		for _, w := range topic.workloads {
			require.False(t, names[w.name], w.name)
			names[w.name] = true
			for _, r := range w.rows {
				for _, c := range r.comparisons {
					runs := slices.ContainsFunc(w.runs, func(r run) bool { return r.system == c.system })
					require.True(t, runs || c.system == absolute, "%s: %s", w.name, c.system)
				}
			}
		}
	}
}

func TestSelectsRowsAndSystemsByName(t *testing.T) {
	s := suite{rows: []string{"go-delay*", "go-drain-16"}, systems: []string{"regent", "river"}}
	workloads, err := s.selected()
	require.NoError(t, err)
	var runs []string
	for _, w := range workloads {
		for _, r := range w.runs {
			runs = append(runs, w.name+" "+r.system)
		}
	}
	require.Equal(t, []string{"go-delay regent", "go-delay river", "go-delay-sql regent", "go-delay-sql river", "go-drain-16 regent"}, runs)

	s.rows = append(s.rows, "go-drian")
	_, err = s.selected()
	require.ErrorContains(t, err, `--rows: nothing matches "go-drian"`)
}

func TestReportJudgesRatiosInTheFiguresDirection(t *testing.T) {
	results := func(values ...float64) (results []*benchkit.Result) {
		for _, v := range values {
			results = append(results, &benchkit.Result{MessagesPerS: v, P50ms: v})
		}
		return results
	}
	w := newWorkload("name", "Title", "").guardedRow(rate, comparison{"peer", 5}).guardedRow(p50, comparison{absolute, 2500})
	var out strings.Builder
	printReport(&out, []outcome{{w, map[string][]*benchkit.Result{
		current: results(1000, 2000, 9000), released: results(500, 4000, 3000), "peer": results(500),
	}}})
	require.Contains(t, strings.Join(strings.Fields(out.String()), " "),
		"name Title messages/s 2,000 released 3,000 2.00 >= 0.9 met peer 500 4.00 >= 5 MISSED "+
			"median ms 2,000 released 3,000 2.00 <= 1.111 MISSED <= 2500 met")
}

func TestRunFailsUnlessEveryMessageIsAccountedFor(t *testing.T) {
	require.NoError(t, processReport{Pushed: 5}.check("push", 5))
	require.NoError(t, processReport{Handled: 5, Distinct: 5}.check("drain", 5))
	require.NoError(t, processReport{Pushed: 5, Handled: 5, Distinct: 5}.check("e2e", 5))
	require.ErrorContains(t, processReport{Pushed: 5}.check("push", 4), "4 are stored")
	require.ErrorContains(t, processReport{Handled: 5, Distinct: 4}.check("drain", 5), "delivered again")
	require.ErrorContains(t, processReport{Handled: 4, Distinct: 4}.check("drain", 5), "5 are acknowledged")
	require.ErrorContains(t, processReport{Pushed: 5, Handled: 4, Distinct: 4}.check("e2e", 4), "4 were handled")
}

func TestEveryWorkloadIsComparedWithTheRelease(t *testing.T) {
	for _, topic := range topics {
		if topic.name == "steps" || topic.name == "streams" {
			continue // the release has none
		}
		for _, w := range topic.workloads {
			require.True(t, slices.ContainsFunc(w.rows, func(r row) bool {
				return slices.Contains(r.comparisons, comparison{released, 0.9}) || slices.Contains(r.comparisons, comparison{released, 1 / 0.9})
			}), w.name)
		}
	}
}
