package sql

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

type plannerSet struct {
	name                string
	settings, functions []string
}

func readPlannerSets(t *testing.T) (sets []plannerSet) {
	t.Helper()
	text, err := Functions.ReadFile("functions/8_installation/3_planner/010_planner_sets.sql")
	require.NoError(t, err)
	for _, m := range regexp.MustCompile(`\('(\w+)',\s+'\{(.*)\}', ARRAY\[([^\]]*)\]`).FindAllStringSubmatch(string(text), -1) {
		sets = append(sets, plannerSet{m[1], strings.Split(m[2], ", "), regexp.MustCompile(`\w+`).FindAllString(m[3], -1)})
	}
	require.Len(t, sets, strings.Count(string(text), "ARRAY["))
	return sets
}

func TestPlannerSetsHaveSortedLists(t *testing.T) {
	for _, set := range readPlannerSets(t) {
		assert.Equal(t, slices.Compact(slices.Sorted(slices.Values(set.functions))), set.functions, set.name)
	}
}

// The exception is a function whose body changes the parameter, and which needs the clause to restore it.
func TestNoSetClauseRepeatsAPlannerSet(t *testing.T) {
	sets := slices.DeleteFunc(readPlannerSets(t), func(set plannerSet) bool { return len(set.settings) > 1 })
	for _, f := range readFunctionFiles(t) {
		text, err := Functions.ReadFile(f.path)
		require.NoError(t, err)
		for function := range strings.SplitSeq(string(text), "CREATE OR REPLACE") {
			for _, set := range sets {
				parameter, value, _ := strings.Cut(set.settings[0], "=")
				if strings.Contains(function, "SET "+parameter+" = "+value) && !strings.Contains(function, "set_config('"+parameter) {
					t.Errorf("%s sets %s: list the function under %s in 8_installation/3_planner instead", f.path, parameter, set.name)
				}
			}
		}
	}
}
