//test:slow
package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
)

func TestEachSubscriberGetsOneEmail(t *testing.T) {
	c, jobs := regenttest.Capture(t)
	for range 2 {
		_, err := newsletter(c).Enqueue(t.Context(), c, regent.NoPayload{})
		require.NoError(t, err)
	}
	jobs.Run(t, newsletter(c))
	emails := regenttest.Enqueued(jobs, send)
	require.Len(t, emails, 2)
	require.Equal(t, "ada@example.com", emails[0].Payload.To)
}
