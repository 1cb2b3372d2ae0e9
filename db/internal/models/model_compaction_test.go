package models

import (
	"context"
	"fmt"
	randv2 "math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const compactionSteps = 120

// TestModelCompaction applies random pushes, pops, acks, prefix deletions, purges of hashes and compaction steps.
// After each one: remaining messages are unchanged and in order, missing ones were superseded or were tombstones, the newest value of
// each key is readable, the counters are exact, and each group receives every remaining message once.
func TestModelCompaction(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, enginetest.Sized(2, 8), runCompaction)
}

// compactionRun is one run on one partition.
type compactionRun struct {
	t           *testing.T
	ctx         context.Context
	rng         *randv2.Rand
	conn        *pgx.Conn
	q           queries
	partitionID uuid.UUID
	frames      []keyedFrame // every one ever pushed; the index is the offset
	bases       []int64      // of the segments
	logStart    int64
	purged      bool    // some hash rows have expired
	present     []int64 // offsets present at the last check
	groups      map[string]*keyedGroup
	trace       []string
}

type keyedFrame struct {
	txn, payload string
	key          *string
}

// keyedGroup is a cursor and the live lease, if any, up to leased.
type keyedGroup struct {
	committed, leased int64
	lease             string
	held              []keyedFrame
}

func runCompaction(t *testing.T, seed uint64) {
	d := dbtest.New(t)
	r := &compactionRun{t: t, ctx: context.Background(), rng: randv2.New(randv2.NewPCG(seed, 2)), conn: d.Conn(t), groups: map[string]*keyedGroup{}}
	r.q = newQueries(r.conn)
	defer func() {
		if t.Failed() {
			t.Logf("the last steps were:\n%s", strings.Join(r.trace[max(0, len(r.trace)-25):], "\n"))
		}
	}()
	_, err := r.conn.Exec(r.ctx, `SELECT queen.configure_queue_v1('c', '{"cleanupPolicy": "compact,delete", "deleteRetentionSeconds": 0}')`)
	require.NoError(t, err)
	r.push()
	require.NoError(t, r.conn.QueryRow(r.ctx, "SELECT id FROM queen.log_partitions").Scan(&r.partitionID))
	for n := range compactionSteps {
		compacted := r.step()
		r.compare(compacted)
		if n%4 == 0 {
			require.NoError(t, enginetest.InvariantViolations(r.ctx, r.conn))
		}
	}
	r.drain()
	require.NoError(t, enginetest.InvariantViolations(r.ctx, r.conn))
}

// step runs one random operation and reports whether it was a compaction step.
func (r *compactionRun) step() (compacted bool) {
	switch roll := r.rng.IntN(100); {
	case roll < 35:
		r.push()
	case roll < 65:
		r.compact()
		return true
	case roll < 80:
		r.pop()
	case roll < 88:
		r.ack()
	case roll < 91:
		r.endLeases()
	case roll < 94:
		r.deletePrefix()
	case roll < 99: // lets compaction merge the empty segments
		_, err := r.q.purgeHashesStep(r.ctx, r.partitionID, time.Now().Add(time.Hour), 1000)
		require.NoError(r.t, err)
		r.purged = true
	default:
		_, err := r.q.SettleHeadsStep(r.ctx, 500, -5)
		require.NoError(r.t, err)
	}
	return false
}

func (r *compactionRun) note(format string, args ...any) {
	r.trace = append(r.trace, fmt.Sprintf(format, args...))
}

func (r *compactionRun) push() {
	var payloads, txns []string
	var keys []*string
	base := int64(len(r.frames))
	for range 1 + r.rng.IntN(6) {
		f := keyedFrame{txn: fmt.Sprintf("t%04d", len(r.frames)), payload: strconv.Itoa(len(r.frames))}
		if r.rng.IntN(5) > 0 {
			key := fmt.Sprint("k", r.rng.IntN(7))
			f.key = &key
		}
		if r.rng.IntN(6) == 0 {
			f.payload = "null"
		}
		r.frames = append(r.frames, f)
		payloads, txns, keys = append(payloads, f.payload), append(txns, f.txn), append(keys, f.key)
	}
	r.note("push %d at %d", len(payloads), base)
	rows, err := r.conn.Query(r.ctx, `SELECT "offset" FROM queen.push_many_v1('c', $1::text[]::json[], '{p}', $2, $3)`, payloads, txns, keys)
	require.NoError(r.t, err)
	offsets, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	require.NoError(r.t, err)
	require.Equal(r.t, base, offsets[0], "offsets are never reused")
	r.bases = append(r.bases, base)
	for o := base; o < int64(len(r.frames)); o++ {
		r.present = append(r.present, o)
	}
}

// compact runs one step. Once compaction is done, exactly the required messages must remain.
func (r *compactionRun) compact() {
	limit := []int32{1, 4, 10, 20000}[r.rng.IntN(4)]
	row, err := r.q.CompactStep(r.ctx, r.partitionID, limit)
	require.NoError(r.t, err)
	r.note("compact at most %d: %+v", limit, row)
	if !row.Done || row.Worked > 0 || r.leasedAny() {
		return
	}
	newest := r.bases[len(r.bases)-1]
	var want []int64
	for _, o := range r.present {
		last := r.last(r.frames[o].key)
		if o >= newest || r.frames[o].key == nil || last == o && r.frames[o].payload != "null" {
			want = append(want, o)
		}
	}
	require.Equal(r.t, want, r.read(), "nothing is left to do")
}

func (r *compactionRun) leasedAny() bool {
	for _, g := range r.groups {
		if g.lease != "" {
			return true
		}
	}
	return false
}

// last is the newest offset of a key.
func (r *compactionRun) last(key *string) int64 {
	for o := len(r.frames) - 1; key != nil && o >= 0; o-- {
		if k := r.frames[o].key; k != nil && *k == *key {
			return int64(o)
		}
	}
	return -1
}

// read returns the readable offsets and checks that each message is unchanged.
func (r *compactionRun) read() (offsets []int64) {
	rows, err := r.q.ReadPartitionV2(r.ctx, generated.ReadPartitionV2Params{Queue: "c", Partition: "p", FromOffset: new(int64), MaxRows: 10000})
	require.NoError(r.t, err)
	for _, row := range rows {
		require.Equal(r.t, r.frames[row.Offset], keyedFrame{txn: row.TransactionID, payload: string(row.Payload), key: row.Key}, "offset %d", row.Offset)
		offsets = append(offsets, row.Offset)
	}
	require.True(r.t, slices.IsSorted(offsets))
	return offsets
}

// compare compares the stored messages with the model.
func (r *compactionRun) compare(compacted bool) {
	got := r.read()
	newest := r.bases[len(r.bases)-1]
	for _, o := range r.present {
		if _, there := slices.BinarySearch(got, o); there {
			continue
		}
		require.True(r.t, compacted, "offset %d disappeared without compaction", o)
		f := r.frames[o]
		require.NotNil(r.t, f.key, "offset %d has no key", o)
		require.Less(r.t, o, newest, "the newest segment is never touched")
		require.True(r.t, r.last(f.key) > o || f.payload == "null", "offset %d is the newest of %s", o, *f.key)
		for name, g := range r.groups {
			require.False(r.t, g.lease != "" && o > g.committed && o <= g.leased, "offset %d is leased by %s", o, name)
		}
	}
	require.Subset(r.t, r.present, got, "no removed message reappears")
	r.present = got
	for k := range 7 {
		key := fmt.Sprint("k", k)
		rows, err := r.q.GetLatest(r.ctx, generated.GetLatestParams{Queue: "c", Key: key, Partition: "p", TenantID: enginetest.Tenant})
		require.NoError(r.t, err)
		if last := r.last(&key); last < r.logStart || r.frames[last].payload == "null" {
			require.Empty(r.t, rows, "latest of %s", key)
		} else {
			require.Len(r.t, rows, 1, "latest of %s", key)
			require.Equal(r.t, last, rows[0].Offset, "latest of %s", key)
		}
	}
	var total, start, gone int64
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT h.head_offset - h.log_start + 1 - h.removed_frames, h.log_start,
		(SELECT coalesce(sum(x.messages_deleted), 0)::bigint FROM queen.retention_history x WHERE x.partition_id = h.id) FROM queen.partition_head h WHERE h.id = $1`, r.partitionID).Scan(&total, &start, &gone))
	require.Equal(r.t, [3]int64{int64(len(got)), r.logStart, int64(len(r.frames) - len(got))}, [3]int64{total, start, gone}, "total, log start, removed count")
}

// after returns the present offsets above the given one.
func (r *compactionRun) after(offset int64) []int64 {
	i, _ := slices.BinarySearch(r.present, offset+1)
	return r.present[i:]
}

func (r *compactionRun) group() (string, *keyedGroup) {
	name := []string{"g", "h"}[r.rng.IntN(2)]
	if r.groups[name] == nil {
		r.groups[name] = &keyedGroup{committed: r.logStart - 1}
	}
	return name, r.groups[name]
}

func (r *compactionRun) pop() {
	name, g := r.group()
	r.popBatch(name, g, 1+r.rng.IntN(9), r.rng.IntN(3) == 0)
}

// popBatch pops a batch and checks that no message was skipped.
func (r *compactionRun) popBatch(name string, g *keyedGroup, batch int, autoAck bool) int {
	rows, err := r.conn.Query(r.ctx, `SELECT m."offset", m.transaction_id, m.lease_id FROM queen.pop_v1('c', $1, $2, 'p', 3600, $3) m`, batch, name, autoAck)
	require.NoError(r.t, err)
	var got []int64
	var txn, lease string
	var offset int64
	var held []keyedFrame
	_, err = pgx.ForEachRow(rows, []any{&offset, &txn, &lease}, func() error {
		got, held = append(got, offset), append(held, r.frames[offset])
		require.Equal(r.t, r.frames[offset].txn, txn)
		return nil
	})
	require.NoError(r.t, err)
	r.note("pop %d by %s after %d, auto %t: %v", batch, name, g.committed, autoAck, got)
	if g.lease != "" {
		require.Empty(r.t, got, "it is leased")
		return 0
	}
	next := r.after(g.committed)
	require.Equal(r.t, len(next) > 0, len(got) > 0, "after %d there is %v", g.committed, next)
	require.Equal(r.t, next[:len(got)], append([]int64{}, got...), "the next stored messages")
	require.LessOrEqual(r.t, len(got), batch)
	r.readCursor(name, g)
	if len(got) > 0 && !autoAck {
		require.GreaterOrEqual(r.t, g.leased, got[len(got)-1])
		require.Equal(r.t, lease, g.lease)
		g.held = held
	}
	if autoAck && len(got) > 0 {
		require.GreaterOrEqual(r.t, g.committed, got[len(got)-1])
		require.Less(r.t, g.committed, append(slices.Clone(next[len(got):]), int64(len(r.frames)))[0], "nothing is skipped")
	}
	return len(got)
}

// readCursor reads the group's cursor.
func (r *compactionRun) readCursor(name string, g *keyedGroup) {
	err := r.conn.QueryRow(r.ctx, `SELECT committed, coalesce(batch_end, -1), coalesce(CASE WHEN lease_expires_at > clock_timestamp() THEN worker_id END, '') FROM queen.log_consumers WHERE partition_id = $1 AND consumer_group = $2`,
		r.partitionID, name).Scan(&g.committed, &g.leased, &g.lease)
	require.NoError(r.t, err)
}

// ack completes a group's leased batch or a prefix of it.
func (r *compactionRun) ack() {
	name, g := r.group()
	if g.lease == "" {
		return
	} else if r.purged && g.committed+1 < r.logStart { // nothing may be left by which to find the ids
		r.endLeases()
		return
	}
	n := len(g.held)
	if r.rng.IntN(3) == 0 {
		n = 1 + r.rng.IntN(n)
	}
	var txns, statuses []string
	for _, f := range g.held[:n] {
		txns, statuses = append(txns, f.txn), append(statuses, "completed")
	}
	r.note("ack %d of %d by %s", n, len(g.held), name)
	rows, err := r.conn.Query(r.ctx, `SELECT a.success FROM queen.log_ack_v2(ARRAY[$1::uuid], ARRAY[$2], ARRAY[$3], ARRAY[$4::integer], $5, $6) a`, r.partitionID, name, g.lease, n, txns, statuses)
	require.NoError(r.t, err)
	success, err := pgx.CollectRows(rows, pgx.RowTo[bool])
	require.NoError(r.t, err)
	require.NotContains(r.t, success, false, "what is leased can be acked")
	all := n == len(g.held)
	g.held = g.held[n:]
	r.readCursor(name, g)
	require.Equal(r.t, all, g.lease == "", "a lease ends with its batch")
}

func (r *compactionRun) endLeases() {
	r.note("end leases")
	_, err := r.conn.Exec(r.ctx, enginetest.EndLeases)
	require.NoError(r.t, err)
	for _, g := range r.groups {
		g.lease, g.held = "", nil
	}
}

// deletePrefix lets a size limit take the oldest segments.
func (r *compactionRun) deletePrefix() {
	most := int64(1 + r.rng.IntN(40))
	row, err := r.q.retentionStep(r.ctx, retentionStepParams{PartitionID: r.partitionID, MaxMessages: &most, MaxRows: int32(1 + r.rng.IntN(5))})
	require.NoError(r.t, err)
	r.note("keep at most %d: %+v", most, row)
	r.logStart = *row.LogStart
	i, _ := slices.BinarySearch(r.present, r.logStart)
	require.EqualValues(r.t, i, row.Frames)
	r.present = r.present[i:]
	require.True(r.t, row.Frames == 0 || int64(len(r.present)) > 0, "the newest segment stays")
}

// drain pops until the queue is empty. Each group must then be at the head.
func (r *compactionRun) drain() {
	r.endLeases()
	for _, name := range []string{"g", "h"} {
		g := r.groups[name]
		if g == nil {
			continue
		}
		for r.popBatch(name, g, 7, true) > 0 {
			require.Empty(r.t, g.lease)
		}
		r.readCursor(name, g)
		require.Equal(r.t, int64(len(r.frames))-1, g.committed, "%s is at the head", name)
	}
}
