package api

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPrefetchDoesNotConsume(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.push(`{"items":[{"queue":"q","payload":1}]}`)
	for header, value := range map[string]string{"Sec-Purpose": "prefetch;prerender", "Purpose": "prefetch", "X-Moz": "prefetch", "X-Purpose": "preview"} {
		for _, route := range []string{"/queue/q?", "/queue/q/partition/Default?", "?namespace=q&"} {
			require.Equal(t, 403, ts.by(header, value).send("GET", "/api/v1/pop"+route+"autoAck=true", "").Status, header)
		}
	}
	require.Len(t, ts.pop("q", "").Messages, 1)
}
