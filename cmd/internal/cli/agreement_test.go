package cli

import (
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

// knownStates builds the queues that wantQueues and wantGroups describe. Each payload is one byte.
var knownStates = []string{
	// The only group has completed 11 of 12 messages.
	`SELECT queen.push_v1('almost', '1') FROM generate_series(1, 12)`,
	`SELECT queen.pop_v1('almost', 11, 'billing', p_auto_ack => true)`,

	// The first of three messages has failed five times, so the group has completed nothing.
	`SELECT queen.configure_queue_v1('blocked', '{"retryLimit": 1000}')`, `SELECT queen.push_many_v1('blocked', '{1,2,3}')`,
	`DO $$ BEGIN FOR i IN 1..5 LOOP
		PERFORM queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'mailer') FROM queen.pop_v1('blocked', 1, 'mailer') m;
	END LOOP; END $$`,

	// The messages are three days old. One group has completed all four, and the other one.
	`SELECT queen.push_many_v1('old', '{1,2,3,4}')`,
	`SELECT queen.pop_v1('old', 4, 'fast', p_auto_ack => true)`, `SELECT queen.pop_v1('old', 1, 'slow', p_auto_ack => true)`,
	`UPDATE queen.log_segments SET created_at = created_at - interval '72 hours' WHERE frames = 4`,
	`UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '72 hours'
		WHERE queue_id = (SELECT id FROM queen.queues WHERE name = 'old')`,

	// The named group has completed everything, but someone once popped without a group.
	`SELECT queen.configure_queue_v1('held', '{"retentionEnabled": true, "completedRetentionSeconds": 1}')`,
	`SELECT queen.push_many_v1('held', '{1,2,3,4,5}')`,
	`SELECT queen.pop_v1('held', 1, p_auto_ack => true)`, `SELECT queen.pop_v1('held', 5, 'audit', p_auto_ack => true)`,

	// Two groups subscribed before the partition existed, and only one has read it.
	`SELECT queen.configure_queue_v1('fresh', '{"retentionEnabled": true, "completedRetentionSeconds": 1}')`,
	`SELECT queen.pop_v1('fresh', 1, 'away')`, `SELECT queen.pop_v1('fresh', 1, 'here')`,
	`SELECT queen.push_many_v1('fresh', '{1,2}')`, `SELECT queen.pop_v1('fresh', 2, 'here', p_auto_ack => true)`,

	// Without a group: one message was deleted, one is a dead letter, two are leased and three wait.
	`SELECT queen.push_v1('busy', '1') FROM generate_series(1, 7)`,
	`SELECT queen.pop_v1('busy', 1, p_auto_ack => true)`,
	`SELECT queen._retention_step(partition_id, queen._retention_rules(p_max_messages => 6)) FROM queen.list_partition_status_v1('busy')`,
	`SELECT queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, NULL, 'dlq') FROM queen.pop_v1('busy', 1) m`,
	`SELECT queen.pop_v1('busy', 2, p_lease_seconds => 3600)`,

	// Compaction has left the newest two of five messages, each with a key of one byte. Nobody consumes them.
	`SELECT queen.configure_queue_v1('keyed', '{"cleanupPolicy": "compact"}')`,
	`SELECT queen.push_v1('keyed', '1', p_key => k) FROM unnest('{a,a,b,a,b}'::text[]) k`,
	`SELECT queen.log_compact_step_v1(partition_id) FROM queen.list_partition_status_v1('keyed'), generate_series(1, 3)`,

	// The sizes must not depend on the measurement of stored bytes, which has not run.
	`SELECT queen.log_refresh_all_stats_v1(true)`,
}

const queueMode = "__QUEUE_MODE__"

// The lag is in days, and the size in bytes.
var (
	wantQueues = parseRows(`
		queue    messages  pending  processing  deadletters  size  lag  slowestgroup    heldby
		almost   12        1        0           0            12    0    billing         -
		blocked  3         3        0           0            3     0    mailer          -
		old      4         3        0           0            4     3    slow            -
		held     5         0        0           0            5     0    -               __QUEUE_MODE__
		fresh    2         2        0           0            2     0    away            away
		busy     6         5        2           1            6     0    __QUEUE_MODE__  -
		keyed    2         2        0           0            4     0    -               -`)
	wantGroups = parseRows(`
		queue    group           state       pending  lag
		almost   billing         behind      1        0
		blocked  mailer          stuck       3        0
		old      fast            up_to_date  0        0
		old      slow            lagging     3        3
		held     audit           up_to_date  0        0
		held     __QUEUE_MODE__  behind      4        0
		fresh    away            behind      2        0
		fresh    here            up_to_date  0        0
		busy     __QUEUE_MODE__  behind      5        0`)
)

// SQL, HTTP, the command line and the console give the same answers about queues in known states.
func TestAllInterfacesAgree(t *testing.T) {
	t.Parallel()
	in := newInterfaces(t, "agreement")
	execAll(t, in.conn, knownStates...)
	for name, check := range map[string]func(*testing.T, interfaces){
		"queues": queuesAgree, "groups": groupsAgree, "messages": messagesAgree, "problems": problemsAgree, "sizes": sizesAgree,
	} {
		t.Run(name, func(t *testing.T) { check(t, in) })
	}
}

func queuesAgree(t *testing.T, in interfaces) {
	const all = "messages pending processing deadletters size lag heldby"
	each := func(read func(queue string) row) (rows []row) {
		for _, q := range wantQueues {
			rows = append(rows, read(q["queue"]).with("queue", q["queue"]))
		}
		return rows
	}
	agree(t, "queue_status", wantQueues, in.sql(t, `SELECT * FROM queen.queue_status`), all)
	agree(t, "retention_status", wantQueues, in.sql(t, `SELECT * FROM queen.retention_status`), "messages size")
	agree(t, "partition_status", wantQueues, in.sql(t, `SELECT * FROM queen.partition_status`), "messages pending processing deadletters size lag")
	agree(t, "stats/queues", wantQueues, in.api(t, "stats/queues", "queues"), all+" slowestgroup")
	agree(t, "resources/queues", wantQueues, in.api(t, "resources/queues", "queues"), "messages pending processing size heldby")
	agree(t, "status/queues", wantQueues, in.api(t, "status/queues", "queues"), "messages pending processing deadletters")
	agree(t, "queue detail", wantQueues, each(func(q string) row { return in.api(t, "resources/queues/"+q, "")[0] }), all)
	agree(t, "depth", wantQueues, each(func(q string) row { return in.api(t, "resources/queues/"+q+"/depth", "")[0] }), "pending processing")
	agree(t, "partitions", wantQueues, each(func(q string) row { return in.api(t, "resources/queues/"+q+"/partitions", "partitions")[0] }),
		"messages pending deadletters size lag")
	for name, backend := range in.backends {
		agree(t, "queue list over "+name, wantQueues, cliRows(t, backend, "QUEUE", "queue", "list"), "messages pending processing size heldby")
		agree(t, "top over "+name, wantQueues, cliRows(t, backend, "QUEUE", "top", "--once"), "messages pending processing size heldby")
		agree(t, "queue show over "+name, wantQueues, each(func(q string) row { return find(cliRows(t, backend, "PARTITIONS", "queue", "show", q), nil) }), all)
	}
	agree(t, "console queues", wantQueues, in.console(t, "queues"), "messages pending deadletters size lag slowestgroup heldby")
	agree(t, "console queue", wantQueues, each(func(q string) row { return in.console(t, "queue?panel=counts&queue="+q)[0] }),
		"messages pending deadletters size lag heldby")
	agree(t, "console partitions", wantQueues, each(func(q string) row { return in.console(t, "partitions?queue="+q)[0] }),
		"messages pending deadletters size lag")
	agree(t, "console retention", wantQueues, each(func(q string) row { return in.console(t, "retention?panel=size&queue="+q)[0] }), "messages size")
}

func groupsAgree(t *testing.T, in interfaces) {
	const all = "state pending lag"
	each := func(read func(queue, group string) row) (rows []row) {
		for _, g := range wantGroups {
			rows = append(rows, read(g["queue"], g["group"]).with("queue", g["queue"]).with("group", g["group"]))
		}
		return rows
	}
	agree(t, "group_status", wantGroups, in.sql(t, `SELECT * FROM queen.group_status`), all)
	agree(t, "stats/groups", wantGroups, in.api(t, "stats/groups", "groups"), all)
	agree(t, "consumer-groups", wantGroups, in.api(t, "consumer-groups", ""), all)
	agree(t, "depth", wantGroups, each(func(q, g string) row { return in.api(t, "resources/queues/"+q+"/depth?group="+g, "")[0] }), "pending")
	for name, backend := range in.backends {
		agree(t, "group list over "+name, wantGroups, cliRows(t, backend, "GROUP", "group", "list"), all)
		agree(t, "top over "+name, wantGroups, cliRows(t, backend, "GROUP", "top", "--once"), all)
		agree(t, "group show over "+name, wantGroups, each(func(q, g string) row {
			return find(cliRows(t, backend, "QUEUE", "group", "show", g), row{"queue": q})
		}), "pending lag")
	}
	agree(t, "console groups", wantGroups, in.console(t, "groups"), all)
	agree(t, "console group", wantGroups, each(func(q, g string) row { return in.console(t, "group?panel=counts&queue="+q+"&group="+g)[0] }), all)
	agree(t, "console group partitions", wantGroups, each(func(q, g string) row {
		return in.console(t, "group?panel=partitions&sort=name&queue="+q+"&group="+g)[0]
	}), "pending lag")
}

// A list of messages has as many in each state as the counts of its queue or group say.
func messagesAgree(t *testing.T, in interfaces) {
	lists := map[string]func(queue, group, state string) []row{
		"SQL": func(queue, group, state string) []row {
			return in.sql(t, `SELECT * FROM queen.list_messages_v1($1, p_from => '-infinity', p_group => nullif($2, ''), p_state => nullif($3, ''))`, queue, group, state)
		},
		"HTTP": func(queue, group, state string) []row {
			return in.api(t, "messages?from=2000-01-01T00:00:00Z&queue="+queue+"&consumerGroup="+group+"&state="+state, "messages")
		},
	}
	for name, backend := range in.backends {
		lists["message list over "+name] = func(queue, group, state string) []row {
			args := []string{"message", "list", queue, "--from", "earliest"}
			for flag, value := range map[string]string{"--group": group, "--state": state} {
				if value != "" {
					args = append(args, flag, value)
				}
			}
			return cliRows(t, backend, "CREATED", args...)
		}
	}
	for name, list := range lists {
		for _, want := range append(wantQueues[:len(wantQueues):len(wantQueues)], wantGroups...) {
			states := map[string]int{}
			for _, m := range list(want["queue"], want["group"], "") {
				states[m["state"]]++
			}
			assert.Equal(t, want["pending"], strconv.Itoa(states["pending"]+states["processing"]), "%s: %v", name, want)
			if want["group"] == "" {
				assert.Equal(t, want["processing"], strconv.Itoa(states["processing"]), "%s: %v", name, want)
				assert.Equal(t, want["deadletters"], strconv.Itoa(states["dead_letter"]), "%s: %v", name, want)
			}
			for _, state := range []string{"pending", "processing", "completed", "dead_letter"} {
				assert.Len(t, list(want["queue"], want["group"], state), states[state], "%s: %s of %v", name, state, want)
			}
		}
	}

	// One message shows its state in every group, including one that has not started its partition.
	m := in.sql(t, `SELECT * FROM queen.list_messages_v1('fresh', p_limit => 1)`)[0]
	want := parseRows("group  state\n away  pending\n here  completed")
	agree(t, "message detail", want, in.api(t, "messages/"+m["partitionid"]+"/"+m["transactionid"], "consumerGroups"), "state")
	agree(t, "console message", want, in.console(t, "message?panel=groups&offset=1&partitionId="+m["partitionid"]), "state")
	for name, backend := range in.backends {
		agree(t, "message show over "+name, want, cliRows(t, backend, "GROUP", "message", "show", m["partitionid"], m["transactionid"]), "state")

		// The older filter still means consumers without a group, and the list says so.
		older := cliRows(t, backend, "CREATED", "message", "list", "almost", "--status", "pending")
		assert.Len(t, older, 12)
		assert.Equal(t, []string{"pending", queueMode}, []string{older[0]["state"], older[0]["group"]})
		typo := clitest.Call(t, "", clitest.With(backend, "message", "list", "almost", "--group", "biling")...)
		assert.Contains(t, typo.Err, `there is no group "biling" on queue almost`)
	}
}

// The doctor and the console's overview name the same groups, in the same states, as the lists.
func problemsAgree(t *testing.T, in interfaces) {
	var doctor []string
	for _, f := range in.sql(t, `SELECT * FROM queen.doctor_v1() WHERE object LIKE 'group %'`) {
		state, _, _ := strings.Cut(strings.TrimPrefix(f["finding"], "the group is "), ":")
		doctor = append(doctor, strings.Fields(f["object"])[1]+" "+state)
	}
	assert.Equal(t, []string{"mailer stuck", "slow lagging"}, doctor)
	assert.Regexp(t, `(?s)Stuck.*mailer on blocked.*Lagging.*slow on old`, in.get(t, "/console/?panel=problems"))
	agree(t, "the worst group", wantGroups[1:2], in.api(t, "stats/groups?sort=state&limit=1", "groups"), "state")
}

// The stored size is another number than the size, and is also the same everywhere once it is measured.
func sizesAgree(t *testing.T, in interfaces) {
	execAll(t, in.conn, `SELECT queen.log_refresh_retained_bytes_v1()`)
	want := in.sql(t, `SELECT queue, retained_bytes FROM queen.queue_status WHERE queue = 'almost'`)
	require.NotEqual(t, wantQueues[0]["size"], want[0]["storedsize"])
	agree(t, "stats/queues", want, in.api(t, "stats/queues?queue=almost", "queues"), "storedsize")
	agree(t, "queue detail", want, in.api(t, "resources/queues/almost", ""), "storedsize")
	agree(t, "console", want, []row{in.console(t, "retention?panel=size&queue=almost")[0].with("queue", "almost")}, "storedsize")
	for name, backend := range in.backends {
		agree(t, "queue show over "+name, want, []row{find(cliRows(t, backend, "PARTITIONS", "queue", "show", "almost"), nil).with("queue", "almost")}, "storedsize")
		assert.Contains(t, clitest.Call(t, "", clitest.With(backend, "queue", "delete", "almost")...).Err, "12 messages, 0 dead letters, 12B")
	}
}
