//test:stage
package compat

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
)

// releases lists the released commits, oldest first. The fixtures of release N are in testdata/compat/releaseN.
var releases = []*tree{
	{name: "f5c5c15", release: 1}, {name: "e9ead55", release: 2}, {name: "1261fe6", release: 3}, {name: "6180ea2", release: 4},
	{name: "db08ad2", release: 5}, {name: "71471dac", release: 6}, {name: "efec87f1", release: 7}, {name: "caa64a77", release: 8},
	{name: "ef3e335c", release: 9},
}

var latest, earlier = releases[len(releases)-1], releases[:len(releases)-1]

// current is the working tree.
var current = &tree{name: "current", release: migrate.Release}

// patience limits every wait for a condition.
const patience = time.Minute

func TestMain(m *testing.M) {
	if os.Getenv("REGENT_TEST_COMPAT") == "" {
		fmt.Println("skipped: run make test-compat")
		return
	}
	var err error
	if current.dir, err = filepath.Abs("../../../.."); err == nil {
		err = buildReleases(latest)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	dbtest.Main(m, dbtest.WithSetting("log_line_prefix", "%m [%p] %d "), dbtest.WithSetting("log_lock_waits", "on"),
		dbtest.WithSetting("log_min_duration_statement", "2s"))
}

// tree is a source tree in which bin/regent and bin/extension have been built.
type tree struct {
	name, dir  string
	release    int
	hasClients bool
}

func (r *tree) path(name string) string { return filepath.Join(r.dir, name) }
func (r *tree) binary() string          { return r.path("bin/regent") }

// fixture returns the path of a file that was written for this release.
func (r *tree) fixture(name string) string {
	return current.path(fmt.Sprintf("testdata/compat/release%d/%s", r.release, name))
}

// programsDir returns the folder of the programs that follow the manual of this release. They were written after it, so they
// are in the tree of its successor.
func (r *tree) programsDir() string {
	successor := current
	if r != latest {
		successor = releases[r.release]
	}
	return successor.path(fmt.Sprint("testdata/compat/release", r.release))
}

// buildReleases builds the trees of some releases. The Makefile builds the current binary and extension.
func buildReleases(trees ...*tree) (err error) {
	for _, r := range trees {
		if r.dir, err = runTool("build/released", r.name); err != nil {
			return err
		}
	}
	return nil
}

var buildEarlier = sync.OnceValue(func() error { return buildReleases(earlier...) })

// useEarlierReleases begins each test that needs a release before the latest, and makes it parallel. The name of such a test
// starts with TestEarlier, by which "make test-compat" leaves it to "make test-compat-earlier".
func useEarlierReleases(t *testing.T) {
	require.True(t, strings.HasPrefix(t.Name(), "TestEarlier"), "CI builds only the latest release")
	require.NoError(t, buildEarlier())
	t.Parallel()
}

// installing serializes the tools that install packages, because they share directories.
var installing sync.Mutex

// client returns the directory of the client library "ts" or "python", which it builds at the first call.
func (r *tree) client(t *testing.T, language string) string {
	installing.Lock()
	defer installing.Unlock()
	if !r.hasClients {
		_, err := runTool("build/clients", r.dir)
		require.NoError(t, err)
		r.hasClients = true
	}
	return r.path("api/sdk/" + language)
}

func runTool(name, argument string) (string, error) {
	cmd := exec.Command(current.path(".tools/"+name), argument)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", cmd, err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

// forEach runs test as a parallel subtest for each of some releases.
func forEach(t *testing.T, trees []*tree, test func(t *testing.T, released *tree)) {
	for _, released := range trees {
		t.Run(released.name, func(t *testing.T) {
			t.Parallel()
			test(t, released)
		})
	}
}

// await calls done until it returns true. Unlike require.Eventually, it allows done to fail the test.
func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !done(); time.Sleep(100 * time.Millisecond) {
		require.True(t, time.Now().Before(deadline), "timed out waiting for %s", what)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(text)
}

// output runs cmd, requires it to succeed and returns its standard output.
func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	require.NoError(t, err, "%s\n%s%s", cmd, out, &stderr)
	return string(out)
}
