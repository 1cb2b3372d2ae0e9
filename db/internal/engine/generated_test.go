package engine

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// Every generated row has concrete column types. sqlc emits interface{} for a type it cannot infer.
func TestGeneratedRowsAreConcrete(t *testing.T) {
	t.Parallel()
	paths, err := filepath.Glob("../../*.sql.go")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	untyped := regexp.MustCompile(`interface\{\}|(?m)^\s+\w+ +(\[\])?any\b`)
	for _, path := range append(paths, "../../models.go") {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		require.NotRegexp(t, untyped, string(text), path)
	}
}
