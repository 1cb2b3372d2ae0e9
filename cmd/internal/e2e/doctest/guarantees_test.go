package doctest

import (
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Each guarantee of the README has a test whose name is TestGuarantee followed by its bold words, and no other test has such a name.
func TestEveryGuaranteeHasATest(t *testing.T) {
	_, section, _ := strings.Cut(read(t, root+"README.md"), "\n## Guarantees\n")
	section, _, _ = strings.Cut(section, "\n## ")
	word, declaration := regexp.MustCompile(`\w+`), regexp.MustCompile(`\nfunc (TestGuarantee[A-Z]\w*)\(`)
	var promised, tested []string
	for _, bold := range regexp.MustCompile(`(?m)^- \*\*([^*]+)`).FindAllStringSubmatch(section, -1) {
		name := "TestGuarantee"
		for _, w := range word.FindAllString(bold[1], -1) {
			name += strings.ToUpper(w[:1]) + w[1:]
		}
		promised = append(promised, name)
	}
	require.NotEmpty(t, promised)
	for _, folder := range []string{"api", "cmd", "db", "workers"} {
		require.NoError(t, filepath.WalkDir(root+folder, func(path string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.IsDir() && (entry.Name() == "node_modules" || path == root+"api/sdk/ts" || path == root+"api/sdk/python"):
				return fs.SkipDir
			case strings.HasSuffix(path, "_test.go"):
				for _, match := range declaration.FindAllStringSubmatch(read(t, path), -1) {
					tested = append(tested, match[1])
				}
			}
			return nil
		}))
	}
	require.ElementsMatch(t, promised, tested)
}
