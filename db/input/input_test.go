package input

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func check[T comparable](t *testing.T, parse func(string) (T, error), valid map[T][]string, invalid ...string) {
	t.Helper()
	for want, texts := range valid {
		for _, text := range texts {
			got, err := parse(text)
			require.NoError(t, err, text)
			require.Equal(t, want, got, text)
		}
	}
	for _, text := range append(invalid, "", " ", "garbage") {
		_, err := parse(text)
		require.ErrorContains(t, err, strconv.Quote(text))
	}
}

func TestDuration(t *testing.T) {
	check(t, Duration, map[time.Duration][]string{
		0:                    {"0", "0s", "0 days"},
		5 * time.Millisecond: {" 5ms ", "5000µs", ".005s"},
		90 * time.Second:     {"90s", "+90S", "1m30s", "1.5m", "1 min 30 sec", "90 Seconds", "PT1M30S"},
		36 * time.Hour:       {"1.5d", "1d12h", "1 day 12 hours", "P1DT12H"},
		168 * time.Hour:      {"7d", "1w", "P7D"},
	}, "30", "-1s", "-1d", "d", "1h30", "1,5h", "1M", "P1M", "P", "1 month", "1y", "999999d", "99999999999d", "100000d 100000d")
}

var now = time.Date(2026, 5, 4, 3, 2, 1, 0, time.UTC)

func TestTime(t *testing.T) {
	midnight := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	check(t, func(s string) (time.Time, error) { return Time(s, now) }, map[time.Time][]string{
		now:                 {"now", " NOW "},
		now.Add(-time.Hour): {"1h ago", "1 hour ago", "60 minutes AGO"},
		midnight: {"2020-01-01", "2020-01-01 00:00", "2020-01-01t00:00:00z", "2020-01-01 00:00:00 UTC", "1577836800",
			"2020-01-01T02:00:00+02:00", "2020-01-01T02:00:00 02:00", "2020-01-01 02:00:00+02", "2019-12-31 18:30:00 -0530"},
		midnight.Add(2 * time.Hour):   {"2020-01-01 02:00"},
		midnight.Add(time.Second / 2): {"2020-01-01T00:00:00.5Z", "1577836800500"},
	}, "ago", "15 ago", "15m", "1M ago", "01/02/2024", "2020-02-30", "2020", "20200101", "2026120108", "2020-01-01 00:00 CST", "yesterday")
}

func TestParsePosition(t *testing.T) {
	check(t, func(s string) (Position, error) { return ParsePosition(s, now) }, map[Position][]string{
		{Start: true, Time: time.Unix(0, 0).UTC()}: {"all", "Earliest", "beginning"},
		{End: true, Time: now}:                     {"new", "latest", "END"},
		{Time: now}:                                {"now"},
	}, "0")
}

func TestScalars(t *testing.T) {
	check(t, Int, map[int64][]string{0: {"0", "00"}, 30: {"30", "030", " +30", "3_0", "0x1e"}, -8: {"-08"}}, "1,000", "1.000", "99999999999999999999")
	check(t, Bool, map[bool][]string{true: {"true", "YES", " on", "1"}, false: {"False", "no", "off", "0"}}, "2")
	check(t, func(s string) (string, error) { return Enum(s, "completed", "dead_letter") },
		map[string][]string{"completed": {"COMPLETED"}, "dead_letter": {"deadLetter", "dead-letter"}}, "complete")
}

func TestNear(t *testing.T) {
	known := []string{"leaseTime", "ttl", "task", "retentionSeconds", "retentionBytes"}
	for s, want := range map[string][]string{
		"lease_time": {"leaseTime"}, "leasTime": {"leaseTime"}, "leaseTimeSeconds": {"leaseTime"}, "tll": {"ttl"},
		"retention": {"retentionSeconds", "retentionBytes"}, "foo": nil, "": nil,
	} {
		require.Equal(t, want, Near(s, known...), s)
	}
}
