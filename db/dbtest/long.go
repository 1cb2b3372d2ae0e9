package dbtest

import (
	"os"
	"testing"
)

// IsLong reports whether long tests are enabled. "make test-long" enables them by setting REGENT_TEST_LONG.
func IsLong() bool {
	return os.Getenv("REGENT_TEST_LONG") != "" || IsExploring()
}

// IsExploring reports whether tests should draw new seeds and run at full size. "make explore" asks for that by setting
// REGENT_TEST_EXPLORE, which also enables long tests.
func IsExploring() bool {
	return os.Getenv("REGENT_TEST_EXPLORE") != ""
}

// Long skips the test unless long tests are enabled.
func Long(t testing.TB) {
	t.Helper()
	if !IsLong() {
		t.Skip("long test: run make test-long")
	}
}
