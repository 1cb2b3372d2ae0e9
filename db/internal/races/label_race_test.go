package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const popShop = `SELECT payload::text FROM queen.pop_discovery_v1('shop', NULL, 10, 'g', NULL, true, 0, 'new')`

// The transaction that creates a queue and the one that subscribes to its label do not see each other.
func TestQueueCreatedWhileAGroupSubscribesToItsLabel(t *testing.T) {
	r := enginetest.NewRace(t)
	r.A.Exec(t, `BEGIN`)
	r.A.Exec(t, `SELECT queen.push_v1('shop.a', '1')`)
	r.B.Exec(t, popShop)
	r.A.Exec(t, `SELECT queen.push_v1('shop.a', '2')`)
	r.A.Exec(t, `COMMIT`)
	r.B.Exec(t, popShop)
	require.Contains(t, r.B.Rows(), []any{"2"})
}

// A deleted group must not live on in a queue that was being created.
func TestGroupDeletedWhileAQueueWithItsLabelIsCreated(t *testing.T) {
	r := enginetest.NewRace(t, popShop)
	r.A.Exec(t, `BEGIN`)
	r.A.Exec(t, `SELECT queen.push_v1('shop.a', '1')`)
	r.B.Go(`SELECT queen.delete_consumer_group_v1('g')`)
	r.B.WaitBlocked(t)
	r.A.Exec(t, `COMMIT`)
	require.NoError(t, r.B.Wait(t))
	require.Zero(t, enginetest.Scalar[int64](t, r.DB, `SELECT count(*) FROM queen.consumer_groups_metadata`))
}
