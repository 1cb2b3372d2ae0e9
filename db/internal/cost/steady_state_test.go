package cost

import (
	"os"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// relationSize is the size of a table, an index or the out-of-line storage of a table. Only a table has rows.
type relationSize struct {
	Name        string
	Table       bool
	Rows, Bytes int64
}

// relationSizes takes the relations from the catalog, so that it also covers those that are added later.
const relationSizes = `
WITH heap AS (
    SELECT c.oid, c.reltoastrelid, format('%s.%s', n.nspname, c.relname) AS name
    FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE n.nspname IN ('queen', 'queen_streams') AND c.relkind IN ('r', 'm')
)
SELECT name, true, pg_temp.count_rows(oid), pg_relation_size(oid) FROM heap
UNION ALL
SELECT name || ' (TOAST)', false, 0, pg_relation_size(reltoastrelid) FROM heap WHERE reltoastrelid <> 0
UNION ALL
SELECT format('%s of %s', i.indexrelid::regclass, h.name), false, 0, pg_relation_size(i.indexrelid)
FROM heap h JOIN pg_index i ON i.indrelid IN (h.oid, h.reltoastrelid)`

const countRows = `CREATE FUNCTION pg_temp.count_rows(p_table regclass, OUT n bigint) LANGUAGE plpgsql AS $$
BEGIN EXECUTE format('SELECT count(*) FROM %s', p_table) INTO n; END $$`

// untouchedTables have a row for each thing that an operator sets up or does, and none for a message. The workload
// must write to every other table.
var untouchedTables = []string{
	"queen.api_keys", "queen.bulk_receipts", "queen.console_receipts", "queen.group_resets", "queen.kv_quota", "queen.label_subscriptions", "queen.log_hashes_upgrade",
	"queen.sink_queues", "queen.sink_restores", "queen.system_state", "queen.tenant_role_names", "queen.tenant_roles",
	"queen_streams.quota",
	// These have a bounded number of rows for each queue, group or partition.
	"queen.consumer_watermarks", "queen.counted_ranges", "queen.group_refunds", "queen.held_groups", "queen.held_partitions",
	"queen.sink_losses", "queen.used_offsets",
}

// With retention set, no table or index grows with the number of messages that have passed. The flag -v shows the sizes.
func TestSteadyState(t *testing.T) {
	// An index needs the vacuums of two cycles before it can reuse a page.
	const warmUp, compared, page = 3, 3, 8192
	db := dbtest.New(t)
	db.SlowClock(t)
	conn := db.Conn(t)
	workload, err := os.ReadFile("../../../testdata/scale/steady.sql")
	require.NoError(t, err)
	run := func(sql string, args ...any) {
		_, err := conn.Exec(t.Context(), sql, args...)
		require.NoError(t, err)
	}
	run(string(workload) + countRows)
	run(`CALL pg_temp.configure()`)

	history := map[string][]relationSize{}
	for cycle := 1; cycle <= warmUp+compared; cycle++ {
		run(`CALL pg_temp.cycle($1)`, cycle)
		// Truncation would hide whether the workload has used a table.
		run(`VACUUM (TRUNCATE off, INDEX_CLEANUP on) ` + enginetest.Scalar[string](t, db, `SELECT string_agg(format('%I.%I', schemaname, tablename), ',')
			FROM pg_tables WHERE schemaname IN ('queen', 'queen_streams')`))
		if cycle < warmUp {
			continue
		}
		rows, _ := conn.Query(t.Context(), relationSizes)
		sizes, err := pgx.CollectRows(rows, pgx.RowToStructByPos[relationSize])
		require.NoError(t, err)
		for _, size := range sizes {
			history[size.Name] = append(history[size.Name], size)
		}
	}

	var untouched []string
	for name, sizes := range history {
		var rows, pages []int64
		alwaysMoreRows := true
		for i, size := range sizes {
			rows, pages = append(rows, size.Rows), append(pages, size.Bytes/page)
			alwaysMoreRows = alwaysMoreRows && (i == 0 || size.Rows > sizes[i-1].Rows)
		}
		t.Logf("%-90s rows %v, pages %v", name, rows, pages)
		// Random keys split pages at other places in each cycle. The rows show what is too little to fill a page.
		assert.LessOrEqual(t, pages[compared], pages[0]+pages[0]/10+2, "%s grows: %v pages", name, pages)
		assert.False(t, alwaysMoreRows, "%s grows: %v rows", name, rows)
		if sizes[0].Table && pages[compared] == 0 {
			untouched = append(untouched, name)
		}
	}
	assert.Subset(t, untouchedTables, untouched, "testdata/scale/steady.sql must use every table that messages can fill")
}
