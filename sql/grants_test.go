package sql

import (
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// A misspelled name would grant nothing, without an error.
func TestEachRoleHasOneSortedListOfExistingRoutines(t *testing.T) {
	var defined, roles []string
	for _, f := range readFunctionFiles(t) {
		defined = append(defined, f.defines...)
	}
	text, err := Functions.ReadFile("functions/8_installation/4_grants/granted_routines.sql")
	require.NoError(t, err)
	for _, list := range regexp.MustCompile(`\('(\w+)', ARRAY\[([^\]]*)\]`).FindAllStringSubmatch(string(text), -1) {
		role, names := list[1], regexp.MustCompile(`\w+`).FindAllString(list[2], -1)
		roles = append(roles, role)
		require.Equal(t, slices.Compact(slices.Sorted(slices.Values(names))), names, role)
		for _, name := range names {
			require.True(t, slices.Contains(defined, name), "%s is granted %s, which does not exist", role, name)
		}
	}
	require.Equal(t, []string{"queen_reader", "queen_writer", "queen_admin"}, roles)
}
