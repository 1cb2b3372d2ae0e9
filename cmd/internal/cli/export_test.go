package cli

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/records"
	"regent.local/regent/db/dbtest"
)

// storedMessages returns the id, key, headers and payload of each message of a queue, in the order of its partitions.
func storedMessages(t *testing.T, conn *pgx.Conn, queue string) (messages []string) {
	require.NoError(t, conn.QueryRow(t.Context(), `
		SELECT array_agg(concat_ws(' | ', p.name, m.id, m.key, m.headers::jsonb, CASE WHEN length(m.payload) > 1000 THEN md5(m.payload) ELSE m.payload END)
			ORDER BY p.name, s.base_offset, m.n)
		FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id JOIN queen.log_segments s ON s.partition_id = p.id,
			unnest(s.transaction_ids, s.keys, s.headers, s.payloads) WITH ORDINALITY m (id, key, headers, payload, n)
		WHERE q.name = $1`, queue).Scan(&messages))
	return messages
}

func exportDatabase(t *testing.T, name string) (backend []string, conn *pgx.Conn) {
	dsn, conn := ownDatabase(t, name)
	succeed(t, nil, "", "migrate", "up", "--dsn", dsn)
	return []string{"--dsn", dsn}, conn
}

func TestExportsLoadExactly(t *testing.T) {
	requireExactExports(t, "export_exact", `{"n":  9007199254740993, "price": 1.50, "n": 1e400}`, "{\r\n\t\"a\": [1,\n 2]\n}", `null`, `"<\u00e9\u0000é`+"\u2028"+`>"`,
		`{"regentExport":{"line":1,"last":true}}`, strings.Repeat("[", 9990)+strings.Repeat("]", 9990), `"`+strings.Repeat("x", 1<<20)+`"`)
}

func TestExportsLoadPayloadsAboveTheLimitOfOtherRecords(t *testing.T) {
	dbtest.Long(t)
	requireExactExports(t, "export_large", `"`+strings.Repeat("x", records.MaxSize)+`"`)
}

func requireExactExports(t *testing.T, database string, payloads ...string) {
	t.Parallel()
	direct, conn := exportDatabase(t, database)
	for i, payload := range payloads {
		_, err := conn.Exec(t.Context(), `SELECT queen.push_v2('source', $1::text::json, p_partition => $2, p_transaction_id => $3, p_key => $4,
			p_headers => jsonb_build_object('trace "id"', $3::text))`, payload, fmt.Sprint("p ", i%2), fmt.Sprint(`<id "`, i), map[bool]*string{true: new("ké y")}[i%3 == 0])
		require.NoError(t, err)
	}
	execAll(t, conn, `SELECT queen._file_dead_letter(p.id, 'g', s.base_offset, NULL, 'failed', 1)
		FROM (SELECT * FROM queen.log_segments ORDER BY base_offset) s JOIN queen.log_partitions p ON p.id = s.partition_id`)
	want := storedMessages(t, conn, "source")
	require.Len(t, want, len(payloads))
	for name, backend := range map[string][]string{"http": serveOn(t, direct[1]), "sql": direct} {
		for _, list := range []string{"message list source", "dlq list source", "job list --queue source"} {
			file := clitest.WriteFile(t, succeed(t, backend, "", append(strings.Fields(list), "--export")...).Out)
			copied := name + " " + list
			succeed(t, backend, "", "push", copied, file)
			require.Equal(t, want, storedMessages(t, conn, copied), copied)
		}
	}
}

func TestIncompleteExportsAreRefused(t *testing.T) {
	t.Parallel()
	backend, conn := exportDatabase(t, "export_cut")
	succeed(t, backend, "1\n2\n3\n", "push", "source")
	whole := succeed(t, backend, "", "message", "list", "source", "--export").Out
	lines := slices.Collect(strings.Lines(whole))
	for reason, text := range map[string]string{
		"cut off after record 2":               lines[0] + lines[1],
		"line 3: the export is damaged":        whole[:len(whole)-5],
		"line 1: the export is damaged":        whole[:30],
		"lines end with CR alone":              strings.ReplaceAll(whole, "\n", "\r"),
		`parsing time "on 2`:                   strings.Replace(whole, `"createdAt":"`, `"createdAt":"on `, 1),
		"record 3 is in the place of record 2": lines[0] + lines[2],
		"record 2 is in the place of record 1": lines[1] + lines[2],
		"record 1 is in the place of record 2": lines[0] + whole,
		"it has failed: database is down":      lines[0] + `{"regentExport":{"line":2,"error":"database is down"}}` + "\n",
	} {
		for _, flags := range [][]string{nil, {"--skip-bad"}, {"--payload-key", "data"}} {
			refused := clitest.Call(t, "", slices.Concat([]string{"push", "copy", clitest.WriteFile(t, text)}, flags, backend)...)
			require.NotZero(t, refused.Code, reason)
			require.Contains(t, refused.Err, reason)
			require.Empty(t, storedMessages(t, conn, "copy"), reason)
		}
		piped := clitest.Call(t, text, clitest.With(backend, "push", "piped")...)
		require.NotZero(t, piped.Code, reason)
		require.Contains(t, piped.Err, reason)
	}
	succeed(t, backend, "", "push", "copy", clitest.WriteFile(t, lines[0]+lines[2]), "--partial")
	require.Len(t, storedMessages(t, conn, "copy"), 2)
	again := succeed(t, backend, whole+whole, "push", "copy")
	require.Len(t, storedMessages(t, conn, "copy"), 3)
	require.Contains(t, again.Err, "5 exported records not stored")
}

func TestExportedJobsKeepTheirTaskKeyAndPriority(t *testing.T) {
	t.Parallel()
	backend, conn := exportDatabase(t, "export_jobs")
	execAll(t, conn, `SELECT queen.define_job_queue_v1(q, '{"jobs": {"expiresMs": 86400000}}') FROM unnest('{emails,copy,other}'::text[]) q`,
		`SELECT queen.enqueue_v2('other', '0')`,
		`SELECT queen.enqueue_v2('emails', '1', '{"transactionId": "a"}'), queen.enqueue_v2('emails', '2', '{"transactionId": "b", "priority": "high"}'),
			queen.enqueue_v2('emails', '3', '{"transactionId": "c", "partition": "user-7"}'),
			queen.enqueue_v2('emails', '4', '{"transactionId": "d", "partition": "Default-2"}'),
			queen.enqueue_v2('emails', '5', '{"transactionId": "e", "partition": "Default"}'),
			queen.enqueue_v2('emails', '6', '{"transactionId": "f", "priority": "low", "delayMs": 3600000}')`)
	jobs := func(task string) (list []string) {
		require.NoError(t, conn.QueryRow(t.Context(), `SELECT array_agg(concat_ws(' ', id, key, priority, payload) ORDER BY id) FROM queen.jobs WHERE task = $1`, task).Scan(&list))
		return list
	}
	file := clitest.WriteFile(t, succeed(t, backend, "", "job", "list", "--export", "-o", "ndjson").Out)
	for reason, flags := range map[string][]string{
		"choose one with --from-queue": {"--yes"}, `job "f" is scheduled for`: {"--from-queue", "emails"}, `no exported record of queue "email"`: {"--from-queue", "email"},
	} {
		require.Contains(t, clitest.Call(t, "", slices.Concat([]string{"push", "copy", file}, flags, backend)...).Err, reason)
		require.Empty(t, jobs("copy"))
	}
	succeed(t, backend, "", "push", "copy", file, "--from-queue", "emails", "--yes")
	require.Len(t, jobs("emails"), 6)
	require.Equal(t, jobs("emails"), jobs("copy"))
}

func TestFlagsReplacePartsOfAnExport(t *testing.T) {
	t.Parallel()
	backend, conn := exportDatabase(t, "export_flags")
	clitest.DeadLetterAll(t, backend, "source", "p", 1)
	text := succeed(t, backend, "", "dlq", "list", "source", "--export", "--error", "no source").Out
	var letter struct{ DeadLetterID string }
	require.NoError(t, json.Unmarshal([]byte(text), &letter))
	succeed(t, backend, text, "push", "copy", "--id-key", "deadLetterId", "--partition", "repair", "--header", "by=support")
	require.Equal(t, []string{"repair | " + letter.DeadLetterID + ` | {"by": "support"} | {"n": 0}`}, storedMessages(t, conn, "copy"))

	execAll(t, conn, `UPDATE queen.log_dlq SET payload = NULL`)
	lost := clitest.Call(t, succeed(t, backend, "", "dlq", "list", "--export").Out, clitest.With(backend, "push", "lost")...)
	require.Contains(t, lost.Err, "its payload was already lost")
	require.Empty(t, storedMessages(t, conn, "lost"))
}

func TestDeadLettersAreListedWithTheFiltersOfTheirExport(t *testing.T) {
	t.Parallel()
	backend, conn := exportDatabase(t, "export_filters")
	succeed(t, backend, "0\n1\n2\n3\n4\n5\n", "push", "source")
	for i := range 6 {
		execAll(t, conn, fmt.Sprintf(`SELECT queen._file_dead_letter(id, 'g', %d, NULL, '%s', 1) FROM queen.log_partitions`, i, []string{"even", "odd"}[i%2]))
	}
	for flags, want := range map[string]string{"--export": "135", "": "531", "--offset 1 --limit 1": "3", "--offset 3": "", "--offset 2000": ""} {
		got := ""
		for line := range strings.Lines(succeed(t, backend, "", strings.Fields("dlq list source --error odd -o ndjson "+flags)...).Out) {
			var letter struct{ Data json.RawMessage }
			require.NoError(t, json.Unmarshal([]byte(line), &letter))
			got += string(letter.Data)
		}
		require.Equal(t, want, got, flags)
	}
}

func TestAnEditOfAnExportedPayloadIsNeverIgnored(t *testing.T) {
	t.Parallel()
	backend, conn := exportDatabase(t, "export_edited")
	execAll(t, conn, `SELECT queen.push_v2('source', E'[1,\n2]', p_transaction_id => 'a')`)
	text := succeed(t, backend, "", "message", "list", "source", "--export").Out
	edited := strings.Replace(text, `"data":[1, 2]`, `"data":[1, 3]`, 1)
	require.Contains(t, clitest.Call(t, edited, clitest.With(backend, "push", "copy")...).Err, "line 1: its members data and payload differ")
	succeed(t, backend, strings.Replace(edited, `"payload":"[1,\n2]",`, "", 1), "push", "copy")
	require.Equal(t, []string{"Default | a | [1, 3]"}, storedMessages(t, conn, "copy"))
	succeed(t, backend, strings.Replace(text, `"data":[1, 2]`, `"data":[1,2]`, 1), "push", "compacted")
	require.Equal(t, []string{"Default | a | [1,\n2]"}, storedMessages(t, conn, "compacted"))
}

func TestOnlyAServerWithTheKeyExportsEncryptedMessages(t *testing.T) {
	t.Parallel()
	direct, conn := exportDatabase(t, "export_encrypted")
	server := serveOn(t, direct[1], "QUEEN_ENCRYPTION_KEY="+strings.Repeat("ab", 32))
	execAll(t, conn, `SELECT queen.configure_queue_v1('secrets', '{"encryptionEnabled": true}')`)
	succeed(t, server, `{"card":  4711}`, "push", "secrets")
	refused := clitest.Call(t, "", clitest.With(direct, "message", "list", "secrets", "--export")...)
	require.NotZero(t, refused.Code)
	require.Empty(t, refused.Out)
	require.Contains(t, refused.Err, "only a server with its key")

	text := succeed(t, server, "", "message", "list", "secrets", "--export").Out
	execAll(t, conn, `SELECT queen.configure_queue_v1('plain', '{}')`)
	for _, queue := range []string{"plain", "misspelled"} {
		refused = clitest.Call(t, text, clitest.With(server, "push", queue, "--yes", "--skip-bad")...)
		require.NotZero(t, refused.Code)
		require.Contains(t, refused.Err, "--set encryptionEnabled=true")
		require.Empty(t, storedMessages(t, conn, queue))
	}

	succeed(t, server, "", "queue", "delete", "secrets", "--yes")
	succeed(t, server, "", "queue", "configure", "secrets", "--set", "encryptionEnabled=true")
	succeed(t, server, text, "push", "secrets")
	require.NotContains(t, storedMessages(t, conn, "secrets")[0], `"card"`)
	require.Contains(t, succeed(t, server, "", "pop", "secrets").Out, `{"card":  4711}`)
}

func TestExportOfATopicKeepsItsPartitions(t *testing.T) {
	t.Parallel()
	direct, conn := exportDatabase(t, "export_topic")
	server := serveOn(t, direct[1])
	execAll(t, conn, `SELECT queen.configure_queue_v1(q, '{"numberedPartitions": 4}') FROM unnest('{topic,copy}'::text[]) q`,
		`SELECT queen.push_v2('topic', to_json(i), 'Default-' || i % 4, i::text, 'one key') FROM generate_series(1, 8) i`)
	succeed(t, server, succeed(t, server, "", "message", "list", "topic", "--export").Out, "push", "copy")
	require.Equal(t, storedMessages(t, conn, "topic"), storedMessages(t, conn, "copy"))
}

func TestExportOfAMisspelledTaskFails(t *testing.T) {
	t.Parallel()
	direct, conn := exportDatabase(t, "export_misspelled")
	execAll(t, conn, `SELECT queen.define_job_queue_v1('mail', '{"ordered": false}')`)
	require.Empty(t, succeed(t, direct, "", "job", "list", "--task", "mail", "--export").Out)
	refused := clitest.Call(t, "", clitest.With(direct, "job", "list", "--task", "mial", "--export")...)
	require.NotZero(t, refused.Code)
	require.Contains(t, refused.Err, `no queue has the name "mial"`)
}

func TestALoadedCopyStaysItsGroups(t *testing.T) {
	t.Parallel()
	direct, conn := exportDatabase(t, "export_copies")
	const fail = `SELECT queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id, 'billing', 'dlq') FROM queen.pop_v2('source', 1, 'billing')`
	const redrive = `SELECT queen.redrive_dead_letters_step_v1('source')`
	execAll(t, conn, `SELECT queen.configure_queue_v1('source', '{}')`, `SELECT queen.log_subscribe_v1('source', g, 'all') FROM unnest('{billing,mail}'::text[]) g`,
		`SELECT queen.push_v2('source', '1', p_transaction_id => 'first')`, fail, redrive, fail, redrive,
		`SELECT queen.push_v2('source', '2', p_transaction_id => 'last')`)
	// received reads a queue to its end in a new group.
	received := func(queue, group string) (payloads string) {
		for range 4 { // a pop ends at a message for another group
			var more string
			require.NoError(t, conn.QueryRow(t.Context(), `SELECT coalesce(string_agg(payload::text, ''), '')
				FROM queen.pop_v2($1, 10, $2, p_auto_ack => true, p_subscription_mode => 'all')`, queue, group).Scan(&more))
			payloads += more
		}
		return payloads
	}
	for name, backend := range map[string][]string{"http": serveOn(t, direct[1]), "sql": direct} {
		file := clitest.WriteFile(t, succeed(t, backend, "", "message", "list", "source", "--export").Out)
		succeed(t, backend, "", "push", name, file)
		require.Equal(t, storedMessages(t, conn, "source"), storedMessages(t, conn, name))
		require.Equal(t, "12", received(name, "new"))
		require.Equal(t, "1112", received(name, "billing"))
		var completed int
		require.NoError(t, conn.QueryRow(t.Context(), `SELECT (queen.count_jobs_v1($1, 'new') ->> 'completed')::int`, name).Scan(&completed))
		require.Equal(t, 2, completed)

		succeed(t, backend, succeed(t, backend, "", "job", "list", "--queue", "source", "--export").Out, "push", name+" jobs")
		require.Equal(t, "12", received(name+" jobs", "new"))
	}
}

func TestExportsLoadWithTheHeadersThatRegentHasAdded(t *testing.T) {
	t.Parallel()
	direct, conn := exportDatabase(t, "export_headers")
	const fail = `SELECT queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id, p_status => 'dlq') FROM queen.pop_v2('source', 1)`
	execAll(t, conn, `SELECT queen.define_job_queue_v1('source')`,
		`SELECT queen.enqueue_v2('source', '1', jsonb_build_object('transactionId', repeat('i', 65535), 'unique', true, 'priority', 'high',
			'headers', (SELECT jsonb_object_agg(to_char(i, 'FM000'), repeat('x', 125)) FROM generate_series(1, 128) i)))`,
		fail, `SELECT queen.redrive_dead_letters_step_v1('source')`, fail)
	for name, backend := range map[string][]string{"http": serveOn(t, direct[1]), "sql": direct} {
		for list, records := range map[string]int{"message list source": 2, "dlq list source": 1, "job list --queue source": 1} {
			copied := name + " " + list
			execAll(t, conn, fmt.Sprintf(`SELECT queen.define_job_queue_v1('%s')`, copied))
			succeed(t, backend, succeed(t, backend, "", append(strings.Fields(list), "--export")...).Out, "push", copied)
			require.Len(t, storedMessages(t, conn, copied), records, copied)
			require.Contains(t, storedMessages(t, conn, copied)[0], `"128": "xxx`, copied)
		}
	}
}

func TestExportOfAnEncryptedUniqueTaskLoads(t *testing.T) {
	t.Parallel()
	direct, conn := exportDatabase(t, "export_unique")
	server := serveOn(t, direct[1], "QUEEN_ENCRYPTION_KEY="+strings.Repeat("ab", 32))
	for rule, flags := range map[string][]string{"unique": nil, "needsUniqueKey": {"--unique-key", "card-4711"}} {
		source, copied := rule+" source", rule+" copy"
		for _, task := range []string{source, copied} {
			execAll(t, conn, fmt.Sprintf(`SELECT queen.define_job_queue_v1('%s', '{"jobs": {"%s": true}}')`, task, rule),
				fmt.Sprintf(`SELECT queen.configure_queue_v1('%s', '{"encryptionEnabled": true}')`, task))
		}
		enqueue := func(task string) {
			succeed(t, server, "", append([]string{"job", "enqueue", task, `[4711,  1]`}, flags...)...)
		}
		exported := func(task string) (record struct {
			TransactionID string
			Headers       map[string]string
			Data          json.RawMessage
		}) {
			require.NoError(t, json.Unmarshal([]byte(succeed(t, server, "", "job", "list", "--task", task, "--export").Out), &record))
			return record
		}
		enqueue(source)
		succeed(t, server, "", "push", copied, clitest.WriteFile(t, succeed(t, server, "", "job", "list", "--task", source, "--export").Out))
		enqueue(copied) // a duplicate of the loaded job
		require.Equal(t, exported(source), exported(copied), rule)
		require.NotContains(t, storedMessages(t, conn, copied)[0], "[4711", rule)
	}
}

func TestLoadedJobsKeepTheirUniqueKeys(t *testing.T) {
	t.Parallel()
	direct, conn := exportDatabase(t, "export_own_keys")
	server := serveOn(t, direct[1], "QUEEN_ENCRYPTION_KEY="+strings.Repeat("ab", 32))
	for name, target := range map[string][]string{"sql": direct, "http": server, "encrypted": server} {
		source, copied := name+" source", name+" copy"
		for _, task := range []string{source, copied} {
			execAll(t, conn, fmt.Sprintf(`SELECT queen.define_job_queue_v1('%s', '{"jobs": {"unique": true}}')`, task),
				fmt.Sprintf(`SELECT queen.configure_queue_v1('%s', '{"encryptionEnabled": %t}')`, task, name == "encrypted"))
		}
		enqueue := func(task string) {
			for _, flags := range [][]string{nil, {"--unique-key", "a"}, {"--unique-key", strings.Repeat("b", 64)}} {
				succeed(t, target, "", append([]string{"job", "enqueue", task, `{"n": 1}`}, flags...)...)
			}
		}
		exported := func(task string) string { return succeed(t, target, "", "job", "list", "--task", task, "--export").Out }
		enqueue(source)
		file := clitest.WriteFile(t, exported(source))
		require.Regexp(t, `"queued": ?3`, succeed(t, target, "", "push", copied, file).Out, name)
		enqueue(copied)
		// A duplicate that SQL has enqueued is listed until the server has dropped it.
		for deadline := time.Now().Add(time.Minute); strings.Count(exported(copied), "\n") != 3; time.Sleep(100 * time.Millisecond) {
			require.True(t, time.Now().Before(deadline), "%s: a key is not held:\n%s", name, exported(copied))
		}
		if name != "encrypted" {
			require.Regexp(t, `"queued": ?3`, succeed(t, target, "", "push", name+" new", file).Out, name)
		}
	}
}
