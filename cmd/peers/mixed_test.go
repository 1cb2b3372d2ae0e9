package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/benchkit"
)

func TestMixedJobsHaveTheirShares(t *testing.T) {
	jobs := mixedJobs(benchkit.Options{Rate: 100, Duration: 30*time.Second - mixedWarmUp})
	kinds := map[job]int{}
	for n, j := range jobs {
		require.Equal(t, n, j.Number)
		j.Number = 0
		kinds[j]++
	}
	require.Equal(t, map[job]int{{WorkMs: 20}: 2880, {WorkMs: 5000}: 90, {WorkMs: 20, Fails: true}: 30}, kinds)
}

func TestJobsThatNeverStartCountAsWaiting(t *testing.T) {
	// Job n is due after n seconds. The first two belong to the warm-up, and the run ends after eight seconds.
	waits, summary := firstStarts([]jobStart{
		{0, 1900},
		{2, 2010}, {2, 7000}, // a retry is no first start
		{3, 4500},
		{4, 5000},
		{5, 8200}, // while the application stops
	}, 7, 1)
	const ms = time.Millisecond
	require.Equal(t, []time.Duration{10 * ms, 1000 * ms, 1500 * ms, 2000 * ms, 3000 * ms}, waits)
	require.Equal(t, &benchkit.Waits{P90ms: 3000, LatePercent: 60, UnstartedPercent: 40}, summary)
}

func TestMixedRunFailsIfAJobIsNotPushedOrRunsTwice(t *testing.T) {
	jobs := []job{{Number: 0}, {Number: 1, Fails: true}}
	require.NoError(t, processReport{Pushed: 2, Starts: []jobStart{{0, 1}, {1, 2}, {1, 3}}}.checkJobs(jobs))
	require.ErrorContains(t, processReport{Pushed: 1}.checkJobs(jobs), "1 of 2 jobs were pushed")
	require.ErrorContains(t, processReport{Pushed: 2, Starts: []jobStart{{0, 1}, {0, 2}}}.checkJobs(jobs), "job 0 was delivered again")
}
