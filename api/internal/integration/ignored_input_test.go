package integration

import (
	"cmp"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/httpapi"
	"regent.local/regent/db/input"
)

// A documentedRequest is a valid request for an operation of the OpenAPI document.
type documentedRequest struct {
	*huma.Operation
	target, body    string // target ends with ? or &
	schema          *huma.Schema
	params, members []string
}

func resolved(ts *apitest.Server, schema *huma.Schema) *huma.Schema {
	return cmp.Or(ts.OpenAPI.Components.Schemas.SchemaFromRef(schema.Ref), schema)
}

// documentedRequests returns a request for each operation that is not public, with the deletions last.
func documentedRequests(ts *apitest.Server, there tenantObjects) []documentedRequest {
	var others, deletions []documentedRequest
	for _, path := range slices.Sorted(maps.Keys(ts.OpenAPI.Paths)) {
		for _, op := range httpapi.Operations(ts.OpenAPI.Paths[path]) {
			r := documentedRequest{Operation: op, target: there.expand(path) + "?"}
			for _, p := range op.Parameters {
				if p.In == "query" {
					r.params = append(r.params, p.Name)
				}
				if p.In == "query" && (p.Name == "queue" || p.Name == "namespace") {
					r.target += there.expand(p.Name + "={" + p.Name + "}&")
				}
			}
			if op.RequestBody != nil {
				r.schema = resolved(ts, op.RequestBody.Content["application/json"].Schema)
				r.members = slices.Sorted(maps.Keys(r.schema.Properties))
				r.body = there.expand(cmp.Or(routeBodies[op.OperationID], `{"enabled":false}`)) // the switches of the whole server
				if strings.HasPrefix(r.body, "[") {
					r.body = `{"operations":` + r.body + `}`
				}
			}
			if op.Method == http.MethodDelete {
				deletions = append(deletions, r)
			} else if httpapi.RuleOf(op) != auth.Public {
				others = append(others, r)
			}
		}
	}
	return append(others, deletions...)
}

// send sends the request with a further parameter and a further member, either of which can be empty.
func (r documentedRequest) send(ts *apitest.Server, param, member string) apitest.Response {
	if member != "" {
		r.body = strings.Replace("{"+member+","+cmp.Or(r.body, "{}")[1:], ",}", "}", 1)
	}
	return ts.Send(r.Method, strings.TrimRight(r.target+param, "?&"), r.body)
}

// A wrongInput has a name that its operation cannot apply where it stands.
type wrongInput struct {
	name, param, member string
	narrows             bool
}

func (r documentedRequest) wrongInputs() (all []wrongInput) {
	for _, name := range slices.Concat([]string{"unheardOf", "dryRun", "dryrn", "partition", "consumerGroup"}, r.params, r.members) {
		narrows := name != "unheardOf"
		if !slices.Contains(r.params, name) {
			all = append(all, wrongInput{name, name + "=yes", "", narrows})
		} else {
			all = append(all, wrongInput{name, name + "=0&" + name + "=1", "", narrows})
		}
		if _, known := input.Match(name, r.members...); !known {
			all = append(all, wrongInput{name, "", `"` + name + `":"yes"`, narrows})
		} else if given := regexp.MustCompile(`^\{("` + name + `":("[^"]*"|\w+))`).FindStringSubmatch(r.body); given != nil {
			all = append(all, wrongInput{name, "", given[1], narrows})
		}
	}
	return all
}

// Every operation that changes data refuses an unknown, misplaced or repeated name, or warns of it. It refuses a dry run that
// it would not make, and a filter that it would not apply to a deletion, a cancellation or a move.
func TestNoRouteIgnoresInputSilently(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	requests := documentedRequests(ts, populate(ts, apitest.TenantA))
	removes := regexp.MustCompile(`^(cancel|delete|purge|redrive|replay|retry|seek|dead|retire|remove|update)-`)
	before, tried := tenantState(t, ts.DB, apitest.TenantA), 0
	for _, harmful := range []bool{true, false} {
		for _, r := range requests {
			if r.Method == http.MethodGet && !slices.Contains(r.params, "autoAck") || httpapi.RuleOf(r.Operation) == auth.ReadOnly || strings.HasPrefix(r.OperationID, "wait-for-") {
				continue
			}
			for _, wrong := range r.wrongInputs() {
				if harmful != (strings.HasPrefix(wrong.name, "dry") || wrong.narrows && removes.MatchString(r.OperationID)) {
					continue
				}
				tried++
				got := r.send(ts, wrong.param, wrong.member)
				warned := strings.Contains(strings.Join(got.Header.Values("Regent-Warning"), " "), wrong.name) ||
					regexp.MustCompile(`"warnings":.*`+wrong.name).Match(got.Body)
				assert.True(t, got.Status == http.StatusBadRequest || warned && !harmful,
					"%s with %s%s: %d %.100s", r.OperationID, wrong.param, wrong.member, got.Status, got.Body)
			}
		}
		if harmful && !t.Failed() {
			require.Equal(t, before, tenantState(t, ts.DB, apitest.TenantA))
		}
	}
	require.Greater(t, tried, 700)
}

//test:slow
func TestARequestCanWaitForLongerThanItsBodyMayTake(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.BodyTimeout = 2 * time.Second })
	began := time.Now()
	ts.Do("POST", "/api/v1/wait", `{"groups":[{"queue":"q"}],"timeoutMs":4000}`)
	require.Greater(t, time.Since(began), 3500*time.Millisecond)
}

func TestSuperfluousInputThatCannotHarmIsAccepted(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushOne("q", "p", `{"dryRun":true}`)
	ts.Take("q", apitest.GroupG)
	ts.Do("POST", "/api/v1/jobs/cancel?dryRun=true", `{"queue":"q","dryRun":true}`)
	ts.Do("POST", "/api/v1/jobs/retry?dryRun=false", `{"queue":"q"}`)
	ts.Do("POST", "/api/v1/consumer-groups/g/queues/q/seek?requestId=7", `{"toEnd":true,"queue":"q","consumerGroup":"g","partition":null,"comment":"x"}`)
	require.Equal(t, 400, ts.Send("DELETE", "/api/v1/resources/queues/q", "dryRun=true").Status)
	ts.Do("DELETE", "/api/v1/resources/queues/q", `{}`)
}
