package program

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// RunExample runs the example of the Go client's README that imports the package in the working directory. env has
// further environment variables.
func RunExample(t *testing.T, env ...string) {
	t.Helper()
	dir, err := os.Getwd()
	require.NoError(t, err)
	readme, err := os.ReadFile("../README.md")
	require.NoError(t, err)
	example := regexp.MustCompile("(?s)```go\n([^`]*/" + filepath.Base(dir) + "\"\n.*?)```").FindSubmatch(readme)
	require.NotNil(t, example, "the README has no example")
	verb, name := "run", "main.go"
	if strings.Contains(string(example[1]), "*testing.T") {
		verb, name = "test", "example_test.go"
	}
	path := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(path, example[1], 0o600))
	cmd := exec.CommandContext(t.Context(), "go", verb, path)
	cmd.Env = append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
}
