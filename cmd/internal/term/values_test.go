package term

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestParseSize(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]int64{
		"0": 0, "2Gi": 2 << 30, "100": 100, "64KiB": 64 << 10, "1.5mib": 3 << 19, "10MB": 10_000_000, "7 B": 7, "0B": 0, "2TiB": 2 << 40,
	} {
		got, err := ParseSize(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{"", "KiB", "1,5MB", "-1", "NaN", "1e30", "10 elephants", "0.5B", "0.1KiB"} {
		_, err := ParseSize(text)
		require.Error(t, err, text)
	}
}

func TestNumbersForPeople(t *testing.T) {
	t.Parallel()
	for want, got := range map[string]string{
		"0 lines": Count(0, "line"), "1 line": Count(1, "line"), "1,000 lines": Count(1000, "line"), "2 breaches": Count(2, "breach"), "1 breach": Count(1, "breach"),
	} {
		require.Equal(t, want, got)
	}
	for n, want := range map[int64]string{0: "0B", 1023: "1023B", 1536: "1.5KiB", 64 << 20: "64MiB", 3 << 50: "3072TiB"} {
		require.Equal(t, want, FormatSize(n))
	}
	for d, want := range map[time.Duration]string{time.Minute: "1m", 90 * time.Second: "1m30s", 2 * time.Hour: "2h", 0: "0"} {
		f := DurationFlag(d)
		require.Equal(t, want, f.String())
	}
}
