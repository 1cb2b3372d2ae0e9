package compat

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// frequentLoops lists the latest release's maintenance loops that can run every ten seconds.
var frequentLoops = []string{
	"settle", "retention", "compaction", "reclaim", "stats", "retained bytes", "metrics",
	"timers", // which also fires schedules, and checks the jobs with steps
	"dead letters", "kv expiry", "kv usage", "stream expiry", "feed", "time index",
}

// During a rolling upgrade, the latest release's server keeps running on the new schema. It does all its work before the
// migration too, so that its connections hold statements that were prepared for the old functions.
//
// The server must log no warning afterward, not even for a timeout, so the test does not run beside the others.
func TestReleasedServerSurvivesMigration(t *testing.T) {
	programs := slices.DeleteFunc(golang.programs(t, latest, latest), func(p program) bool {
		return p.startsServer() || p.kind() == "batch_worker" // it needs an unordered queue
	})
	in := install(t, latest)
	in.runFixtures(latest, "before.sql") // gives maintenance something to do
	in.exec(`SELECT queen.configure_queue_v1('jsonl-encrypted', '{"encryptionEnabled": true}')`)
	in.serve(latest, append(sinkSettings("jsonl"), "LOG_LEVEL=debug", "RETENTION_INTERVAL=1000", "STATS_INTERVAL_MS=1000",
		"RETAINED_BYTES_INTERVAL_MS=1000", "METRICS_FLUSH_MS=1000", "REGENT_COMPACTION_INTERVAL_MS=1000", "QUEEN_KV_USAGE_EVERY_MS=1000")...)
	work := func(label string) {
		in.useCLI(latest, label)
		for _, p := range programs {
			in.runProgram(p)
		}
		in.archiveMessages(latest, "jsonl", label)
		in.startKafka(latest).finish()
		in.requireFeedCopies()
	}

	work("before")
	steps := ofKind(programs, "steps")
	halfway := strings.Fields(in.runScript(steps, latest, "halfway", "store"))
	running := in.startWorker(ofKind(programs, "worker"))
	kafka := in.startKafka(latest)
	in.run(current, "", "migrate", "up")
	in.awaitRow("the calls that began before the upgrade ended", `SELECT FROM pg_stat_activity
		WHERE datname = current_database() AND xact_start < $1::text::timestamptz HAVING count(*) = 0`, in.query(`SELECT now()::text`)[0])
	running.finishAfterUpgrade()
	// A maintenance step that was running while the functions were replaced may have failed, and has now logged that.
	migrated := len(readFile(t, in.logPath()))
	require.Equal(t, scripts["steps"], in.runScript(steps, latest, "halfway", halfway...))
	work("after")
	in.requireEveryTick()
	throughServer := slices.DeleteFunc(slices.Clone(jobKinds), func(k jobKind) bool { return !k.overHTTP })
	in.storeJobs(latest, latest.jobCases(), throughServer).finish()
	kafka.finish()
	// An application is restarted during the rollout, or rolled back, and must leave the schema as it is.
	newInstallation(t, in.dsn).serve(latest, "QUEEN_APPLY_SCHEMA=true")()
	require.Contains(t, in.run(current, "", "migrate", "status"), `"state": "current"`)

	for _, loop := range frequentLoops {
		ran := regexp.MustCompile(`maintenance ran.*\Wloop\W+` + loop + `\W+worked`)
		await(t, "the loop "+loop, func() bool { return ran.MatchString(readFile(t, in.logPath())[migrated:]) })
	}
	require.Empty(t, warnings(readFile(t, in.logPath())[migrated:]))
	in.run(current, "", "verify")
}

// The next release is imitated by a migration, a changed function and its rows in the history.
func TestServerStartsOnLaterSchema(t *testing.T) {
	t.Parallel()
	in := install(t, current)
	in.exec(`ALTER TABLE queen.queues ADD COLUMN later int;
		CREATE FUNCTION queen.later_v1() RETURNS int LANGUAGE sql AS 'SELECT 1';
		INSERT INTO queen.schema_migrations (version_id, is_applied) SELECT max(version_id) + 1, true FROM queen.schema_migrations;
		INSERT INTO queen.schema_functions (release, oldest_server, hash, catalogue)
		SELECT release + 1, oldest_server, 'later', queen._functions_checksum() FROM queen.schema_functions`)
	in.run(current, "", "migrate", "up", "--if-needed")
	for _, migrate := range []string{"false", "true"} {
		stop := in.serve(current, "QUEEN_APPLY_SCHEMA="+migrate)
		in.useCLI(current, "migrate-"+migrate)
		stop()
	}
	in.exec(`SELECT queen.later_v1(); UPDATE queen.schema_functions SET oldest_server = release`)
	out, err := in.command(current, "serve", "--migrate").CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(out), fmt.Sprintf("run release %d of regent", current.release+1))
}
