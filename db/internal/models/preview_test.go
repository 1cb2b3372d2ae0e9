package models

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// optionValues are tried for every option of their type. Messages are one, three or five hours old, so that no cutoff
// comes near them while the test runs.
var optionValues = map[string][]any{
	"boolean": {true, false},
	"number":  {0, 2, 9, 400, 2 * 3600, 4 * 3600, 6 * 3600},
	"string":  {"", "delete", "compact", "compact,delete", "lake"},
}

// previewStarts are the options that a queue has before the change. Most options delete only together with others.
var previewStarts = []string{
	`{}`,
	`{"retentionEnabled": true}`,
	`{"retentionSeconds": 14400, "retentionMessages": 9}`,
	`{"retentionEnabled": true, "completedRetentionSeconds": 7200}`,
	`{"retentionEnabled": true, "retentionSeconds": 7200, "retentionSinkHold": "lake"}`,
	`{"cleanupPolicy": "compact"}`,
	`{"cleanupPolicy": "compact", "minCompactionLagSeconds": 14400, "deleteRetentionSeconds": 7200}`,
	`{"cleanupPolicy": "compact,delete", "retentionEnabled": true, "retentionSinkHold": "lake"}`,
}

// stock is what a queue stores, or what is deleted from it.
type stock struct{ Messages, Bytes, DeadLetters, Hashes int64 }

func (s stock) minus(o stock) stock {
	return stock{s.Messages - o.Messages, s.Bytes - o.Bytes, s.DeadLetters - o.DeadLetters, s.Hashes - o.Hashes}
}

type previewSums struct{ Messages, Bytes, Rows, Tombstones int64 }

type retentionPreview struct {
	Totals, Compaction, DeadLetters, Hashes previewSums
	Rules                                   struct{ MaxBytes, MaxMessages int64 }
	WouldDelete                             []struct{ Rule string }
	Complete                                bool
}

func (p retentionPreview) deletes() stock {
	return stock{p.Totals.Messages + p.Compaction.Messages, p.Totals.Bytes + p.Compaction.Bytes, p.DeadLetters.Messages, p.Hashes.Rows}
}

// rules returns what would delete something.
func (p retentionPreview) rules() (names []string) {
	for _, sum := range p.WouldDelete {
		names = append(names, sum.Rule)
	}
	for name, n := range map[string]int64{"compaction": p.Compaction.Messages, "tombstones": p.Compaction.Tombstones, "dead letters": p.DeadLetters.Messages} {
		if n > 0 {
			names = append(names, name)
		}
	}
	return names
}

// previewCase is a queue with a change of its options.
type previewCase struct {
	queue   string
	groups  []string
	change  map[string]any
	preview retentionPreview
}

type previewRun struct {
	t    *testing.T
	rng  *rand.Rand
	conn *pgx.Conn
}

// Whatever options a change has, maintenance then deletes what its dry run has shown. The options come from the catalog,
// so a new one that deletes fails here until previews know it.
func TestPreviewShowsWhatIsDeleted(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, enginetest.Sized(1, 8), func(t *testing.T, seed uint64) {
		r := &previewRun{t: t, rng: rand.New(rand.NewPCG(seed, 0)), conn: dbtest.Reused(t).Conn(t)}
		cases := r.drawCases(enginetest.Sized(4, 16))
		r.fill(cases)
		before := r.stored()
		for _, c := range cases {
			r.preview(c)
		}
		require.Equal(t, before, r.stored(), "a dry run deletes nothing")
		for _, c := range cases {
			r.exec(`SELECT queen.configure_queue_v1($1, $2)`, c.queue, c.change)
		}
		after := r.maintain()
		var rules []string
		for _, c := range cases {
			r.compare(c, before[c.queue].minus(after[c.queue]))
			rules = append(rules, c.preview.rules()...)
		}
		require.Subset(t, rules, []string{"retention", "completed_retention", "retention_bytes", "retention_messages",
			"max_wait_time_eviction", "compaction", "tombstones", "dead letters"}, "the rules that have deleted")
	})
}

func pick[T any](rng *rand.Rand, values []T) T { return values[rng.IntN(len(values))] }

func (r *previewRun) exec(query string, args ...any) {
	r.t.Helper()
	_, err := r.conn.Exec(r.t.Context(), query, args...)
	require.NoError(r.t, err)
}

func (r *previewRun) scan(into any, query string, args ...any) {
	r.t.Helper()
	require.NoError(r.t, r.conn.QueryRow(r.t.Context(), query, args...).Scan(into))
}

// drawCases creates queues, and draws changes in which each option occurs at least the given number of times.
func (r *previewRun) drawCases(times int) (cases []*previewCase) {
	var types map[string]string
	r.scan(&types, `SELECT json_object_agg(key, json_type) FROM queen._option_catalog()`)
	options := slices.Sorted(maps.Keys(types))
	for i, option := range slices.Repeat(options, times) {
		c := &previewCase{queue: fmt.Sprint("q", i), groups: []string{"a", "b"}[:r.rng.IntN(3)], change: map[string]any{}}
		for range 1 + r.rng.IntN(8) {
			c.change[option] = pick(r.rng, optionValues[types[option]])
			option = pick(r.rng, options)
		}
		if r.rng.IntN(5) == 0 {
			c.groups = []string{"__QUEUE_MODE__"}
			r.exec(`SELECT queen.define_job_queue_v1($1, '{"ordered": false, "retryBackoffMs": 86400000, "retryBackoffMaxMs": 0}')`, c.queue)
			c.change["completedRetentionSeconds"] = pick(r.rng, optionValues["number"])
		} else {
			r.exec(`SELECT queen.configure_queue_v1($1, $2)`, c.queue, pick(r.rng, previewStarts))
		}
		cases = append(cases, c)
	}
	return cases
}

// fill gives the queues messages of three ages, of which some are completed, have failed or wait for a retry. Maintenance
// has not seen the newest.
func (r *previewRun) fill(cases []*previewCase) {
	for _, hours := range []int{2, 2, 1} {
		r.maintain()
		for _, c := range cases {
			for range r.rng.IntN(6) {
				r.push(c.queue)
			}
			for _, group := range c.groups {
				r.consume(c.queue, group)
			}
		}
		r.exec(fmt.Sprintf(letTimePass, hours))
	}
}

// letTimePass has a placeholder for the hours.
const letTimePass = `DO $$ DECLARE v interval := %d * interval '1 hour'; BEGIN
	UPDATE queen.log_segments SET created_at = created_at - v;
	UPDATE queen.log_txns SET created_at = created_at - v;
	UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - v, oldest_txn_at = oldest_txn_at - v;
	UPDATE queen.log_dirty SET created_at = created_at - v;
	UPDATE queen.log_compaction SET due_at = due_at - v;
	UPDATE queen.log_kept_segments SET needed_at = needed_at - v;
	UPDATE queen.log_outcomes SET finished_at = finished_at - v;
	UPDATE queen.log_dlq SET failed_at = failed_at - v;
	UPDATE queen.group_activity SET last_active_at = last_active_at - v, leased_until = leased_until - v;
	DELETE FROM queen.maintenance_scans;
END $$`

func (r *previewRun) push(queue string) {
	var payloads []string
	var keys []*string
	for range 1 + r.rng.IntN(4) {
		payloads = append(payloads, pick(r.rng, []string{"null", "1", `"a value of some length, so that the limits of size apply"`}))
		keys = append(keys, pick(r.rng, []*string{nil, new("k"), new("K"), new("l"), new("m"), new("n"), new("o")}))
	}
	r.exec(`SELECT queen.push_many_v1($1, $2::text[]::json[], $3, NULL, $4)`, queue, payloads, []string{pick(r.rng, []string{"p", "p", "r"})}, keys)
}

// consume completes some batches of a group, or lets them fail.
func (r *previewRun) consume(queue, group string) {
	for range r.rng.IntN(5) {
		r.exec(`SELECT queen.ack_v1(p.partition_id, array_agg(p.transaction_id), p.lease_id, $2, $3)
			FROM queen.pop_v2($1, $4, $2, p_subscription_mode => 'all') p GROUP BY p.partition_id, p.lease_id`,
			queue, group, pick(r.rng, []string{"completed", "completed", "completed", "failed", "dlq"}), 1+r.rng.IntN(6))
	}
}

func (r *previewRun) stored() (s map[string]stock) {
	r.scan(&s, `SELECT json_object_agg(q.name, json_build_object('messages', s.frames, 'bytes', s.bytes,
			'deadLetters', (SELECT count(*) FROM queen.log_dlq d WHERE d.partition_id = ANY (p.ids)),
			'hashes', (SELECT count(*) FROM queen.log_txns t WHERE t.partition_id = ANY (p.ids))))
		FROM queen.queues q, LATERAL (SELECT array_agg(x.id) FROM queen.log_partitions x WHERE x.queue_id = q.id) p (ids), LATERAL (
			SELECT sum(x.frames) AS frames, sum(x.bytes) AS bytes FROM queen.log_segments x JOIN queen.log_partitions y ON y.id = x.partition_id
			WHERE y.queue_id = q.id AND x.base_offset >= y.log_start) s`)
	return s
}

// maintain runs maintenance until it deletes nothing more, and returns what is left.
func (r *previewRun) maintain() (after map[string]stock) {
	for before := map[string]stock(nil); before == nil || !maps.Equal(before, after); after = r.stored() {
		before = r.stored()
		r.exec(`CALL queen.run_maintenance_v1()`)
	}
	return after
}

// preview takes the dry run of a change, from which it removes the options that are refused.
func (r *previewRun) preview(c *previewCase) {
	for {
		err := r.conn.QueryRow(r.t.Context(), `SELECT queen.configure_queue_v1($1, $2, p_dry_run => true) -> 'retention'`, c.queue, c.change).Scan(&c.preview)
		if err == nil {
			return
		}
		var refusal *pgconn.PgError
		require.ErrorAs(r.t, err, &refusal)
		require.Contains(r.t, c.change, refusal.ColumnName, err)
		delete(c.change, refusal.ColumnName)
	}
}

func (r *previewRun) compare(c *previewCase, deleted stock) {
	p, want := c.preview, c.preview.deletes()
	var isCompacted bool
	r.scan(&isCompacted, `SELECT cleanup_policy <> 'delete' FROM queen.queues WHERE name = $1`, c.queue)
	if isCompacted && p.Rules.MaxBytes+p.Rules.MaxMessages > 0 && want.Messages > deleted.Messages {
		// If compaction comes first, fewer messages exceed the limit. The preview shows the other order, which deletes more.
		want.Messages, want.Bytes = deleted.Messages, deleted.Bytes
	}
	assert.True(r.t, p.Complete)
	assert.Equal(r.t, want, deleted, "change %v of %s has the preview %+v", c.change, c.queue, p)

	var rest retentionPreview
	r.scan(&rest, `SELECT queen.get_retention_preview_v1($1)`, c.queue)
	assert.Zero(r.t, rest.deletes(), "after change %v of %s, nothing is left to delete", c.change, c.queue)
}
