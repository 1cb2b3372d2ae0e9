package cli

import (
	"fmt"
	"io"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

// inTerminal runs a command in a terminal whose user types answer, and returns its exit code and what it has shown there.
func inTerminal(t *testing.T, answer string, args ...string) (code int, shown string) {
	t.Helper()
	user, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	defer user.Close()
	require.NoError(t, unix.IoctlSetPointerInt(int(user.Fd()), unix.TIOCSPTLCK, 0))
	n, err := unix.IoctlGetInt(int(user.Fd()), unix.TIOCGPTN)
	require.NoError(t, err)
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", n), os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	_, err = user.WriteString(answer + "\n")
	require.NoError(t, err)
	code = Run(t.Context(), args, terminal, io.Discard, terminal)
	require.NoError(t, terminal.Close())
	text, _ := io.ReadAll(user) // a closed terminal ends with an error
	return code, string(text)
}

func TestATerminalIsAskedBeforeMessagesAreDeleted(t *testing.T) {
	t.Parallel()
	backend := []string{"--url", clitest.Shared(t).URL}
	pushVersions(t, backend, "asked", 3)
	options := func() string { return clitest.Call(t, "", clitest.With(backend, "queue", "show", "asked")...).Out }
	manifest := clitest.WriteFile(t, "queue: asked\noptions: {cleanupPolicy: compact}")
	for warning, args := range map[string][]string{
		"deletes 2 messages by compaction": {"queue", "apply", "-f", manifest},
		"deletes 2 messages by retention":  {"queue", "configure", "asked", "--retention-enabled", "--retention-messages", "1"},
	} {
		code, shown := inTerminal(t, "n", clitest.With(backend, args...)...)
		require.Equal(t, term.ExitUser, code, shown)
		require.Contains(t, shown, warning)
		require.NotRegexp(t, "cleanupPolicy|retentionMessages", options())
	}
	code, shown := inTerminal(t, "n", clitest.With(backend, "queue", "configure", "asked", "--lease-time", "1m")...)
	require.Zero(t, code, shown)
	code, shown = inTerminal(t, "y", clitest.With(backend, "queue", "configure", "asked", "--cleanup-policy", "compact")...)
	require.Zero(t, code, shown)
	require.Contains(t, shown, "Continue?")
	require.Contains(t, options(), "cleanupPolicy")
}
