package models

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// pairChange is a setting of a queue or an action of an operator. It is harmless to jobs unless it has a request.
type pairChange struct {
	name string
	// sql has $group for the task's group. It finds the jobs by their names in the table jobs, and the dead letter in the view letter.
	sql string
	// undo runs before the workers return.
	undo string
	// request begins the row of docs/reference/guarantees.md that allows it to end jobs, and ends names those.
	request string
	ends    func(*sceneJob) bool
	// repeats names the finished jobs that run again.
	repeats func(*sceneJob) bool
	traits  changeTraits
}

type changeTraits int

const (
	mayBeRefused  changeTraits = 1 << iota // it does not suit every task, and is then refused with an error
	mayEndFewer                            // it ends only some of the jobs that it names
	early                                  // it can also come before the definition
	isRefused                              // every task refuses it
	movesKeyless                           // it gives the jobs without a key other partitions, or one order
	addsOrder                              // it gives the later jobs without a key one order
	forgetsIDs                             // it asks for that
	limitsJobs                             // it lets fewer jobs run at once
	feeds                                  // it starts a feed
	holdsWork                              // it holds back jobs and feeds for an hour, or until it is undone
	resetsOptions                          // it undoes the earlier options
	endsWaits                              // it can turn retrying jobs into pending ones
	encrypts                               // it makes the queue refuse plaintext
	storesPayload                          // it stores a payload, which only a server can encrypt
)

func configure(options string) string {
	return `SELECT queen.configure_queue_v1('q', '{` + options + `}')`
}

func is(names ...string) func(*sceneJob) bool {
	return func(j *sceneJob) bool { return strings.Contains(" "+strings.Join(names, " ")+" ", " "+j.name+" ") }
}

func isStored(j *sceneJob) bool { return j.state != "scheduled" }
func isAnyJob(*sceneJob) bool   { return true }

var pairChanges = []pairChange{
	{name: "options that are not enforced", sql: configure(`"ttl": 1, "maxSize": 1, "priority": 9, "retryDelay": 1`), traits: early},
	{name: "labels", sql: configure(`"namespace": "shop", "task": "mail"`), traits: early},
	{name: "waits", sql: configure(`"leaseTime": 1, "minPopWaitTime": 1000, "delayedProcessing": 3600, "windowBuffer": 3600`), traits: holdsWork},
	{name: "retries", sql: configure(`"retryLimit": 1, "retryBackoffMs": 1, "retryBackoffMaxMs": 1, "maxDeliveries": 2`), traits: early},
	{name: "no dead letters", sql: configure(`"deadLetterQueue": false, "dlqAfterMaxRetries": false`)},
	{name: "a short retention", sql: configure(`"retentionEnabled": true, "completedRetentionSeconds": 1`), traits: early},
	{name: "groupIdleSeconds", sql: configure(`"groupIdleSeconds": 300`), traits: early},
	{name: "encryption", sql: configure(`"encryptionEnabled": true`), undo: configure(`"encryptionEnabled": false`), traits: mayBeRefused | encrypts},
	// That is refused while jobs are delayed, but their transactions can commit during the change.
	{name: "encryption of delayed jobs", undo: configure(`"encryptionEnabled": false`), traits: encrypts,
		sql: `UPDATE queen.queues SET encryption_enabled = true WHERE name = 'q' AND NOT EXISTS (SELECT FROM queen.queues WHERE name = 'copies')`},
	{name: "no deduplication", sql: configure(`"dedupWindowSeconds": 0`), traits: forgetsIDs},
	{name: "an archive", traits: early, sql: `SELECT queen.log_sink_due_v1('default', 'server', '{q}');` +
		configure(`"retentionSinkHold": "default", "retentionSinkHoldMaxSeconds": 86400`)},
	{name: "a feed", traits: early | feeds | mayBeRefused, sql: `SELECT queen.configure_queue_v1('copies', '{"numberedPartitions": 1}');` + configure(`"feedQueue": "copies"`)},
	{name: "order on", sql: configure(`"ordered": true`), traits: movesKeyless | limitsJobs},
	{name: "order off", sql: configure(`"ordered": false`), traits: mayBeRefused | movesKeyless},
	{name: "spreadPartitions", sql: configure(`"spreadPartitions": 7`), traits: mayBeRefused | movesKeyless},
	{name: "numberedPartitions", sql: configure(`"numberedPartitions": 2`), traits: mayBeRefused | movesKeyless},
	{name: "compaction", traits: mayBeRefused | movesKeyless, // no job has a message key
		sql: configure(`"cleanupPolicy": "compact,delete", "minCompactionLagSeconds": 1, "deleteRetentionSeconds": 1`)},
	{name: "a manifest", sql: `SELECT queen.configure_queue_v1('q', '{"dedupWindowSeconds": 7776000}', 'replace')`, traits: mayBeRefused | resetsOptions},

	{name: "a deployment that adds order", traits: mayBeRefused | addsOrder, sql: `SELECT queen.define_job_queue_v1('q', $definition::jsonb || '{"ordered": true}')`},
	{name: "a rollback", traits: mayBeRefused,
		sql: `SELECT queen.define_job_queue_v1('q', $definition::jsonb || '{"retryLimit": 9}'); SELECT queen.retire_definition_v1('q', 2)`},
	{name: "a pause", sql: `SELECT queen.pause_queue_v1('q')`, undo: `SELECT queen.resume_queue_v1('q')`},
	{name: "a limit", sql: `SELECT queen.set_group_controls_v1('q', $group, '{"maxConcurrency": 1}')`, traits: limitsJobs},
	{name: "a pause of the servers", sql: `SELECT queen.set_maintenance_v1(true, true)`, undo: `SELECT queen.set_maintenance_v1(false, false)`, traits: holdsWork},
	{name: "switches and quotas", sql: `SELECT queen.set_kv_switches_v1(false, false), queen.set_kv_quota_v1(p_max_timers => 1)`,
		undo: `SELECT queen.set_kv_switches_v1(true, true)`},
	{name: "a subscription time", sql: `SELECT queen.update_subscription_v1($group, (now() + '1 minute')::text)`},
	{name: "a seek to the beginning", sql: `SELECT queen.seek_consumer_group_v1('q', $group, p_timestamp => '2000-01-01')`, traits: isRefused},
	{name: "a seek to the end", traits: isRefused,
		sql: `SELECT queen.continue_group_reset_v1(queen.seek_consumer_group_v1('q', $group, true, p_in_steps => true))`},
	{name: "deleting the group", sql: `SELECT queen.delete_consumer_group_v1($group, 'q')`, traits: isRefused},
	{name: "autoAck", sql: `SELECT queen.pop_v2('q', 100, $group, p_auto_ack => true)`, traits: isRefused},
	{name: "changes of the kind", sql: `SELECT queen.adopt_task_v1('q'), queen.detach_task_v1('q', p_dry_run => true)`},
	{name: "a seek of another group", sql: `SELECT queen.seek_consumer_group_v1('q', 'audit', true)`},
	{name: "deleting another group", sql: `SELECT queen.delete_consumer_group_v1('audit')`},
	{name: "a cancellation for another group", sql: `SELECT queen.cancel_jobs_step_v1('{"queue": "q", "consumerGroup": "audit", "state": "pending"}')
		FROM queen.group_status WHERE queue = 'q' AND consumer_group = 'audit'`}, // an earlier change may have deleted it
	{name: "a stream", traits: mayBeRefused, sql: `SELECT queen.register_stream_query_v1('s', 'q', 'h'); SELECT queen.set_stream_expiry_v1('s', 1)`,
		undo: `SELECT queen.delete_stream_query_v1('s')`},
	{name: "deleting an archive", traits: mayBeRefused, sql: `SELECT queen.log_sink_due_v1('old', 'server', '{q}'); SELECT queen.delete_sink_v1('old', 'q')`},
	{name: "repairs", sql: `SELECT queen.repair_clock_v1(), queen.repair_sequences_v1()`},
	{name: "retrying at once", traits: endsWaits,
		sql: `SELECT queen.retry_job_v1(reference) FROM jobs WHERE name = 'retrying'; SELECT queen.retry_jobs_step_v1('{"queue": "q"}')`},
	{name: "signals", sql: `SELECT queen.signal_job_v1(reference, 'unused') FROM jobs WHERE name IN ('postponed', 'pending', 'delayed', 'failed')`},
	{name: "a value for a task without a mailbox", traits: isRefused, sql: `SELECT queen.send_to_job_v1(reference, 'null') FROM jobs WHERE name = 'pending'`},
	{name: "changing a schedule", traits: storesPayload, sql: `SELECT queen.pause_schedule_v1('q', 'user-1'); SELECT queen.pause_schedule_v1('q', 'user-1', false);
		SELECT queen.set_schedule_v1('q', 'unused', '@yearly', '0'); SELECT queen.delete_schedule_v1('q', 'unused')`},

	{name: "a redrive", sql: `SELECT queen.redrive_dead_letters_step_v1('q')`, repeats: is("failed"), traits: storesPayload},
	{name: "a redrive of jobs", sql: `SELECT queen.redrive_jobs_step_v1('{"queue": "q"}')`, repeats: is("failed"), traits: storesPayload},
	{name: "a repeated redrive of jobs", sql: `SELECT queen.redrive_jobs_step_v1('{"queue": "q", "actionId": "a"}') FROM generate_series(1, 2)`,
		repeats: is("failed"), traits: storesPayload},
	{name: "a rewind of jobs to a step that they lack", sql: `SELECT queen.redrive_jobs_step_v1('{"queue": "q", "fromStep": "unknown"}')`},
	{name: "a redrive by reference", sql: `SELECT queen.redrive_job_v1(reference) FROM jobs WHERE name = 'failed'`, repeats: is("failed"), traits: storesPayload},
	{name: "a redrive by id", sql: `SELECT queen.replay_dead_letter_v1(id) FROM letter`, repeats: is("failed"), traits: storesPayload},
	{name: "a redrive by message", sql: `SELECT queen.retry_message_v1(partition_id, transaction_id) FROM letter`, repeats: is("failed"), traits: storesPayload},

	{name: "a cancellation", sql: `SELECT queen.cancel_job_v1(reference) FROM jobs WHERE name IN ('retrying', 'delayed')`,
		request: "a cancellation", ends: is("retrying", "delayed")},
	{name: "a forced cancellation", sql: `SELECT queen.cancel_job_v2(reference, p_force => true) FROM jobs WHERE name IN ('retrying', 'delayed')`,
		request: "a cancellation", ends: is("retrying", "delayed")},
	{name: "a cancellation by a filter", sql: `SELECT queen.cancel_jobs_step_v1('{"queue": "q", "state": "pending"}')`,
		request: "a cancellation", ends: func(j *sceneJob) bool { return j.state == "pending" }},
	{name: "a cancellation of dead letters without a hook", sql: `SELECT queen.cancel_jobs_step_v1('{"queue": "q", "state": "dead_letter"}')`},
	{name: "deleting a timer", sql: `SELECT queen.cancel_timer_v1(queue, timer_key) FROM queen.log_timers WHERE queue = 'q'`,
		request: "a cancellation", ends: is("delayed")},
	{name: "giving up on a job", request: "making a job a dead letter", ends: is("retrying"), traits: mayBeRefused,
		sql: `SELECT queen.dead_letter_message_v1('q', $group, j.partition, j.offset) FROM jobs, queen.get_job_v2(reference) j WHERE name = 'retrying'`},
	{name: "deadLetterRetentionSeconds", sql: configure(`"deadLetterRetentionSeconds": 86400`), request: "deleting dead letters", ends: is("failed"), traits: early},
	{name: "deleting a dead letter", sql: `SELECT queen.delete_dead_letter_v1(id) FROM letter`, request: "deleting dead letters", ends: is("failed")},
	{name: "deleting a message", sql: `SELECT queen.delete_message_v1(partition_id, transaction_id) FROM letter`, request: "deleting dead letters", ends: is("failed")},
	{name: "deleting dead letters", sql: `SELECT queen.delete_dead_letters_v1('q')`, request: "deleting dead letters", ends: is("failed")},
	{name: "deleting dead letters in steps", sql: `SELECT queen.delete_dead_letters_step_v1('q')`, request: "deleting dead letters", ends: is("failed")},
	{name: "retentionSeconds", sql: configure(`"retentionEnabled": true, "retentionSeconds": 2592000`), request: "`retentionSeconds`", ends: isWaiting, traits: early},
	{name: "maxWaitTimeSeconds", sql: configure(`"maxWaitTimeSeconds": 2592000`), request: "`retentionSeconds`", ends: isWaiting, traits: early},
	{name: "a limit on size", sql: configure(`"retentionEnabled": true, "retentionMessages": 1, "retentionBytes": 1`), request: "`retentionSeconds`",
		ends: func(j *sceneJob) bool { return j.state != "dead_letter" }, traits: early | mayEndFewer},
	{name: "deleting the queue", sql: `SELECT queen.delete_queue_v1('q')`, request: "deleting the queue", traits: mayBeRefused | forgetsIDs,
		ends: isAnyJob},
}

// isWaiting reports whether a job is stored and unfinished.
func isWaiting(j *sceneJob) bool {
	return isStored(j) && j.state != "completed" && j.state != "dead_letter"
}

// notActions matches the public functions that are no actions on a queue: those that only read, those of producers and
// workers, and those for stored keys, stream state, traces and API keys. It also matches the procedures that only repeat a listed step.
var notActions = regexp.MustCompile(`^(get|list|check|verify|doctor|measure|` +
	`push|enqueue|rerun_jobs|schedule|fire_schedule|ensure_job_queue|pop|ack|nack|refuse_job|hold_jobs|set_output|set_progress|emit|record_result|(begin|finish)_step|run_maintenance|(cancel|retry|redrive)_jobs|` +
	`kv|put_stream_state|record_trace|create_api_key|revoke_api_key)_`)

func TestPairsListEveryChange(t *testing.T) {
	t.Parallel()
	page, err := guaranteesPage()
	require.NoError(t, err)
	rows, calls := regexp.MustCompile(`\[|\]\([^)]*\)`).ReplaceAllString(string(page), ""), ""
	for _, c := range pairChanges {
		require.Equal(t, c.ends != nil, c.request != "", "%s needs both a request and the jobs that it ends", c.name)
		require.True(t, strings.Contains(rows, "\n| "+c.request), "docs/reference/guarantees.md does not list the request %q", c.request)
		calls += c.sql + c.undo
	}
	db := dbtest.Reused(t)
	for _, key := range enginetest.Column[string](t, db, `SELECT key FROM queen._option_catalog()`) {
		quoted, _ := json.Marshal(key)
		require.True(t, strings.Contains(calls, string(quoted)+":"), "add the option %s to pairChanges", key)
	}
	for _, name := range enginetest.Column[string](t, db, `SELECT p.proname::text FROM pg_proc p
		WHERE p.pronamespace = 'queen'::regnamespace AND p.proname !~ '^(_|log_)'
		  AND p.oid NOT IN (SELECT g.routine FROM queen._granted_routines() g WHERE g.grantee = 'queen_reader')`) {
		require.True(t, notActions.MatchString(name) || strings.Contains(calls, "queen."+name+"("), "add the function %s to pairChanges", name)
	}
}
