package compat

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// requireKept fails if list returns an item for the released version that it does not return for the current one.
func requireKept(t *testing.T, list func(tree) []string) {
	t.Helper()
	released, current := trees(t)
	before, after := list(released), list(current)
	require.NotEmpty(t, before)
	lost := slices.DeleteFunc(before, func(item string) bool { return slices.Contains(after, item) })
	require.Empty(t, strings.Join(lost, "\n"), "removed or changed since the release")
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(text)
}

// search returns the first group of each match in the non-test files with the given extension below dir.
func search(t *testing.T, dir, extension, pattern string) (found []string) {
	t.Helper()
	re := regexp.MustCompile(pattern)
	require.NoError(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(path) == extension && !strings.HasSuffix(path, "_test.go") {
			for _, m := range re.FindAllStringSubmatch(readFile(t, path), -1) {
				found = append(found, m[1])
			}
		}
		return err
	}))
	return found
}

func TestReleasedMigrationsAreUnchanged(t *testing.T) {
	released, current := trees(t)
	entries, err := os.ReadDir(released.path("sql/migrations"))
	require.NoError(t, err)
	for _, e := range entries {
		name := "sql/migrations/" + e.Name()
		require.Equal(t, readFile(t, released.path(name)), readFile(t, current.path(name)), name)
	}
}

func TestSQLSignaturesAreKept(t *testing.T) {
	_, current := trees(t)
	requireKept(t, func(r tree) []string {
		in := newInstallation(t, dbtest.NewEmpty(t).DSN)
		in.run(r, "", "migrate", "--roles")
		in.run(r, "", "migrate", "up")
		return lines(t, in.conn, readFile(t, current.path("testdata/compat/signatures.sql")))
	})
}

func TestCommandsAndFlagsAreKept(t *testing.T) {
	requireKept(t, func(r tree) []string { return commandLine(t, r) })
}

// commandLine lists the flags and subcommands of a command, recursively.
func commandLine(t *testing.T, r tree, command ...string) (items []string) {
	help := output(t, exec.Command(r.binary(), append(slices.Clone(command), "--help")...))
	name := "regent " + strings.Join(command, " ")
	_, flags, _ := strings.Cut(help, "\nFlags:\n")
	for _, m := range regexp.MustCompile(`(?m)^  (-\w, |    )(--[\w-]+)( \w)?`).FindAllStringSubmatch(flags, -1) {
		items = append(items, name+" "+strings.TrimSpace(m[1]), name+" "+m[2])
		if m[3] != "" {
			items[len(items)-1] += " VALUE"
		}
	}
	_, children, _ := strings.Cut(help, "\nAvailable Commands:\n")
	children, _, _ = strings.Cut(children, "\n\n")
	for line := range strings.Lines(children) {
		items = append(items, commandLine(t, r, append(slices.Clone(command), strings.Fields(line)[0])...)...)
	}
	return items
}

func TestEnvironmentVariablesAreKept(t *testing.T) {
	requireKept(t, func(r tree) (names []string) {
		for _, dir := range []string{"api", "cmd", "db", "workers"} {
			names = append(names, search(t, r.path(dir), ".go", `"(PORT|[A-Z]+(?:_[A-Z]+)+)[",]`)...)
		}
		return names
	})
}

func TestGeneratedSDKNamesAreKept(t *testing.T) {
	requireKept(t, func(r tree) []string {
		return search(t, r.path("api/sdk/ts/src"), ".ts", `(?m)^export (?:async )?(?:type|const|class|function|interface) (\w+)`)
	})
	requireKept(t, func(r tree) []string {
		return search(t, r.path("api/sdk/python/regent"), ".py", `(?m)^(?:class|def) ([A-Za-z]\w*)`)
	})
}

// The fields of a generated Python model are also the positional arguments of its constructor.
func TestPythonFieldPositionsAreKept(t *testing.T) {
	requireKept(t, func(r tree) (items []string) {
		models, err := filepath.Glob(r.path("api/sdk/python/regent/rest/models/*.py"))
		require.NoError(t, err)
		for _, model := range models {
			for i, field := range search(t, model, ".py", `(?m)^    ([a-z]\w*): `) {
				if field != "additional_properties" {
					items = append(items, fmt.Sprintf("%s %d %s", filepath.Base(model), i, field))
				}
			}
		}
		return items
	})
}

func TestHTTPAPIIsKept(t *testing.T) {
	released, current := trees(t)
	output(t, exec.Command("go", "-C", current.path(".tools/compat"), "tool", "oasdiff", "breaking",
		released.path("api/openapi.yaml"), current.path("api/openapi.yaml"), "--fail-on", "WARN", "--format", "singleline",
		"--severity-levels", current.path("testdata/compat/oasdiff-levels.txt"),
		"--err-ignore", current.path("testdata/compat/oasdiff-accepted.txt")))
}
