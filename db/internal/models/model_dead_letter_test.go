package models

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/internal/enginetest"
)

// liveDeadLetters excludes dead letters of deleted queues, which are removed in later steps.
const liveDeadLetters = ` WHERE partition_id IN (SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.deleted_at IS NULL)`

// deadLettersByID matches the model's dead letters with the ids that the database assigned.
func (r *modelRun) deadLettersByID() map[uuid.UUID]modelDead {
	rows, err := r.conn.Query(r.ctx, `SELECT id, partition_id, consumer_group, "offset", message_id, transaction_id, error, payload, retry_count, key, trace_id::text, producer_sub FROM queen.log_dlq`+liveDeadLetters)
	require.NoError(r.t, err)
	letters := map[uuid.UUID]modelDead{}
	_, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (struct{}, error) {
		var id uuid.UUID
		var d modelDead
		err := row.Scan(&id, &d.part, &d.group, &d.offset, &d.id, &d.txn, &d.reason, &d.payload, &d.retries, &d.key, &d.trace, &d.sub)
		letters[id] = d
		return struct{}{}, err
	})
	require.NoError(r.t, err)
	return letters
}

// moves records the input rows and outcomes of a replay or redrive.
type moves struct {
	letters map[uuid.UUID]modelDead
	rows    []generated.ReplayRow
}

// replay replays one dead letter, or an id that does not exist.
func (r *modelRun) replay() modelCall {
	m := &moves{letters: r.deadLettersByID()}
	id := uuid.MustParse("00000000-0000-0000-0000-00000000dead")
	text := "replay of an unknown id"
	if len(r.m.dead) > 0 {
		want := r.m.dead[r.rng.IntN(len(r.m.dead))].String()
		for letter, d := range m.letters {
			if d.String() == want {
				id, text = letter, "replay of "+d.txn
			}
		}
	}
	return r.moving(text, m, func(q queries) ([]generated.ReplayRow, error) {
		row, err := q.ReplayDeadLetter(r.ctx, generated.ReplayDeadLetterParams{ID: id, AllGroups: true, TenantID: enginetest.Tenant})
		return []generated.ReplayRow{row}, err
	})
}

// redrive is one step of a bulk replay, of a queue or of all.
func (r *modelRun) redrive() modelCall {
	m := &moves{letters: r.deadLettersByID()}
	arg := generated.RedriveMatchingStepParams{MaxRows: int32(2 + r.rng.IntN(5)), AllGroups: true, TenantID: enginetest.Tenant}
	if r.chance(50) {
		queue := r.queue()
		arg.Queue = &queue
	}
	return r.moving(fmt.Sprintf("redrive of %d", arg.MaxRows), m, func(q queries) ([]generated.ReplayRow, error) {
		return q.RedriveMatchingStep(r.ctx, arg)
	})
}

func (r *modelRun) moving(text string, m *moves, call func(q queries) ([]generated.ReplayRow, error)) modelCall {
	return modelCall{
		text:  text,
		run:   func(q queries) (err error) { m.rows, err = call(q); return err },
		apply: func() { r.applyMoves(m) },
		resolveUnknown: func() {
			// Dead letters that disappeared were moved, in the order in which they were stored.
			left := r.deadLettersByID()
			m.rows = nil
			for id := range m.letters {
				if _, there := left[id]; !there {
					m.rows = append(m.rows, generated.ReplayRow{DlqID: id, Result: "moved"})
				}
			}
			r.inStoredOrder(m)
			r.applyMoves(m)
		},
	}
}

func (r *modelRun) inStoredOrder(m *moves) {
	at := map[uuid.UUID]int64{}
	for _, row := range m.rows {
		var base int64
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT base_offset + array_position(transaction_ids, $2) FROM queen.log_segments
			WHERE partition_id = $1 AND transaction_ids @> ARRAY[$2]`, m.letters[row.DlqID].part, "dlq:"+row.DlqID.String()).Scan(&base), "moved, but not stored")
		at[row.DlqID] = base
	}
	slices.SortFunc(m.rows, func(a, b generated.ReplayRow) int { return int(at[a.DlqID] - at[b.DlqID]) })
}

// applyMoves checks each outcome and appends the moved messages to the model.
func (r *modelRun) applyMoves(m *moves) {
	groups := map[uuid.UUID]*modelGroup{}
	for _, row := range m.rows {
		d, there := m.letters[row.DlqID]
		want := "moved"
		switch {
		case !there:
			want = "gone"
		case d.payload == nil:
			want = "failed"
		}
		require.Equal(r.t, want, row.Result, "%s", d)
		if want != "moved" {
			continue
		}
		g := groups[d.part]
		if g == nil {
			g = r.groupOf(d.part)
			groups[d.part] = g
		}
		id := "dlq:" + row.DlqID.String()
		g.ids, g.payloads, g.keys = append(g.ids, &id), append(g.payloads, *d.payload), append(g.keys, d.key)
		g.traces, g.subs = append(g.traces, d.trace), append(g.subs, d.sub)
		gone := slices.IndexFunc(r.m.dead, func(known modelDead) bool { return known.String() == d.String() })
		r.m.dead = slices.Delete(r.m.dead, gone, gone+1)
	}
	for _, part := range slices.SortedFunc(maps.Keys(groups), func(a, b uuid.UUID) int { return slices.Compare(a[:], b[:]) }) {
		g := groups[part]
		r.applyGroup(*g, r.storedAfter(part, r.m.queues[g.queue].parts[g.part].head()), false)
	}
}

// groupOf is an empty group for a partition known by its id.
func (r *modelRun) groupOf(part uuid.UUID) *modelGroup {
	for queue, q := range r.m.queues {
		for name, p := range q.parts {
			if p.id == part {
				return &modelGroup{queue: queue, part: name}
			}
		}
	}
	require.FailNow(r.t, "a dead letter of no partition")
	return nil
}

// storedAfter returns the segments after an offset as push results, with the ids and timestamps that the database
// assigned.
func (r *modelRun) storedAfter(part uuid.UUID, head int64) (out []generated.PushRow) {
	rows, err := r.conn.Query(r.ctx, `SELECT base_offset, frames, id_base, created_at FROM queen.log_segments WHERE partition_id = $1 AND base_offset > $2 ORDER BY 1`, part, head)
	require.NoError(r.t, err)
	out, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (generated.PushRow, error) {
		p := generated.PushRow{Status: "queued", PartitionID: &part, IDBase: new(uuid.UUID), CreatedAt: new(time.Time)}
		err := row.Scan(&p.BaseOffset, &p.Frames, p.IDBase, p.CreatedAt)
		return p, err
	})
	require.NoError(r.t, err)
	for i := 1; i < len(out); i++ {
		out[i].FirstItem = out[i-1].FirstItem + out[i-1].Frames
	}
	return out
}
