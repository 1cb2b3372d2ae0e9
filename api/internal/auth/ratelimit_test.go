package auth

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestThrottleDropsIdleCallers(t *testing.T) {
	t.Parallel()
	limit := newThrottle(Config{RateLimit: 10})
	now := time.Now()
	for range 10 {
		require.Zero(t, limit.take("a", now))
	}
	require.Equal(t, 100*time.Millisecond, limit.take("a", now))
	require.Equal(t, 100*time.Millisecond, limit.take("a", now), "a refused call costs nothing")
	require.Zero(t, limit.take("a", now.Add(100*time.Millisecond)))
	for i := range maxLimiters - 1 {
		require.Zero(t, limit.take(fmt.Sprint(i), now))
	}
	require.Zero(t, limit.take("new", now.Add(time.Minute)))
	require.Len(t, limit.callers, 1)
	require.Nil(t, newThrottle(Config{}))
}
