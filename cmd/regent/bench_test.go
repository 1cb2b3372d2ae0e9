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

// TestBenchCells runs every cell for a moment: each must move messages, and a
// take must give back what a push stored.
func TestBenchCells(t *testing.T) {
	dbtest.Long(t)
	dsn := clitest.Shared(t).DSN(t)
	for _, args := range []string{
		"--op push --batch 1",
		"--op push --batch 3 --partitions-per-producer 10 --ids client --dedup off",
		"--op push-grouped --batch 3 --partitions-per-producer 10",
		"--op push-grouped --batch 10 --partitions-per-producer 3 --ids client",
		"--op push --target plain",
		"--op take --preload 2000",
		"--op take --preload 2000 --ack id --ids client",
		"--op take --preload 2000 --target plain",
		"--op e2e --batch 5 --groups 3 --ack id",
		"--op e2e --batch 5 --old-snapshot 0.5",
		"--op pop-sparse --partitions-per-producer 50",
		"--op e2e --batch 5 --target plain",
		"--op rest-push --batch 3 --ids client",
		"--op rest-e2e",
		"--op rest-e2e --rate 0 --take-batch 5 --producers 3",
		"--op sweep --size 200",
		"--op cycle --size 50",
		"--op compact --size 6000",
		"--op refresh --size 100",
		"--op push-sweep --size 200",
		"--op scrape --size 3",
	} {
		t.Run(args, func(t *testing.T) {
			line := append([]string{"bench", "-o", "json", "--dsn", dsn, "--seconds", "0.2"}, strings.Fields(args)...)
			if !strings.Contains(args, "rest-e2e") && !strings.Contains(args, "pop-sparse") && !strings.Contains(args, "--size") {
				line = append(line, "--producers", "2")
			}
			got := clitest.Call(t, "", line...)
			require.Zero(t, got.Code, got.Err)
			var r benchkit.Result
			require.NoError(t, json.Unmarshal([]byte(got.Out), &r), got.Out)
			require.Positive(t, r.Messages)
			require.Positive(t, r.P50ms)
			if r.Bare != nil {
				require.Positive(t, r.Bare.Messages)
				require.Positive(t, r.Bare.P50ms)
			}
			if !strings.Contains(args, "push-sweep") && !strings.Contains(args, "push-compact") {
				require.NotNil(t, r.WALBytes)
			}
		})
	}
}

func TestBenchRefusals(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"--op fly":                      "--op must be one of",
		"--target mars":                 "--target must be",
		"--op rest-push --target plain": "--target plain has no rest-push",
		"--op push --url http://" + clitest.ClosedAddr: "--url goes with",
		"--batch 0":                      "--batch must be between",
		"--seconds 0":                    "--seconds must be above 0",
		"--old-snapshot 1":               "--old-snapshot must be",
		"--op pop-sparse --target plain": "--target plain has no pop-sparse",
		"--op pop-sparse --producers 2":  "--op pop-sparse has one producer",
		"--groups 0":                     "--groups must be between",
		"--take-batch 5":                 "--take-batch goes with --op rest-e2e",
		"--payload 10":                   "--payload must be between",
		"--dedup maybe":                  "want on or off",
	} {
		got := clitest.Call(t, "", append([]string{"bench"}, strings.Fields(args)...)...)
		require.Equal(t, term.ExitUser, got.Code, args)
		require.Contains(t, got.Err, want)
	}
}

// TestBenchServerMemory measures a server in a process of its own, which has to
// hold the waiting pops and end with the cell.
func TestBenchServerMemory(t *testing.T) {
	dbtest.Long(t)
	dsn := clitest.Shared(t).DSN(t)
	t.Setenv(clitest.AsProgram, "1")
	for _, args := range []string{"--op rest-rss --parked 20", "--op rest-cpu --counters off"} {
		got := clitest.Call(t, "", append([]string{"bench", "-o", "json", "--dsn", dsn, "--seconds", "0.2", "--producers", "2"}, strings.Fields(args)...)...)
		require.Zero(t, got.Code, got.Err)
		var r benchkit.Result
		require.NoError(t, json.Unmarshal([]byte(got.Out), &r), got.Out)
		require.Positive(t, r.Messages)
		require.NotNil(t, r.ServerBytes)
		require.Greater(t, *r.ServerBytes, 5e6)
		require.NotNil(t, r.ServerCPUus)
	}
}
