package cost

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// historySize has the arguments of testdata/scale/history.sql.
type historySize struct{ partitions, groups, queues int }

// historyCall is a statement whose cost must not depend on the history.
type historyCall struct {
	name, sql string
	// perItem are the buffers allowed for each additional queue and group, if the statement reports on all of them.
	// A fraction allows a scan, but no lookup for each.
	perItem float64
	// perPartition is the number of buffers allowed for each additional partition at full size. A statement that uses a
	// queue's ranges reads a row for each, and in an unfinished range it also passes over the partitions of other queues.
	perPartition float64
}

// historyTopic is a list of calls. The statements of setup run first, each in a transaction, and are not counted. All
// topics share the databases, so setup must leave alone what the others measure.
type historyTopic struct {
	name  string
	setup func(size historySize) []string
	calls []historyCall
}

func historyTopics() []historyTopic {
	return slices.Concat(
		deliveryHistory,
		groupHistory,
		monitoringHistory,
		limitedHistory,
		maintenanceHistory,
		kafkaHistory,
		jobIDHistory,
		journalHistory,
		taskHistory,
	)
}

// A call reads about as many buffers after months of use as after days. The flag -v shows the counts.
func TestNoCallGrowsWithHistory(t *testing.T) {
	// Both have more partitions than the engine treats as few.
	sizes := []historySize{{1500, 20, 20}, {9000, 400, 400}}
	if dbtest.IsExploring() {
		sizes = []historySize{{10_000, 50, 50}, {1_000_000, 5000, 5000}}
	}
	conns := []*pgx.Conn{withHistory(t, sizes[0]), withHistory(t, sizes[1])}
	addedItems := float64(sizes[1].groups + sizes[1].queues - sizes[0].groups - sizes[0].queues)
	addedPartitions := enginetest.Sized(0, float64(sizes[1].partitions-sizes[0].partitions))
	for _, topic := range historyTopics() {
		t.Run(topic.name, func(t *testing.T) {
			for i, conn := range conns {
				for _, statement := range topic.setup(sizes[i]) {
					_, err := conn.Exec(t.Context(), statement)
					require.NoError(t, err, statement)
				}
			}
			for _, call := range topic.calls {
				few := enginetest.Buffers(t, conns[0], call.sql)
				// An index that is one level deeper makes a lookup read three buffers instead of two.
				limit := 2*few + 30 + int(call.perItem*addedItems+call.perPartition*addedPartitions)
				many := enginetest.BuffersUntil(t, conns[1], call.sql, enginetest.Sized(limit, 0))
				t.Logf("%-50s %7d %7d", call.name, few, many)
				assert.LessOrEqual(t, many, limit, "%s: %d buffers with little history", call.name, few)
			}
		})
	}
}

func withHistory(t *testing.T, size historySize) *pgx.Conn {
	t.Helper()
	conn := dbtest.New(t).Conn(t)
	script, err := os.ReadFile("../../../testdata/scale/history.sql")
	require.NoError(t, err)
	for _, statement := range []string{
		// Autovacuum would change the plans of one database and not those of the other.
		`DO $$ BEGIN EXECUTE (SELECT string_agg(format('ALTER TABLE queen.%I SET (autovacuum_enabled = off)', tablename), ';')
			FROM pg_tables WHERE schemaname = 'queen'); END $$`,
		fmt.Sprintf("%s SELECT pg_temp.history(%d, %d, %d)", script, size.partitions, size.groups, size.queues),
		// Other sessions can have open transactions, so a mark of this moment might not count as older than all of them.
		`INSERT INTO queen.clock_marks (marked_at, xid) VALUES (now() - interval '1 minute', '1')`,
		`VACUUM ANALYZE`,
	} {
		_, err = conn.Exec(t.Context(), statement)
		require.NoError(t, err)
	}
	return conn
}
