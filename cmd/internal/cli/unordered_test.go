package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

func TestOperateAnUnorderedQueue(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		const pop = "pop Q --group G --from earliest -o ndjson --partition p --batch "
		const deadLetter = "group dead-letter G Q --partition p --yes"
		s.run(0, "queue configure Q --ordered=false")
		s.pipe(0, "0\n1\n2\n3\n4\n5\n6\n", "push Q --partition p")
		popped := strings.SplitAfter(s.run(0, pop+"4"), "\n")
		s.pipe(0, popped[1]+popped[2], "ack - --status failed --error declined --retry-after 1h")
		s.pipe(0, popped[3], "ack -")
		next := s.run(0, pop+"1")
		require.Contains(t, next, `"data":4`, "it waits neither for the lease nor for the failures")
		s.pipe(0, next, "ack -")

		require.Regexp(t, `(?s)^queue .* unordered\n.*\np +7 +5 +1 +0 `, s.run(0, "queue show Q -o table"))
		require.Regexp(t, `\(unordered\) +p +5 +\S+ +2 +yes +no .* offset 1: declined`, s.run(0, "group show G -o table"))
		tail := session{t, []string{"--dsn", clitest.Shared(t).DSN(t)}, s.name}.run(0, "tail Q --from earliest")
		require.Equal(t, 7, strings.Count(tail, "\n"))

		require.Contains(t, s.run(1, deadLetter+" --offset 3 --dry-run"), "already finished offset 3")
		require.Contains(t, s.run(1, deadLetter+" --offset 6"), "must first receive or dead-letter the message at offset 5")
		require.Contains(t, s.run(0, deadLetter+" --offset 2 -o table"), "(last error: declined)")
		require.Contains(t, s.run(0, deadLetter+" -o table"), "dead-lettered offset 1 ")
		s.run(4, deadLetter)
		s.pipe(0, popped[0], "ack -")
		require.Equal(t, 2, strings.Count(s.run(0, pop+"10 --auto-ack"), "\n"))
		require.Regexp(t, `\np +7 +0 +0 +2 `, s.run(0, "queue show Q -o table"))
	})
}
