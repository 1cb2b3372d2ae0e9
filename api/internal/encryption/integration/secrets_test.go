package integration

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
)

const mark = `"code-493817"`

func plainHash(payload string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(payload))) }

// recordedConn copies what a server sends to PostgreSQL. Neither PostgreSQL's log nor a dump can have more than that.
type recordedConn struct {
	net.Conn
	sent *apitest.LogBuffer
}

func (c recordedConn) Write(p []byte) (int, error) {
	_, _ = c.sent.Write(p)
	return c.Conn.Write(p)
}

// recordedServer starts a server, and returns its log together with all that it sends to PostgreSQL.
func recordedServer(t *testing.T, database *dbtest.Database, key string) (*apitest.Server, *apitest.LogBuffer) {
	record := &apitest.LogBuffer{}
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
		return recordedConn{conn, record}, err
	}
	log := slog.New(slog.NewTextHandler(record, &slog.HandlerOptions{Level: slog.LevelDebug}))
	return apitest.NewServerWithDial(t, database, dial, log, apitest.WithKeys(key, ""), apitest.WithoutListener), record
}

func assertSecret(t *testing.T, text, where string) {
	t.Helper()
	assert.False(t, strings.Contains(text, strings.Trim(mark, `"`)), "the payload is in %s", where)
	assert.False(t, strings.Contains(text, plainHash(mark)), "the payload's hash is in %s", where)
}

// markedRequests has requests for each operation that takes a payload, an output, progress or a value of a journal. HELD names a leased job.
var markedRequests = map[string][]string{
	"POST /api/v1/push": {`{"items":[{"queue":"QUEUE","payload":MARK}]}`},
	"POST /api/v1/jobs": {`{"queue":"QUEUE","jobs":[{"payload":MARK,"unique":true,"expiresMs":60000,"priority":"high"}]}`,
		`{"queue":"QUEUE","jobs":[{"payload":MARK,"uniqueKey":"HASH","delayMs":0},{"payload":MARK,"uniqueKey":MARK}]}`},
	"POST /api/v1/enqueue": {`{"queue":"QUEUE","jobs":[{"payload":MARK,"debounceKey":"k","delayMs":0}]}`},
	"POST /api/v1/timers":  {`[{"op":"schedule","queue":"QUEUE","timerKey":"k","delayMs":0,"payload":"BASE64"}]`},
	"POST /api/v1/transaction": {`{"operations":[{"type":"push","items":[{"queue":"QUEUE","payload":MARK}]}]}`,
		`{"timers":[{"op":"schedule","queue":"QUEUE","timerKey":"k","delayMs":0,"payload":"BASE64"}]}`},
	"PUT /api/v1/schedules/{queue}/{name}": {`{"cron":"@daily","payload":MARK,"unique":true}`, `{"cron":"@daily","payload":MARK,"applyDefinition":true}`},
	"POST /streams/v1/cycle":               {`{"query_id":"QUERY","partition_id":"PARTITION","push_items":[{"queue":"QUEUE","payload":MARK}]}`},
	"POST /api/v1/outputs":                 {`{HELD,"output":MARK}`},
	"POST /api/v1/progress":                {`{HELD,"progress":MARK}`},
	"POST /api/v1/ack/outputs":             {`{"acknowledgments":[{HELD,"output":MARK}]}`},
	"POST /api/v1/journal/record":          {`{HELD,"name":"a","value":MARK}`, `{HELD,"name":"a","error":MARK}`},
	"POST /api/v1/journal/batch": {`{"calls":[{"record":{HELD,"name":"a","value":MARK}}]}`,
		`{"calls":[{"record":{HELD,"name":"a","value":MARK}},{"record":{HELD,"name":"b","error":MARK}}]}`},
	"POST /api/v1/journal/spawn":            {`{HELD,"name":"a","queue":"QUEUE","position":0,"jobs":[{"payload":MARK,"unique":true},{"payload":1}],"items":[null,MARK]}`},
	"POST /api/v1/jobs/{reference}/signals": {`{"name":"go","value":MARK}`},
	"POST /api/v1/jobs/{reference}/mailbox": {`{"value":MARK}`},
}

// takesPayload reports whether a part of the OpenAPI document has such a member outside a definition, which is code.
func takesPayload(node any) bool {
	members, _ := node.(map[string]any)
	if name, ok := strings.CutPrefix(fmt.Sprint(members["$ref"]), "#/components/schemas/"); ok {
		return name != "QueueDefinition" && takesPayload(apitest.Document()["components"].(map[string]any)["schemas"].(map[string]any)[name])
	}
	for name, member := range members {
		if name != "example" && name != "responses" && (name == "payload" || name == "output" || name == "progress" || takesPayload(member)) {
			return true
		}
	}
	return false
}

// Each request is the first for its queue since that was encrypted from SQL, and no notification has told the server.
func TestNoPlaintextOfAnEncryptedTaskReachesPostgreSQL(t *testing.T) {
	t.Parallel()
	for path, item := range apitest.Document()["paths"].(map[string]any) {
		for method, op := range item.(map[string]any) {
			route := strings.ToUpper(method) + " " + path
			assert.True(t, !takesPayload(op) || markedRequests[route] != nil, "add %s to markedRequests", route)
		}
	}
	ts, record := recordedServer(t, dbtest.New(t), apitest.KeyA)
	keyless, keylessRecord := recordedServer(t, ts.DB, "")
	source := ts.PushAndPop("source", 1)
	query := apitest.DecodeOK[wire.StreamRegistration](t, ts.Post("/streams/v1/queries", `{"name":"s","source_queue":"source","config_hash":"1"}`))
	n := 0
	for route, bodies := range markedRequests {
		for _, body := range bodies {
			n++
			queue, from := fmt.Sprint("task", n), len(record.String())
			isMessage := regexp.MustCompile(`/(push|timers|transaction|cycle)$`).MatchString(route) // which a unique task would refuse
			ts.Do("PUT", "/api/v1/resources/queues/"+queue+"/definition", fmt.Sprintf(`{"retryLimit":0,"jobs":{"mailbox":true,"unique":%t}}`, !isMessage))
			ts.Do("PUT", "/api/v1/resources/queues/"+queue+".on_failure/definition", `{}`)
			reference := ts.Push(apitest.Items(`{"queue":"` + queue + `","payload":"visible","applyDefinition":false}`))[0].Reference
			held := ts.Take(queue, "").Messages[0]
			ts.Exec(`SELECT queen.configure_queue_v1($1, '{"encryptionEnabled":true}', 'merge')`, queue)
			fill := strings.NewReplacer("QUEUE", queue, "{queue}", queue, "{name}", "n", "{reference}", reference, "MARK", mark, "HASH", plainHash(mark),
				"BASE64", base64.StdEncoding.EncodeToString([]byte(mark)), "QUERY", query.QueryID, "PARTITION", source.PartitionID,
				"HELD", fmt.Sprintf(`"partitionId":%q,"leaseId":%q,"offset":0`, held.PartitionID, held.LeaseID))
			method, path, _ := strings.Cut(fill.Replace(route), " ")
			require.NoError(t, keyless.Pause.Read(t.Context()))
			switch {
			case path == "/api/v1/ack/outputs": // that would complete the job without its output
			case strings.Count(body, `{"record"`) > 1:
				require.JSONEq(t, `{"results":[{"alone":true},{"alone":true}]}`, string(keyless.Post(path, fill.Replace(body)).Body))
			default:
				require.Equal(t, 503, keyless.Send(method, path, fill.Replace(body)).Status, route)
			}
			ts.Do(method, path, fill.Replace(body))
			if method == "PUT" {
				ts.Do("POST", path+"/fire", "")
			}
			if !strings.Contains(body, "HELD") && !strings.Contains(route, "{reference}") {
				failAndRedrive(ts, queue)
			}
			require.Contains(t, record.String()[from:], "visible", "the traffic is recorded")
			assertSecret(t, record.String()[from:], "the traffic or log of "+route)
		}
	}
	assertSecret(t, keylessRecord.String(), "the traffic or log of a server without a key")
	var dump string
	require.NoError(t, ts.DB.Pool.QueryRow(t.Context(), `
		SELECT string_agg(query_to_xml(format('SELECT t::text FROM %I.%I t', schemaname, tablename), false, false, '')::text, '')
		FROM pg_tables WHERE schemaname LIKE 'queen%'`).Scan(&dump))
	require.Contains(t, dump, "visible")
	assertSecret(t, dump, "a table")
}

// failAndRedrive takes a marked job to its dead letter, its failure hook and its second run.
func failAndRedrive(ts *apitest.Server, queue string) {
	take := func(queue, status string) {
		ts.FireTimers()
		got := ts.Take(queue, "wait=true&timeout=30000")
		require.Equal(ts.T, []string{strings.Trim(mark, `"`)}, apitest.Payloads(got))
		ts.AckAll(got, status)
	}
	take(queue, "dlq")
	take(queue+".on_failure", "completed")
	ts.Do("POST", "/api/v1/dlq/redrive", `{"queue":"`+queue+`"}`)
	take(queue, "completed")
}

func isDuplicate(ts *apitest.Server, members string) bool {
	return apitest.DecodeOK[wire.EnqueueResponse](ts.T, ts.Post("/api/v1/jobs", `{"queue":"q","jobs":[{"unique":true,`+members+`}]}`)).Jobs[0].Duplicate
}

func TestUniqueKeysStayHeldAcrossAnUpgrade(t *testing.T) {
	t.Parallel()
	ts, record := recordedServer(t, dbtest.New(t), apitest.KeyA)
	ts.Do("PUT", "/api/v1/resources/queues/q/definition", `{"schedules":[{"name":"cron","cron":"@yearly","unique":true}]}`)
	ts.SetEncryption("q", true)
	// Releases before 0.7.0 have stored plain keys.
	ts.Exec(`SELECT queen.log_enqueue_v2('q', ARRAY[$1], jsonb_build_object('uniqueKey', $2::text), true, NULL, NULL, NULL)`,
		ts.Keyring.For(apitest.QueueKey("q").Tenant).Encrypt("1"), plainHash("1"))
	require.True(t, isDuplicate(ts, `"payload":1`))
	ts.AckAll(ts.Take("q", "batch=9&partitions=9"), "completed")
	ts.Do("POST", "/api/v1/schedules/q/cron/fire", "")
	ts.FireTimers()
	require.True(t, isDuplicate(ts, `"payload":null`), "of the job of the task's own schedule")
	require.False(t, isDuplicate(ts, `"payload":`+mark))
	require.True(t, isDuplicate(ts, `"payload":0,"uniqueKey":"`+plainHash(mark)+`"`), "a client can compute the key")
	assertSecret(t, record.String(), "the traffic after the last plain key has ended")
}

func TestUniqueKeysStayHeldAcrossARotation(t *testing.T) {
	t.Parallel()
	before := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, "new:"+apitest.KeyB))
	during := apitest.NewServerOn(t, before.DB, apitest.WithKeys(apitest.KeyB, "old:"+apitest.KeyA))
	before.SetEncryption("q", true)
	var all sync.WaitGroup
	for _, ts := range []*apitest.Server{before, during, before, during} {
		all.Go(func() { isDuplicate(ts, `"payload":1`) })
	}
	all.Wait()
	require.True(t, isDuplicate(apitest.NewServerOn(t, before.DB, apitest.WithKeys(apitest.KeyB, "")), `"payload":1`))
	require.Equal(t, 1, before.StoredCount())
}
