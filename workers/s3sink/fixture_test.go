//test:slow
package s3sink

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/workers/s3sink/s3test"
)

func TestMain(m *testing.M) { dbtest.Main(m) }

// past is the start of an hour that is long over, so that tests need not wait for the safe time.
var past = time.Now().UTC().Truncate(time.Hour).Add(-48 * time.Hour)

// fixture is a database and an empty archive.
type fixture struct {
	*s3test.Destination
	t  *testing.T
	db *dbtest.Database
}

func setup(t *testing.T) *fixture {
	t.Parallel()
	return &fixture{s3test.New(t), t, dbtest.Reused(t)}
}

func (f *fixture) sink(settings ...string) *Sink {
	cfg, err := ConfigFromEnv(s3test.Getenv(f.Env, append([]string{"QUEEN_S3_QUEUES=*", "QUEEN_S3_DISCOVERY_INTERVAL_MS=50"}, settings...)...))
	require.NoError(f.t, err)
	s, err := New(*cfg, f.db.Pool, nil, slog.New(slog.DiscardHandler))
	require.NoError(f.t, err)
	f.t.Cleanup(s.store.close)
	_, err = s.dueQueues(f.t.Context())
	require.NoError(f.t, err)
	return s
}

func (f *fixture) archive() *Archive {
	d, err := DestinationFromEnv(s3test.Getenv(f.Env), "")
	require.NoError(f.t, err)
	a, err := OpenArchive(d)
	require.NoError(f.t, err)
	f.t.Cleanup(a.Close)
	return a
}

func (f *fixture) exec(sql string, args ...any) {
	f.t.Helper()
	_, err := f.db.Pool.Exec(f.t.Context(), sql, args...)
	require.NoError(f.t, err)
}

func (f *fixture) column(sql string, args ...any) []string {
	f.t.Helper()
	rows, _ := f.db.Pool.Query(f.t.Context(), sql, args...)
	values, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(f.t, err)
	return values
}

// push stores each payload as a segment of partition p with key k, stamped from past + at on.
func (f *fixture) push(queue string, at time.Duration, payloads ...string) {
	f.exec(`SELECT queen.push_v1($1, p::json, 'p', p_key => 'k') FROM unnest($2::text[]) p`, queue, payloads)
	f.backdate(at)
}

// backdate moves the messages pushed since the last call to past + at.
func (f *fixture) backdate(at time.Duration) {
	f.exec(`WITH recent AS (SELECT min(created_at) AS since FROM queen.log_segments WHERE created_at > now() - interval '1 hour')
		UPDATE queen.log_segments SET created_at = $1::timestamptz + (created_at - since) FROM recent WHERE created_at >= since`, past.Add(at))
	f.exec(`UPDATE queen.log_partitions p SET (oldest_live_at, last_stamp, last_write_at) = (
			SELECT min(created_at), max(created_at), date_trunc('second', max(created_at))
			FROM queen.log_segments WHERE partition_id = p.id AND base_offset >= p.log_start)
		WHERE last_write_at > now() - interval '1 hour'`)
}

// step makes a queue due and runs it once.
func (f *fixture) step(s *Sink, queue string) (committed bool, err error) {
	f.exec(`UPDATE queen.maintenance_leases SET next_due_at = now() WHERE task = queen._sink_lease_name($1, $2)`, s.cfg.Name, queue)
	return s.runQueue(f.t.Context(), queue)
}

// drain archives all complete windows of a queue.
func (f *fixture) drain(s *Sink, queue string) {
	f.t.Helper()
	for committed := true; committed; {
		var err error
		committed, err = f.step(s, queue)
		require.NoError(f.t, err)
	}
}

const partitionsOf = ` FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id AND q.name = $1`

func (f *fixture) compact(queue string) {
	f.exec(`SELECT queen.log_compact_step_v1(p.id)`+partitionsOf+`, generate_series(1, 3)`, queue)
}

// retain applies the queue's retention rules.
func (f *fixture) retain(queue string) {
	f.exec(`SELECT queen.log_sweep_step_v1(1, p.id)`+partitionsOf, queue)
}

func (f *fixture) status(queue string) db.SinkStatusRow {
	rows, _ := f.db.Pool.Query(f.t.Context(), `SELECT * FROM queen.sink_status WHERE queue = $1`, queue)
	row, err := pgx.CollectExactlyOneRow(rows, pgx.RowToStructByPos[db.SinkStatusRow])
	require.NoError(f.t, err)
	return row
}

// stored returns the messages that the database has for a queue.
func (f *fixture) stored(queue string) []record {
	rows, _ := f.db.Pool.Query(f.t.Context(), `
		SELECT p.name, o, coalesce(s.transaction_ids[i], m::text), (extract(epoch FROM s.created_at) * 1e6)::bigint,
			s.payloads[i], m::text, s.keys[i], s.trace_ids[i]::text, s.producer_subs[i], s.headers[i]`+partitionsOf+`
		JOIN queen.log_segments s ON s.partition_id = p.id AND s.base_offset >= p.log_start,
			generate_series(1, s.frames) i, coalesce(s.offsets[i], s.base_offset + i - 1) o,
			queen._message_id(s.id_base, s.message_ids, o - s.base_offset) m
		ORDER BY 1, 2`, queue)
	records, err := pgx.CollectRows(rows, pgx.RowToStructByPos[record])
	require.NoError(f.t, err)
	return records
}

// files returns the objects of a queue as a query engine finds them, without the manifests.
func (f *fixture) files(queue string) []string {
	names, err := filepath.Glob(filepath.Join(f.Dir, "queen", "queue="+escapeName(queue), "*", "*", "*"))
	require.NoError(f.t, err)
	return names
}

func (f *fixture) read(name string) []byte {
	data, err := os.ReadFile(name)
	require.NoError(f.t, err)
	return data
}

func (f *fixture) decode(names ...string) (records []record) {
	for _, name := range names {
		var encoding Encoding
		for e, extension := range extensions {
			if strings.HasSuffix(name, extension) {
				encoding = e
			}
		}
		require.NoError(f.t, encoding.decode(contentOf(f.read(name)), func(r *record) error {
			records = append(records, *r)
			return nil
		}))
	}
	return records
}

func (f *fixture) archived(queue string) []record { return f.decode(f.files(queue)...) }

// problems returns the kinds of problem that Verify finds.
func (f *fixture) problems(queue string, filter Filter) (kinds []string) {
	results, err := f.archive().Verify(f.t.Context(), queue, filter, nil)
	require.NoError(f.t, err)
	for _, p := range results[0].Problems {
		kinds = append(kinds, p.Kind)
	}
	return kinds
}

func (f *fixture) restore(o RestoreOptions) (Restoration, error) {
	return f.archive().Restore(f.t.Context(), db.New(f.db.Pool), o)
}

func payloads(records []record) string {
	var all []string
	for _, r := range records {
		all = append(all, r.Payload)
	}
	return strings.Join(all, " ")
}

// run runs a sink until the test ends.
func (f *fixture) run(s *Sink) {
	var running sync.WaitGroup
	running.Go(func() { s.Run(f.t.Context()) })
	f.t.Cleanup(running.Wait)
}

// await waits until a SQL condition is true.
func (f *fixture) await(condition string) {
	f.t.Helper()
	require.Eventually(f.t, func() (met bool) {
		return f.db.Pool.QueryRow(f.t.Context(), "SELECT "+condition).Scan(&met) == nil && met
	}, 2*time.Minute, 50*time.Millisecond, condition)
}
