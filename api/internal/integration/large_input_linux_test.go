package integration

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

func jsonArray(element string, n int) string {
	return "[" + strings.Repeat(element+",", n-1) + element + "]"
}

func jsonMembers(n int) string {
	members := make([]string, n)
	for i := range members {
		members[i] = fmt.Sprintf(`"m%d":0`, i)
	}
	return strings.Join(members, ",")
}

//test:slow
func TestOversizedInputIsRejectedInLittleMemory(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t, apitest.WithNewDatabase, func(c *api.Config) { c.MaxItems = 20_000 })
	const put = `{"op":"put","ns":"n","key":"k","forever":true,`
	exponents, zeros, members := jsonArray("1e131071", 5000), jsonArray("0", 1_500_000), jsonMembers(30_000)
	for _, c := range []struct {
		method, path, body string
		status             int
		field              string
	}{
		{"PUT", "/api/v1/kv/n/k", `{"forever":true,"value":` + exponents + `}`, 413, "value"},
		{"POST", "/api/v1/kv", `[` + put + `"value":` + exponents + `}]`, 413, "operations[0].value"},
		{"POST", "/api/v1/kv", `[{"op":"get","ns":"n","key":` + exponents + `}]`, 400, "operations[0].key"},
		{"POST", "/api/v1/kv", `[{"op":"get","ns":"n","key":"l"} , ` + put + `"Value":` + zeros + `}]`, 413, "operations[1].value"},
		{"POST", "/api/v1/kv", `[` + put + `"value":1,"other":` + zeros + `}]`, 413, "operations[0]"},
		{"POST", "/api/v1/kv", `[` + put + `"value":1,` + members + `}]`, 413, "operations[0]"},
		{"POST", "/api/v1/kv", `[{"op":"getMany","ns":"n","keys":` + jsonArray(`"k"`, 50_000) + `}]`, 400, "operations[0].keys"},
		{"POST", "/api/v1/transaction", `{"kv":[` + put + `"value":` + exponents + `}]}`, 413, "kv[0].value"},
		{"POST", "/api/v1/transaction", `{"kv":[` + put + `"value":` + zeros + `}]}`, 413, "kv[0].value"},
		{"POST", "/api/v1/configure", `{"queue":"q","leaseTime":` + exponents + `}`, 400, "leaseTime"},
		{"POST", "/api/v1/configure", `{"queue":"q","options":{` + members + `}}`, 413, "options"},
		{"POST", "/api/v1/timers", `[{"op":"cancel","queue":"q","timerKey":"k",` + members + `}]`, 413, "operations"},
		{"POST", "/api/v1/traces", `{"traceNames":` + zeros + `}`, 413, "traceNames"},
		{"POST", "/streams/v1/cycle", `{"push_items":` + jsonArray("{}", 20_001) + `}`, 413, "push_items"},
		{"POST", "/streams/v1/cycle", `{` + members + `}`, 413, "body"},
		{"POST", "/streams/v1/state/get", `{"other":` + zeros + `}`, 413, "body"},
		{"POST", "/streams/v1/queries", `{"other":` + jsonArray(strings.Repeat("[", 1000)+strings.Repeat("]", 1000), 600) + `}`, 413, "body"},
		{"POST", "/api/v1/dlq/redrive", `{"other":` + zeros + `}`, 413, "body"},
	} {
		var e struct{ Invalid string }
		r := s.Send(c.method, c.path, c.body)
		r.Decode(t, &e)
		assert.Equal(t, []any{c.status, c.field}, []any{r.Status, e.Invalid}, "%s %.80s: %.200s", c.path, c.body, r.Body)
	}
	require.Less(t, s.QueryInt(`SELECT max(substring(pg_read_file('/proc/' || pid || '/status', 0, 9999, true) FROM 'VmHWM:\s*(\d+)')::integer) / 1024
		FROM pg_stat_activity WHERE datname = current_database()`), 120, "peak memory of a backend in MiB")
}

func TestLongValuesWithinTheLimitsAreAccepted(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t, func(c *api.Config) { c.MaxItems = 20_000 })
	s.SendKey("PUT", "k", `{"forever":true,"value":`+jsonArray("0", 65536/len("0, "))+`}`)
	s.SendKey("PUT", "k", `{"forever":true,"value":`+jsonArray("[[[[[[[]]]]]]]", 65536/16)+`}`)
	long := `{` + jsonMembers(30_000) + `,"list":` + jsonArray("0", 30_000) + `}`
	s.Commit(`"state_ops":[{"type":"upsert","key":"k","value":` + long + `}],` +
		`"push_items":[{"queue":"out","Payload":` + long + `},{"queue":"out","data":` + long + `}]`)
	require.Equal(t, 201, s.Post("/api/v1/traces", `{"transactionId":"a","partitionId":"`+s.PartitionID+`","data":`+long+`}`).Status)
}
