package integration

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/loopback"
)

// newPooledBroker returns a broker behind pgbouncer, whose role has no timeouts.
func newPooledBroker(t *testing.T) *broker {
	database := dbtest.New(t)
	pooler := dbtest.StartPooler(t, database.Pool.Config().ConnConfig)
	return listen(apitest.NewServerOn(t, database, apitest.WithoutListener, apitest.WithLongAcquireWait, func(c *api.Config) {
		c.DatabaseURL, c.ExecMode, c.LockTimeout = pooler.DSN(database.Name), "cache_describe", 100*time.Millisecond
		c.StatementTimeout = 0 // the server abandons no call
	}), loopback.Address(t))
}

// PostgreSQL must end the wait. A call that the server abandons can still commit, and the producer repeats its batch.
//
//test:slow
func TestALockBehindAPoolerStoresNoBatchTwice(t *testing.T) {
	t.Parallel()
	b := newPooledBroker(t)
	b.createTopic("t", 1)
	release := b.LockPartition("t", "Default-0")
	defer release()
	require.Equal(t, "REQUEST_TIMED_OUT", b.dial().produce("t", notIdempotent, "1").error)
	release()
	require.Equal(t, produced{"", 1}, b.dial().produce("t", notIdempotent, "1"))
}
