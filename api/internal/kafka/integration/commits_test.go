package integration

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/apitest"
)

func TestCommitKeepsItsLeaderEpoch(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	b.pushNumbers(0, 1, 2)
	admin := b.admin()
	stored := func() int32 {
		offsets, err := admin.FetchOffsets(b.ctx(), "g")
		require.NoError(t, err)
		return offsets["t"][0].LeaderEpoch
	}
	for _, epoch := range []int32{4, -1, 0, 7} {
		require.NoError(t, admin.CommitAllOffsets(b.ctx(), "g", kadm.Offsets{"t": {0: {Topic: "t", At: 1, LeaderEpoch: epoch}}}))
		require.Equal(t, epoch, stored())
	}
	b.consume(b.member(), "2")
}

// A lock timeout would be an error in PostgreSQL's log, so only the calls that may wait for long reach the group's row.
// The others try it only when none has made progress for a second.
func TestRequestsOfOneGroupWaitWithoutLockTimeouts(t *testing.T) {
	t.Parallel()
	b := newBroker(t, apitest.WithLongLockWait)
	b.createTopic("t", 1)
	b.Exec(`INSERT INTO queen.kafka_groups (tenant_id, name) VALUES ($1, 'g')`, apitest.TenantA)
	holder, err := b.DB.Pool.Begin(t.Context())
	require.NoError(t, err)
	defer holder.Rollback(context.WithoutCancel(t.Context()))
	_, err = holder.Exec(t.Context(), `SELECT FROM queen.kafka_groups FOR UPDATE`)
	require.NoError(t, err)
	sockets := make([]socket, 20)
	for i := range sockets {
		sockets[i] = b.dial()
	}
	before, sent := b.Pool.Pgx().Stat().AcquireCount(), time.Now()
	for _, s := range sockets {
		s.send(commitRequest("g"))
	}
	b.Await("all requests reach the database", func() bool { return int(b.Pool.Pgx().Stat().AcquireCount()-before) >= len(sockets) })
	require.GreaterOrEqual(t, time.Since(sent), time.Second)
	require.NoError(t, holder.Rollback(t.Context()))
	for _, s := range sockets {
		require.Zero(t, s.receive(commitRequest("g")).(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
	}
}
