package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

// Only queen.check_unencrypted_v1 has this error, and it receives no payload that PostgreSQL could log.
func TestDSNSendsNoPlaintextToAnEncryptedQueue(t *testing.T) {
	t.Parallel()
	s := session{t, []string{"--dsn", clitest.Shared(t).DSN(t)}, t.Name()}
	s.post("resources/queues/" + s.name + "/definition")
	job := s.reference(s.run(0, "job enqueue Q 1 -o table"))
	s.run(0, "queue configure Q --encryption-enabled")
	// The function that receives the value would complain of the name instead.
	require.Contains(t, s.run(1, "job signal", job, strings.Repeat("n", 2000), "1"), "the queue is encrypted")
	for _, command := range []string{"push Q", "job enqueue Q 1", "timer schedule Q 1 --in 1h", "schedule set Q n @yearly 1"} {
		require.Contains(t, s.pipe(1, "1\n", command), "send its messages and jobs over HTTP", command)
	}
	s.pipe(0, `{"encrypted":"a","iv":"b","authTag":"c","kid":"d"}`+"\n", "push Q")
}
