//test:slow
package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGuardFailsOnlyForCallsThatRoseMoreThanTheReference(t *testing.T) {
	counts := func(reference, push, claim float64) guardCounts {
		return guardCounts{"here", map[string]float64{referenceCall: reference, "push": push, "claim": claim}}
	}
	recorded := counts(500, 1000, 1000)
	var out strings.Builder
	require.NoError(t, counts(600, 1200, 1240).compare(&out, recorded))
	require.ErrorContains(t, counts(450, 900, 1000).compare(&out, recorded), `than recorded: claim. Make them cheaper, or if the cost is intended, run "make`)
	require.NoError(t, counts(500, 900, 1000).compare(&out, recorded))
	require.Contains(t, out.String(), "have become cheaper: push.")

	delete(recorded.Counts, "push")
	require.ErrorContains(t, counts(500, 1000, 1000).compare(&out, recorded), "than recorded: push.")
	recorded.Platform = "elsewhere"
	require.NoError(t, counts(500, 2000, 2000).compare(&out, recorded))
	require.Contains(t, out.String(), "skipped: the counts were recorded with elsewhere")
}
