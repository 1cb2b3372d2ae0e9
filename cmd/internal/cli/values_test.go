package cli

import (
	"io"
	"os"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"
)

func TestJSONArgumentsCanComeFromStandardInput(t *testing.T) {
	eachBackend(t, func(s session) {
		for _, c := range []struct{ stdin, argument, want string }{
			{"{\"order\": 1.50}\r\n", "", `{"order": 1.50}`},
			{"\ufeff[1]\n", "", `[1]`},
			{"\xff\xfe[\x002\x00]\x00", "-", `[2]`},
			{"", "\ufeff3", `3`},
			{"4", "null", `null`},
			{"\n", "", `null`},
		} {
			s.pipe(0, c.stdin, "job enqueue Q "+c.argument)
			require.Contains(s.t, s.run(0, "pop Q --group copy --auto-ack"), `"data":`+c.want+"}")
		}
		s.pipe(0, `"later"`, "timer schedule Q - --in 1h --key k")
		require.Contains(s.t, s.run(0, "timer show Q k"), `"later"`)
		s.pipe(0, `"first"`, "schedule set Q s @yearly")
		s.pipe(0, `"second"`, "schedule set Q s @yearly")
		s.run(0, "schedule set Q s @monthly")
		require.Contains(s.t, s.run(0, "queue export Q"), `"second"`)
	})
}

func TestInvalidJSONArgumentsNameTheCause(t *testing.T) {
	eachBackend(t, func(s session) {
		for _, command := range []string{"job enqueue Q", "job signal Q go", "timer schedule Q --in 1h", "schedule set Q s @yearly", "kv put n k"} {
			require.Contains(s.t, s.run(1, command, `{“a”: 1}`), "curly quote")
			require.Contains(s.t, s.run(1, command, "-5"), "negative number")
			require.Contains(s.t, s.run(1, command, "-"), "standard input is empty")
			require.Contains(s.t, s.pipe(1, "1\n2\n", command, "-"), "must be one JSON value")
			require.Contains(s.t, s.pipe(1, "\"caf\xe9\"", command, "-"), "UTF-8")
		}
		require.Contains(s.t, s.run(1, "job list --match", `{‘a’: 1}`), "curly quote")
		require.Contains(s.t, s.pipe(1, `{"a": „b“}`, "push Q --format ndjson"), "curly quote")
	})
}

func TestOmittedArgumentDoesNotWaitForAnIdlePipe(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		idle, writer := io.Pipe()
		defer writer.Close()
		var cmd cobra.Command
		cmd.SetContext(t.Context())
		cmd.SetIn(idle)
		_, err := readValue(&cmd, "PAYLOAD", nil)
		require.ErrorContains(t, err, "give PAYLOAD, or - to wait")
	})
}

func TestInputOfALoopIsNamedAsTheCause(t *testing.T) {
	t.Parallel()
	var cmd cobra.Command
	cmd.SetContext(t.Context())
	cmd.SetIn(strings.NewReader("order-2\norder-3\n"))
	_, err := readValue(&cmd, "VALUE", nil)
	require.ErrorContains(t, err, "give VALUE or add < /dev/null")
}

func TestEmptyFileIsNoPayload(t *testing.T) {
	t.Parallel()
	empty, err := os.CreateTemp(t.TempDir(), "")
	require.NoError(t, err)
	defer empty.Close()
	var cmd cobra.Command
	cmd.SetContext(t.Context())
	cmd.SetIn(empty)
	_, err = readValue(&cmd, "PAYLOAD", nil)
	require.ErrorContains(t, err, "standard input is empty")
}
