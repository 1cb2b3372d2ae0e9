package integration

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// An example is a program made of a page's code blocks in one language. docs/contributing.md describes the comments with
// which a page directs this.
type example struct {
	page, language string
	name           string // an identifier that no other example of the language has
	blocks         []block
	stubs          []stub
	setUp          string // SQL
	prints         []string
	forbidden      []string // lines that it must not print
	endless        bool     // it runs until it has printed those lines
}

// A stub is a function of the application that only prints its calls.
type stub struct {
	name string
	// results has "ok", "error" or a literal for each call. The last one is repeated.
	results []string
}

type block struct {
	code   string
	line   int
	hidden bool
	work   bool // it has no code, and stands for the start of a worker in the background
}

var (
	exampleLanguages = []string{"python", "ts", "go"}
	fenceOrComment   = regexp.MustCompile("(?ms)^```(\\w*)[^\n]*\n(.*?)^```$|^<!-- (run sql|skip page|\\w+):?\\s(.*?)\\s*-->$")
	// cmd/internal/e2e/doctest saves such a block for the page's shell commands.
	namedFile = regexp.MustCompile(`^# \w+\.py\n`)
	nonWord   = regexp.MustCompile(`\W`)
	guide     = regexp.MustCompile(`/docs/(start|jobs|recipes|events)/`)
)

// manualExamples returns the examples of the pages whose path matches a regular expression.
func manualExamples(t *testing.T, pattern string) (examples []*example) {
	paths, err := filepath.Glob("*/README.md")
	require.NoError(t, err)
	require.NoError(t, filepath.WalkDir("../../docs", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Name() == "examples" {
			return fs.SkipDir
		} else if filepath.Ext(path) == ".md" {
			paths = append(paths, path)
		}
		return err
	}))
	for _, path := range paths {
		if regexp.MustCompile(pattern).MatchString(path) {
			examples = append(examples, examplesOf(t, path)...)
		}
	}
	require.NotEmpty(t, examples, "no page that matches %q has an example", pattern)
	return examples
}

func examplesOf(t *testing.T, path string) (examples []*example) {
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	var (
		text         = string(content)
		page         = strings.TrimSuffix(strings.TrimPrefix(path, "../../docs/"), ".md")
		blocks       = map[string][]block{}
		stubs        []stub
		excerptOf    string
		setUp        = map[string]string{}
		skip, runSQL bool
	)
	for _, at := range fenceOrComment.FindAllStringSubmatchIndex(text, -1) {
		line, hidden := 2+strings.Count(text[:at[0]], "\n"), at[2] < 0
		if hidden {
			at = at[4:]
		}
		kind, body := text[at[2]:at[3]], text[at[4]:at[5]]
		if !hidden && excerptOf != "" {
			require.Contains(t, string(must(os.ReadFile(excerptOf))), body, "%s:%d", path, line)
			skip, excerptOf = true, ""
		}
		if !hidden && (skip || namedFile.MatchString(body) || kind == "sql" && !runSQL) {
			skip = false
			continue
		}
		switch kind {
		case "skip page":
			return nil
		case "skip":
			skip = true
		case "run sql":
			runSQL = true
		case "stubs":
			for field := range strings.FieldsSeq(body) {
				name, results, _ := strings.Cut(field, "=")
				stubs = append(stubs, stub{name, strings.Split(cmp.Or(results, "ok"), ",")})
			}
		case "file":
			excerptOf = filepath.Join(filepath.Dir(path), body)
		case "python", "py", "ts", "go":
			if kind == "py" {
				kind = "python"
			}
			blocks[kind] = append(blocks[kind], block{code: body + "\n", line: line, hidden: hidden})
		case "sql":
			runSQL = runSQL && hidden
			for _, language := range exampleLanguages {
				setUp[language] += body + "\n;"
			}
		case "work":
			for language := range blocks {
				blocks[language] = append(blocks[language], block{work: true})
			}
		case "prints", "until":
			for _, language := range exampleLanguages {
				if blocks[language] != nil {
					prints, forbidden := linesFor(language, body)
					examples = append(examples, &example{
						page: page, language: language, name: fmt.Sprint(nonWord.ReplaceAllString(page, "_"), "_", line), blocks: blocks[language],
						setUp: setUp[language], prints: prints, forbidden: forbidden, endless: kind == "until",
					})
					delete(setUp, language)
				}
			}
			clear(blocks)
		}
	}
	for _, e := range examples {
		e.stubs = stubs
	}
	if guide.MatchString(path) {
		for language, rest := range blocks {
			t.Errorf("%s:%d: no test runs this %s block", path, rest[0].line, language)
		}
	}
	return examples
}

// linesFor returns the expected lines that have no language's prefix, or that of the given one. Those that
// begin with "not: " are forbidden instead.
func linesFor(language, text string) (lines, forbidden []string) {
	for line := range strings.Lines(text) {
		line = strings.TrimPrefix(strings.TrimSpace(line), language+": ")
		if rest, negated := strings.CutPrefix(line, "not: "); negated {
			forbidden = append(forbidden, rest)
		} else if !regexp.MustCompile(`^(python|ts|go): `).MatchString(line) {
			lines = append(lines, line)
		}
	}
	return lines, forbidden
}

// code returns all of an example's code, or only what readers see.
func (e *example) code(withHidden bool) (code string) {
	for _, b := range e.blocks {
		if withHidden || !b.hidden {
			code += b.code
		}
	}
	return code
}

func (e *example) has(pattern string) bool {
	return regexp.MustCompile(pattern).MatchString(e.code(true))
}

func (e *example) worksInBackground() bool {
	return slices.ContainsFunc(e.blocks, func(b block) bool { return b.work })
}

// needsWorker reports whether the example defines tasks, and leaves it to the test to run them.
func (e *example) needsWorker() bool {
	return e.endless && !e.worksInBackground() && e.has(`\.task[(<]|\.NewTask`) && !e.has(`\.[wW]ork\(|\.worker\(|\.NewWorker\(`)
}
