package engine

import (
	"testing"

	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/dbtest"
)

// PREPARE TRANSACTION refuses a transaction that has notified. The tests of package notify cover the other databases.
func TestNothingIsAnnouncedWherePreparedTransactionsAreEnabled(t *testing.T) {
	t.Parallel()
	conn := dbtest.Reused(t).Conn(t)
	row, err := generated.New(conn).RequestAnnouncements(t.Context(), generated.RequestAnnouncementsParams{})
	require.NoError(t, err)
	require.Equal(t, "unavailable", row.Outcome)
	granted, err := generated.New(conn).RequestHints(t.Context(), 5)
	require.NoError(t, err)
	require.False(t, granted)
	for _, statements := range []string{
		`SELECT setval('queen.hint_until', 4000000000)`,
		`BEGIN; SELECT queen.push_v1('q', '1'), queen.push_v1('q', '2'); PREPARE TRANSACTION 'hints'`,
		`COMMIT PREPARED 'hints'`,
		`SELECT setval('queen.announce_until', 4000000000)`, // a request from before the restart that enabled them
		`BEGIN; SELECT queen.push_v1('q', '1'), queen.schedule_v1('q', '1', now()); PREPARE TRANSACTION 'announcements'`,
		`COMMIT PREPARED 'announcements'`,
	} {
		_, err := conn.Exec(t.Context(), statements)
		require.NoError(t, err)
	}
}
