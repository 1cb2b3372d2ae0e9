package sql

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// upwardCalls lists every call of a function in a higher subject, as "topic function", under its reason.
var upwardCalls = map[string][]string{
	"A queue becomes a task when it is created or configured, and its options show that.": {
		"queues _decide_task", "queues _inherit_definition", "queues _make_task", "queues _note_set_options", "queues _with_task",
	},
	"A feed is an option of its source queue, and must change in the same transaction.": {
		"queues _configure_feed", "queues _feed_warnings",
	},
	"The dry run of a configuration shows what retention would delete.": {
		"queues get_retention_preview_v1",
	},
	"The id of a job is taken until the job has ended, and a push with that id moves a delayed job.": {
		"push _is_unfinished_job", "push _move_scheduled",
	},
	"The transaction that ends, redrives or deletes a job also tells its parent and its journal.": {
		"progress _alert_watchers", "progress _follow_redrives", "progress _forget_journals", "progress _request_cancel_hooks",
		"progress _watchers",
	},
	"The cancellations and signals of an arrival must follow it in the transaction that moves it, which can be that of a pop.": {
		"arrivals _drop_arrival_signals", "arrivals _follow_arrivals",
	},
	"The output and the progress of a job are stored as keys.": {
		"progress _kv_put", "jobs _kv_put",
	},
	"The members of a Kafka group keep their positions in memory, so they cannot follow a limit or a moved cursor.": {
		"controls _require_no_kafka_consumers", "dlq _kafka_evict",
	},
	"Kafka's administrative requests do what the native calls do.": {
		"kafka delete_queue_v1", "kafka _try_lock_compaction", "kafka_groups delete_consumer_group_v1",
	},
	"The doctor compares the privileges of the roles with those that an installation grants.": {
		"doctor _granted_routines", "doctor _status_views",
	},
}

func TestSubjectsCallOnlyLowerOnes(t *testing.T) {
	files := readFunctionFiles(t)
	subjectOf := map[string]string{}
	for _, f := range files {
		for _, name := range f.defines {
			subjectOf[name] = f.subject
		}
	}
	found := map[string]bool{}
	for _, f := range files {
		for _, name := range f.calls {
			if subjectOf[name] > f.subject {
				found[f.topic+" "+name] = true
			}
		}
	}
	listed := slices.Concat(slices.Collect(maps.Values(upwardCalls))...)
	require.ElementsMatch(t, listed, slices.Collect(maps.Keys(found)),
		"move the caller or the function to another subject, or give the call its reason in upwardCalls")
}
