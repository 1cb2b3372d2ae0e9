package integration

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEachClientHasItsFallbacksInOneFile(t *testing.T) {
	t.Parallel()
	fallback := regexp.MustCompile(`(?i)\b(older|earlier)[\s/#*]+(server|schema|database|one does)|too old|; upgrade (it|all)|no_such_route|\b405\b|MethodNotAllowed`)
	source, exempt := regexp.MustCompile(`\.(go|py|ts)$`), regexp.MustCompile(`/(rest|gen)/|_test\.go$`)
	var found []string
	for _, root := range []string{"go", "python/regent", "ts/src"} {
		require.NoError(t, filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
			if source.MatchString(path) && !exempt.MatchString(path) && fallback.Match(must(os.ReadFile(path))) {
				found = append(found, path)
			}
			return err
		}))
	}
	require.ElementsMatch(t, []string{
		"go/older_releases.go", "python/regent/_core/_older_servers.py", "ts/src/core/older-releases.ts",
		"python/regent/_core/_http.py", // it checks every response, also to the requests of _older_servers.py, which imports it
	}, found)
}
