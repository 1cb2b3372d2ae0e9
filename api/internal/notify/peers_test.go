package notify

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAServerThatStopsAnsweringIsForgotten(t *testing.T) {
	t.Parallel()
	a, b := New(nil, nil), New(nil, nil)
	// run lets a check its peers for some time. Only the given servers send and receive, and it returns what they have sent.
	run := func(connected ...*Notifier) (sent []string) {
		for range 4 * maxUnanswered {
			a.checkPeers()
			for _, from := range connected {
				for _, payload := range from.collect() {
					sent = append(sent, payload)
					for _, to := range connected {
						to.receive(payload)
					}
				}
			}
			a.collect()
		}
		return sent
	}
	a.greet()
	run(a, b)
	require.Equal(t, 1, a.Peers(), "a server that answers")
	run()
	require.Equal(t, 1, a.Peers(), "during an outage")
	run(a)
	require.True(t, a.IsAlone(), "after the other server was killed")
	require.Empty(t, run(a), "a single server sends nothing")
}
