package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/overlay"
)

func TestUpgradeByMigration(t *testing.T) {
	t.Parallel()
	testUpgradeByMigration(t, latest)
}

func TestEarlierReleasesUpgradeByMigration(t *testing.T) {
	useEarlierReleases(t)
	forEach(t, earlier, testUpgradeByMigration)
}

func testUpgradeByMigration(t *testing.T, released *tree) {
	in := install(t, released)
	testUpgrade(t, in, released, jobKinds, func() { in.run(current, "", "migrate", "up") })
}

// The update script has the migrations of TestUpgradeByMigration, so a part of its data suffices.
func TestFurtherUpgradeByExtension(t *testing.T) {
	t.Parallel()
	in, update := installExtension(t, latest)
	testUpgrade(t, in, latest, jobKinds[:2], update)
}

func TestEarlierReleasesUpgradeByExtension(t *testing.T) {
	useEarlierReleases(t)
	forEach(t, earlier, func(t *testing.T, released *tree) {
		in, update := installExtension(t, released)
		in.storeFixtures(released)
		stop := in.serve(released)
		in.pushEncrypted()
		stop()
		in.requireUnchanged(released, update)
		in.runFixtures(released, "after.sql")
	})
}

// installExtension installs a release as an extension, and returns a function that updates it to the current version.
func installExtension(t *testing.T, released *tree) (in *installation, update func()) {
	server := overlay.Start(t, dbtest.NewEmpty(t).Conn(t))
	in = newInstallation(t, server.DSN)
	require.NoError(t, os.CopyFS(server.ExtensionDir, os.DirFS(released.path("bin/extension"))))
	in.exec(`CREATE EXTENSION regent`)
	in.logIn(released)
	return in, func() {
		require.NoError(t, os.Remove(filepath.Join(server.ExtensionDir, "regent.control")))
		require.NoError(t, os.CopyFS(server.ExtensionDir, os.DirFS(current.path("bin/extension"))))
		in.exec(`ALTER EXTENSION regent UPDATE`)
	}
}

// testUpgrade stores every kind of data with a release, upgrades, and uses the data with the current version.
func testUpgrade(t *testing.T, in *installation, released *tree, kinds []jobKind, upgrade func()) {
	in.storeFixtures(released)
	if released.release >= 2 {
		in.writeArchives(released)
	}
	stop := in.serve(released)
	in.pushEncrypted()
	in.interruptFilePush(released)
	tenant := in.storeForTenant(released)
	var jobs storedJobs
	if released.release >= 5 {
		jobs = in.storeJobs(released, slices.Concat(released.jobCases(), slowJobCases), kinds)
	}
	if released.release >= 7 {
		jobs = append(jobs, in.storeJobs(released, []jobCase{replayedFromSpool}, kinds)...)
	}
	if released.release >= 2 {
		in.scheduleTimers()
		in.interruptCSVPush(released)
	}
	if released.release >= 5 {
		jobs = append(jobs, in.storeJobs(released, []jobCase{dueTimers}, kinds)...)
	}
	if released.release >= 6 {
		jobs = append(jobs, in.storeJobs(released, []jobCase{failureHook}, kinds)...)
	}
	var kafka *kafkaSession
	if released.release >= 4 {
		kafka = in.startKafka(released)
	}
	spooled := in.spoolMessages()
	if released.release >= 3 {
		in.spoolHeaders()
		in.setEncryptedSchedule()
	}
	stop()

	in.requireUnchanged(released, upgrade)
	jobs.unencrypted().requireKept() // before maintenance can convert anything
	in.runFixtures(released, "after.sql")

	stop = in.serve(current)
	in.drainSpool()
	if released.release >= 6 {
		require.Contains(t, in.request("GET", "/jobs/"+spooled+"?consumerGroup=check", ""), `"state":"running"`)
	}
	require.Equal(t, []string{`{"card": "4111"}`, `"spooled"`}, in.pop("vault"))
	require.Equal(t, []string{`"held"`}, in.popAs("courier", "parcels"))
	require.Equal(t, []string{`"of the tenant"`}, tenant.pop("vault"))
	in.resumeFilePush(current)
	require.Contains(t, in.run(current, "", "kv", "delete", "app", strings.Repeat("é", 1024), "--yes"), `"applied": true`)
	client := current
	if released == latest {
		client = latest
	}
	in.useCLI(client, "by-http")
	in.useCLI(client, "by-sql", "--dsn", in.dsn)
	in.exec(`CALL queen.run_maintenance_v1()`)
	jobs.requireKept()
	if released.release >= 2 {
		in.requireEnvelopesAreBound()
		in.fireTimers()
		in.resumeCSVPush(released)
	}
	if released.release >= 3 {
		in.requireSpooledHeaders()
		in.fireEncryptedSchedule()
		in.requireEveryTick()
	}
	if released.release >= 4 {
		kafka.finish()
		in.requireFeedCopies()
	}
	if released.release >= 7 {
		in.redriveFromGaps()
	}
	if released.release >= 8 {
		in.resumeDelayedJobs()
	}
	if released.release >= 9 {
		in.resumeSteps()
	}
	jobs.finish()
	if released.release >= 2 {
		stop()
		in.continueArchives(released)
	}
	in.run(current, "", "verify")
	in.requireNoLeftovers()
}

// requireNoLeftovers checks that an upgrade has left exactly the functions and views of a new installation.
func (in *installation) requireNoLeftovers() {
	const objects = `SELECT format('%s(%s)', proname, oidvectortypes(proargtypes)) FROM pg_proc WHERE pronamespace = 'queen'::regnamespace
		UNION ALL SELECT viewname::text FROM pg_views WHERE schemaname = 'queen'`
	require.ElementsMatch(in.t, newInstallation(in.t, dbtest.New(in.t).DSN).query(objects), in.query(objects))
}

// storeFixtures stores the data that after.sql checks.
func (in *installation) storeFixtures(released *tree) {
	in.runFixtures(released, "before.sql")
	for range 3 {
		in.exec(`CALL queen.run_maintenance_v1()`)
	}
	in.releaseBehindScan()
}

// pushEncrypted stores the message that after.sql expects from a server.
func (in *installation) pushEncrypted() {
	in.request("POST", "/push", `{"items":[{"queue":"vault","payload":{"card": "4111"}}]}`)
}

// requireUnchanged requires that an upgrade leaves the data of storeFixtures as it is.
func (in *installation) requireUnchanged(released *tree, upgrade func()) {
	for release := 8; release <= released.release; release++ {
		in.exec(fmt.Sprintf(`CALL pg_temp.interrupt%d()`, release))
	}
	if released.release >= 7 {
		in.exec(readFile(in.t, released.fixture("format.sql")))
	}
	before := in.snapshot(released)
	upgrade()
	require.Equal(in.t, before, in.snapshot(released))
	in.run(current, "", "verify")
}

// runFixtures runs an SQL file of a release and of all earlier ones.
func (in *installation) runFixtures(released *tree, name string) {
	in.t.Helper()
	for _, r := range releases[:released.release] {
		in.exec(readFile(in.t, r.fixture(name)))
	}
}

// snapshot returns the stored data as the functions in before.sql describe it.
func (in *installation) snapshot(released *tree) (rows []string) {
	for _, r := range releases[:released.release] {
		rows = append(rows, in.query(fmt.Sprintf(`SELECT stored FROM pg_temp.snapshot%d() stored ORDER BY 1`, r.release))...)
	}
	return rows
}

// releaseBehindScan leaves pending messages that a release finds only through the list in the group's watermark row.
// A version that reads this row differently must still deliver them.
func (in *installation) releaseBehindScan() {
	await(in.t, "the scan to pass the leased partitions", func() bool {
		in.exec(`CALL queen.run_maintenance_v1()`)
		require.Empty(in.t, in.query(`SELECT partition FROM queen.pop_v1('parcels', 1, 'courier')`))
		return len(in.query(`SELECT '' FROM queen.consumer_watermarks WHERE consumer_group = 'courier' AND cardinality(held) = 2`)) > 0
	})
	in.exec(`SELECT queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id, 'courier', 'retry') FROM parcels WHERE partition = 'returned'`)
}

// pausePushes makes the server spool its pushes, or stop doing so.
func (in *installation) pausePushes(paused bool) {
	// After a change over HTTP, a released server's periodic read can briefly restore the old value, so wait for that read.
	in.exec(`SELECT queen.set_maintenance_v1(p_push_paused => $1)`, paused)
	await(in.t, "the server to read the switch", func() bool {
		return strings.Contains(in.request("GET", "/system/shared-state", ""), fmt.Sprintf(`"maintenance_mode":%t`, paused))
	})
}

// spoolMessages returns the reference of the first message for the queue late, if the server gives one.
func (in *installation) spoolMessages() string {
	in.pausePushes(true)
	spooled := in.request("POST", "/push", `{"items":[{"queue":"vault","payload":"spooled"},
		{"queue":"late","payload":1.50},{"queue":"late","payload":2,"transactionId":"two"}]}`)
	require.Equal(in.t, 3, strings.Count(spooled, `"buffered"`))
	return decode[[]struct{ Reference string }](in, spooled)[1].Reference
}

func (in *installation) drainSpool() {
	in.request("POST", "/system/maintenance", `{"enabled":false}`)
	in.awaitEmptySpool()
	require.Equal(in.t, []string{"1.50", "2"}, in.pop("late"))
}

func (in *installation) awaitEmptySpool() {
	await(in.t, "an empty spool", func() bool {
		return strings.Contains(in.request("GET", "/system/maintenance", ""), `"bufferedMessages":0`)
	})
}

// spoolHeaders adds to the spool of spoolMessages. The queue is spread, which the spool leaves to the database.
func (in *installation) spoolHeaders() {
	in.exec(`SELECT queen.configure_queue_v1('late-spread', '{"spreadPartitions": 4}')`)
	spooled := in.request("POST", "/push", `{"items":[{"queue":"late-spread","key":"k","payload":1},
		{"queue":"late-spread","key":"k","payload":2,"headers":{"empty":"","text":"\"é\""}}]}`)
	require.Equal(in.t, 2, strings.Count(spooled, `"buffered"`))
}

func (in *installation) requireSpooledHeaders() {
	require.Equal(in.t, []string{"1", `2 {"empty":"","text":"\"é\""}`}, in.pop("late-spread"))
}

// requireFeedCopies resumes the feed of before.sql, and requires that the server copies a further message, once.
func (in *installation) requireFeedCopies() {
	in.exec(`SELECT queen.set_group_controls_v1('accounts', 'feed:accounts-fed', '{"paused": false}'),
		queen.push_v1('accounts', '"next"', 'anna')`)
	const copies = `SELECT payload::text FROM queen.read_v1('accounts-fed', 'Default-0')`
	want := in.query(`SELECT payload::text FROM queen.read_v1('accounts', 'anna')`)
	await(in.t, "the feed", func() bool { return len(in.query(copies)) >= len(want) })
	require.Equal(in.t, want, in.query(copies))
}

// redriveFromGaps runs the dead letters of before.sql whose messages retention has removed. after.sql cannot, because pushes
// are still paused.
func (in *installation) redriveFromGaps() {
	const deadLetters = `FROM gaps g, LATERAL queen.get_job_v2(g.reference) j WHERE g.i = 3`
	in.exec(`SELECT queen.replay_dead_letter_v1(j.dead_letter_id) ` + deadLetters)
	require.Equal(in.t, []string{"{3}", "{3}"}, in.query(`SELECT pg_temp.run_jobs(queue)::text FROM gaps WHERE i = 3`))
	require.Equal(in.t, []string{"completed", "completed"}, in.query(`SELECT j.state `+deadLetters))
}

// resumeDelayedJobs runs the jobs of before.sql whose timers could not fire during after.sql.
func (in *installation) resumeDelayedJobs() {
	in.awaitRow("the debounced job", `SELECT FROM debounced d, LATERAL queen.get_job_v2(d.reference) j WHERE d.i = 2 AND j.state = 'pending'`)
	require.Equal(in.t, []string{"{1}"}, in.query(`SELECT pg_temp.run_jobs('debounced')::text`))
	in.awaitRow("the delayed job", `SELECT FROM delayed d, LATERAL queen.get_job_v2(d.reference) j WHERE j.state = 'pending'`)
	require.Equal(in.t, []string{`"early"`}, in.query(`SELECT (queen.get_journal_v1(reference) #> '{entries,0,value}')::text FROM delayed`))
}

// resumeSteps continues the jobs of before.sql that depend on checks and timers.
func (in *installation) resumeSteps() {
	in.exec(`CALL pg_temp.resume9()`)
	parent := in.query(`SELECT (pg_temp.job('sealed parent')).reference`)[0]
	in.awaitRow("the encryption of a child's output", `SELECT FROM queen.job_children WHERE encrypted AND output::text NOT LIKE '%secret%'`)
	require.Contains(in.t, in.request("GET", "/jobs/"+parent+"/children?name=parts", ""), `"output":"secret"`)
}

const otherTenant = "b0000000-0000-4000-8000-000000000001"

// storeForTenant pushes an encrypted message as a second tenant, and returns that tenant's view of the installation.
func (in *installation) storeForTenant(r *tree) *installation {
	tenant := *in
	tenant.token = in.createKey(r, "shop", "--tenant", otherTenant)
	tenant.request("POST", "/configure", `{"queue":"vault","options":{"encryptionEnabled":true}}`)
	tenant.request("POST", "/push", `{"items":[{"queue":"vault","payload":"of the tenant","transactionId":"only"}]}`)
	return &tenant
}

// requireEnvelopesAreBound copies an envelope of each tenant into a queue of the default tenant, which can decrypt only
// its own.
func (in *installation) requireEnvelopesAreBound() {
	envelopes := in.query(`SELECT payload::text FROM queen.read_v1('vault', p_from_offset => 0, p_max_rows => 1)
		UNION ALL
		SELECT m.payload FROM json_array_elements(queen.get_queue_v1('vault', $1) -> 'partitions') p,
			LATERAL queen.get_message_v1((p ->> 'id')::uuid, 'only', $1) m`, otherTenant)
	require.Len(in.t, envelopes, 2)
	in.exec(`SELECT queen.configure_queue_v1('copies', '{"encryptionEnabled": true}')`)
	for _, envelope := range envelopes {
		in.exec(`SELECT queen.push_v1('copies', $1::text::json)`, envelope)
	}
	require.Equal(in.t, []string{`{"card": "4111"}`, envelopes[1]}, in.pop("copies"))
}
