package integration

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

// expanding has 45 kB, and 80 MB once jsonb has printed it.
var expanding = jsonArray("1e-16000", 5000)

// A place is a valid body in which one value is replaced by "HERE".
type place struct {
	body   any
	schema *huma.Schema
}

// places returns a place for each member and each first element that a schema describes.
func places(ts *apitest.Server, schema *huma.Schema, valid any) []place {
	schema = resolved(ts, schema)
	all := []place{{"HERE", schema}}
	if elements, _ := valid.([]any); schema.Items != nil {
		for _, p := range places(ts, schema.Items, append(elements, nil)[0]) {
			all = append(all, place{[]any{p.body}, p.schema})
		}
	}
	members, isGiven := valid.(map[string]any)
	if !isGiven && schema.Properties["cron"] != nil {
		members = map[string]any{"name": "n", "cron": "@daily", "unique": true}
	}
	for _, name := range slices.Sorted(maps.Keys(schema.Properties)) {
		for _, p := range places(ts, schema.Properties[name], members[name]) {
			object := map[string]any{}
			maps.Copy(object, members)
			object[name] = p.body
			all = append(all, place{object, p.schema})
		}
	}
	return all
}

func (p place) with(value string) string {
	text, _ := json.Marshal(p.body)
	return strings.Replace(string(text), `"HERE"`, value, 1)
}

// A memoryCap fails the test for each call that raises the peak memory of a backend by 60 MiB.
type memoryCap struct {
	*apitest.Server
	peaks map[int]int
}

func (m memoryCap) check(call string) {
	rows, _ := m.DB.Pool.Query(m.T.Context(), `
		SELECT pid, coalesce(substring(pg_read_file('/proc/' || pid || '/status', 0, 9999, true) FROM 'VmHWM:\s*(\d+)')::integer / 1024, 0)
		FROM pg_stat_activity WHERE datname = current_database() AND backend_type = 'client backend'`)
	var pid, peak int
	_, err := pgx.ForEachRow(rows, []any{&pid, &peak}, func() error {
		if !assert.Less(m.T, peak-max(m.peaks[pid], 30), 60, "MiB in PostgreSQL for %s", call) {
			m.Exec("SELECT pg_terminate_backend($1, 5000) WHERE $1 <> pg_backend_pid()", pid) // its peak would hide later ones
		}
		m.peaks[pid] = peak
		return nil
	})
	require.NoError(m.T, err)
}

func allocatedMiB(fn func()) int {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	fn()
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc-before.TotalAlloc) >> 20
}

// The test is not parallel, because it counts what the process allocates.
//
//test:slow
func TestNoRouteTakesMuchMemoryForLittleJSON(t *testing.T) {
	ts := apitest.NewServer(t, apitest.WithNewDatabase, func(c *api.Config) { c.MaxItems = 20_000 })
	limit, tried := memoryCap{ts, map[int]int{}}, 0
	try := func(r documentedRequest, param, what string) {
		var got apitest.Response
		assert.Less(t, allocatedMiB(func() { got = r.send(ts, param, "") }), 100, "MiB in the server for %s %s", r.OperationID, what)
		assert.NotEqual(t, 500, got.Status, "%s %s", r.OperationID, what)
		limit.check(r.OperationID + " " + what)
		tried++
	}
	for _, r := range documentedRequests(ts, populate(ts, apitest.TenantA)) {
		if slices.Contains(r.params, "match") {
			try(r, "match="+url.QueryEscape(expanding), "match")
		}
		if r.schema == nil {
			continue
		}
		for _, p := range places(ts, r.schema, apitest.ParseObject(t, r.body)) {
			values := []string{expanding}
			if p.schema.Items != nil {
				values = append(values, jsonArray("{}", 350_000))
			} else if strings.Contains(p.with("?"), `"match":?`) {
				values = append(values, apitest.Quote(expanding))
			}
			for _, value := range values {
				r.body = p.with(value)
				try(r, "", p.with(value[:12]))
			}
		}
	}
	require.Greater(t, tried, 400)
}

// Each JSON parameter of each public function gets the input as a whole, and in each member of the bodies that such
// a parameter takes.
//
//test:slow
func TestNoFunctionTakesMuchMemoryForLittleJSON(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithNewDatabase)
	there, limit := populate(ts, apitest.TenantA), memoryCap{ts, map[int]int{}}
	schemas := map[string][]string{"p_definition": {"QueueDefinition"}, "p_options": {"ConfigureOptions", "NewJob"},
		"p_controls": {"GroupControlsRequest"}, "p_filter": {"JobStepRequest"}}
	rows, _ := ts.DB.Pool.Query(t.Context(), `
		SELECT CASE p.prokind WHEN 'p' THEN 'CALL' ELSE 'SELECT FROM' END, p.proname, p.proargnames[1:p.pronargs], p.proargnames[a.n], a.type::regtype::text
		FROM pg_proc p, unnest(p.proargtypes) WITH ORDINALITY a (type, n)
		WHERE p.pronamespace = 'queen'::regnamespace AND p.proname !~ '^(log)?_' AND a.type::regtype::text ~ '^json' ORDER BY 2, a.n`)
	type parameter struct {
		Command, Function string
		All               []string
		Name, Type        string
	}
	parameters, err := pgx.CollectRows(rows, pgx.RowToStructByPos[parameter])
	require.NoError(t, err)
	require.Greater(t, len(parameters), 35)
	for _, p := range parameters {
		arguments := []string{p.Name + " => $1::text::" + p.Type}
		if element, isArray := strings.CutSuffix(p.Type, "[]"); isArray {
			arguments[0] = p.Name + " => ARRAY[$1::text::" + element + "]"
		}
		for _, other := range p.All {
			unique := map[string]string{"p_unique": "true", "p_options": `'{"unique":true}'`}
			if value := cmp.Or(unique[other], functionArguments[p.Function+"."+other], functionArguments[other]); other != p.Name && value != "" {
				arguments = append(arguments, other+" => "+there.expand(value))
			}
		}
		all := []place{{body: "HERE"}, {body: map[string]any{"name": "HERE"}}, {body: map[string]any{"headers": map[string]any{"regent-priority": "HERE"}}}}
		for _, name := range schemas[p.Name] {
			all = append(all, places(ts, ts.OpenAPI.Components.Schemas.Map()[name], nil)...)
		}
		for _, at := range all {
			_, err := ts.Pool.Pgx().Exec(t.Context(), p.Command+" queen."+p.Function+"("+strings.Join(arguments, ", ")+")", at.with(expanding))
			assert.NotContains(t, fmt.Sprint(err), "SQLSTATE 42", p.Function)
			limit.check(p.Function + " " + p.Name + " " + at.with("?"))
		}
	}
}

// The options of a job do not change which payloads it can have. Only a comparison of payloads has a limit of its own.
//
//test:slow
func TestJobsTakeThePayloadsThatPushesTake(t *testing.T) {
	t.Parallel()
	for _, encrypted := range []bool{false, true} {
		ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
		ts.SetEncryption("q", encrypted)
		long := jsonArray("0", 1_100_000)
		for _, payload := range []string{long, expanding, `{"a":1e999,"a":2}`} {
			ts.Do("POST", "/api/v1/jobs", `{"queue":"q","jobs":[{"expiresMs":600000,"payload":`+payload+`}]}`)
			got, err := ts.Try(t.Context(), "GET", "/api/v1/pop/queue/q?autoAck=true&consumerGroup=reader&subscriptionMode=all", "")
			require.NoError(t, err)
			require.True(t, strings.Contains(string(got.Body), payload), "%.20s arrives as it was sent", payload)
		}
		many := jsonArray(`{"unique":true,"payload":`+jsonArray("1e16000", 30)+`}`, 1000)
		require.Equal(t, 413, ts.Post("/api/v1/jobs", `{"queue":"q","jobs":`+many+`}`).Status, "the jobs of a call share the limit")
		refused := ts.Post("/api/v1/jobs", `{"queue":"q","jobs":[{"unique":true,"payload":`+long+`}]}`)
		require.Equal(t, 413, refused.Status)
		require.Contains(t, string(refused.Body), "uniqueKey")
		ts.Do("POST", "/api/v1/jobs", `{"queue":"q","jobs":[{"unique":true,"payload":"\"`+long+`"}]}`)
	}
}
