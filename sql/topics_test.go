package sql

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestReadmeListsEveryTopic(t *testing.T) {
	topics, err := fs.Glob(os.DirFS("functions"), "*")
	require.NoError(t, err)
	text, err := os.ReadFile("README.md")
	require.NoError(t, err)
	require.Equal(t, topics, matchedNames(regexp.MustCompile("(?m)^\\| \\[?`(\\d\\w+)`"), string(text)))
}

// TestSQL runs the files that match tests/[0-9]*/*.sql. Any other file must be a helper that one of them includes.
func TestEveryTestFileIsRun(t *testing.T) {
	tests := os.DirFS("tests")
	files, err := fs.Glob(tests, "[0-9]*/*.sql")
	require.NoError(t, err)
	include := regexp.MustCompile(`(?m)^\\ir (.*)`)
	run := map[string]bool{}
	for _, file := range files {
		assert.DirExists(t, path.Join("functions", path.Dir(file)), "tests/%s must be in the folder of a topic", file)
		run[file] = true
		text, err := fs.ReadFile(tests, file)
		require.NoError(t, err)
		for _, helper := range matchedNames(include, string(text)) {
			run[path.Join(path.Dir(file), helper)] = true
		}
	}
	require.NoError(t, fs.WalkDir(tests, ".", func(file string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !run[file] {
			t.Errorf("tests/%s is never run: it must be a .sql file in the folder of a topic, or be included by one", file)
		}
		return err
	}))
}
