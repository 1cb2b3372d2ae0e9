package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/benchkit"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/dbtest"
)

// TestBenchCells runs every workload for a moment.
func TestBenchCells(t *testing.T) {
	dbtest.Long(t)
	dsn := clitest.Shared(t).DSN(t)
	for _, args := range []string{
		"--op push --batch 1",
		"--op push --batch 3 --partitions-per-producer 10 --ids client --dedup off",
		"--op rest-push --batch 3 --ids client",
		"--op rest-e2e",
		"--op rest-e2e --batch 5 --groups 3",
		"--op rest-e2e --rate 0 --take-batch 5 --producers 3",
	} {
		t.Run(args, func(t *testing.T) {
			line := append([]string{"bench", "-o", "json", "--dsn", dsn, "--seconds", "0.2"}, strings.Fields(args)...)
			if !strings.Contains(args, "rest-e2e") {
				line = append(line, "--producers", "2")
			}
			got := clitest.Call(t, "", line...)
			require.Zero(t, got.Code, got.Err)
			var r benchkit.Result
			require.NoError(t, json.Unmarshal([]byte(got.Out), &r), got.Out)
			require.Positive(t, r.Messages)
			require.Positive(t, r.P50ms)
			require.NotNil(t, r.WALBytes)
		})
	}
}

func TestBenchRefusals(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"--op fly": "--op must be push, rest-push or rest-e2e",
		"--op push --url http://" + clitest.ClosedAddr: "--url goes with",
		"--batch 0":      "--batch must be between",
		"--seconds 0":    "--seconds must be above 0",
		"--groups 0":     "--groups must be between",
		"--take-batch 5": "--take-batch goes with --op rest-e2e",
		"--payload 10":   "--payload must be between",
		"--dedup maybe":  "want on or off",
	} {
		got := clitest.Call(t, "", append([]string{"bench"}, strings.Fields(args)...)...)
		require.Equal(t, term.ExitUser, got.Code, args)
		require.Contains(t, got.Err, want)
	}
}
