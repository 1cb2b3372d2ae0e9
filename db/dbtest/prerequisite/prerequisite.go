// Package prerequisite decides what happens to a test whose tool or permission is unavailable.
package prerequisite

import (
	"os"
	"testing"
)

// Missing ends a test that cannot run on this machine. It skips the test, except under CI=true: there it fails it, so
// that a successful run means that everything was tested.
func Missing(t testing.TB, format string, args ...any) {
	t.Helper()
	if os.Getenv("CI") == "true" {
		t.Fatalf("required in CI: "+format, args...)
	} else {
		t.Skipf(format, args...)
	}
}
