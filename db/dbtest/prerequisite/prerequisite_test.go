package prerequisite

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

// recorder notes how a test ended.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) Fatalf(format string, args ...any) {
	r.outcome += fmt.Sprintf("failed: "+format, args...)
}
func (r *recorder) Skipf(format string, args ...any) {
	r.outcome += fmt.Sprintf("skipped: "+format, args...)
}

func TestMissingFailsOnlyInCI(t *testing.T) {
	for ci, want := range map[string]string{
		"":      "skipped: psql is not installed",
		"false": "skipped: psql is not installed",
		"true":  "failed: required in CI: psql is not installed",
	} {
		t.Setenv("CI", ci)
		r := &recorder{TB: t}
		Missing(r, "%s is not installed", "psql")
		require.Equal(t, want, r.outcome)
	}
}
