package sql

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestQueryFilesAreNamedAfterFunctionFolders(t *testing.T) {
	fileOf := map[string]string{}
	for _, f := range readFunctionFiles(t) {
		for _, name := range f.defines {
			fileOf[name] = f.topic + ".sql"
		}
	}
	paths, err := filepath.Glob("queries/*.sql")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		for _, name := range matchedNames(qualifiedCall, commentOrString.ReplaceAllString(string(text), " ")) {
			assert.Equal(t, fileOf[name], filepath.Base(path), "the query that calls %s", name)
		}
	}
}
