package cli

import (
	"encoding/json"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

func TestGroupCommands(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	for name, backend := range clitest.Backends(t, s) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			queue, group := "groups-"+name, "crew "+name
			run := func(code int, args ...string) string {
				t.Helper()
				got := clitest.Call(t, "", clitest.With(backend, args...)...)
				require.Equal(t, code, got.Code, "%s%s", got.Out, got.Err)
				return got.Out + got.Err
			}
			pop := func(code int) string {
				t.Helper()
				return run(code, "pop", queue, "--group", group, "--from", "all", "--batch", "10", "--auto-ack", "-o", "ndjson")
			}
			run(4, "group", "show", group)
			got := clitest.Call(t, "{\"n\":1}\n{\"n\":2}\n", clitest.With(backend, "push", queue, "--partition", "p")...)
			require.Equal(t, 0, got.Code, got.Err)
			pop(0)
			require.Contains(t, run(0, "group", "list"), group)
			var detail groupDetail
			require.NoError(t, json.Unmarshal([]byte(run(0, "group", "show", group, "-o", "json")), &detail))
			require.Equal(t, int64(2), detail[queue].Partitions[0].TotalConsumed)
			require.Contains(t, run(0, "group", "show", group, "-o", "table"), "CONSUMED")

			pop(4)
			require.Contains(t, run(1, "group", "seek", group, queue, "--to", "1h ago"), "use --yes to confirm")
			require.Contains(t, run(0, "group", "seek", group, queue, "--to", "1h ago", "--dry-run", "-o", "table"), queue)
			pop(4)
			require.Contains(t, run(0, "group", "seek", group, queue, "--to", "1h ago", "--yes"), "partitionsUpdated")
			pop(0)
			require.Equal(t, "moved group "+group+" on queue "+queue+": 1 partition, 0 messages skipped\n", run(0, "group", "seek", group, queue, "--to", "1h ago", "--yes", "-o", "table"))
			require.Equal(t, "moved group "+group+" on queue "+queue+": 1 partition, 0 messages skipped\n", run(0, "group", "seek", group, queue, "--to", "1h ago", "--partition", "p", "--yes", "-o", "table"))
			require.Contains(t, run(0, "group", "seek", "no"+group, queue, "--to", "1h ago", "--dry-run"), "is not on queue "+queue+" yet; --yes gives it cursors there")
			require.Contains(t, run(4, "group", "show", "no"+group), "has no cursor", "a dry run makes none")
			require.Contains(t, run(1, "group", "seek", "no"+group, queue, "--to", "1h ago"), "is not on queue "+queue+" yet")
			require.Contains(t, run(4, "group", "delete", "no"+group), "there is no group")
			require.Contains(t, run(4, "group", "delete", "no"+group, "--yes"), "there is no group")
			require.Contains(t, run(4, "group", "delete", group, "no"+queue, "--yes"), "on queue no"+queue)
			require.Contains(t, run(0, "group", "seek", group, queue, "--to", "1h ago", "--partition", "p", "--yes"), "partitionName")
			run(0, "group", "seek", group, queue, "--to", "end", "--yes")
			pop(4)
			require.Contains(t, run(1, "group", "seek", group, queue, "--yes"), "--to")
			for _, missing := range [][]string{{group, "nowhere-" + name}, {group, queue, "--partition", "nowhere"}, {group, "nowhere-" + name, "--partition", "p"}, {"no" + group, queue, "--partition", "nowhere"}} {
				seek := append([]string{"group", "seek", "--to", "end"}, missing...)
				refused := run(1, append(seek, "--yes")...)
				require.Regexp(t, "Queue not found or has no partitions|Partition not found", refused)
				require.Equal(t, refused, run(1, append(seek, "--dry-run")...))
				require.Equal(t, refused, run(1, seek...))
			}

			require.Contains(t, run(1, "group", "delete", group), "on 1 queue; use --yes to confirm")
			pop(4)
			require.Contains(t, run(0, "group", "delete", group, queue, "--keep-subscription", "--yes"), "deletedPartitions")
			pop(0)
			run(0, "group", "delete", group, "--yes")
			run(4, "group", "delete", group, "--yes")
			pop(0)

			require.NotContains(t, run(0, "group", "show", group, "-o", "table"), "not started")
			got = clitest.Call(t, "{\"n\":3}\n{\"n\":4}\n", clitest.With(backend, "push", queue, "--partition", "fresh")...)
			require.Equal(t, 0, got.Code, got.Err)
			require.Regexp(t, `(?m)^`+group+` +`+queue+` +Behind +2 +\w+s +1 +1 `, run(0, "group", "list", "-o", "table"), "two behind on one partition, and one cursor")
			require.Regexp(t, `(?m)^`+queue+` +p +0 +0s +2 +no +no\n`+queue+` +fresh +2 +\w+s +not started +no +no$`, run(0, "group", "show", group, "-o", "table"), "as the list says")
		})
	}
}

func TestStuckWorkerIsNamedAndItsDeadLetterHasTheStackTrace(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	for name, backend := range clitest.Backends(t, s) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			queue := "hung-" + name
			run := func(stdin string, args ...string) string {
				t.Helper()
				got := clitest.Call(t, stdin, clitest.With(backend, args...)...)
				require.Equal(t, 0, got.Code, "%s%s", got.Out, got.Err)
				return got.Out
			}
			pop := func() string { return run("", "pop", queue, "--group", queue, "--from", "all", "-o", "ndjson") }
			run("1\n", "push", queue)
			run(pop(), "ack", "-", "--status", "unstarted")
			conn, err := pgx.Connect(t.Context(), s.DSN(t))
			require.NoError(t, err)
			defer conn.Close(t.Context())
			require.Contains(t, pop(), `"deliveryAttempt":1`)
			cursor := " FROM queen.log_consumers WHERE consumer_group = '" + queue + "'"
			execAll(t, conn, `SELECT queen.log_ack_v2(ARRAY[partition_id], ARRAY[consumer_group], ARRAY[worker_id], '{1}', '{""}', '{failed}',
				p_offsets => '{0}', p_stacks => '{"at send"}')`+cursor)
			pop()
			execAll(t, conn, `SELECT queen.log_extend_leases_v1(ARRAY[worker_id], p_timed_out => true)`+cursor)

			require.Regexp(t, `yes +at offset 0, handler timed out +(\S+:\d+|.*backend \d+) `, run("", "group", "show", queue, "-o", "table"))
			run("", "group", "dead-letter", queue, queue, "--yes")
			require.Contains(t, run("", "dlq", "list", queue, "-o", "ndjson"), `"stack":"at send"`)
		})
	}
}

func TestSeekToAnOffset(t *testing.T) {
	t.Parallel()
	for name, backend := range clitest.Backends(t, clitest.Shared(t)) {
		queue := "offsets-" + name
		seek := func(args ...string) clitest.Result {
			return clitest.Call(t, "", clitest.With(backend, append([]string{"group", "seek", queue, queue}, args...)...)...)
		}
		succeed(t, backend, "{}\n{}\n{}\n", "push", queue)
		require.Contains(t, seek("--offset", "1", "--yes").Err, "--partition")
		require.Contains(t, seek("--partition", "Default", "--offset", "9", "--dry-run").Err, "offset must be from 0 to 3")
		require.Zero(t, seek("--partition", "Default", "--offset", "2", "--yes").Code)
		require.Contains(t, seek("--to", "earliest", "--dry-run").Err, "skip 0 messages, repeat 2 and end 0 leases")
		require.Contains(t, seek("--to", "latest").Err, "skip 1 message, repeat 0")
	}
}

func TestGroupShowListsKafkaMembers(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	conn, err := pgx.Connect(t.Context(), s.DSN(t))
	require.NoError(t, err)
	defer conn.Close(t.Context())
	_, err = conn.Exec(t.Context(), `SELECT queen.configure_queue_v1('members', '{"numberedPartitions": 1}');
		SELECT queen.push_v1('members', '1') FROM generate_series(1, 7);
		SELECT queen.log_kafka_sync_group_v1('kafka-crew', j.member_id, NULL, 1, p_member_ids => ARRAY[j.member_id],
			p_assignments => ARRAY['\x0000000000010007'::bytea || 'members'::bytea || '\x0000000100000000'::bytea])
		FROM queen.log_kafka_join_group_v1('kafka-crew', '', NULL, 'consumer', '{range}', '{m}', '{members}', 1800000, 1800000, false, 'app', '/10.0.0.7') j`)
	require.NoError(t, err)
	for _, backend := range clitest.Backends(t, s) {
		got := clitest.Call(t, "", clitest.With(backend, "group", "show", "kafka-crew", "-o", "table")...)
		require.Regexp(t, `(?s)members +Default-0 +7 .*members +app-\S+ +10.0.0.7 +Stable +blocked +app +classic +Default-0`, got.Out, got.Err)
		require.Regexp(t, `kafka-crew +members +Behind +7 `, clitest.Call(t, "", clitest.With(backend, "group", "list", "-o", "table")...).Out)
		for _, args := range [][]string{{"group", "pause", "kafka-crew", "members"}, {"group", "limit", "kafka-crew", "members", "--rate", "1/s"}} {
			got = clitest.Call(t, "", clitest.With(backend, args...)...)
			require.Equal(t, 1, got.Code)
			require.Contains(t, got.Err, "Kafka consumers are using group")
		}
	}
}

func TestTablesShowKafkaRecordsAsTheirBytes(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	conn, err := pgx.Connect(t.Context(), s.DSN(t))
	require.NoError(t, err)
	defer conn.Close(t.Context())
	for name, backend := range clitest.Backends(t, s) {
		queue, partitionID := "records-"+name, ""
		// The value would clear a terminal. The list has one header, h with the byte 0xff.
		_, err = conn.Exec(t.Context(), `SELECT queen.push_v2($1, '"\u001b[2J"', p_transaction_id => 'a', p_key => 'sha256:1',
			p_headers => '{"regent-encoding": "text", "regent-kafka-key": "AAc=", "regent-kafka-headers": "AgJoAv8="}')`, queue)
		require.NoError(t, err)
		require.NoError(t, conn.QueryRow(t.Context(), `SELECT p.id::text FROM queen.log_partitions p
			JOIN queen.queues q ON q.id = p.queue_id AND q.name = $1`, queue).Scan(&partitionID))
		for _, args := range [][]string{{"message", "list", queue}, {"message", "show", partitionID, "a"}, {"pop", queue}, {"tail", queue}} {
			if args[0] == "tail" { // it has no HTTP backend
				backend = []string{"--dsn", s.DSN(t)}
			}
			got := clitest.Call(t, "", clitest.With(backend, append(args, "-o", "table")...)...)
			require.Regexp(t, `(?s)hex:1b5b324a.*h[= ]+hex:ff.*regent-kafka-key[= ]+hex:0007`, got.Out, "%v: %s", args, got.Err)
		}
	}
}

func TestPopStartsANewGroupAtTheOldestMessage(t *testing.T) {
	eachBackend(t, func(s session) {
		s.pipe(0, "1\n2\n", "push Q")
		require.Contains(s.t, s.run(0, "pop Q --group G --auto-ack"), `"data":1`)
		require.Contains(s.t, s.run(0, "pop Q --group G --auto-ack"), `"data":2`)
		require.Contains(s.t, s.run(0, "pop Q --group G-pinned --partition Default"), `"data":1`)
		s.run(4, "pop Q --group G-late --from latest")
	})
}
