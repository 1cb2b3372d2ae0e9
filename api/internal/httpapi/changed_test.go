package httpapi_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

// changedPage is a response of partitions/changed, as sent: times as text.
type changedPage struct {
	SafeTime         string
	SafeTimeDegraded bool
	SafeTimeHeldBy   string
	Entries          []struct {
		Queue      string
		Partitions []struct {
			Name                 string
			LastOffset, LogStart int64
			LastWriteAt          string
		}
		Next  *string
		Error string
	}
}

// names are the partitions of an entry.
func (c changedPage) names(entry int) []string {
	out := []string{}
	for _, p := range c.Entries[entry].Partitions {
		out = append(out, p.Name)
	}
	return out
}

func TestChangedResponseFormat(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Push(`{"items":[{"queue":"q","partition":"b","payload":1},{"queue":"q","partition":"a","payload":1},{"queue":"q","partition":"a","payload":2}]}`)
	ts.Exec(`UPDATE queen.log_partitions SET last_write_at = '2026-09-04 10:04:12+00'`)
	began := time.Now()
	r := ts.Post("/api/v1/partitions/changed", `{"entries":[{"queue":"q"},{"queue":"nope"},{"queue":"q","limit":1,"since":"2026-09-04T10:00:00Z"},{"queue":"q","since":"2026-09-04T11:00:00Z","after":null}],"x":1}`)
	require.Equal(t, http.StatusOK, r.Status, "%s", r.Body)
	var got changedPage
	r.Decode(t, &got)
	a := `{"name":"a","lastOffset":1,"logStart":0,"lastWriteAt":"2026-09-04T10:04:12.000000Z"}`
	b := `{"name":"b","lastOffset":0,"logStart":0,"lastWriteAt":"2026-09-04T10:04:12.000000Z"}`
	require.Equal(t, `{"safeTime":"`+got.SafeTime+`","safeTimeDegraded":false,"timeline":1,"entries":[{"queue":"q","partitions":[`+a+`,`+b+`],"next":null},`+
		`{"queue":"nope","error":"UNKNOWN_TOPIC_OR_PARTITION"},{"queue":"q","partitions":[`+a+`],"next":`+apitest.Quote(*got.Entries[2].Next)+`},`+
		`{"queue":"q","partitions":[],"next":null}]}`, string(r.Body))
	at, err := time.Parse("2006-01-02T15:04:05.000000Z", got.SafeTime)
	require.NoError(t, err)
	require.False(t, at.After(time.Now().Add(-5*time.Second)), "five seconds of guard")
	require.False(t, at.Before(began.Add(-6*time.Second)), "and no more")
	r = ts.Post("/api/v1/partitions/changed", `{"entries":[]}`)
	require.Regexp(t, `^\{"safeTime":"[0-9T:.-]{26}Z","safeTimeDegraded":false,"timeline":1,"entries":\[\]\}$`, strings.TrimSpace(string(r.Body)), "an empty call has the safe time")
}

// postChanged sends a call that must succeed.
func postChanged(ts *apitest.Server, entries ...string) changedPage {
	ts.T.Helper()
	r := ts.Post("/api/v1/partitions/changed", `{"entries":[`+strings.Join(entries, ",")+`]}`)
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	var got changedPage
	r.Decode(ts.T, &got)
	return got
}

// changedEntry returns an entry of a request, without the members that are empty.
func changedEntry(queue, since, after string, limit int) string {
	text := `{"queue":` + apitest.Quote(queue)
	if since != "" {
		text += `,"since":` + apitest.Quote(since)
	}
	if after != "" {
		text += `,"after":` + apitest.Quote(after)
	}
	if limit != 0 {
		text += fmt.Sprintf(`,"limit":%d`, limit)
	}
	return text + "}"
}

func TestChangedRejectsInvalidRequests(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for body, text := range map[string]string{
		`[]`:                           "bad body: it must be an object",
		`{}`:                           "entries is required",
		`{"entries":[{}]}`:             "entries[0].queue is required",
		`{"entries":[{"queue":null}]}`: "entries[0].queue is required",
		`{"entries":[{"queue":""}]}`:   "entries[0].queue must not be empty",
		`{"entries":[{"queue":7}]}`:    "entries[0].queue must be a string",
		`{"entries":[{"queue":"q","limit":"9"}]}`:                                  "entries[0].limit must be an integer",
		`{"entries":[{"queue":"q","after":9}]}`:                                    "entries[0].after must be a string",
		`{"entries":[{"queue":"q","since":1796024000}]}`:                           "entries[0].since must be a string",
		`{"entries":[{"queue":"q","since":"yesterday \"x\""}]}`:                    `entries[0].since is not an RFC 3339 time: "yesterday \"x\""`,
		`{"entries":[{"queue":"q","since":""}]}`:                                   `entries[0].since is not an RFC 3339 time: ""`,
		`{"entries":[{"queue":"q"},{"queue":"q","since":"0000-01-01T00:00:00Z"}]}`: `entries[1].since is not an RFC 3339 time: "0000-01-01T00:00:00Z"`,
		`{"entries":[` + strings.Repeat(`{"queue":"q"},`, 64) + `{"queue":"q"}]}`:  "bad body: entries has more than 64 elements",
	} {
		r := ts.Post("/api/v1/partitions/changed", body)
		require.Equal(t, http.StatusBadRequest, r.Status, "%.60s", body)
		require.Equal(t, text, r.Failure(t).Text, "%.60s", body)
	}
	require.Len(t, postChanged(ts, strings.TrimSuffix(strings.Repeat(`{"queue":"q"},`, 64), ",")).Entries, 64)
	for _, limit := range []int{-1, 1 << 40} {
		require.Equal(t, "UNKNOWN_TOPIC_OR_PARTITION", postChanged(ts, changedEntry("q", "", "", limit)).Entries[0].Error, "clamped, not refused")
	}
}

// Paging by name and by time works with any names, also when many partitions have the same time.
func TestChangedPagesThroughEveryPartition(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	names := []string{"", "A", "a", "a|1", "a|2|x", "b'c", `"`, `\`, "é", "日本", "zz", strings.Repeat("n", 255)}
	items := []string{}
	for _, name := range names {
		items = append(items, apitest.Item("q", name, `1`))
	}
	ts.Push(`{"items":[` + strings.Join(items, ",") + `]}`)
	ts.PushOne("other", "x", `1`)
	for _, since := range []string{"", "2020-01-01T00:00:00Z"} {
		for limit := 1; limit <= len(names)+1; limit++ {
			seen, after := []string{}, ""
			for page := 1; ; page++ {
				got := postChanged(ts, changedEntry("q", since, after, limit))
				require.Empty(t, got.Entries[0].Error)
				seen = append(seen, got.names(0)...)
				full := len(got.Entries[0].Partitions) == limit
				require.Equal(t, full, got.Entries[0].Next != nil, "next only on a full page")
				if !full {
					require.Equal(t, len(names)/limit+1, page)
					break
				}
				after = *got.Entries[0].Next
			}
			require.ElementsMatch(t, names, seen, "limit %d", limit)
		}
	}
	times := `UPDATE queen.log_partitions SET last_write_at = '2026-01-01T00:00:00Z'::timestamptz + ascii(right(name, 1)) * interval '1 minute' WHERE name IN ('A', 'a', 'zz')`
	ts.Exec(times)
	got := postChanged(ts, changedEntry("q", "2025-01-01T00:00:00Z", "", 3))
	require.Equal(t, []string{"A", "a", "zz"}, got.names(0), "by time")
	got = postChanged(ts, changedEntry("q", "2026-01-01T01:37:00.5Z", "", 1))
	require.Equal(t, []string{"a"}, got.names(0), "a write after since may carry the second before")
	got = postChanged(ts, changedEntry("q", "2026-01-01T01:37:02.000001Z", "", 1))
	require.Equal(t, []string{"zz"}, got.names(0))
	got = postChanged(ts, changedEntry("q", "2026-01-01T02:02:02.000001Z", *got.Entries[0].Next, 0))
	require.NotContains(t, got.names(0), "zz", "the later of since and the cursor")
}

// An invalid cursor fails only its own entry.
func TestChangedRejectsInvalidCursors(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for _, name := range []string{"a", "b", "c|d"} {
		ts.PushOne("q", name, `1`)
		ts.PushOne("r", name, `1`)
	}
	old := "2020-01-01T00:00:00Z"
	byName := *postChanged(ts, changedEntry("q", "", "", 2)).Entries[0].Next
	byTime := *postChanged(ts, changedEntry("q", old, "", 2)).Entries[0].Next
	foreign := *postChanged(ts, changedEntry("r", "", "", 2)).Entries[0].Next
	last := *postChanged(ts, changedEntry("q", "", "", 3)).Entries[0].Next
	bad := []string{
		changedEntry("q", old, byName, 0), changedEntry("q", "", byTime, 0), changedEntry("q", "", foreign, 0), `{"queue":"q","after":""}`,
		changedEntry("q", "", byName[:len(byName)-1], 0), changedEntry("q", "", byName+"x", 0), changedEntry("q", "", last[:len(last)-2], 0),
		changedEntry("q", "", strings.Replace(byName, "n|", "t|", 1), 0), changedEntry("q", old, strings.Replace(byName, "n|", "t|", 1), 0),
		changedEntry("q", "", strings.Repeat("n|", 5000), 0), changedEntry("q", "", "' OR 1=1 --", 0), changedEntry("q", "", "|||||", 0), changedEntry("q", "", "a\x00b", 0),
		changedEntry("q", old, "t|1788515700123456|cust-0419", 0), changedEntry("q", "", "n|00000000|"+strings.Repeat("-", 36)+"|1|0|a", 0),
	}
	for _, entry := range bad {
		r := ts.Post("/api/v1/partitions/changed", `{"entries":[`+entry+`,{"queue":"q"}]}`)
		require.Equal(t, http.StatusOK, r.Status, "%.200s", entry)
		require.Contains(t, string(r.Body), `"entries":[{"queue":"q","error":"BAD_CURSOR"},{"queue":"q","partitions":[`, "%.200s", entry)
		var got changedPage
		r.Decode(t, &got)
		require.Equal(t, []string{"a", "b", "c|d"}, got.names(1), "the other entries are answered")
	}
	require.Equal(t, []string{"c|d"}, postChanged(ts, changedEntry("q", "", byName, 0)).names(0))
	require.Equal(t, []string{"c|d"}, postChanged(ts, changedEntry("q", old, byTime, 0)).names(0))
	require.Empty(t, postChanged(ts, changedEntry("q", "", last, 0)).names(0))
	ts.Do("DELETE", "/api/v1/resources/queues/q", "")
	require.Equal(t, "UNKNOWN_TOPIC_OR_PARTITION", postChanged(ts, changedEntry("q", "", byName, 0)).Entries[0].Error)
	ts.PushOne("q", "z", `1`)
	require.Equal(t, "BAD_CURSOR", postChanged(ts, changedEntry("q", "", byName, 0)).Entries[0].Error, "the queue it was for is gone")
}

func TestChangedMissesNoPartitionUnderConcurrentWrites(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const parts = 300
	ts.Exec(`SELECT count(*) FROM generate_series(1, 300) i, LATERAL queen.push_v1('q', '0', 'p' || i) x`)
	ts.Exec(`UPDATE queen.log_partitions SET last_write_at = last_write_at - 60 * random() * interval '1 s'`)
	for _, since := range []string{"", "2020-01-01T00:00:00Z"} {
		stop := make(chan struct{})
		var writers sync.WaitGroup
		writers.Go(func() {
			rng := rand.New(rand.NewPCG(1, 0))
			for n := range 2 * parts { // a slow reader must reach the end
				select {
				case <-stop:
					return
				default:
				}
				body := apitest.Items(apitest.Item("q", fmt.Sprint("p", 1+rng.IntN(parts)), `1`), apitest.Item("q", fmt.Sprint("new", n), `1`))
				if r, err := ts.Try(context.Background(), "POST", "/api/v1/push", body); err != nil || r.Status != http.StatusCreated {
					t.Errorf("%d %s %v", r.Status, r.Body, err)
					return
				}
			}
		})
		seen, after, last := map[string]bool{}, "", ""
		for {
			got := postChanged(ts, changedEntry("q", since, after, 20))
			for _, name := range got.names(0) {
				seen[name] = true
			}
			require.True(t, last == "" || got.SafeTime <= last, "no later page has a later safe time: %s, %s", last, got.SafeTime)
			last = got.SafeTime
			if got.Entries[0].Next == nil {
				break
			}
			after = *got.Entries[0].Next
		}
		close(stop)
		writers.Wait()
		for i := range parts {
			require.True(t, seen[fmt.Sprint("p", i+1)], "p%d was there all the time, since %q", i+1, since)
		}
	}
}

// Since and safeTime survive a round trip; rounding only goes down.
func TestChangedNeverRoundsSinceUp(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushOne("q", "p", `1`)
	rng := rand.New(rand.NewPCG(1, 0))
	for range apitest.Size(50, 200) {
		at := time.Unix(1_600_000_000+rng.Int64N(1e8), rng.Int64N(1e9)).UTC() // a write cannot lie in the future
		// The last microsecond that lists the partition is 2 s after its timestamp.
		ts.Exec(`UPDATE queen.log_partitions SET last_write_at = $1::timestamptz - interval '2 s'`, at.Truncate(time.Microsecond))
		got := postChanged(ts, changedEntry("q", at.Format(time.RFC3339Nano), "", 0), changedEntry("q", at.Truncate(time.Microsecond).Add(time.Microsecond).Format(time.RFC3339Nano), "", 0),
			changedEntry("q", at.In(time.FixedZone("", 19800)).Format(time.RFC3339Nano), "", 0))
		require.Equal(t, [][]string{{"p"}, {}, {"p"}}, [][]string{got.names(0), got.names(1), got.names(2)}, at)
		require.Equal(t, at.Add(-2*time.Second).Format("2006-01-02T15:04:05.000000Z"), got.Entries[0].Partitions[0].LastWriteAt)
	}
}

// An idle transaction holds the safe time, the response says so, and it continues when the transaction ends.
//
//test:slow
func TestChangedNamesTheSessionThatHoldsTheSafeTime(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	tx, err := ts.DB.Pool.Begin(context.Background())
	require.NoError(t, err)
	var pid int
	var began string
	require.NoError(t, tx.QueryRow(context.Background(), `SELECT pg_backend_pid(), queen._utc(now())`).Scan(&pid, &began))
	last := ""
	for end := time.Now().Add(2 * time.Minute); last != began && time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		ts.PushOne("q", "p", `1`)
		got := postChanged(ts)
		require.GreaterOrEqual(t, got.SafeTime, last, "never goes back")
		require.LessOrEqual(t, got.SafeTime, began)
		require.False(t, got.SafeTimeDegraded)
		last = got.SafeTime
	}
	require.Equal(t, began, last)
	require.Equal(t, fmt.Sprintf("session %d, idle in transaction, in a transaction since %s", pid, began), postChanged(ts).SafeTimeHeldBy)
	require.NoError(t, tx.Rollback(context.Background()))
	require.Eventually(t, func() bool {
		got := postChanged(ts)
		return got.SafeTime > began && got.SafeTimeHeldBy == ""
	}, time.Minute, 50*time.Millisecond)
}
