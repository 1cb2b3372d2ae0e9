//test:slow
package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/cli"
	"regent.local/regent/cmd/internal/clitest"
)

func TestMain(m *testing.M) { clitest.Main(m, cli.Run) }

func TestProcessPrintsHelp(t *testing.T) {
	t.Parallel()
	out, err := clitest.Program(t, "push", "--help").Output()
	require.NoError(t, err)
	require.Contains(t, string(out), "regent push QUEUE [FILE]")
	require.Equal(t, clitest.Call(t, "", "push", "--help").Out, string(out))
}
