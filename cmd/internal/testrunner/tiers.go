package main

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	gobuild "go/build"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A comment such as "//test:slow" gives the tier of the test that follows it. Above a package clause, it gives the
// default for the whole folder. Without either, a test is quick.
const directive = "//test:"

const (
	quick = "quick"
	slow  = "slow"
	// long has no directive. Its tests call dbtest.Long, so that plain "go test" skips them too.
	long = "long"
	// stage marks the tests that a script in .tools/test prepares and runs.
	stage = "stage"
)

// testPackage is a folder with tests to run.
type testPackage struct {
	dir    string
	module string // the folder of its go.mod
	tests  []string
}

// find returns the packages below the folders that have tests of the tiers whose names match the pattern.
func find(folders, tiers []string, pattern string) (packages []testPackage, err error) {
	wanted, err := regexp.Compile(pattern)
	if err != nil {
		return nil, fmt.Errorf("-run: %w", err)
	}
	for _, tier := range tiers {
		if !slices.Contains([]string{quick, slow, long}, tier) {
			return nil, fmt.Errorf("-tiers: %q is not quick, slow or long", tier)
		}
	}
	visit := func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		if name := entry.Name(); dir != "." && (name[0] == '.' || dir == "bin" || name == "testdata" || name == "node_modules") {
			return fs.SkipDir
		}
		tests, err := testsIn(dir, tiers)
		tests = slices.DeleteFunc(tests, func(name string) bool { return !wanted.MatchString(name) })
		if len(tests) > 0 {
			packages = append(packages, testPackage{dir: dir, module: moduleOf(dir), tests: tests})
		}
		return err
	}
	for _, folder := range folders {
		if err := filepath.WalkDir(filepath.Clean(folder), visit); err != nil {
			return nil, err
		}
	}
	if len(packages) == 0 {
		return nil, fmt.Errorf("the folders %q have no tests of the tiers %q that match %q", folders, tiers, pattern)
	}
	return packages, nil
}

func moduleOf(dir string) string {
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil || dir == filepath.Dir(dir) {
		return dir
	}
	return moduleOf(filepath.Dir(dir))
}

// testsIn returns the names of a folder's tests, fuzz tests and examples that belong to one of the tiers.
func testsIn(dir string, tiers []string) (names []string, err error) {
	listed, err := gobuild.ImportDir(dir, 0)
	if _, empty := errors.AsType[*gobuild.NoGoError](err); err != nil && !empty {
		return nil, err
	}
	folderTier := quick
	var tests []*ast.FuncDecl
	for _, name := range slices.Concat(listed.TestGoFiles, listed.XTestGoFiles) {
		tier, found, err := parseTests(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		folderTier, tests = cmp.Or(tier, folderTier), append(tests, found...)
	}
	for _, test := range tests {
		tier := cmp.Or(tierIn(test.Doc), folderTier)
		if tier != stage && slices.ContainsFunc(test.Body.List, callsLong) {
			tier = long
		}
		if slices.Contains(tiers, tier) {
			names = append(names, test.Name.Name)
		}
	}
	return names, nil
}

// parseTests returns the tier that a file gives its folder, if any, and its tests.
func parseTests(path string) (folderTier string, tests []*ast.FuncDecl, err error) {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, path, nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return "", nil, err
	}
	mayHaveTier := []*ast.CommentGroup{file.Doc}
	for _, declaration := range file.Decls {
		if f, ok := declaration.(*ast.FuncDecl); ok && f.Recv == nil && isTest(f.Name.Name) {
			tests, mayHaveTier = append(tests, f), append(mayHaveTier, f.Doc)
		}
	}
	for _, comments := range file.Comments {
		switch tier, at := tierIn(comments), positions.Position(comments.End()); {
		case tier == "":
		case !slices.Contains([]string{quick, slow, stage}, tier):
			return "", nil, fmt.Errorf("%s: the tier %q is not quick, slow or stage", at, tier)
		case !slices.Contains(mayHaveTier, comments):
			return "", nil, fmt.Errorf("%s: a tier must stand directly above a test or the package clause", at)
		}
	}
	return tierIn(file.Doc), tests, nil
}

func isTest(name string) bool {
	return name != "TestMain" && (strings.HasPrefix(name, "Test") || strings.HasPrefix(name, "Fuzz") || strings.HasPrefix(name, "Example"))
}

func tierIn(comments *ast.CommentGroup) string {
	if comments != nil {
		for _, comment := range comments.List {
			if tier, ok := strings.CutPrefix(comment.Text, directive); ok {
				return tier
			}
		}
	}
	return ""
}

func callsLong(statement ast.Stmt) bool {
	call, ok := statement.(*ast.ExprStmt)
	return ok && types.ExprString(call.X) == "dbtest.Long(t)"
}
