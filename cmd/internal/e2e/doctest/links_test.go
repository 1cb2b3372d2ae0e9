package doctest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/prerequisite"
)

// TestContentsListEveryPage keeps the table of contents complete, and with it the navigation of the site.
func TestContentsListEveryPage(t *testing.T) {
	contents := read(t, root+"docs/README.md")
	for _, path := range markdownFiles(t, root+"docs") {
		// An example's README can instead be linked from its guide.
		name := strings.TrimPrefix(path, root+"docs/")
		if filepath.Base(name) != "README.md" && !strings.Contains(contents, "]("+name+")") {
			t.Errorf("docs/README.md has no link to %s", name)
		}
	}
}

// TestSize keeps the README short.
func TestSize(t *testing.T) {
	require.LessOrEqual(t, len(strings.Fields(read(t, root+"README.md"))), 1_300, "words in README.md")
}

// prose returns a page without its code blocks, in which a comment can look like a heading, and a call like a link.
func prose(t *testing.T, path string) string {
	return regexp.MustCompile("(?ms)^```.*?^```").ReplaceAllString(read(t, path), "")
}

// anchors holds the anchors that a git host makes of the headings of each page that has been read.
type anchors map[string]map[string]bool

// check reports a link whose file or heading does not exist.
func (a anchors) check(t *testing.T, from, target, anchor string) {
	t.Helper()
	if !assert.FileExists(t, target, "link in %s", from) || anchor == "" {
		return
	}
	if a[target] == nil {
		a[target] = map[string]bool{}
		punctuation := regexp.MustCompile(`[^\w -]`)
		for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllStringSubmatch(prose(t, target), -1) {
			a[target][strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-")] = true
		}
	}
	if !a[target][anchor] {
		t.Errorf("%s: %s has no heading for #%s", from, target, anchor)
	}
}

// TestLinks checks the manual, or every page of the unpacked release archive that REGENT_TEST_ARCHIVE names.
func TestLinks(t *testing.T) {
	others, err := filepath.Glob(root + "*/*/*/README.md")
	require.NoError(t, err)
	paths := append(append(pages(t), others...), root+"api/sdk/README.md", root+"cmd/peers/README.md", root+"sql/README.md", root+"testdata/compat/README.md")
	if archive := os.Getenv("REGENT_TEST_ARCHIVE"); archive != "" {
		paths = markdownFiles(t, archive)
		require.Greater(t, len(paths), len(pages(t)))
	}
	known, link := anchors{}, regexp.MustCompile(`\]\(([\w./-]*)(?:#([\w-]+))?\)`)
	for _, path := range paths {
		for _, m := range link.FindAllStringSubmatch(prose(t, path), -1) {
			target := path
			if m[1] != "" {
				target = filepath.Join(filepath.Dir(path), m[1])
			}
			known.check(t, path, target, m[2])
		}
	}
}

// TestLinksInSources checks the pages that error messages, alerts, comments and scripts name.
func TestLinksInSources(t *testing.T) {
	if _, err := os.Stat(root + ".git"); err != nil {
		prerequisite.Missing(t, "this is no git checkout: %v", err)
	}
	out, err := exec.CommandContext(t.Context(), "git", "-C", root, "grep", "--no-color", "--no-line-number", "-oIE",
		`docs/[A-Za-z0-9_/-]+\.md(#[a-z0-9_-]+)?`).Output()
	require.NoError(t, err)
	known := anchors{}
	for line := range strings.Lines(string(out)) {
		from, link, _ := strings.Cut(strings.TrimSpace(line), ":")
		page, anchor, _ := strings.Cut(link, "#")
		known.check(t, from, root+page, anchor)
	}
}
