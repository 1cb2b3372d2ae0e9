package s3sink

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/workers/s3sink/s3test"
)

// restorable clears the fields that a restore assigns anew.
func restorable(records []record) []record {
	for i := range records {
		records[i].Offset, records[i].Time, records[i].ID = 0, 0, ""
	}
	return records
}

func TestRoundTripKeepsEveryField(t *testing.T) {
	f := setup(t)
	odd := []string{`42.50`, `18446744073709551615`, `"\u0000"`, `null`, `""`, " [1 ,\t2] ", `{"a":1,"a":"é😀<"}`, `{"x":1,"id":"y","payload":2}`}
	for encoding, extension := range extensions {
		queue := encoding.Format + encoding.Compression
		f.exec(`SELECT queen.configure_queue_v1($1, '{"dedupWindowSeconds": 0, "cleanupPolicy": "compact", "retentionSinkHoldMaxSeconds": 60}')`, queue)
		f.exec(`SELECT queen.log_push_v1(ARRAY[$1], '{Z}', '{8}', $2)`, queue, odd)
		f.exec(`SELECT queen.log_push_v1(ARRAY[$1], ARRAY['a","payload":\'], '{3}', '{1,2,3}', ARRAY[NULL, ',"id":', 'same'], '{k,NULL,NULL}',
			p_trace_ids => ARRAY[NULL, gen_random_uuid()::text, NULL], p_producer_subs => '{NULL,shop,""}') FROM generate_series(1, 2)`, queue)
		f.exec(`SELECT queen._push_groups(queen._new_push_request(queen._sink_tenant(), ARRAY[$1], '{timer}', '{1}'), '{1}', '{t}',
			p_message_ids => ARRAY[queen._draw_id_base(now())])`, queue)
		f.exec(`SELECT queen.push_many_v2($1, '{1,2}', '{h,h}', p_headers => ARRAY[$2::jsonb, NULL])`, queue,
			`{"a": "", "id": ",\"id\":\n", "payload": "é😀<"}`)
		f.backdate(0)
		f.compact(queue)
		s := f.sink()
		s.cfg.Encoding = encoding
		f.drain(s, queue)
		require.Equal(t, f.stored(queue), f.archived(queue))

		result, err := f.restore(RestoreOptions{Queue: queue, To: queue + "-copy"})
		require.NoError(t, err)
		require.EqualValues(t, 16, result.Restored)
		require.Equal(t, restorable(f.stored(queue)), restorable(f.stored(queue+"-copy")))
		require.Empty(t, f.column(`SELECT p.name`+partitionsOf+` JOIN queen.log_segments s ON s.partition_id = p.id AND s.message_ids IS NOT NULL`, queue+"-copy"))
		f.backdate(0)

		t.Run("DuckDB reads "+queue, func(t *testing.T) {
			empty, err := os.Create(filepath.Join(filepath.Dir(f.files(queue)[0]), "empty."+extension))
			require.NoError(t, err)
			out, err := encoding.newEncoder(empty, queue)
			require.NoError(t, err)
			require.NoError(t, out.close())
			require.NoError(t, empty.Close())
			source := `read_json('queen/queue=%s/*/*/*', columns = {id: 'UUID', ts: 'TIMESTAMP', payload: 'JSON', headers: 'JSON'})`
			if encoding.Format == "parquet" {
				source = `read_parquet('queen/queue=%s/*/*/*')`
			}
			require.JSONEq(t, fmt.Sprintf(`[[%q, 16, 15, %d, "é😀<"]]`, queue, past.UnixMicro()), s3test.DuckDB(t, f.Dir,
				`SELECT queue, count(DISTINCT id), count(payload), min(epoch_us(ts)), max(headers ->> 'payload') FROM `+fmt.Sprintf(source, queue)+` GROUP BY queue`))
		})
	}
}

func TestLineWithCompactHeadersKeepsItsPayload(t *testing.T) {
	var line bytes.Buffer
	out, err := newJSONLEncoder(&line, "none")
	require.NoError(t, err)
	require.NoError(t, out.write(&record{Payload: "1", Headers: new("{\"a\":\"b\",\n\"payload\":\"c\",\"id\":\"d\"}")}))
	require.NoError(t, out.close())
	require.Equal(t, 1, strings.Count(line.String(), "\n"))
	r, err := parseLine(line.Bytes())
	require.NoError(t, err)
	require.Equal(t, "1", r.Payload)
	require.JSONEq(t, `{"a": "b", "payload": "c", "id": "d"}`, *r.Headers)
}

func TestARestoredRedriveReachesOnlyItsGroup(t *testing.T) {
	f := setup(t)
	f.exec(`SELECT queen.push_v2('q', '1', p_transaction_id => 'first')`)
	f.exec(`SELECT queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'billing', 'dlq') FROM queen.pop_v2('q', p_group => 'billing') m`)
	f.exec(`SELECT queen.redrive_dead_letters_step_v1('q', p_only_group => true)`)
	f.exec(`SELECT queen.push_v2('q', '2', p_headers => '{"regent-only-group": "billing"}')`) // a copied header restricts nothing
	f.backdate(0)
	f.drain(f.sink(), "q")

	for _, want := range []int64{3, 0} {
		result, err := f.restore(RestoreOptions{Queue: "q", To: "copy"})
		require.NoError(t, err)
		require.Equal(t, want, result.Restored)
	}
	for group, want := range map[string][]string{"shipping": {"1", "2"}, "billing": {"1", "1", "2"}} {
		require.Equal(t, want, f.column(`SELECT payload::text FROM queen.pop_v2('copy', 10, '`+group+`')`), group)
	}
}

// lossyTarget stores each batch twice, as a retry would, and then fails.
type lossyTarget struct{ Target }

func (l lossyTarget) Restore(ctx context.Context, batch db.RestoreParams) (int64, error) {
	for range 2 {
		if _, err := l.Target.Restore(ctx, batch); err != nil {
			return 0, err
		}
	}
	return 0, errInjected
}

// The window also spans several pages and row groups.
func TestInterruptedRestoreStoresEachMessageOnce(t *testing.T) {
	f := setup(t)
	f.exec(`SELECT queen.push_v1('q', to_json(lpad(n::text, 20000)), (n % 2)::text, p_key => n::text) FROM generate_series(1, 500) n`)
	f.backdate(0)
	f.drain(f.sink("QUEEN_S3_FORMAT=parquet"), "q")
	options, runs := RestoreOptions{Queue: "q", To: "copy"}, 0
	for ; ; runs++ {
		result, err := f.archive().Restore(t.Context(), lossyTarget{db.New(f.db.Pool)}, options)
		require.Equal(t, runs > 0, result.Resumed)
		if err == nil {
			break
		}
		require.ErrorIs(t, err, errInjected)
	}
	require.Equal(t, 5, runs)
	require.Equal(t, restorable(f.stored("q")), restorable(f.stored("copy")))
}

//test:quick
func TestRestoreOptions(t *testing.T) {
	f := setup(t)
	for i := range 4 {
		f.push("q", time.Duration(i)*40*time.Minute, fmt.Sprint(i))
	}
	f.exec(`SELECT queen.push_v1('q', '9', 'z')`)
	f.backdate(3 * time.Hour)
	f.drain(f.sink(), "q")
	check := func(o RestoreOptions, restored int, want string) {
		t.Helper()
		o.Queue, o.To = "q", "copy"
		result, err := f.restore(o)
		require.NoError(t, err)
		require.EqualValues(t, restored, result.Restored)
		require.Equal(t, want, payloads(f.stored("copy")))
	}
	check(RestoreOptions{DryRun: true}, 5, "")
	require.Equal(t, []string{"q"}, f.column(`SELECT name FROM queen.queues`))
	middle := Filter{Since: new(past.Add(40 * time.Minute)), Until: new(past.Add(2 * time.Hour))}
	check(RestoreOptions{Filter: middle}, 2, "1 2")
	check(RestoreOptions{Filter: middle, Append: true}, 0, "1 2")
	_, err := f.restore(RestoreOptions{Queue: "q", To: "copy"})
	require.ErrorContains(t, err, "is not empty")
	check(RestoreOptions{Filter: Filter{Partition: new("z")}, Append: true}, 1, "1 2 9")
	_, err = f.restore(RestoreOptions{Queue: "typo", To: "copy"})
	require.ErrorIs(t, err, ErrNotArchived)

	const envelope = `{"encrypted":"AA==","iv":"AA==","authTag":"AA==","kid":"old"}`
	f.exec(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
	_, err = f.restore(RestoreOptions{Queue: "q", To: "secret"})
	require.ErrorContains(t, err, "the archive holds plaintext")
	f.push("envelopes", 0, envelope)
	f.drain(f.sink(), "envelopes")
	_, err = f.restore(RestoreOptions{Queue: "envelopes", To: "secret"})
	require.NoError(t, err)
	require.Equal(t, envelope, payloads(f.stored("secret")))
}

func TestDefectsAreFound(t *testing.T) {
	f := setup(t)
	edit := func(name, from, to string) {
		require.NoError(t, os.WriteFile(name, []byte(strings.Replace(string(f.read(name)), from, to, 1)), 0o600))
	}
	remove := func(names ...string) {
		for _, name := range names {
			require.NoError(t, os.Remove(name))
		}
	}
	for queue, c := range map[string]struct {
		damage                     func(objects, manifests []string)
		problems, strict, withGaps string
	}{
		"changed":     {func(o, _ []string) { edit(o[1], `"payload":2`, `"payload":7`) }, "damaged", "1", "1 3"},
		"no-object":   {func(o, _ []string) { remove(o[1]) }, "missing", "1", "1 3"},
		"expired":     {func(o, m []string) { remove(o[0], m[0]) }, "missing", "", "2 3"},
		"no-manifest": {func(_, m []string) { remove(m[1]) }, "missing stray", "", "1 3"},
		"unreadable":  {func(_, m []string) { edit(m[2], "{", "") }, "damaged stray", "", "1 2"},
		"truncated":   {func(_, m []string) { remove(m[1:]...) }, "pending missing stray", "", "1"},
		"uploading":   {func(_, m []string) { remove(m[2]) }, "pending", "1 2", "1 2"},
		"copied":      {func(o, _ []string) { require.NoError(t, os.Link(o[0], o[0]+".bak")) }, "stray", "1 2 3", "1 2 3"},
	} {
		for i := range 3 {
			f.push(queue, time.Duration(i)*time.Hour, fmt.Sprint(i+1))
		}
		f.drain(f.sink("QUEEN_S3_COMPRESSION=none"), queue)
		manifests, _ := filepath.Glob(filepath.Join(f.Dir, "queen/_queen", queue, "windows/*"))
		c.damage(f.files(queue), manifests)
		require.Equal(t, c.problems, strings.Join(f.problems(queue, Filter{}), " "), queue)

		// Only the archive is examined here. The sink's database would know that the last window is not an upload.
		f.exec(`SELECT queen.delete_sink_v1('default', $1)`, queue)
		_, err := f.restore(RestoreOptions{Queue: queue, To: queue + "-copy"})
		require.Equal(t, map[bool]error{true: ErrIncomplete}[c.strict != c.withGaps], err, queue)
		require.Equal(t, c.strict, payloads(f.stored(queue+"-copy")), queue)
		_, err = f.restore(RestoreOptions{Queue: queue, To: queue + "-copy", AllowGaps: true})
		require.NoError(t, err)
		require.Equal(t, c.withGaps, payloads(f.stored(queue+"-copy")), queue)
		f.backdate(0)
	}
	require.Empty(t, f.problems("expired", Filter{Since: new(past.Add(time.Hour))}))
}

func TestRemovedNewestWindowsAreFound(t *testing.T) {
	f := setup(t)
	f.archiveWindows(3)
	status, objects := f.status("q"), f.files("q")
	commits := map[string]Commit{"q": CommitOf(status.Windows, status.ArchivedUntil, status.LastCommitAt), "idle": {}}
	verify := func(filter Filter) (kinds []string) {
		results, err := f.archive().Verify(t.Context(), "", filter, commits)
		require.NoError(t, err)
		require.Len(t, results, 1)
		require.True(t, results[0].EndChecked)
		for _, p := range results[0].Problems {
			kinds = append(kinds, p.Kind)
		}
		return kinds
	}
	require.Empty(t, verify(Filter{}))
	for k := int64(3); k > 0; k-- {
		require.NoError(t, os.Remove(filepath.Join(f.Dir, layout{"queen", "q"}.manifest(k))))
		require.Equal(t, []string{"missing", "stray"}, verify(Filter{}), "a committed window is not pending")
		require.NoError(t, os.Remove(objects[k-1]))
		require.Equal(t, []string{"missing"}, verify(Filter{}))
		require.Empty(t, verify(Filter{Since: status.ArchivedUntil}))
		_, err := f.restore(RestoreOptions{Queue: "q", To: "copy"})
		require.ErrorIs(t, err, ErrIncomplete)
	}
}
