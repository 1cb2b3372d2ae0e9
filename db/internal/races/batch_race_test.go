package races

import (
	"context"
	"errors"
	"fmt"
	randv2 "math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// batchClient sends several pops in one call and acknowledges them in one call.
type batchClient struct {
	q        *generated.Queries
	rng      *randv2.Rand
	batched  bool
	done     *atomic.Int64
	rejected []string
}

// Clients that batch their pops and acks share partitions with one that does not. No ack is rejected, and each message
// is completed once.
func TestBatchedPopsAndAcks(t *testing.T) {
	t.Parallel()
	const partitions, each, clients = 24, 12, 4
	db := dbtest.Reused(t)
	push := generated.PushParams{TenantID: enginetest.Tenant}
	for i := range partitions {
		push.Queues, push.Partitions, push.Counts = append(push.Queues, "q"), append(push.Partitions, fmt.Sprint("p", i)), append(push.Counts, 1)
		push.Payloads = append(push.Payloads, "{}")
	}
	enginetest.ExecAll(t, db.Conn(t), `SELECT queen.log_subscribe_v1('q', 'g', 'all')`)
	feeder := generated.New(db.Conn(t))
	var done atomic.Int64
	var all sync.WaitGroup
	seed := enginetest.TestSeed(t)
	workers := make([]*batchClient, clients)
	for i := range workers {
		w := &batchClient{q: generated.New(db.Conn(t)), rng: randv2.New(randv2.NewPCG(uint64(i), seed)), batched: i > 0, done: &done}
		workers[i] = w
		all.Go(func() {
			for done.Load() < partitions*each && len(w.rejected) == 0 {
				if err := w.step(context.Background()); err != nil {
					w.rejected = append(w.rejected, err.Error())
				}
			}
		})
	}
	for range each {
		rows, err := feeder.Push(context.Background(), push)
		require.NoError(t, err)
		require.Len(t, rows, partitions)
	}
	all.Wait()
	for i, w := range workers {
		require.Empty(t, w.rejected, "client %d", i)
	}
	require.EqualValues(t, partitions*each, done.Load(), "each message is completed once")
	var cursors, consumed int
	require.NoError(t, db.Conn(t).QueryRow(t.Context(), `SELECT count(*), sum(total_consumed) FROM queen.log_consumers
		WHERE committed = $1 AND worker_id IS NULL AND batch_end IS NULL`, each-1).Scan(&cursors, &consumed))
	require.Equal(t, partitions, cursors, "every cursor is at the end, and free")
	require.Equal(t, partitions*each, consumed)
}

// step pops and acknowledges. Occasionally it releases a partition instead.
func (c *batchClient) step(ctx context.Context) error {
	const group = "g"
	claim := generated.ClaimParams{Queue: "q", ConsumerGroup: group, Batch: 1 + c.rng.Int32N(3), MaxPartitions: 2 + c.rng.Int32N(9),
		LeaseMode: "shared", TenantID: enginetest.Tenant}
	if c.batched {
		claim.LeaseMode = "separate"
	}
	rows, err := c.q.Claim(ctx, claim)
	if err != nil || len(rows) == 0 {
		return err
	}
	var groups []generated.AckParams
	for i := range rows {
		r := &rows[i]
		if i == 0 || r.PartitionID != rows[i-1].PartitionID {
			groups = append(groups, generated.AckParams{PartitionIds: []uuid.UUID{r.PartitionID}, ConsumerGroups: []string{group}, LeaseIds: []*string{&r.LeaseID}, Counts: []int32{0}})
		}
		g := &groups[len(groups)-1]
		for k := range r.Payloads {
			g.Counts[0]++
			g.TransactionIds = append(g.TransactionIds, frameText(r.IDBase, r.FirstOffset+int64(k)-r.SegmentBase))
			g.Statuses, g.Errors = append(g.Statuses, "completed"), append(g.Errors, nil)
		}
	}
	for _, g := range groups {
		if c.rng.IntN(20) == 0 {
			for i := range g.Statuses {
				g.Statuses[i] = "retry"
			}
		}
	}
	return c.ack(ctx, groups, c.batched)
}

// ack sends a batch of acks. Like the server, it resends individually those skipped because their cursor was locked.
func (c *batchClient) ack(ctx context.Context, groups []generated.AckParams, skip bool) error {
	all := generated.AckParams{TenantID: enginetest.Tenant, SkipLocked: skip}
	for _, g := range groups {
		all.PartitionIds, all.ConsumerGroups = append(all.PartitionIds, g.PartitionIds...), append(all.ConsumerGroups, g.ConsumerGroups...)
		all.LeaseIds, all.Counts = append(all.LeaseIds, g.LeaseIds...), append(all.Counts, g.Counts...)
		all.TransactionIds, all.Statuses, all.Errors = append(all.TransactionIds, g.TransactionIds...), append(all.Statuses, g.Statuses...), append(all.Errors, g.Errors...)
	}
	results, err := c.q.Ack(ctx, all)
	if err != nil {
		return err
	}
	wantsCompacted := make([]bool, len(all.TransactionIds))
	for _, v := range results {
		wantsCompacted[v.Item] = true
		switch {
		case !v.Success:
			return fmt.Errorf("rejected: %s", *v.Error)
		case all.Statuses[v.Item] == "completed" && !v.Noop:
			c.done.Add(1)
		}
	}
	item := 0
	for _, g := range groups {
		switch {
		case wantsCompacted[item]:
		case !skip:
			return errors.New("no result")
		default:
			if err := c.ack(ctx, []generated.AckParams{g}, false); err != nil {
				return err
			}
		}
		item += len(g.TransactionIds)
	}
	return nil
}

func frameText(base uuid.UUID, k int64) string {
	base[13] = base[13]&0xf0 | byte(k>>16)&0x0f
	base[14], base[15] = byte(k>>8), byte(k)
	return base.String()
}
