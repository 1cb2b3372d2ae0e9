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

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// manual returns the text of the latest release's manual for users.
func manual(t *testing.T) string {
	var text strings.Builder
	for _, pattern := range []string{"README.md", "docs/README.md", "docs/*/*.md", "docs/examples/*/README.md", "api/sdk/*/README.md"} {
		pages, err := filepath.Glob(latest.path(pattern))
		require.NoError(t, err)
		require.NotEmpty(t, pages, pattern)
		for _, page := range pages {
			text.WriteString(readFile(t, page))
		}
	}
	return text.String()
}

// word matches a name, unless that begins with an underscore, as those of Python's special methods do.
var word = regexp.MustCompile(`\b[A-Za-z]\w*`)

// requireKept fails if list returns a promised item for the latest release that it does not return for the current version.
// The groups of subject find the names in an item. It is promised if that release's manual shows all of them.
func requireKept(t *testing.T, subject string, list func(*tree) []string) {
	t.Helper()
	shown := map[string]bool{}
	for _, name := range word.FindAllString(manual(t), -1) {
		shown[name] = true
	}
	names := regexp.MustCompile(subject)
	promised := slices.DeleteFunc(list(latest), func(item string) bool {
		groups := names.FindStringSubmatch(item)
		require.NotNil(t, groups, "%q has no subject", item)
		return slices.ContainsFunc(word.FindAllString(strings.Join(groups[1:], " "), -1), func(name string) bool { return !shown[name] })
	})
	require.NotEmpty(t, promised)
	for line := range strings.Lines(readFile(t, current.path("testdata/compat/removals-accepted.txt"))) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			promised = slices.DeleteFunc(promised, regexp.MustCompile(line).MatchString)
		}
	}
	assert.Empty(t, missing(promised, list(current)), "removed or changed since %s", latest.name)
}

// missing returns the items of before that are not in after, one on each line.
func missing(before, after []string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(before), func(item string) bool { return slices.Contains(after, item) }), "\n")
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

// The latest release has the migrations of all earlier ones, and has passed this test.
func TestReleasedMigrationsAreUnchanged(t *testing.T) {
	entries, err := os.ReadDir(latest.path("sql/migrations"))
	require.NoError(t, err)
	for _, e := range entries {
		name := "sql/migrations/" + e.Name()
		require.Equal(t, readFile(t, latest.path(name)), readFile(t, current.path(name)), name)
	}
}

// The test is not parallel, because it creates roles, which all databases share.
func TestSQLSignaturesAreKept(t *testing.T) {
	requireKept(t, `queen\w*\.(\w+)`, func(r *tree) []string {
		in := newInstallation(t, dbtest.NewEmpty(t).DSN)
		in.run(r, "", "migrate", "--roles")
		in.run(r, "", "migrate", "up")
		return in.query(readFile(t, current.path("testdata/compat/signatures.sql")))
	})
}

func TestCommandsAndFlagsAreKept(t *testing.T) {
	t.Parallel()
	requireKept(t, `(.*?)(?: VALUE)?$`, func(r *tree) []string { return commandLine(t, r) })
}

// commandLine lists the flags and subcommands of a command, recursively.
func commandLine(t *testing.T, r *tree, command ...string) (items []string) {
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
	requireKept(t, `(.*)`, func(r *tree) (names []string) {
		for _, dir := range []string{"api", "cmd", "db", "workers"} {
			names = append(names, search(t, r.path(dir), ".go", `"(PORT|[A-Z]+(?:_[A-Z0-9]+)+)[",]`)...)
		}
		return names
	})
}

// The signature tests cover the public names of the hand-written code.
func TestGeneratedSDKNamesAreKept(t *testing.T) {
	requireKept(t, `(.*)`, func(r *tree) []string {
		return search(t, r.path("api/sdk/ts/src/gen"), ".ts", `(?m)^export (?:async )?(?:type|const|class|function|interface) (\w+)`)
	})
	requireKept(t, `(.*)`, func(r *tree) []string {
		return search(t, r.path("api/sdk/python/regent/rest"), ".py", `(?m)^(?:class|def) ([A-Za-z]\w*)`)
	})
}

// The fields of a generated Python model are also the positional arguments of its constructor.
func TestPythonFieldPositionsAreKept(t *testing.T) {
	requireKept(t, `^(\w+)`, func(r *tree) (items []string) {
		models, err := filepath.Glob(r.path("api/sdk/python/regent/rest/models/*.py"))
		require.NoError(t, err)
		for _, model := range models {
			for i, field := range search(t, model, ".py", `(?m)^    ([a-z]\w*): `) {
				if field != "additional_properties" {
					items = append(items, fmt.Sprintf("%s %d %s", search(t, model, ".py", `(?m)^class (\w+)`)[0], i, field))
				}
			}
		}
		return items
	})
}

func TestTypeScriptSignaturesAreKept(t *testing.T) {
	t.Parallel()
	lister := compileTypeScript(t, current, source{current.path("testdata/compat"), "signatures.ts"})[0]
	requireKept(t, `\./([^: ]+)`, func(r *tree) []string {
		return strings.Split(strings.TrimSpace(output(t, lister.command(t, r.client(t, "ts")))), "\n")
	})
}

func TestPythonSignaturesAreKept(t *testing.T) {
	t.Parallel()
	requireKept(t, `^([\w.]+)(?: (?:has|keyword|default) (\w+))?`, func(r *tree) []string {
		lister := preparePython(t, r, source{current.path("testdata/compat"), "signatures.py"})[0]
		return strings.Split(strings.TrimSpace(output(t, lister.command(t))), "\n")
	})
}

func TestHTTPAPIIsKept(t *testing.T) {
	t.Parallel()
	output(t, exec.Command("go", "-C", current.path(".tools/test/oasdiff"), "tool", "oasdiff", "breaking",
		latest.path("api/openapi.yaml"), current.path("api/openapi.yaml"), "--fail-on", "WARN", "--format", "singleline",
		"--severity-levels", current.path("testdata/compat/oasdiff-levels.txt"),
		"--err-ignore", current.path("testdata/compat/oasdiff-accepted.txt")))
}
