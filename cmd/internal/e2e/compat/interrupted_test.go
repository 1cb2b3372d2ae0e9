package compat

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// interrupter ends a session at its first schema change after the migration that its setting test.stop_after names.
const interrupter = `
CREATE FUNCTION public.reached() RETURNS bigint LANGUAGE sql AS 'SELECT max(version_id) FROM queen.schema_migrations';
CREATE FUNCTION public.interrupt() RETURNS event_trigger LANGUAGE plpgsql AS $$
BEGIN
    IF public.reached() >= current_setting('test.stop_after', true)::int THEN
        PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(60);
    END IF;
END $$;
CREATE EVENT TRIGGER interrupt ON ddl_command_end EXECUTE FUNCTION public.interrupt()`

// pendingMigrations returns the versions that an upgrade has yet to apply.
func (in *installation) pendingMigrations() []int {
	return decode[struct{ Pending []int }](in, in.run(current, "", "migrate", "status")).Pending
}

// migrateUntil runs an upgrade that ends after a migration. The database must have the interrupter.
func (in *installation) migrateUntil(version int) {
	cmd := in.command(current, "migrate", "up")
	cmd.Env = append(cmd.Env, fmt.Sprint("PGOPTIONS=-c test.stop_after=", version))
	out, err := cmd.CombinedOutput()
	require.Error(in.t, err, "%s", out)
	require.Contains(in.t, string(out), "57P01")
	require.NotEmpty(in.t, in.query(`SELECT '' WHERE public.reached() >= $1`, version), "%s", out)
}

// lastMigration returns the number of the last migration of a tree. They are numbered from 1, without gaps.
func (r *tree) lastMigration(t *testing.T) int {
	files, err := filepath.Glob(r.path("sql/migrations/*.sql"))
	require.NoError(t, err)
	return len(files)
}

// Runs of migrate up are interrupted in each unreleased migration, and then in the replacement of the functions. The
// released server must keep working, and another one must be able to start. Like the rolling upgrade, this does not share
// the processors with other tests.
func TestUpgradeInterruptedAfterEachStep(t *testing.T) {
	in := install(t, latest)
	in.runFixtures(latest, "before.sql")
	in.exec(interrupter)
	in.serve(latest)
	kinds := jobKinds
	if len(in.pendingMigrations()) == 0 {
		kinds = kinds[:1] // the release works on its own tables, as in TestUpgradeByMigration
	}
	jobs := in.storeJobs(latest, latest.jobCases(), kinds)
	traffic := in.startTraffic()

	last := current.lastMigration(t)
	for version := latest.lastMigration(t); version <= last; version++ {
		in.migrateUntil(version)
		newInstallation(t, in.dsn).serve(latest)()
		traffic.awaitProgress()
		if version == last { // what a migration breaks usually stays broken
			in.startKafka(latest).finish()
			traffic.paused(func() {
				jobs.requireKept()
				jobs.finish()
				jobs = in.storeJobs(latest, latest.jobCases(), kinds)
			})
		}
		in.exec(`SELECT queen.log_refresh_all_stats_v1(p_wait => true)`)
		in.exec(`CALL queen.run_maintenance_v1()`)
	}

	traffic.replaceFunctions(func() { in.run(current, "", "migrate", "up") })
	in.run(current, "", "migrate", "up", "--if-needed")
	newInstallation(t, in.dsn).serve(current)()
	traffic.finish()
	jobs.requireKept()
	jobs.finish()
	in.run(current, "", "verify")
}

// An upgrade can stop before it replaces the functions, so the tables must accept whatever the latest release writes.
func TestReleasedFunctionsOnMigratedTables(t *testing.T) {
	t.Parallel()
	in := install(t, latest)
	in.exec(interrupter)
	in.migrateUntil(current.lastMigration(t))
	in.storeFixtures(latest)
	before := in.snapshot(latest)
	in.run(current, "", "migrate", "up")
	require.Equal(t, before, in.snapshot(latest))
	in.run(current, "", "verify")
}

// A migration tool upgrades in one transaction, which needs the locks of all migrations at once.
func TestPlainUpgradeUnderLoad(t *testing.T) {
	in := install(t, latest)
	in.serve(latest)
	traffic := in.startTraffic()
	traffic.replaceFunctions(func() { in.upgradeByScript(latest) })
	traffic.finish()
	in.run(current, "", "verify")
}

func TestEarlierReleasesUpgradeByScript(t *testing.T) {
	useEarlierReleases(t)
	forEach(t, earlier, func(t *testing.T, released *tree) {
		in := install(t, released)
		in.upgradeByScript(released)
		in.run(current, "", "verify")
	})
}

func (in *installation) upgradeByScript(released *tree) {
	in.exec(in.run(current, "", "migrate", "print", "--from", fmt.Sprint(released.release)))
	require.Contains(in.t, in.run(current, "", "migrate", "status"), `"state": "current"`)
}
