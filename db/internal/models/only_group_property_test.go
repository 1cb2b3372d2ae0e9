package models

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// owedMessage is a message that a group must still receive. Its header n repeats the payload.
type owedMessage struct{ Txn, Payload, Header string }

// redriveRun keeps, for each group and partition, the messages that the group must receive, in order.
type redriveRun struct {
	t      *testing.T
	rng    *rand.Rand
	conn   *pgx.Conn
	owed   map[[2]string][]owedMessage
	pushed int
}

var redriveGroups = []string{"plain", "limited", "__QUEUE_MODE__"}

// However groups pop, complete and fail, each receives exactly the messages for all groups and those redriven to it, in
// order and with their headers.
func TestRedriveToOneGroupProperty(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, enginetest.Sized(2, 4), func(t *testing.T, seed uint64) {
		r := &redriveRun{t: t, rng: rand.New(rand.NewPCG(seed, 0)), conn: dbtest.Reused(t).Conn(t), owed: map[[2]string][]owedMessage{}}
		r.exec(`SELECT queen.configure_queue_v1('q', '{"retryLimit": 0}')`)
		r.exec(`SELECT queen.set_group_controls_v1('q', 'limited', '{"maxConcurrency": 1, "rateLimit": {"messages": 100000, "perSeconds": 1}}')`)
		for _, group := range redriveGroups {
			r.take(group, true)
		}
		for range enginetest.Sized(400, 2000) {
			switch roll := r.rng.IntN(10); {
			case roll == 0:
				r.push()
			case roll < 4:
				r.replay()
			default:
				r.take(redriveGroups[r.rng.IntN(len(redriveGroups))], false)
			}
		}
		for _, group := range redriveGroups {
			for r.take(group, true) {
			}
		}
		var pending, findings int
		require.NoError(t, r.conn.QueryRow(t.Context(), `SELECT (SELECT sum(pending) FROM queen.list_group_status_v1('q')),
			(SELECT count(*) FROM queen.verify_v1())`).Scan(&pending, &findings))
		require.Zero(t, pending)
		require.Zero(t, findings)
	})
}

func (r *redriveRun) exec(query string, args ...any) {
	r.t.Helper()
	_, err := r.conn.Exec(r.t.Context(), query, args...)
	require.NoError(r.t, err)
}

func (r *redriveRun) owe(groups []string, partition string, m owedMessage) {
	for _, group := range groups {
		r.owed[[2]string{group, partition}] = append(r.owed[[2]string{group, partition}], m)
	}
}

func (r *redriveRun) push() {
	partition := fmt.Sprint("p", r.rng.IntN(2))
	var payloads, headers []string
	for range 1 + r.rng.IntN(4) {
		r.pushed++
		n := fmt.Sprint(r.pushed)
		payloads, headers = append(payloads, n), append(headers, `{"n":"`+n+`"}`)
		r.owe(redriveGroups, partition, owedMessage{n, n, n})
	}
	r.exec(`SELECT queen.push_many_v2('q', $1::text[]::json[], $2, $1, p_headers => $3)`,
		payloads, slices.Repeat([]string{partition}, len(payloads)), headers)
}

func (r *redriveRun) replay() {
	var id uuid.UUID
	var group, partition, payload string
	err := r.conn.QueryRow(r.t.Context(), `SELECT id, consumer_group, partition, payload::text FROM queen.list_dead_letters_v1('q')
		ORDER BY payload::text, consumer_group LIMIT 1`).Scan(&id, &group, &partition, &payload)
	if errors.Is(err, pgx.ErrNoRows) {
		return
	}
	require.NoError(r.t, err)
	groups := []string{group}
	if r.rng.IntN(8) == 0 {
		groups = redriveGroups
	}
	r.exec(`SELECT queen.replay_dead_letter_v1($1, p_only_group => $2)`, id, len(groups) == 1)
	r.owe(groups, partition, owedMessage{"dlq:" + id.String(), payload, payload})
}

// take pops a batch and ends its lease. It reports whether there was one.
func (r *redriveRun) take(group string, complete bool) bool {
	var got []owedMessage
	var m owedMessage
	var ids []string
	var offsets []int64
	var offset int64
	var partition, lease string
	var partitionID uuid.UUID
	autoAck := r.rng.IntN(10) == 0
	rows, _ := r.conn.Query(r.t.Context(), `SELECT transaction_id, payload::text, headers->>'n', "offset", partition, partition_id, coalesce(lease_id, '')
		FROM queen.pop_v2('q', $1, $2, p_auto_ack => $3, p_max_partitions => 1)`, 1+r.rng.IntN(6), group, autoAck)
	_, err := pgx.ForEachRow(rows, []any{&m.Txn, &m.Payload, &m.Header, &offset, &partition, &partitionID, &lease}, func() error {
		got, ids, offsets = append(got, m), append(ids, m.Txn), append(offsets, offset)
		return nil
	})
	require.NoError(r.t, err)
	if len(got) == 0 {
		require.Empty(r.t, slices.Concat(r.owed[[2]string{group, "p0"}], r.owed[[2]string{group, "p1"}]), group)
		return false
	}
	key := [2]string{group, partition}
	require.Equal(r.t, r.owed[key][:min(len(got), len(r.owed[key]))], got, group)

	ack := func(ids []string, status string) {
		if len(ids) > 0 {
			var success bool
			require.NoError(r.t, r.conn.QueryRow(r.t.Context(), `SELECT bool_and(success) FROM queen.ack_v1($1, $2, $3, $4, $5)`,
				partitionID, ids, lease, group, status).Scan(&success))
			require.True(r.t, success, "%s %s %v", group, status, ids)
		}
	}
	done := r.rng.IntN(len(got))
	switch roll := r.rng.IntN(7); {
	case autoAck:
		done = len(got)
	case roll == 0:
		r.exec(`SELECT queen.ack_lease_v1($1, $2)`, lease, group)
		done = len(got)
	case roll == 1 || complete:
		ack(ids, "completed")
		done = len(got)
	case roll == 2:
		ack(ids[:done], "completed")
		r.exec(`UPDATE queen.log_consumers SET lease_expires_at = now() WHERE worker_id = $1`, lease)
	case roll == 3:
		ack(ids[:done], "completed")
		ack(ids[done:done+1], "retry")
	case roll == 4:
		ack(ids[:done], "completed")
		r.exec(`SELECT queen.dead_letter_message_v1('q', $1, $2, $3)`, group, partition, offsets[done])
		done++
	default:
		ack(ids[:done], "completed")
		ack(ids[done:done+1], []string{"failed", "dlq"}[roll-5])
		done++
	}
	r.owed[key] = r.owed[key][done:]
	return true
}
