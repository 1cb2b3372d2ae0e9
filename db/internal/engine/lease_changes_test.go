package engine

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// leasedPartition is a partition with two messages, of which group g has leased the first for an hour.
type leasedPartition struct {
	*changeReader
	clock *dbtest.Clock
	id    uuid.UUID
}

func newLeasedPartition(t *testing.T, controls string) leasedPartition {
	t.Helper()
	db := dbtest.New(t)
	p := leasedPartition{clock: db.Clock(t), changeReader: newChangeReaderOn(t, db)}
	enginetest.Scalar[string](t, db, `SELECT queen.configure_queue_v1('q', '{"leaseTime": 3600}')::text`)
	enginetest.Scalar[string](t, db, `SELECT queen.set_group_controls_v1('q', 'g', $1)::text`, controls)
	enginetest.Scalar[int64](t, db, `SELECT count(*) FROM queen.push_many_v1('q', '{1,2}', '{p,p}', '{a,b}')`)
	p.id = enginetest.Scalar[uuid.UUID](t, db, `SELECT partition_id FROM queen.pop_v1('q', 1, 'g')`)
	p.next(100)
	return p
}

// dueIn returns the seconds after which a server that checks the partition now would look again.
func (p leasedPartition) dueIn() float64 {
	rows, err := p.queries.CheckPartitions(p.t.Context(), []uuid.UUID{p.id}, []string{"g"})
	require.NoError(p.t, err)
	require.Len(p.t, rows, 1)
	return rows[0].DueInSeconds
}

func (p leasedPartition) refusedFor() float64 {
	row, err := p.queries.CheckControlsV2(p.t.Context(), generated.CheckControlsV2Params{Queue: "q", ConsumerGroup: "g", Leases: true, TenantID: enginetest.Tenant})
	require.NoError(p.t, err)
	return row.Seconds
}

var leaseEnds = map[string]string{
	"ack":               `queen.ack_v1(partition_id, '{a}', worker_id, 'g')`,
	"ack without an id": `queen.ack_v1(partition_id, '{a}', NULL, 'g')`,
	"ack of the lease":  `queen.ack_lease_v1(worker_id, 'g')`,
	"failure":           `queen.nack_v1(partition_id, '{a}', worker_id, 'g', p_retry_after_ms => 0)`,
	"dead letter":       `queen.nack_v1(partition_id, '{a}', worker_id, 'g', 'dlq')`,
	"unstarted":         `queen.ack_v1(partition_id, '{a}', worker_id, 'g', 'unstarted')`,
	"completion":        `queen.log_complete_v1(ARRAY[partition_id], '{g}', ARRAY[worker_id], ARRAY[batch_end])`,
	"ack of an offset":  `queen.log_ack_upto_v1(ARRAY[partition_id], '{g}', ARRAY[worker_id], ARRAY[batch_end])`,
	"release":           `queen.log_ack_upto_v1(ARRAY[partition_id], '{g}', ARRAY[worker_id], ARRAY[batch_end], false)`,
	"seek":              `queen.seek_consumer_group_v1('q', 'g', p_timestamp => '2000-01-01')`,
}

// A server does not poll a long lease, or the slot that it holds. However the lease ends, the feed must report it.
//
//test:slow
func TestChangesReportEveryEndOfALongLease(t *testing.T) {
	t.Parallel()
	for name, end := range leaseEnds {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newLeasedPartition(t, `{"maxConcurrency": 1}`)
			p.clock.Step(t, time.Second)
			require.Greater(t, p.dueIn(), 3000.0)
			require.Greater(t, p.refusedFor(), 3000.0)
			enginetest.Scalar[int64](t, p.db, `SELECT count(*) FROM queen.log_consumers, `+end)
			changes := p.next(100)
			require.Contains(t, changes.Queues, "q")
			if changes.Kinds[0] == "lease" {
				require.Equal(t, []any{p.id, "p", "g"}, []any{changes.PartitionIds[0], changes.Partitions[0], changes.ConsumerGroups[0]})
			}
			require.Empty(t, p.next(100).Kinds)
		})
	}
}

// The end of a short lease is not recorded. If its transaction stays open until the lease is long, servers must go on
// asking.
//
//test:slow
func TestAShortLeaseThatEndsInAnOpenTransactionIsPolled(t *testing.T) {
	t.Parallel()
	for name, end := range leaseEnds {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newLeasedPartition(t, `{"maxConcurrency": 1}`)
			p.clock.Step(t, -time.Hour) // the lease stays short however slow the machine is
			require.LessOrEqual(t, p.dueIn(), 0.25)
			s := p.db.Session(t, "application")
			s.Exec(t, enginetest.Begin)
			s.Exec(t, `SELECT count(*) FROM queen.log_consumers, `+end)
			p.clock.Step(t, time.Hour+time.Second)
			require.LessOrEqual(t, p.dueIn(), 0.25)
			require.LessOrEqual(t, p.refusedFor(), 0.25)
			s.Exec(t, `COMMIT`)
			if name != "release" {
				require.Zero(t, enginetest.Scalar[int64](t, p.db, `SELECT count(*) FROM queen.lease_changes`))
			}
		})
	}
}

func TestChangesReportReturnedTokens(t *testing.T) {
	t.Parallel()
	p := newLeasedPartition(t, `{"rateLimit": {"messages": 1, "perSeconds": 3600}}`)
	require.Greater(t, p.refusedFor(), 3000.0)
	p.clock.Step(t, -time.Minute)
	enginetest.Scalar[int64](t, p.db, `SELECT count(*) FROM queen.log_consumers, `+leaseEnds["unstarted"])
	require.Equal(t, []string{"lease"}, p.next(100).Kinds)
	require.LessOrEqual(t, p.refusedFor(), 0.25)
}

func TestMaintenanceDeletesOldLeaseChanges(t *testing.T) {
	t.Parallel()
	p := newLeasedPartition(t, `{}`)
	p.clock.Step(t, time.Second)
	enginetest.Scalar[int64](t, p.db, `SELECT count(*) FROM queen.log_consumers, `+leaseEnds["ack"])
	for _, want := range []int64{1, 0} {
		p.clock.Step(t, 3*time.Minute)
		enginetest.ExecAll(t, p.db.Conn(t), `CALL queen.run_maintenance_v1()`)
		require.Equal(t, want, enginetest.Scalar[int64](t, p.db, `SELECT count(*) FROM queen.lease_changes`))
	}
}

// A read of the feed costs the same however many queues, leases and back-offs there are.
func TestChangesReadOnlyWhatHasChanged(t *testing.T) {
	t.Parallel()
	r := newChangeReader(t)
	conn := r.db.Conn(t)
	enginetest.ExecAll(t, conn,
		`SELECT queen.push_v1('idle' || i, '1'), queen.push_v1('q', '1', 'p' || i) FROM generate_series(1, 100) i`,
		`SELECT queen.pop_v1('q', 100, 'g', p_max_partitions => 0)`,
		`SELECT queen.log_ack_upto_v1(ARRAY[partition_id], '{g}', ARRAY[worker_id], ARRAY[batch_end], false)
			FROM (SELECT * FROM queen.log_consumers LIMIT 50) c`)
	r.next(10_000)
	enginetest.ExecAll(t, conn, `SELECT queen.push_v1('q', '2', 'p1')`)
	require.Less(t, enginetest.RowsRead(t, conn, fmt.Sprintf(`SELECT * FROM queen.log_list_changes_v2('%s', 100)`, r.position)), 10)
}

func TestListingsAndProbesTellWhenPartitionsAreReady(t *testing.T) {
	t.Parallel()
	p := newLeasedPartition(t, `{}`)
	p.clock.Step(t, time.Second)
	enginetest.ExecAll(t, p.db.Conn(t), `SELECT queen.push_v1('q', '1', 'later', 'c')`,
		`SELECT queen.nack_v1(partition_id, '{c}', lease_id, 'g', p_retry_after_ms => 600000) FROM queen.pop_v1('q', 1, 'g', 'later')`,
		`SELECT queen.configure_queue_v1('empty'), queen.pop_v1('empty', 1, 'g'), queen.pop_v1('q', 1, 'h', 'none')`)
	tenants := slices.Repeat([]uuid.UUID{enginetest.Tenant}, 6)

	for limit, want := range map[int32][]float64{1: {600}, 5: {600, 3600}} {
		rows, err := p.queries.ListPendingV2(t.Context(), generated.ListPendingV2Params{
			Queues: []string{"empty", "missing", "q"}, ConsumerGroups: []string{"g", "g", "g"}, ScanAll: []bool{true, true, true},
			MaxRows: limit, TenantIds: tenants[:3],
		})
		require.NoError(t, err)
		require.Len(t, rows, len(want))
		for i, row := range rows {
			require.EqualValues(t, 2, row.Item)
			require.InDelta(t, want[i], row.DueInSeconds, 120)
		}
	}

	seconds, err := p.queries.SecondsUntilReady(t.Context(), generated.SecondsUntilReadyParams{
		Queues:     []*string{new("q"), new("q"), new("q"), new("empty"), new("missing"), new("q")},
		Partitions: []*string{nil, new("p"), new("unwritten"), nil, nil, new("p")},
		Namespaces: make([]string, 6), Tasks: make([]string, 6), ConsumerGroups: []string{"g", "g", "g", "g", "g", "h"}, TenantIds: tenants,
	})
	require.NoError(t, err)
	require.InDeltaSlice(t, []float64{600, 3600}, seconds[:2], 120)
	require.Equal(t, []float64{math.Inf(1), math.Inf(1), math.Inf(1)}, seconds[2:5])
	require.LessOrEqual(t, seconds[5], 0.0)
}
