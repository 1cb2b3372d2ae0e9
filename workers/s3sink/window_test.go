package s3sink

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/workers/s3sink/s3test"
)

//test:quick
func TestLayoutAndManifest(t *testing.T) {
	f := setup(t)
	f.push("a/b", time.Hour-time.Microsecond, "{\r\n\"total\": 42.50}")
	f.push("a/b", time.Hour, "2")
	f.push("a/b", 30*time.Hour, "3")
	f.drain(f.sink("QUEEN_S3_COMPRESSION=none"), "a/b")

	files, first := f.files("a/b"), f.stored("a/b")[0]
	require.Len(t, files, 3, "one object per hour with messages")
	key := fmt.Sprintf("queen/queue=a%%2Fb/dt=%s/hour=%02d/w-0000000001-%d-%d.jsonl", past.Format(time.DateOnly), past.Hour(), first.Time, first.Time+1)
	line := fmt.Sprintf(`{"partition":"p","offset":0,"transactionId":"%s","ts":"%s:59:59.999999Z","payload":{  "total": 42.50},`+
		`"id":"%[1]s","key":"k","traceId":null,"producerSub":null}`+"\n", first.ID, past.Format("2006-01-02T15"))
	require.Equal(t, line, string(f.read(filepath.Join(f.Dir, key))))
	require.Contains(t, string(f.read(filepath.Join(f.Dir, "queen/_queen/a%2Fb/windows/0000000001.json"))), fmt.Sprintf(
		`{"sink":"default","queue":"a/b","k":1,"tStart":%d,"tEnd":%d,"format":"jsonl","compression":"none","layout":"merged",`+
			`"objects":[{"key":"%s","bytes":%d,"records":1,"sha256":"%x"}],"bytes":%[4]d,"records":1,"partitions":1,"minTs":%[1]d,"maxTs":%[1]d,"lost":[],`,
		first.Time, first.Time+1, key, len(line), contentOf([]byte(line)).sha256))
	require.Equal(t, []string{"s3:default:a%2Fb:committed 3"}, f.column(`SELECT key || ' ' || (value ->> 'k') FROM queen.kv`))
	status := f.status("a/b")
	require.Equal(t, []any{"ok", int64(3), int64(3)}, []any{status.State, status.Windows, status.Records})
	require.True(t, status.ArchivedUntil.After(past.Add(47*time.Hour)), "the pointer of an idle queue follows the clock")
}

func TestUnusualQueueNames(t *testing.T) {
	f := setup(t)
	names := []string{".", "..", "a b+c%2F=?#", "~probe", strings.Repeat("😀", 255), strings.Repeat("😀", 254) + "x"}
	for i, name := range names {
		f.push(name, 0, fmt.Sprint(i))
		f.drain(f.sink(), name)
		require.Equal(t, fmt.Sprint(i), payloads(f.archived(name)))
	}
	results, err := f.archive().Verify(t.Context(), "", Filter{}, nil)
	require.NoError(t, err)
	require.Len(t, results, len(names))
	for _, v := range results {
		require.Contains(t, names, v.Queue)
		require.Empty(t, v.Problems)
	}
}

func TestWindowsCloseAtTheTargetSize(t *testing.T) {
	f := setup(t)
	// One busy partition and many quiet ones; each message counts as 1,000 bytes.
	f.exec(`SELECT queen.push_v1('q', to_json(lpad(n::text, 798)), CASE WHEN n % 3 > 0 THEN 'busy' ELSE (n % 41)::text END)
		FROM generate_series(1, 250) n`)
	f.backdate(0)
	f.exec(`SELECT queen.push_v1('same', to_json(lpad('', 798)), n::text) FROM generate_series(1, 150) n`)
	f.exec(`UPDATE queen.log_segments SET created_at = now() WHERE created_at > now() - interval '1 hour'`)
	f.backdate(0)
	s := f.sink()
	s.cfg.TargetBytes = 100_000
	for queue, want := range map[string][]int{"q": {100, 100, 50}, "same": {150}} {
		f.drain(s, queue)
		var sizes []int
		for _, file := range f.files(queue) {
			sizes = append(sizes, len(f.decode(file)))
		}
		require.Equal(t, want, sizes, queue)
		all := f.archived(queue)
		slices.SortStableFunc(all, func(a, b record) int { return strings.Compare(a.Partition, b.Partition) })
		require.Equal(t, f.stored(queue), all)
	}
}

func TestWindowWaitsForItsAgeOrHour(t *testing.T) {
	f := setup(t)
	f.push("q", 50*time.Minute, "1")
	for _, c := range []struct {
		safe, maxAge int // minutes
		want         string
	}{{-1, 5, "00 open"}, {40, 5, "40 open"}, {54, 5, "50 open"}, {55, 5, "50 55"}, {59, 30, "50 open"}, {70, 30, "50 00"}} {
		require.Equal(t, []string{c.want}, f.column(`
			SELECT to_char(t_start AT TIME ZONE 'UTC', 'MI ') || coalesce(to_char(t_end AT TIME ZONE 'UTC', 'MI'), 'open')
			FROM queen._next_sink_window('default', 'q', $1, $2, 1000000, $3::int * interval '1 min')`,
			past, past.Add(time.Duration(c.safe)*time.Minute), c.maxAge), c)
	}
}

func TestLateCommitIsArchived(t *testing.T) {
	f := setup(t)
	f.exec(`SELECT queen.push_v1('q', '1', 'a')`)
	late := f.db.Session(t, "late")
	late.Exec(t, `BEGIN`)
	late.Exec(t, `SELECT queen.push_v1('q', '2', 'b')`)
	f.exec(`SELECT queen.push_v1('q', '3', 'c')`)
	f.run(f.sink("QUEEN_S3_MAX_WINDOW_MS=1"))
	f.await(`EXISTS (SELECT FROM queen.sink_status WHERE safe_time_held_by LIKE 'session %')
		AND (SELECT max(created_at) FROM queen.log_segments) < now() - interval '5.5 s'`)
	require.NotContains(t, payloads(f.archived("q")), "3")
	late.Exec(t, `COMMIT`)
	f.await(`EXISTS (SELECT FROM queen.sink_status WHERE records >= 3)`)
	require.Equal(t, "1 2 3", payloads(f.archived("q")))
}

func TestStartLatestSkipsOnlyOlderQueues(t *testing.T) {
	f := setup(t)
	for _, queue := range []string{"old", "new"} {
		f.push(queue, 0, "1")
		f.drain(f.sink("QUEEN_S3_START=latest"), queue)
	}
	require.Empty(t, f.files("old"))
	require.Equal(t, "1", payloads(f.archived("new")))
}

func TestConflictStopsTheQueue(t *testing.T) {
	f := setup(t)
	for queue, damage := range map[string]string{
		"unreadable": `UPDATE queen.kv SET value = '{"k": 1, "tEnd": "soon"}' WHERE key LIKE '%' || $1 || '%'`,
		"deleted":    `DELETE FROM queen.kv WHERE key LIKE '%' || $1 || '%'`,
		"restored":   `UPDATE queen.kv SET value = '{"k": 0, "tEnd": 0}' WHERE key LIKE '%' || $1 || '%'`,
		"shared":     `SELECT queen.delete_sink_v1('default', $1)`,
		"unlisted":   `SELECT queen.delete_sink_v1('default', $1)`,
	} {
		f.push(queue, 0, "1")
		f.push(queue, time.Hour, "2")
		_, err := f.step(f.sink(), queue)
		require.NoError(t, err)
		f.exec(damage, queue)
		if queue == "unlisted" {
			require.NoError(t, os.RemoveAll(filepath.Join(f.Dir, "queen/_queen/unlisted")))
		}
		s := f.sink("QUEEN_S3_FORMAT=parquet")
		for range 2 {
			_, err = f.step(s, queue)
			require.ErrorIs(t, err, errConflict, queue)
		}
		require.Equal(t, "conflict", f.status(queue).State)
		require.Equal(t, "1", payloads(f.archived(queue)))

		// The repair that the manual describes.
		f.exec(`SELECT queen.kv_put_v1('queen-s3', $1, $2)`, "s3:default:"+queue+":committed", fmt.Sprintf(`{"k": 1, "tEnd": %d}`, past.Add(time.Hour).UnixMicro()))
		f.drain(s, queue)
		require.Equal(t, "1 2", payloads(f.archived(queue)))
		require.Equal(t, "ok", f.status(queue).State)
	}
}

func TestMissingKeyStopsDecryption(t *testing.T) {
	f := setup(t)
	f.push("q", 0, `"secret"`)
	s := f.sink()
	s.cfg.Decrypt, s.decrypt = true, func(string) (string, error) { return "", errors.New("no key") }
	_, err := f.step(s, "q")
	require.ErrorContains(t, err, `offset 0 of partition "p": no key`)
	require.Empty(t, f.files("q"))
	s.decrypt = func(text string) (string, error) { return strings.ToUpper(text), nil }
	f.drain(s, "q")
	require.Equal(t, `"SECRET"`, payloads(f.archived("q")))
}

//test:stage
func TestQueryOfTheManual(t *testing.T) {
	s3test.NeedDuckDB(t)
	f := setup(t)
	// The second message is larger than DuckDB reads by default.
	f.push("orders", 0, `{"total": 42.50}`, `{"total": 1, "note": "`+strings.Repeat("x", 40<<20)+`"}`)
	f.drain(f.sink("QUEEN_S3_PREFIX=archive/queen"), "orders")
	blocks := strings.Split(string(f.read("../../docs/events/archive.md")), "```")
	require.JSONEq(t, fmt.Sprintf(`[["orders", %q, 2, "43.50"]]`, past.Format(time.DateOnly)),
		s3test.DuckDB(t, f.Dir, strings.TrimPrefix(blocks[len(blocks)-2], "sql")))
}

func TestPagesOfAnySizeCoverTheWindow(t *testing.T) {
	f := setup(t)
	for hour := range 3 {
		f.exec(`SELECT queen.push_v1('q', to_json($1::int * 100 + n), CASE WHEN n > 6 THEN '3' ELSE (n * ($1 + 1))::text END)
			FROM generate_series(1, 40) n`, hour)
		f.backdate(time.Duration(hour) * time.Hour)
	}
	start, end := past.Add(time.Hour), past.Add(2*time.Hour)
	want := slices.DeleteFunc(f.stored("q"), func(r record) bool { return r.Time < start.UnixMicro() || r.Time >= end.UnixMicro() })
	require.Len(t, want, 40)
	for _, size := range []int{1, 203, 500, 1000, 5000, 1 << 20} {
		var got []record
		for next := (db.SinkSegmentRowV2{}); next.Payloads == nil; {
			rows, _ := f.db.Pool.Query(t.Context(), `SELECT * FROM queen.log_sink_read_v2('q', $1, $2, $3, $4, $5)`,
				start, end, next.Partition, next.BaseOffset, size)
			page, err := pgx.CollectRows(rows, pgx.RowToStructByPos[db.SinkSegmentRowV2])
			require.NoError(t, err)
			require.LessOrEqual(t, len(page), size/200+2)
			if len(page) == 0 {
				break
			}
			for _, next = range page {
				if next.Payloads != nil {
					got = append(got, recordAt(&next, 0))
				}
			}
		}
		require.Equal(t, want, got, "pages of %d bytes", size)
	}
}
