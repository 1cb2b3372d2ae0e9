package console

import (
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

func TestQuantities(t *testing.T) {
	for _, us := range []units{nil, inSeconds, inMilliseconds, inBytes} {
		for _, n := range []int64{-1, 0, 1, 90, 1000, 1024, 60_000, 86400, 1 << 40, math.MaxInt64} {
			parsed, err := us.parse("size", us.format(n))
			require.NoError(t, err)
			require.Equal(t, n, parsed)
		}
		for _, text := range []string{"", "s", "1.5h", "1,000", "7 months", "7M", "1GB", "-1s", "9223372036854775807h"} {
			_, err := us.parse("size", text)
			require.ErrorContains(t, err, "size must be a whole number", text)
		}
	}
	require.Equal(t, "0ms", inMilliseconds.format(0))
	require.Equal(t, "7d", inSeconds.format(604800))
}

func TestNamesAreReadAsTheyAreShown(t *testing.T) {
	for _, name := range []string{"", "a", "a ", `"a"`, `"a "`, `"\"a \""`, "`a `", `"`} {
		parsed, err := parseName("key", formatName(name))
		require.NoError(t, err)
		require.Equal(t, name, parsed)
	}
}

func TestTimes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // the clock starts at 2000-01-01
		for _, text := range []string{"30m ago", "30 minutes ago", "30 Minutes AGO", "1999-12-31 23:30", " 1999-12-31 23:30:00 UTC", "2000-01-01T01:30:00+02:00"} {
			at, err := parseTime("from", text)
			require.NoError(t, err)
			require.Equal(t, "1999-12-31T23:30:00Z", timestamp(at), text)
		}
		for _, text := range []string{"", "30 ago", "30m", "6M ago", "01/02/2026", "999999999d ago"} {
			_, err := parseTime("from", text)
			require.ErrorContains(t, err, "from must be a time", text)
		}
	})
}

func TestTimeToDrain(t *testing.T) {
	for _, c := range []struct {
		want               string
		before, after, lag int64
		pushed, consumed   float64
	}{
		{"Drained", 100, 0, 0, 1, 1},
		{"3m", 100, 75, 60, 1, 1},
		{"1h 39m", 10_000, 9900, 60, 0, 1},
		{"Growing", 100, 200, 60, 1, 1},
		{"Growing", 0, 100, 1, 1, 0},
		{"Steady", 10_000, 10_100, 60, 1, 1},
		{"Steady", 10_000, 9900, 60, 1, 1},
		{"Keeping up", 20, 300, 1, 1000, 1000},
		{"Waiting", 0, 1, 30, 0.1, 0}, // one message is not a trend
	} {
		last := wire.StatsPoint{At: time.Unix(60, 0), Pending: c.after, LagSeconds: c.lag, PushedPerSecond: c.pushed, ConsumedPerSecond: c.consumed}
		require.Equal(t, c.want, timeToDrain([]wire.StatsPoint{{At: time.Unix(0, 0), Pending: c.before}, last}), "%+v", c)
	}
	failing := wire.StatsPoint{At: time.Unix(60, 0), Pending: 1, ConsumedPerSecond: 0.5, DeadLetters: 30}
	require.Equal(t, "Only failures", timeToDrain([]wire.StatsPoint{{At: time.Unix(0, 0)}, failing}))
	failing.DeadLetters = 29
	require.Equal(t, "Keeping up", timeToDrain([]wire.StatsPoint{{At: time.Unix(0, 0)}, failing}))
}
