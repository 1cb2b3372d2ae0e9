package cli

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEveryFieldNarrowsACancellation(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		s.pipe(0, `{"to":{"user":7,"vip":true},"campaign":"spring"}
{"to":{"user":8},"campaign":"spring"}
{"to":{"user":7},"campaign":"fall"}`, "push Q")
		require.Contains(t, s.run(1, "job cancel --queue Q --yes --field to.user=7 --field to.user=8"), "more than one value")
		require.Contains(t, s.run(1, "job cancel --queue Q --yes --text vip --text spring"), "more than once")
		for filter, note := range map[string]string{
			"--field to.vip=True": "true, false and null", "--field $.to.user=7": "not a JSON path", "--field args.0=5": "position in an array",
			"--field account=7": "as it is stored", "--text Spring": "case-sensitive", "--error refused": "case-sensitive",
		} {
			require.Contains(t, s.run(4, "job cancel --queue Q --yes "+filter), note)
		}
		require.Contains(t, s.run(0, "job cancel --queue Q --yes -o table --field to.user=7 --field campaign=spring"), "1 job canceled")
		require.Contains(t, s.run(0, "job list --queue Q -o json --state Cancelled,Dead-Letter"), "vip")

		s.run(0, "pop Q --group billing --from earliest")
		require.Regexp(t, `JOBS +EVENTS\n\S+ +\w+ +0 +[1-3]`, s.run(0, "job cancel --queue Q --group billing --dry-run -o table"))
		s.run(0, "queue configure Q --encryption-enabled")
		require.Contains(t, s.run(0, "job list --queue Q --text spring -o json"), "encrypted payloads")
	})
}
