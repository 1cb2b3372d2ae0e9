package sql

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReadmeListsEveryTopic(t *testing.T) {
	topics, err := fs.Glob(os.DirFS("functions"), "*/*")
	require.NoError(t, err)
	text, err := os.ReadFile("README.md")
	require.NoError(t, err)
	var listed []string
	for _, section := range strings.Split(string(text), "\n### `")[1:] {
		subject, _, _ := strings.Cut(section, "`")
		section, _, _ = strings.Cut(section, "\n## ")
		for _, topic := range matchedNames(regexp.MustCompile("(?m)^\\| \\[?`(\\w+)`"), section) {
			listed = append(listed, subject+"/"+topic)
		}
	}
	require.Equal(t, topics, listed)
}

// TestSQL runs the files in the folders of topics. Any other file must be a helper that one of them includes.
func TestEveryTestFileIsRun(t *testing.T) {
	tests := os.DirFS("tests")
	folders, err := fs.Glob(os.DirFS("functions"), "*/*")
	require.NoError(t, err)
	var files []string
	for _, folder := range folders {
		found, err := fs.Glob(tests, topicName(folder)+"/*.sql")
		require.NoError(t, err)
		files = append(files, found...)
	}
	include := regexp.MustCompile(`(?m)^\\ir (.*)`)
	run := map[string]bool{}
	for _, file := range files {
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
