// Package program builds the programs that the clients' tests start: the regent command and the README's examples.
package program

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Build builds the command in dir and returns its path. It also works in the modules below api/sdk/go.
func Build(dir string) (string, error) {
	root, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "regent.local/regent").Output()
	if err != nil {
		return "", fmt.Errorf("find the root module: %w", err)
	}
	path := filepath.Join(dir, "regent")
	// Without debugging information, linking takes half as long.
	out, err := exec.Command("go", "build", "-C", strings.TrimSpace(string(root)), "-buildvcs=false", "-ldflags=-s -w", "-o", path, "./cmd/regent").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build the regent command: %w\n%s", err, out)
	}
	return path, nil
}

// Main runs the tests with REGENT_BIN set to a new build.
func Main(m *testing.M) {
	dir, err := os.MkdirTemp("", "regent-program-")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)
	path, err := Build(dir)
	if err == nil {
		err = os.Setenv("REGENT_BIN", path)
	}
	if err != nil {
		panic(err)
	}
	m.Run()
}
