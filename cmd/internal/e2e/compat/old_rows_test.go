package compat

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/overlay"
)

// upgrader upgrades an installation to a release.
type upgrader func(r *tree) error

func (in *installation) migrateUp(r *tree) error {
	if out, err := in.command(r, "migrate", "up").CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

// forEachWay installs a release and runs a test, once for each way to upgrade.
func forEachWay(t *testing.T, released *tree, test func(*testing.T, *installation, upgrader)) {
	t.Run("up", func(t *testing.T) {
		t.Parallel()
		in := install(t, released)
		test(t, in, in.migrateUp)
	})
	t.Run("script", func(t *testing.T) {
		t.Parallel()
		in := install(t, released)
		test(t, in, func(r *tree) error {
			_, err := in.conn.Exec(t.Context(), in.run(r, "", "migrate", "print", "--plain"))
			return err
		})
	})
	t.Run("extension", func(t *testing.T) {
		t.Parallel()
		server := overlay.Start(t, dbtest.NewEmpty(t).Conn(t))
		in := newInstallation(t, server.DSN)
		installExtensionFiles(t, server, released)
		in.exec(`CREATE EXTENSION regent`)
		test(t, in, func(r *tree) error {
			installExtensionFiles(t, server, r)
			_, err := in.conn.Exec(t.Context(), `ALTER EXTENSION regent UPDATE`)
			return err
		})
	})
}

func installExtensionFiles(t *testing.T, server overlay.Server, r *tree) {
	files, err := filepath.Glob(filepath.Join(server.ExtensionDir, "regent*"))
	require.NoError(t, err)
	for _, file := range files {
		require.NoError(t, os.Remove(file))
	}
	require.NoError(t, os.CopyFS(server.ExtensionDir, os.DirFS(r.path("bin/extension"))))
}

// pushRandomIDs pushes the ids up to a number, in batches and singly, and requires those up to known to be duplicates.
func (in *installation) pushRandomIDs(known, upTo int) {
	in.t.Helper()
	require.Equal(in.t, []string{fmt.Sprint(known, " ", upTo-known)}, in.query(`
		SELECT count(*) FILTER (WHERE status = 'duplicate') || ' ' || count(*) FILTER (WHERE status = 'queued') FROM (
			SELECT m.status FROM generate_series(1, $1::int, 10) n,
				queen.push_many_v1('random', array_fill('1'::json, '{9}'), '{p}', ARRAY(SELECT md5(i::text) FROM generate_series(n, n + 8) i)) m
			UNION ALL
			SELECT m.status FROM generate_series(10, $1::int, 10) n, queen.push_v1('random', '1', 'p', md5(n::text)) m) x`, upTo))
}

// storeOldRows stores what releases up to 5 have left incomplete: random ids, dead letters and cursors. Of six events, the
// group early receives all and the group late the last three. In both, the fifth becomes a dead letter.
func (in *installation) storeOldRows() {
	in.pushRandomIDs(0, 100)
	in.exec(`SELECT queen.configure_queue_v1('events', '{"deadLetterQueue": true}')`)
	in.exec(`SELECT queen.push_v1('events', to_json(n), 'p') FROM generate_series(0, 2) n`)
	require.Empty(in.t, in.query(`SELECT '' FROM queen.pop_v1('events', 1, 'late', p_subscription_mode => 'new')`))
	in.exec(`SELECT queen.push_v1('events', to_json(n), 'p') FROM generate_series(3, 5) n`)
	for range 6 {
		in.exec(`SELECT count(*) FROM (VALUES ('early', 'all'), ('late', 'new')) g (name, mode),
			queen.pop_v1('events', 1, g.name, 'p', p_subscription_mode => g.mode) m,
			queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, g.name,
				CASE m.payload::text WHEN '4' THEN 'dlq' ELSE 'completed' END)`)
	}
}

// requireOldRows checks the rows of storeOldRows, with the functions of release 8 or later.
func (in *installation) requireOldRows(ids int) {
	in.t.Helper()
	in.pushRandomIDs(ids, ids)
	require.Equal(in.t, []string{"early", "late"}, in.query(`SELECT consumer_group FROM queen.list_dead_letters_v1('events') ORDER BY 1`))
	require.Equal(in.t, []string{
		"early completed {[0,4),[5,6)}", "early dead_letter {[4,5)}",
		"late completed {[3,4),[5,6)}", "late dead_letter {[4,5)}", "late unknown {[0,3)}",
	}, in.query(`SELECT concat_ws(' ', c.consumer_group, s.state, s.offsets)
		FROM queen.log_consumers c, queen._states(c.partition_id, c.consumer_group, 0, 5, now()) s ORDER BY 1`))
}

// requireMigrated checks the rows of storeOldRows after the upgrade, and that the index of hashes is gone.
func (in *installation) requireMigrated(ids int) {
	in.t.Helper()
	in.requireOldRows(ids)
	require.Empty(in.t, in.query(`SELECT relname::text FROM pg_class WHERE relname = 'log_txns_hashes_idx'
		UNION ALL SELECT tgname FROM pg_trigger WHERE tgname = 'log_txns_inserted'`))
	in.run(current, "", "verify", "--dsn", in.dsn)
}

func TestEarlierRowsAreMigrated(t *testing.T) {
	useEarlierReleases(t)
	test := func(t *testing.T, in *installation, upgrade upgrader) {
		in.storeOldRows()
		require.NoError(t, upgrade(current))
		in.requireMigrated(100)
	}
	forEach(t, releases[:5], func(t *testing.T, released *tree) {
		if released.release == 4 || dbtest.IsExploring() { // the last with all three kinds
			forEachWay(t, released, test)
			return
		}
		in := install(t, released)
		test(t, in, in.migrateUp)
	})
}

// The upgrade stores the start of each cursor as release 8 has estimated it, also if it is interrupted before it has recorded that.
func TestEarlierCursorsKeepTheirEstimatedStart(t *testing.T) {
	useEarlierReleases(t)
	in := install(t, releases[3])
	push := func() { in.exec(`SELECT queen.push_v1('events', '1', 'p') FROM generate_series(1, 3)`) }
	pop := func(batch int, groups ...string) {
		in.exec(`SELECT count(*) FROM unnest($2::text[]) g,
			queen.pop_v1('events', $1, g, p_auto_ack => true, p_subscription_mode => 'new')`, batch, groups)
	}
	push()
	pop(1, "idle", "rewound", "skipping", "steady")
	push()
	pop(1, "skipping", "steady")
	in.exec(`SELECT queen.seek_consumer_group_v1('events', 'skipping', true)`)
	in.exec(`SELECT queen.seek_consumer_group_v1('events', 'rewound', p_timestamp => created_at::text, p_partition => 'p')
		FROM queen.log_segments WHERE base_offset = 1`)
	pop(4, "rewound")
	require.NoError(t, in.migrateUp(releases[7]))
	estimated := in.query(`SELECT c.consumer_group || ' ' || queen._first_received(p, c)
		FROM queen.log_consumers c JOIN queen.log_partitions p ON p.id = c.partition_id ORDER BY 1`)
	require.Equal(t, []string{"idle 3", "rewound 1", "skipping 0", "steady 3"}, estimated)

	in.exec(`ALTER TABLE queen.schema_migrations ADD CONSTRAINT interrupts CHECK (version_id <> 108)`)
	require.ErrorContains(t, in.migrateUp(current), "interrupts")
	in.exec(`ALTER TABLE queen.schema_migrations DROP CONSTRAINT interrupts`)
	require.NoError(t, in.migrateUp(current))
	require.Equal(t, estimated, in.query(`SELECT consumer_group || ' ' || first_received FROM queen.log_consumers ORDER BY 1`))
}

// A restore creates the extension in the version of the installed files, so the rows of a dump pass through no migration.
func TestEarlierRowsInADumpOfTheExtension(t *testing.T) {
	useEarlierReleases(t)
	server := overlay.Start(t, dbtest.NewEmpty(t).Conn(t))
	in := newInstallation(t, server.DSN)
	dump := func() string {
		file := filepath.Join(t.TempDir(), "dump")
		output(t, exec.Command(filepath.Join(server.BinDir, "pg_dump"), "--format=custom", "--file="+file, "--dbname="+in.dsn))
		return file
	}
	restore := func(file string) *exec.Cmd {
		return exec.Command(filepath.Join(server.BinDir, "pg_restore"), "--single-transaction", "--dbname="+in.dsn, file)
	}
	installExtensionFiles(t, server, releases[3])
	in.exec(`CREATE EXTENSION regent`)
	in.storeOldRows()
	ofRelease4 := dump()
	installExtensionFiles(t, server, releases[7])
	in.exec(`ALTER EXTENSION regent UPDATE`)
	in.exec(`CALL queen.run_maintenance_v1()`)
	ofRelease8 := dump()
	in.exec(`DROP EXTENSION regent; DROP SCHEMA IF EXISTS queen, queen_streams`)
	installExtensionFiles(t, server, current)

	out, err := restore(ofRelease4).CombinedOutput()
	require.Error(t, err, "no list would show these dead letters")
	require.Contains(t, string(out), "log_dlq_queue_id_check")

	output(t, restore(ofRelease8))
	in.pushRandomIDs(100, 100)
	require.Len(t, in.query(`SELECT consumer_group FROM queen.list_dead_letters_v1('events')`), 2)
	in.exec(`SELECT queen.seek_consumer_group_v1('events', 'early', true)`)
	require.Equal(t, []string{"completed {[0,4),[5,6)}", "dead_letter {[4,5)}"}, in.query(`SELECT concat_ws(' ', s.state, s.offsets)
		FROM queen.log_consumers c, queen._states(c.partition_id, 'early', 0, 5, now()) s WHERE c.consumer_group = 'early' ORDER BY 1`))
	in.run(current, "", "verify", "--dsn", in.dsn)
}

// beginCopy upgrades the rows of storeOldRows to release 8, whose maintenance then copies the first few hashes.
func (in *installation) beginCopy(upgrade upgrader) {
	in.storeOldRows()
	require.NoError(in.t, upgrade(releases[7]))
	in.exec(`SELECT queen.log_reclaim_step_v1(3)`)
	require.Equal(in.t, []string{"copying"}, in.query(`SELECT state FROM queen.log_hashes_upgrade WHERE base_offset >= 0`))
	in.requireOldRows(100)
}

func TestEarlierCopyOfHashesIsFinished(t *testing.T) {
	useEarlierReleases(t)
	forEachWay(t, releases[3], func(t *testing.T, in *installation, upgrade upgrader) {
		in.beginCopy(upgrade)
		early := in.session(t)
		early.exec(`BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1`)
		upgraded := make(chan error, 1)
		go func() { upgraded <- upgrade(current) }()
		in.session(t).awaitRow("the new functions, or a later index that waits for the snapshot", `
			SELECT FROM queen.schema_functions WHERE release = $1
			UNION ALL
			SELECT FROM pg_stat_progress_create_index WHERE datname = current_database() AND phase LIKE 'waiting%'`, current.release)

		_, err := early.conn.Exec(t.Context(), `SELECT queen.push_v1('random', '1', 'p', md5('95'))`)
		var refusal *pgconn.PgError
		require.ErrorAs(t, err, &refusal, "a snapshot that lacks the copies must not store a duplicate")
		require.Equal(t, "40001", refusal.Code)
		early.exec(`ROLLBACK`)
		require.NoError(t, <-upgraded)
		in.requireMigrated(100)
	})
}

// Release 8 recorded an unfinished upgrade in a table of its own, and the installed release could go on storing rows.
func TestEarlierUnfinishedUpgradeIsTakenOver(t *testing.T) {
	useEarlierReleases(t)
	for name, failsIf := range map[string]string{
		"before migration 16":  `to_regclass('queen.log_partitions_scan_idx') IS NOT NULL AND tg_tag = 'ALTER TABLE'`,
		"after the migrations": `to_regproc('queen._hash_matches') IS NOT NULL`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in := install(t, releases[0])
			in.exec(`CREATE FUNCTION public.interrupt() RETURNS event_trigger LANGUAGE plpgsql AS $$
				BEGIN
					IF ` + failsIf + ` THEN
						RAISE 'interrupted';
					END IF;
				END $$;
				CREATE EVENT TRIGGER interrupt ON ddl_command_end EXECUTE FUNCTION public.interrupt()`)
			require.ErrorContains(t, in.migrateUp(releases[7]), "interrupted")
			in.exec(`DROP EVENT TRIGGER interrupt`)
			in.storeOldRows()
			require.NoError(t, in.migrateUp(current))
			in.requireMigrated(100)
			in.exec(`SELECT queen.log_refresh_all_stats_v1(p_wait => true)`)
			require.Empty(t, in.query(`SELECT attname::text FROM pg_attribute WHERE attrelid = 'queen.group_stats'::regclass AND attname ~ '^pinned'`))
		})
	}
}

func TestEarlierServerThatIsRunningStopsTheUpgrade(t *testing.T) {
	useEarlierReleases(t)
	forEach(t, []*tree{earlier[0], earlier[len(earlier)-1]}, func(t *testing.T, released *tree) {
		in := install(t, released)
		stop := in.serve(released)
		in.awaitRow("the server to listen", `SELECT FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'regent listen'`)
		require.Regexp(t, fmt.Sprintf(`exit status 1: .*servers before 0\.%d\.0 cannot run`, latest.release), in.migrateUp(current))
		require.Contains(t, in.run(released, "", "migrate", "status"), `"current"`)
		stop()
		require.NoError(t, in.migrateUp(current))
	})
}
