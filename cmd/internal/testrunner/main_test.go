package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"
)

// inModule changes to a new module with the given files.
func inModule(t *testing.T, files map[string]string) {
	t.Helper()
	tree := fstest.MapFS{"go.mod": {Data: []byte("module example\ngo 1.26\n")}}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.CopyFS(".", tree))
}

func TestEachTestBelongsToOneTier(t *testing.T) {
	inModule(t, map[string]string{
		"a/a_test.go": `package a
			func TestMain() {}
			func TestPlain() { if large { dbtest.Long(t) } }
			func FuzzPlain() {}
			// It takes a while.
			//
			//test:slow
			func TestMarked() {}
			func TestSoak() { t.Parallel(); dbtest.Long(t) }`,
		"a/external_test.go":   "package a_test\nfunc Example() {}",
		"a/testdata/x_test.go": "package x\nfunc TestData() {}",
		"b/go.mod":             "module b",
		"b/b_test.go":          "package b\nfunc TestByFolder() {}\n//test:quick\nfunc TestException() {}",
		"b/main_test.go":       "//test:slow\npackage b",
		"c/c_test.go":          "//test:stage\npackage c\nfunc TestCluster() { dbtest.Long(t) }",
	})
	for tier, want := range map[string][]testPackage{
		quick: {{"a", ".", []string{"TestPlain", "FuzzPlain", "Example"}}, {"b", "b", []string{"TestException"}}},
		slow:  {{"a", ".", []string{"TestMarked"}}, {"b", "b", []string{"TestByFolder"}}},
		long:  {{"a", ".", []string{"TestSoak"}}},
	} {
		found, err := find([]string{"."}, []string{tier}, "")
		require.NoError(t, err)
		require.Equal(t, want, found, tier)
	}
}

func TestRefusesWhatWouldLeaveOutTests(t *testing.T) {
	inModule(t, map[string]string{
		"misspelled/a_test.go": "package a\n//test:solw\nfunc TestA() {}",
		"misplaced/a_test.go":  "package a\n//test:quick\n\nfunc TestA() {}",
		"empty/a.go":           "package a",
	})
	for folder, want := range map[string]string{
		"misspelled": `the tier "solw"`, "misplaced": "directly above a test", "empty": "have no tests", "missing": "no such file",
	} {
		_, err := find([]string{folder}, []string{quick}, "")
		require.ErrorContains(t, err, want)
	}
	_, err := find([]string{"."}, []string{quick, "slwo"}, "")
	require.ErrorContains(t, err, `-tiers: "slwo"`)
}

//test:slow
func TestRunsOnlyTheMatchingTests(t *testing.T) {
	inModule(t, map[string]string{"a/a_test.go": `package a
		import "testing"
		func TestChosen(t *testing.T) { t.Run("one", func(*testing.T) {}); t.Run("two", (*testing.T).Fail) }
		func TestOther(t *testing.T) { t.Fail() }
		//test:slow
		func TestChosenButSlow(t *testing.T) { t.Fail() }`})
	var out strings.Builder
	o := options{tiers: []string{quick}, folders: []string{"a"}, tests: "Chosen", subtests: "one", timeout: time.Minute}
	require.NoError(t, run(t.Context(), o, &out), &out)
	require.Contains(t, out.String(), "2 passed, 0 failed")
	o.subtests = "three"
	require.Error(t, run(t.Context(), o, &out))
	o.tests = "Misspelled"
	require.ErrorContains(t, run(t.Context(), o, &out), `that match "Misspelled"`)
}

//test:slow
func TestReportsEveryKindOfFailure(t *testing.T) {
	const head = "package same\nimport (\"os\"; \"testing\")\nvar _ = os.Exit\nfunc TestA(t *testing.T) { t.Log(`noise`) }\n"
	inModule(t, map[string]string{
		"passes/same/a_test.go": head + "func TestB(t *testing.T) { t.Skip(`no tool`) }\n//test:slow\nfunc TestAB(t *testing.T) { t.Fail() }",
		"fails/same/a_test.go":  head + "func TestB(t *testing.T) { t.Error(`wrong value`) }",
		"exits/same/a_test.go":  head + "func TestB(t *testing.T) { os.Exit(0) }",
		"leaks/same/a_test.go":  head + "func TestMain(m *testing.M) { m.Run(); println(`a leak`); os.Exit(1) }",
		"idles/same/a_test.go":  head + "func TestMain(m *testing.M) {}",
		"broken/same/a_test.go": head + "var _ = undefined",
	})
	test := func(folders ...string) (string, error) {
		var out strings.Builder
		err := run(t.Context(), options{tiers: []string{quick}, folders: folders, timeout: time.Minute}, &out)
		return out.String(), err
	}
	out, err := test("passes")
	require.NoError(t, err, out)
	require.Contains(t, out, "no tool\n1 passed, 0 failed, 1 skipped\n")

	out, err = test("passes", "fails", "exits", "leaks", "idles")
	require.Error(t, err)
	for _, want := range []string{"wrong value", "os.Exit(0)", "a leak", "no test of idles/same", "4 passed, 4 failed, 1 skipped\n"} {
		require.Contains(t, out, want)
	}
	require.NotContains(t, out, "noise")

	_, err = test("passes", "broken")
	require.ErrorContains(t, err, "build the tests")
}
