package integration

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/httpapi"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
)

const tenantC = "c0000000-0000-4000-8000-00000000000c"

// tenantObjects holds the names and ids of a tenant's objects, by placeholder.
type tenantObjects map[string]string

// missing returns names and ids of the same lengths that do not exist.
func (of tenantObjects) missing() tenantObjects {
	none := tenantObjects{}
	for name, value := range of {
		none[name] = strings.Map(func(r rune) rune {
			if r >= 'a' && r <= 'e' || r >= '1' && r <= '8' {
				return r + 1
			}
			return r
		}, value)
	}
	return none
}

// expand replaces the placeholders in text.
func (of tenantObjects) expand(text string) string {
	for name, value := range of {
		text = strings.ReplaceAll(text, "{"+name+"}", value)
	}
	reference := wire.Reference(of["queue"], of["partition"], of["transactionId"], wire.AtOffset(0))
	return strings.NewReplacer("{offset}", "0", "{reference}", reference).Replace(text)
}

var anyID = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)

var anyTime = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d(:\d\d)?)?`)

// anyNumber matches numbers that differ without revealing anything: versions, which all tenants share, hashes of ids, and
// ages of up to four digits. The age of the old message of populateOwner has more.
var anyNumber = regexp.MustCompile(`\\?"(version|txn_hash)\\?" ?: ?-?[\d.]+|"txnHash":"\w+"|` + ageMember + `\d{1,4}(\.\d+)?\b`)

// ageMember matches a lag or an age up to its first digit.
const ageMember = `\\?"(maxTimeLag|statsAge|\w*(?i:(lag|age|overdue|oldest)_?seconds))\\?" ?: ?-?`

// ownersAge matches a large age, and under any name about a year in seconds or milliseconds.
var ownersAge = regexp.MustCompile(ageMember + `\d{5}|" ?: ?31[56]\d{5}(\d{3})?\b`)

// anyTimingEffect matches members that depend on the time between two pushes, or on a slow statement of another session.
// It matches only sizes of up to four digits, so a size that includes the message of populateOwner is still compared.
var anyTimingEffect = regexp.MustCompile(`"retainedBytes\\?" ?: ?(\d{1,4}|null)\b|"(settled|safe_time_held_by)\\?" ?: ?(\w+|\\?"[^"]*")|,"safeTimeHeldBy":"[^"]*"`)

// anySeries matches counts by interval. The clock decides how many intervals there are, and which of them has a message.
var anySeries = regexp.MustCompile(`"(dataPoints|points)\\?" ?: ?\[[^\]]*\]`)

// sumOfSeries adds up the numbers in a series whose times have been replaced.
func sumOfSeries(series string) string {
	sum := 0.0
	for _, word := range strings.FieldsFunc(series, func(r rune) bool { return strings.ContainsRune(":,} ", r) }) {
		if n, err := strconv.ParseFloat(word, 64); err == nil {
			sum += n
		}
	}
	return fmt.Sprint("series:", sum)
}

// anyReference matches references, which encode the names in the request. "kk" becomes "a2t".
var anyReference = regexp.MustCompile(`\ba2t[\w-]{16,}`)

// anySpreadPartition matches the partition that an unordered queue chooses by the hash of an id.
var anySpreadPartition = regexp.MustCompile(`Default-\d+`)

// normalize replaces the names, ids and times in text with placeholders.
func (of tenantObjects) normalize(text string) string {
	text = anySpreadPartition.ReplaceAllString(anyReference.ReplaceAllString(text, "{reference}"), "Default-N")
	names := slices.Collect(maps.Keys(of))
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(len(of[b])-len(of[a]), cmp.Compare(a, b)) }) // one may hold another
	for _, name := range names {
		text = strings.ReplaceAll(text, of[name], "{"+name+"}")
	}
	text = anyNumber.ReplaceAllString(anyTime.ReplaceAllString(anyID.ReplaceAllString(text, "{id}"), "{time}"), "{number}")
	return anySeries.ReplaceAllStringFunc(anyTimingEffect.ReplaceAllString(text, ""), sumOfSeries)
}

// fields returns the fields of a normalized result in sorted order, because some lists are ordered by generated ids.
func (of tenantObjects) fields(text string) []string {
	fields := strings.FieldsFunc(of.normalize(text), func(r rune) bool { return strings.ContainsRune(",[] ", r) })
	slices.Sort(fields)
	return fields
}

// populate gives a tenant one of everything.
func populate(ts *apitest.Server, tenant string) tenantObjects {
	if tenant != apitest.TenantA {
		ts = ts.WithHeader("x-queen-tenant", tenant)
	}
	ts.Configure(`{"queue":"kka1.nn","options":{"retryLimit":3}}`)
	ts.Push(`{"items":[{"queue":"kka1.nn","partition":"kka3","transactionId":"kka4","payload":1,"key":"kk7","headers":{"h":"v"}},{"queue":"kka1.nn","partition":"kka3","payload":2},{"queue":"kka1.nn","partition":"kka3","payload":3}]}`)
	ts.Exec("SELECT queen.kv_put_v1('kka1', 'kk7', '5', NULL, $1), queen.set_kv_quota_v1($1)", tenant)
	dead := ts.Pop("kka1.nn", "subscriptionMode=all&consumerGroup=kka2&batch=1")
	ts.Exec("INSERT INTO queen_streams.quota (tenant_id) VALUES ($1)", tenant)
	stream := apitest.Stream{Server: ts, QueryID: ts.RegisterStream(`"name":"kka6","config_hash":"v1"`).QueryID, PartitionID: dead.PartitionID}
	stream.Commit(`"state_ops":[{"type":"upsert","key":"kk7"}]`)
	ts.AckAll(dead, "dlq")
	letter := ts.DeadLetters("queue=kka1.nn").Messages[0]
	require.Equal(ts.T, 201, ts.Post("/api/v1/traces", `{"partitionId":"`+dead.PartitionID+`","transactionId":"kka4","data":{"a":1},"traceNames":["kka5"]}`).Status)
	leased := ts.Pop("kka1.nn", "consumerGroup=kka2&batch=1")
	ts.Exec(`SELECT queen.log_apply_timers_v1('[{"queue":"kka1.nn","timer_key":"kka8","partition":"p","payload":"1","headers":"{\"h\":\"v\"}","delay_ms":1e9}]', p_tenant_id => $1)`, tenant)
	ts.Exec(`SELECT queen.log_set_schedule_v1('kka1.nn', 'kka6', '@yearly', '1', p_tenant_id => $1)`, tenant)
	ts.Exec(`SELECT queen.set_group_controls_v1('kka1.nn', 'kka2', '{"maxConcurrency":5}', $1)`, tenant)
	ts.Exec("SELECT queen.create_api_key_v1('kka6', 'admin', sha256('a'), $1)", tenant)
	return tenantObjects{"ns": "kka1", "key": "kk7", "queue": "kka1.nn", "namespace": "kka1", "partition": "kka3", "group": "kka2", "partitionId": dead.PartitionID, "transactionId": "kka4",
		"leaseId": leased.LeaseID, "messageId": dead.Messages[0].ID, "id": letter.ID, "traceName": "kka5", "timerKey": "kka8", "queryId": stream.QueryID, "name": "kka6"}
}

// populateOwner also stores a message that is much larger than everything that another tenant pushes in a test, and
// one that is a year old. That one has its own partition, so that the others stay within every default window of time.
func populateOwner(ts *apitest.Server, tenant string) tenantObjects {
	there := populate(ts, tenant)
	if tenant != apitest.TenantA {
		ts = ts.WithHeader("x-queen-tenant", tenant)
	}
	incompressible := make([]byte, 16<<10)
	_, _ = rand.NewChaCha8([32]byte{}).Read(incompressible) // it cannot fail
	ts.Push(fmt.Sprintf(`{"items":[{"queue":%q,"partition":%q,"payload":"%x"}]}`, there["queue"], there["partition"], incompressible))
	ts.Push(fmt.Sprintf(`{"items":[{"queue":%q,"partition":"old","payload":1}]}`, there["queue"]))
	ts.Exec(`WITH p AS (
			UPDATE queen.log_partitions SET last_stamp = now() - interval '1 year', oldest_live_at = now() - interval '1 year'
			WHERE name = 'old' RETURNING *),
		s AS (UPDATE queen.log_segments SET created_at = p.last_stamp FROM p WHERE partition_id = p.id)
		UPDATE queen.log_txns SET created_at = p.last_stamp FROM p WHERE partition_id = p.id`)
	ts.RefreshStats()
	ts.Exec("SELECT queen.log_refresh_retained_bytes_v1()")
	return there
}

// tenantState returns all rows of a tenant as one text.
func tenantState(t *testing.T, on *dbtest.Database, tenant string) string {
	t.Helper()
	var all strings.Builder
	for _, query := range []string{
		`SELECT to_jsonb(q)::text FROM queen.queues q WHERE tenant_id = $1 ORDER BY 1`,
		`SELECT jsonb_build_array(q, s)::text FROM queen_streams.queries q JOIN queen_streams.state s ON s.query_id = q.id WHERE q.tenant_id = $1 ORDER BY 1`,
		`SELECT to_jsonb(p)::text FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.tenant_id = $1 ORDER BY 1`,
		`SELECT to_jsonb(s)::text FROM queen.log_segments s JOIN queen.log_partitions p ON p.id = s.partition_id JOIN queen.queues q ON q.id = p.queue_id WHERE q.tenant_id = $1 ORDER BY 1`,
		`SELECT to_jsonb(c)::text FROM queen.log_consumers c JOIN queen.log_partitions p ON p.id = c.partition_id JOIN queen.queues q ON q.id = p.queue_id WHERE q.tenant_id = $1 ORDER BY 1`,
		`SELECT to_jsonb(d)::text FROM queen.log_dlq d JOIN queen.log_partitions p ON p.id = d.partition_id JOIN queen.queues q ON q.id = p.queue_id WHERE q.tenant_id = $1 ORDER BY 1`,
		`SELECT to_jsonb(c)::text FROM queen.group_controls c JOIN queen.queues q ON q.id = c.queue_id WHERE q.tenant_id = $1 ORDER BY 1`,
		`SELECT to_jsonb(t)::text FROM queen.log_timers t WHERE tenant_id = $1 ORDER BY 1`,
		`SELECT to_jsonb(s)::text FROM queen.schedules s WHERE tenant_id = $1 ORDER BY 1`,
		`SELECT to_jsonb(k)::text FROM queen.kv k WHERE tenant_id = $1 ORDER BY 1`,
		`SELECT to_jsonb(m)::text FROM queen.message_traces m WHERE tenant_id = $1 ORDER BY 1`,
		`SELECT to_jsonb(k)::text FROM queen.api_keys k WHERE tenant_id = $1 ORDER BY 1`,
	} {
		rows, err := on.Pool.Query(t.Context(), query, tenant)
		require.NoError(t, err, query)
		lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
		require.NoError(t, err)
		require.NotEmpty(t, lines, query)
		all.WriteString(strings.Join(lines, "\n") + "\n")
	}
	return all.String()
}

// routeBodies holds a request body for each operation that takes one, by operation id.
var routeBodies = map[string]string{
	"redrive-dead-letters":  `{"all":true}`,
	"purge-dead-letters":    `{"all":true}`,
	"retry-jobs":            `{"task":"{queue}","before":"2020-01-01T00:00:00Z"}`,
	"cancel-jobs":           `{"all":true,"before":"2020-01-01T00:00:00Z"}`,
	"query-jobs":            `{"task":"{queue}"}`,
	"count-matching-jobs":   `{"task":"{queue}"}`,
	"rerun-jobs":            `{"all":true}`,
	"redrive-jobs":          `{"queue":"{queue}"}`,
	"register-stream-query": `{"name":"{name}","source_queue":"{queue}","config_hash":"v2","reset":true}`,
	"get-stream-state":      `{"query_id":"{queryId}","partition_id":"{partitionId}"}`,
	"commit-stream-cycle":   `{"query_id":"{queryId}","partition_id":"{partitionId}","state_ops":[{"type":"delete","key":"kk7"}]}`,

	"push":                `{"items":[{"queue":"{queue}","partition":"{partition}","transactionId":"{transactionId}","payload":1}]}`,
	"ack":                 `{"transactionId":"{transactionId}","partitionId":"{partitionId}","consumerGroup":"{group}","leaseId":"{leaseId}","offset":1}`,
	"ack-batch":           `{"consumerGroup":"{group}","acknowledgments":[{"transactionId":"{transactionId}","partitionId":"{partitionId}","status":"failed"},{"transactionId":"{transactionId}","partitionId":"{partitionId}","leaseId":"{leaseId}","status":"dlq"}]}`,
	"transaction":         `{"operations":[{"type":"ack","transactionId":"{transactionId}","partitionId":"{partitionId}","consumerGroup":"{group}"}],"requiredLeases":["{leaseId}"]}`,
	"apply-kv":            `[{"op":"incr","ns":"{ns}","key":"{key}","delta":1,"forever":true},{"op":"getPrefix","ns":"{ns}","prefix":"k"},{"op":"getMany","ns":"{ns}","keys":["{key}"]}]`,
	"put-kv":              `{"value":1,"forever":true,"expect":0}`,
	"delete-kv":           `{}`,
	"list-kv":             `{"namespace":"{ns}"}`,
	"apply-timers":        `[{"op":"cancel","queue":"{queue}","timerKey":"{timerKey}"},{"op":"schedule","queue":"{queue}","timerKey":"k","delayMs":1,"payload":"MQ=="}]`,
	"set-schedule":        `{"cron":"@yearly","payload":2}`,
	"set-group-controls":  `{"paused":true,"maxConcurrency":1}`,
	"ensure-job-queue":    `{"retryLimit":7}`,
	"define-job-queue":    `{"retryLimit":8,"maxConcurrency":1}`,
	"dead-letter-message": `{"offset":1}`,
	"adopt-task":          `{"dryRun":true}`,
	"detach-task":         `{"dryRun":true}`,
	"retire-definition":   `{"number":1}`,
	"report-worker":       `{"name":"w","tasks":[{"queue":"{queue}","definition":{"retryLimit":9},"running":0}],"schedules":[{"queue":"{queue}","name":"{name}"}]}`,
	"wait-for-messages":   `{"groups":[{"queue":"{queue}","consumerGroup":"{group}"}],"timeoutMs":1000}`,
	"wait-for-priorities": `{"tasks":[{"queue":"{queue}","priority":"low"}],"timeoutMs":1000}`,
	"stop-consumer":       `{"lost":[1]}`,
	"extend-lease":        `{}`,
	"extend-leases":       `{"leaseIds":["{leaseId}"],"seconds":900}`,
	"configure-queue":     `{"queue":"{queue}","options":{"retryLimit":7}}`,
	"replay-dead-letter":  `{"queue":"{queue}"}`,
	"fetch":               `{"entries":[{"queue":"{queue}","partition":"{partition}","offset":0}]}`,
	"partitions-changed":  `{"entries":[{"queue":"{queue}"}]}`,
	"update-subscription": `{"subscriptionTimestamp":"2030-01-01T00:00:00Z"}`,
	"seek-queue":          `{"toEnd":true}`,
	"seek-partition":      `{"toEnd":true}`,
	"record-trace":        `{"partitionId":"{partitionId}","transactionId":"{transactionId}","data":{"b":1},"traceNames":["{traceName}"]}`,
	"retry-message":       `{}`,
	"set-output":          `{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}","output":1}`,
	"ack-with-outputs":    `{"consumerGroup":"{group}","acknowledgments":[{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","output":1}]}`,
	"reserve-output":      `{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}"}`,
	"set-progress":        `{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}","progress":1}`,
	"enqueue-task-jobs":   `{"queue":"{queue}","jobs":[{"payload":1,"transactionId":"of-task"}]}`,
	"enqueue-jobs":        `{"queue":"{queue}","jobs":[{"payload":1,"transactionId":"new","unique":true,"expiresMs":3600000},{"payload":2,"transactionId":"later","delayMs":3600000}]}`,
	"redrive-job":         `{}`,
	"signal-job":          `{"name":"go"}`,
	"send-to-job":         `{"value":1}`,
	"end-mailbox":         `{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}"}`,
	"open-journal":        `{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}"}`,
	"record-result":       `{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}","name":"a"}`,
	"apply-journal-calls": `{"calls":[{"open":{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}"}},
		{"record":{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}","name":"b","call":1}}]}`,
	"emit-values":        `{"batches":[{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}","batch":0,"values":[1]}]}`,
	"spawn-jobs":         `{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}","name":"a","queue":"{queue}","position":0,"jobs":[{"payload":1}]}`,
	"await-entry":        `{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}","kind":"signal_wait","name":"a"}`,
	"reopen-entry":       `{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}","kind":"signal_wait","name":"a"}`,
	"hold-jobs":          `{"partitionId":"{partitionId}","leaseId":"{leaseId}","consumerGroup":"{group}","hold":"task","delayMs":60000}`,
	"refuse-job":         `{"partitionId":"{partitionId}","offset":1,"leaseId":"{leaseId}","consumerGroup":"{group}","error":"why","rolloutSeconds":600}`,
	"list-cancellations": `{"consumerGroup":"{group}","ranges":[{"partitionId":"{partitionId}","firstOffset":0,"lastOffset":9}]}`,
}

// routeParameters holds values for the query parameters that select objects.
var routeParameters = map[string]string{"queue": "{queue}", "partition": "{partition}", "consumerGroup": "{group}", "group": "{group}", "namespace": "{namespace}",
	"transactionId": "{transactionId}", "subscriptionMode": "all"}

// For another tenant, every route returns the same bytes as on an empty database, and changes nothing.
//
//test:slow
func TestAnotherTenantSeesNothingOverHTTP(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ owner, stranger string }{
		"the owner is the default tenant": {apitest.TenantA, apitest.TenantB}, "the caller is the default tenant": {apitest.TenantB, apitest.TenantA}, "neither is the default tenant": {apitest.TenantB, tenantC},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			compareRoutes(t, c.owner, c.stranger)
		})
	}
}

func compareRoutes(t *testing.T, owner, stranger string) {
	withHeader := func(cfg *api.Config) { cfg.TenancyHeader, cfg.TrustedProxy = true, true }
	ts := apitest.NewServer(t, withHeader)
	there := populateOwner(ts, owner)
	missing := there.missing()
	before := tenantState(t, ts.DB, owner)
	b, c := ts.WithHeader("x-queen-tenant", stranger), apitest.NewServer(t, withHeader).WithHeader("X-Queen-Tenant", strings.ToUpper(stranger))
	compared := 0
	c.RefreshStats() // as populateOwner has done
	// The wait comes first, because a recent change of the caller's own queue may or may not end it.
	const wait = "/api/v1/wait"
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(ts.OpenAPI.Paths)), func(path string) bool { return path == wait })
	for _, path := range append([]string{wait}, others...) {
		for _, op := range httpapi.Operations(ts.OpenAPI.Paths[path]) {
			rule := httpapi.RuleOf(op)
			// The overview of the default tenant is that of the whole server.
			if rule.IsServerWide() || rule == auth.Public || path == "/api/v1/resources/overview" && stranger == apitest.TenantA {
				continue
			}
			body, known := routeBodies[op.OperationID]
			require.True(t, known || op.RequestBody == nil, "give %s a body in routeBodies, so that it is tested", op.OperationID)
			var query []string
			for _, p := range op.Parameters {
				if value := routeParameters[p.Name]; p.In == "query" && value != "" {
					query = append(query, p.Name+"="+value)
				}
			}
			for _, target := range slices.Compact([]string{path, path + "?" + strings.Join(query, "&")}) {
				got, want := b.Send(op.Method, there.expand(target), there.expand(body)), c.Send(op.Method, missing.expand(target), missing.expand(body))
				require.Equal(t, want.Status, got.Status, "%s %s: %s", op.Method, target, got.Body)
				require.Equal(t, missing.fields(string(want.Body)), there.fields(string(got.Body)), "%s %s", op.Method, target)
				compared++
			}
		}
	}
	require.Greater(t, compared, 60)
	require.Equal(t, before, tenantState(t, ts.DB, owner), "nothing of the other tenant has changed")
	// Control: the owner's responses differ.
	require.Equal(t, 200, ts.WithHeader("x-queen-tenant", owner).Get("/api/v1/messages/"+there["partitionId"]+"/kka4").Status)
	require.Regexp(t, ownersAge, there.normalize(string(ts.WithHeader("x-queen-tenant", owner).Get("/api/v1/consumer-groups").Body)))
}

// functionArguments holds arguments for the stored functions, by parameter name. Every parameter without a default
// needs one.
var functionArguments = map[string]string{
	"log_purge_traces_step_v1.p_days": "1",
	"list_task_metrics_v1.p_bounds":   `'{1}'`,
	"enqueue_many_v1.p_options":       `'{"transactionId":"{transactionId}","unique":true}'`,
	"check_unencrypted_v1.p_kind":     `'signal'`,
	"log_export_v1.p_kind":            `'messages'`,
	"check_unencrypted_v1.p_target":   `'{reference}'`,
	"emit_v1.p_values":                `'{1}'`, "log_emit_v1.p_batches": `'[{"partition_id":"{partitionId}","offset":0,"lease_id":"{leaseId}","step":"","items":"[1]","sizes":[1]}]'`,
	"log_follow_jobs_v1.p_followers": `json_build_array(json_build_object('reference', '{reference}', 'wants_values', true, 'is_due', true))`,
	"hold_jobs_v1.p_hold":            `'task'`,
	"hold_jobs_v1.p_delay_ms":        `60000`,
	"refuse_job_v1.p_error":          `'why'`,
	"log_read_job_page_v1.p_runs":    `ARRAY[json_populate_record(NULL::queen._job_run, '{"queue":"{queue}","partition_id":"{partitionId}","consumer_group":"{group}","state":"dead_letter","offsets":"{[0,9)}"}')]`,
	"p_filter":                       `'{"queue":"{queue}"}'`,

	"p_queue": `'{queue}'`, "p_partition": `'{partition}'`, "p_group": `'{group}'`, "p_consumer_group": `'{group}'`, "p_partition_id": `'{partitionId}'`,
	"p_transaction_id": `'{transactionId}'`, "p_transaction_ids": `ARRAY['{transactionId}']`, "p_lease_id": `'{leaseId}'`, "p_id": `'{id}'`,
	"p_result":     `'{"consumerGroup":"{group}","queueName":"{queue}","deletedPartitions":0}'`,
	"p_message_id": `'{messageId}'`, "p_controls": `'{"paused":true}'`,
	"p_reference": `'{reference}'`, "p_output": `'1'`, "p_progress": `'1'`, "p_state": `'dead_letter'`, "p_first_offsets": `'{0}'`, "p_last_offsets": `'{9}'`,
	"p_timer_key": `'{timerKey}'`, "p_deliver_at": `'2100-01-01'`, "p_cron": `'@yearly'`,
	"p_query_id": `'{queryId}'`, "p_source_queue": `'{queue}'`, "p_config_hash": `'v2'`, "p_reset": `true`, "p_state_idle_seconds": `1`,
	"p_sink": `'default'`, "p_source": `'s'`, "p_sources": `'{s}'`, "p_counts": `'{1}'`, "p_keys": `NULL`, "p_trace_ids": `NULL`, "p_producer_subs": `NULL`,
	"log_restore_v1.p_from": `0`, "log_restore_v1.p_to": `1`, "log_restore_v1.p_partitions": `ARRAY['{partition}']`,
	"p_number": `1`, "p_call": `1`, "p_phase": `1`, "p_expect": `0`, "p_queue_id": `gen_random_uuid()`, "p_operations": `'[{"op":"get","ns":"{ns}","key":"{key}"}]'`,
	"p_trace_name": `'{traceName}'`, "p_trace_names": `ARRAY['{traceName}']`, "p_namespace": `'{namespace}'`, "p_name": `'{name}'`,
	"p_payload": `'1'`, "p_payloads": `'{1}'`, "p_data": `'{"b":1}'`, "p_timestamp": `'2030-01-01T00:00:00Z'`, "p_role": `'admin'`,
	"p_sha256": `sha256('{name}')`, "p_mode": `'merge'`, "p_key": `'{key}'`, "p_value": `'1'`, "p_partition_ids": `ARRAY['{partitionId}']::uuid[]`,
	"p_part": `'payloads'`, "p_as_of": `now()`, "log_next_job_page_v1.p_after": `NULL`, "p_first_partition": `NULL`, "p_last_partition": `NULL`, "p_before": `now()`, "p_from": `'2030-01-01'`, "p_to": `'2030-01-02'`, "p_offset": `0`, "p_task": `'t'`, "p_period_ms": `1`, "p_holder": `'h'`, "p_fence": `1`, "p_succeeded": `true`,
}

// serverWideFunctions work on all tenants, so a tenant's session must not call them.
var serverWideFunctions = []string{"log_purge_hashes_step_v1", "log_move_arrivals_step_v1",
	"log_sweep_step_v1", "log_sweep_many_step_v1", "log_feed_step_v1", "log_list_feeds_v1", "log_index_times_step_v1",
	"log_fire_timers_step_v1", "get_timer_backlog_v1", "get_schedule_backlog_v1", "delete_sink_v1",
	"log_compact_step_v1", "log_purge_dead_letters_step_v1", "get_maintenance_v1", "set_maintenance_v1", "log_expire_stream_state_step_v1",
	"set_kv_quota_v1", "get_kv_switches_v1", "set_kv_switches_v1", "get_kv_backlog_v1", "log_expire_kv_step_v1", "log_refresh_kv_usage_step_v1",
	"log_refresh_all_stats_v1", "log_refresh_retained_bytes_v1", "log_register_task_v1", "log_claim_task_v1", "log_renew_task_v1", "log_release_task_v1",
	"repair_clock_v1", "repair_sequences_v1", "log_repair_unused_sequences_v1", "log_repair_searches_step_v1",
	"log_reclaim_step_v1", "log_forget_groups_step_v1", "log_retention_due_v1", "log_cleanup_partitions_step_v1", "log_purge_metrics_step_v1",
	"log_purge_traces_step_v1", "log_walk_watermarks_step_v1", "get_system_metrics_v1", "get_worker_metrics_v1", "get_postgres_stats_v1", "get_status_v1"}

// skippedFunctions take no name and report work done for all tenants.
var skippedFunctions = []string{"log_settle_heads_step_v1", "log_mark_clock_v1", "log_fold_partition_events_step_v1"}

// A role that is mapped to a tenant sees nothing of another tenant, through any function or view that it may use.
//
//test:slow
func TestAnotherTenantSeesNothingInSQL(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.NoError(t, migrate.Roles(t.Context(), ts.DB.DSN, nil))
	there := populateOwner(ts, apitest.TenantA)
	missing := there.missing()
	before := tenantState(t, ts.DB, apitest.TenantA)
	as := func(tenant string) (*pgx.Conn, string) {
		name, dsn := apitest.CreateLogin(t, ts.DB, "queen_reader, queen_writer, queen_admin")
		ts.Exec("INSERT INTO queen.tenant_roles (role, tenant_id) VALUES ($1::regrole, $2)", name, tenant)
		conn, err := pgx.Connect(t.Context(), dsn)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, conn.Close(context.WithoutCancel(t.Context()))) })
		return conn, name
	}
	b, name := as(apitest.TenantB)
	c, _ := as(tenantC)
	compared := 0
	for _, call := range applicationCalls(t, ts, name) {
		if function, _, _ := strings.Cut(strings.TrimPrefix(call, "SELECT to_jsonb(r)::text FROM queen."), "("); slices.Contains(serverWideFunctions, function) {
			require.Contains(t, apitest.ResultOf(t, b, there.expand(call)), "QN403", call)
			continue
		}
		got, want := apitest.ResultOf(t, b, there.expand(call)), apitest.ResultOf(t, c, missing.expand(call))
		require.Equal(t, missing.fields(want), there.fields(got), "%s", there.expand(call))
		require.NotRegexp(t, ownersAge, there.normalize(got), "%s", call) // both callers would see an age that is taken over all tenants
		compared++
	}
	require.Greater(t, compared, 40)
	require.Equal(t, before, tenantState(t, ts.DB, apitest.TenantA), "nothing of the other tenant has changed")
	// A tenant's session can neither select another tenant nor pause the server.
	for _, call := range []string{"queen.list_queues_v1('" + apitest.TenantA + "')", "queen.get_queue_v1('kka1.nn', '" + apitest.TenantA + "')"} {
		require.Contains(t, apitest.ResultOf(t, b, "SELECT r::text FROM "+call+" r"), "QN403", call)
	}
	_, err := b.Exec(t.Context(), "SET ROLE queen_admin")
	require.NoError(t, err)
	require.Contains(t, apitest.ResultOf(t, b, "SELECT r::text FROM queen.get_queue_v1('kka1.nn', '"+apitest.TenantA+"') r"), "QN403")
	require.Contains(t, apitest.ResultOf(t, b, "SET SESSION AUTHORIZATION postgres"), "42501")
	require.Contains(t, apitest.ResultOf(t, b, "UPDATE queen.tenant_roles SET tenant_id = '"+apitest.TenantA+"'"), "42501")
	// Renaming the role moves nobody.
	_, err = b.Exec(t.Context(), "RESET ROLE")
	require.NoError(t, err)
	ts.Exec("ALTER ROLE " + name + " RENAME TO " + name + "_r")
	defer ts.Exec("ALTER ROLE " + name + "_r RENAME TO " + name)
	require.Contains(t, apitest.ResultOf(t, b, "SELECT r::text FROM queen.list_queues_v1('"+apitest.TenantA+"') r"), "QN403")
	// Control: the owner's result differs.
	owner, err := pgx.Connect(t.Context(), ts.DB.DSN)
	require.NoError(t, err)
	defer owner.Close(context.WithoutCancel(t.Context()))
	require.Contains(t, apitest.ResultOf(t, owner, "SELECT r::text FROM queen.get_queue_v1('kka1.nn') r"), "retryLimit")
	require.Regexp(t, ownersAge, there.normalize(apitest.ResultOf(t, owner, "SELECT to_jsonb(r)::text FROM queen.queue_status r")))
}

// applicationCalls are calls of every function and view that a role may use.
func applicationCalls(t *testing.T, ts *apitest.Server, role string) (calls []string) {
	t.Helper()
	rows, err := ts.DB.Pool.Query(t.Context(), `
		SELECT p.proname, coalesce(p.proargnames[1:p.pronargs], '{}'), (p.pronargs - p.pronargdefaults)::integer
		FROM pg_proc p WHERE p.pronamespace = 'queen'::regnamespace AND p.prokind = 'f' AND has_function_privilege($1, p.oid, 'EXECUTE')
		ORDER BY p.proname`, role)
	require.NoError(t, err)
	var name string
	var names []string
	var required int
	_, err = pgx.ForEachRow(rows, []any{&name, &names, &required}, func() error {
		if slices.Contains(skippedFunctions, name) {
			return nil
		}
		var least, most []string
		for i, parameter := range names {
			value, known := functionArguments[name+"."+parameter]
			if !known {
				value, known = functionArguments[parameter]
			}
			if !known && i < required {
				return fmt.Errorf("%s: give %s a value in functionArguments, so that it is tested", name, parameter)
			}
			if i < required {
				least = append(least, parameter+" => "+value)
			}
			if known {
				most = append(most, parameter+" => "+value)
			}
		}
		for _, arguments := range slices.Compact([]string{strings.Join(least, ", "), strings.Join(most, ", ")}) {
			calls = append(calls, "SELECT to_jsonb(r)::text FROM queen."+name+"("+arguments+") r")
		}
		return nil
	})
	require.NoError(t, err)
	views, err := ts.DB.Pool.Query(t.Context(), `SELECT 'SELECT to_jsonb(r)::text FROM queen.' || c.relname || ' r' FROM pg_class c
		WHERE c.relnamespace = 'queen'::regnamespace AND has_table_privilege($1, c.oid, 'SELECT') AND c.relname <> 'maintenance_status' ORDER BY 1`, role)
	require.NoError(t, err)
	more, err := pgx.CollectRows(views, pgx.RowTo[string])
	require.NoError(t, err)
	return append(calls, more...)
}
