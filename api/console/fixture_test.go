//test:slow
package console_test

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/html"

	"regent.local/regent/api"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
)

func TestMain(m *testing.M) { dbtest.Main(m) }

type object = map[string]any

// site is a client of a server with its own database.
type site struct {
	t       *testing.T
	db      *dbtest.Database
	handler http.Handler
	log     *bytes.Buffer
	header  http.Header
}

func newSite(t *testing.T, change ...func(*api.Config)) site {
	t.Parallel()
	return site{t: t, db: dbtest.Reused(t)}.server(change...)
}

// server returns a client of another server on the same database.
func (s site) server(change ...func(*api.Config)) site {
	cfg := api.DefaultConfig()
	for _, apply := range change {
		apply(&cfg)
	}
	s.log, s.header = &bytes.Buffer{}, http.Header{}
	server, err := api.New(cfg, s.db.Pool, slog.New(slog.NewTextHandler(s.log, nil)))
	require.NoError(s.t, err)
	s.t.Cleanup(func() { require.NoError(s.t, server.Stop(context.Background())) })
	s.handler = server.Handler()
	return s
}

func requireKeys(cfg *api.Config) { cfg.APIKeys = true }

func (s site) with(name, value string) site {
	s.header = s.header.Clone()
	s.header.Set(name, value)
	return s
}

func (s site) sql(statement string, args ...any) {
	s.t.Helper()
	_, err := s.db.Pool.Exec(s.t.Context(), statement, args...)
	require.NoError(s.t, err)
}

func (s site) newKey(role, tenant string) string {
	key, hash, err := api.NewKey()
	require.NoError(s.t, err)
	s.sql("SELECT queen.create_api_key_v1($1, $2, $3, nullif($4, '')::uuid)", role+"-key", role, hash, tenant)
	return key
}

// as returns a client of a server that requires keys.
func (s site) as(role, tenant string) site {
	return s.server(requireKeys).with("Authorization", "Bearer "+s.newKey(role, tenant))
}

type response struct{ *httptest.ResponseRecorder }

// send resolves target as a browser on the overview would.
func (s site) send(method, target, body string) response {
	address, err := (&url.URL{Scheme: "http", Host: "localhost", Path: "/console/"}).Parse(target)
	require.NoError(s.t, err)
	r, w := httptest.NewRequest(method, address.String(), strings.NewReader(body)), httptest.NewRecorder()
	r.Header = s.with("Content-Type", "application/x-www-form-urlencoded").header
	s.handler.ServeHTTP(w, r)
	return response{w}
}

func (s site) get(target string) response { return s.send(http.MethodGet, target, "") }

func (s site) ok(r response) response {
	s.t.Helper()
	require.Less(s.t, r.Code, 300, r.Body.String())
	return r
}

// text returns the text of a page or panel.
func (s site) text(target string) string {
	s.t.Helper()
	return s.ok(s.get(target)).text()
}

// submit posts the form of a dialog, with some fields filled in.
func (s site) submit(dialog response, pairs ...string) response {
	s.t.Helper()
	form := url.Values{}
	for _, input := range s.ok(dialog).elements("name") {
		form.Set(attribute(input, "name"), attribute(input, "value"))
	}
	for i := 0; i < len(pairs); i += 2 {
		form.Set(pairs[i], pairs[i+1])
	}
	require.Len(s.t, dialog.elements("hx-post"), 1, dialog.text())
	return s.send(http.MethodPost, attribute(dialog.elements("hx-post")[0], "hx-post"), form.Encode())
}

// follow requests the first link or button with the label.
func (s site) follow(from response, label string) response {
	s.t.Helper()
	for _, name := range []string{"href", "hx-get"} {
		for _, node := range from.elements(name) {
			if textOf(node) == label {
				return s.ok(s.get(attribute(node, name)))
			}
		}
	}
	require.FailNow(s.t, "no link "+label, from.text())
	return response{}
}

func (r response) document() *html.Node {
	document, _ := html.Parse(strings.NewReader(r.Body.String())) // reading a string cannot fail
	return document
}

func (r response) text() string { return textOf(r.document()) }

// elements returns those that have the attribute.
func (r response) elements(name string) (found []*html.Node) {
	for node := range r.document().Descendants() {
		if slices.ContainsFunc(node.Attr, func(a html.Attribute) bool { return a.Key == name }) {
			found = append(found, node)
		}
	}
	return found
}

func attribute(node *html.Node, name string) string {
	for _, a := range node.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

func textOf(root *html.Node) string {
	var words []string
	for node := range root.Descendants() {
		if node.Type == html.TextNode {
			words = append(words, strings.Fields(node.Data)...)
		}
	}
	return strings.Join(words, " ")
}

// call posts to the API.
func (s site) call(route string, body any) {
	s.t.Helper()
	s.callWith(http.MethodPost, route, body)
}

func (s site) callWith(method, route string, body any) {
	s.t.Helper()
	var encoded strings.Builder
	encoder := json.NewEncoder(&encoded)
	encoder.SetEscapeHTML(false)
	require.NoError(s.t, encoder.Encode(body))
	s.ok(s.send(method, "/api/v1/"+route, encoded.String()))
}

func (s site) push(items ...object) { s.call("push", object{"items": items}) }

func (s site) defineTask(queue string) {
	s.call("resources/queues/"+url.PathEscape(queue)+"/definition", object{})
}

func (s site) enqueue(queue string, jobs ...object) {
	s.call("jobs", object{"queue": queue, "jobs": jobs})
}

// reportWorker lists a worker that runs one job of a task.
func (s site) reportWorker(name, queue string) {
	s.callWith(http.MethodPut, "workers/0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70",
		object{"name": name, "tasks": []object{{"queue": queue, "definition": object{}, "running": 1}}, "schedules": []object{}})
	s.sql(`UPDATE queen.workers SET reported_at = now() + '1 day'`) // it stays listed however long the test takes
}

// consume pops one message and acknowledges it. It returns the id of the partition.
func (s site) consume(queue, group, status, reason string) string {
	s.t.Helper()
	var popped wire.PopResponse
	segment := strings.ReplaceAll(url.PathEscape(queue), ".", "%2E")
	body := s.ok(s.get("/api/v1/pop/queue/" + segment + "?subscriptionMode=all&batch=1&consumerGroup=" + url.QueryEscape(group))).Body
	require.NoError(s.t, json.NewDecoder(body).Decode(&popped))
	m := popped.Messages[0]
	s.call("ack", object{"transactionId": m.TransactionID, "partitionId": m.PartitionID, "leaseId": m.LeaseID,
		"consumerGroup": group, "status": status, "error": reason})
	return m.PartitionID
}

// populate creates one of everything, with name as every name, error and payload.
func (s site) populate(name string) {
	for _, id := range []string{"first", "second"} {
		s.push(object{"queue": name, "partition": name, "transactionId": id + name, "key": name, "payload": name, "headers": object{name: name}})
	}
	partition := s.consume(name, name, "dlq", name)
	s.call("traces", object{"transactionId": "first" + name, "partitionId": partition, "eventType": name, "data": name})
	s.call("kv", []object{{"op": "put", "ns": "settings", "key": name, "value": name, "forever": true}})
	s.call("timers", object{"operations": []object{{"op": "schedule", "queue": name, "timerKey": name, "delayMs": 3_600_000, "headers": object{name: name}, "payload": []byte(strconv.Quote(name))}}})
	_, err := s.db.Pool.Exec(s.t.Context(), `SELECT queen.set_schedule_v1($1, 'yearly' || $1, '@yearly', to_json($1::text), 'UTC', $1, jsonb_build_object($1, $1))`, name)
	require.NoError(s.t, err)
	s.sql(`SELECT queen.put_stream_state_v1(query_id, $2, $1, to_json($1::text)) FROM queen.register_stream_query_v1($1, $1, $1, $1)`, name, partition)
	s.call("stats/refresh", object{})
}

// populateTask creates a task whose worker has one of its two jobs, and whose other job is at the limit of its key.
func (s site) populateTask(name string) {
	queue, job := "task"+name, object{"partition": name, "payload": object{"task": name, "args": []string{name}}}
	s.defineTask(queue)
	s.enqueue(queue, job, job)
	s.reportWorker(name, queue)
	s.callWith(http.MethodPut, "consumer-groups/__QUEUE_MODE__/queues/"+url.PathEscape(queue)+"/controls", object{"partitionConcurrency": 1})
	s.ok(s.get("/api/v1/pop/queue/" + url.PathEscape(queue) + "?batch=1&leaseSeconds=3600&worker=" + url.QueryEscape(name)))
	s.call("stats/refresh", object{})
}

// contents returns a hash of the rows of each table.
func (s site) contents() (hashes map[string]string) {
	require.NoError(s.t, s.db.Pool.QueryRow(s.t.Context(), `
		SELECT json_object_agg(tablename, md5(query_to_xml(format('SELECT t::text FROM %I.%I t ORDER BY 1', schemaname, tablename), true, false, '')::text))
		FROM pg_tables WHERE schemaname IN ('queen', 'queen_streams') AND tablename NOT IN ('api_keys', 'arrival_bounds', 'console_receipts')`).Scan(&hashes))
	return hashes
}
