package compat

import (
	"slices"
	"testing"

	"regent.local/regent/db/dbtest"
)

// A run has one of three levels, which docs/contributing.md#compatibility describes. A plain run, as in CI, tests the data
// of every release and the programs of the latest. A long run follows it, and tests only the programs of the older
// releases. An exploring run does both, and adds the remaining combinations.
var (
	testsLatest = !dbtest.IsLong() || dbtest.IsExploring()
	testsOlder  = dbtest.IsLong()
)

// selected lists the releases whose programs this run tests, oldest first.
var selected = slices.DeleteFunc(slices.Clone(releases), func(r *tree) bool {
	return r == latest && !testsLatest || r != latest && !testsOlder
})

// selectedServers lists the releases whose servers this run tests on the current schema. Besides the latest, these are the
// first release and the first whose server can start on a later schema.
var selectedServers = selectedAmong(1, 4, latest.release)

// selectedAmong returns the selected releases that have one of these numbers, or in an exploring run all.
func selectedAmong(numbers ...int) []*tree {
	return slices.DeleteFunc(slices.Clone(selected), func(r *tree) bool {
		return !dbtest.IsExploring() && !slices.Contains(numbers, r.release)
	})
}

// between returns the trees whose release numbers are in a closed range.
func between(first, last int, trees []*tree) []*tree {
	return slices.DeleteFunc(slices.Clone(trees), func(r *tree) bool { return r.release < first || r.release > last })
}

// partOfCI skips a test in the long run, which would only repeat it.
func partOfCI(t *testing.T) {
	t.Helper()
	if !testsLatest {
		t.Skip("runs in make test-compat")
	}
}
