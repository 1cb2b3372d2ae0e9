package db

import (
	"testing"

	"github.com/stretchr/testify/require"
)

const popShop = `SELECT payload::text FROM queen.pop_discovery_v1('shop', NULL, 10, 'g', NULL, true, 0, 'new')`

// The transaction that creates a queue and the one that subscribes to its label do not see each other.
func TestQueueCreatedWhileAGroupSubscribesToItsLabel(t *testing.T) {
	r := newRace(t)
	r.a.Exec(t, `BEGIN`)
	r.a.Exec(t, `SELECT queen.push_v1('shop.a', '1')`)
	r.b.Exec(t, popShop)
	r.a.Exec(t, `SELECT queen.push_v1('shop.a', '2')`)
	r.a.Exec(t, `COMMIT`)
	r.b.Exec(t, popShop)
	require.Contains(t, r.b.Rows(), []any{"2"})
}

// A deleted group must not live on in a queue that was being created.
func TestGroupDeletedWhileAQueueWithItsLabelIsCreated(t *testing.T) {
	r := newRace(t, popShop)
	r.a.Exec(t, `BEGIN`)
	r.a.Exec(t, `SELECT queen.push_v1('shop.a', '1')`)
	r.b.Go(`SELECT queen.delete_consumer_group_v1('g')`)
	r.b.WaitBlocked(t)
	r.a.Exec(t, `COMMIT`)
	require.NoError(t, r.b.Wait(t))
	require.Zero(t, scalar[int64](t, r.db, `SELECT count(*) FROM queen.consumer_groups_metadata`))
}
