package httpapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

const optionDefaults = `{"namespace":"","task":"","priority":0,"leaseTime":300,"retryLimit":3,"retryDelay":1000,"maxSize":0,"ttl":3600,
	"deadLetterQueue":true,"dlqAfterMaxRetries":true,"delayedProcessing":0,"windowBuffer":0,"retentionSeconds":0,
	"completedRetentionSeconds":0,"retentionEnabled":false,"encryptionEnabled":false,"maxWaitTimeSeconds":0,
	"minPopWaitTime":0,"dedupWindowSeconds":3600,"retentionSinkHold":"","retentionSinkHoldMaxSeconds":604800}`

func TestConfigureCreatesFromDefaults(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)

	r := ts.Post("/api/v1/configure", `{"queue":"orders"}`)

	require.Equal(t, http.StatusOK, r.Status)
	got := apitest.ParseObject(t, string(r.Body))
	require.Contains(t, got, "partitionId")
	require.Nil(t, got["partitionId"])
	require.Len(t, got["options"], 19)
	want := apitest.ParseObject(t, optionDefaults)
	require.Equal(t, want, ts.Options("orders"))
	delete(want, "namespace")
	delete(want, "task")
	require.Equal(t, want, got["options"])
	delete(got, "options")
	delete(got, "queueId")
	require.Equal(t, map[string]any{
		"configured": true, "partitionId": nil, "queue": "orders", "namespace": "", "task": "", "storage": "segments",
	}, got)
}

// optionValues is every option with a value that is not its default.
const optionValues = `{"namespace":"n","task":"t","priority":9,"leaseTime":5,"retryLimit":7,"retryDelay":8,"maxSize":11,"ttl":12,
	"deadLetterQueue":false,"dlqAfterMaxRetries":false,"delayedProcessing":13,"windowBuffer":14,"retentionSeconds":15,
	"completedRetentionSeconds":16,"retentionEnabled":true,"encryptionEnabled":true,"maxWaitTimeSeconds":17,
	"minPopWaitTime":18,"dedupWindowSeconds":19,"retentionSinkHold":"s3.a_b-C","retentionSinkHoldMaxSeconds":60,
	"deadLetterRetentionSeconds":20,"retentionBytes":5000000000,"retentionMessages":6000000000,"cleanupPolicy":"compact,delete",
	"deleteRetentionSeconds":0,"minCompactionLagSeconds":21,"groupIdleSeconds":300}`

func TestConfigureMergesOrReplacesOptions(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	full := apitest.ParseObject(t, optionValues)
	ts.Configure(`{"queue":"q","options":` + optionValues + `}`)
	require.Equal(t, full, ts.Options("q"))

	ts.Configure(`{"queue":"q","options":{"leaseTime":60}}`)
	full["leaseTime"] = 60.0
	require.Equal(t, full, ts.Options("q"), "the rest is kept")
	ts.Configure(`{"queue":"q","leaseTime":0}`)
	full["leaseTime"] = 0.0
	require.Equal(t, full, ts.Options("q"), "options at the top level; zero is a value")
	ts.Configure(`{"queue":"q","options":{"leaseTime":null,"retentionEnabled":null,"retentionSinkHold":null},"mode":null}`)
	full["leaseTime"], full["retentionEnabled"], full["retentionSinkHold"] = 300.0, false, ""
	require.Equal(t, full, ts.Options("q"), "null is the default")
	ts.Configure(`{"queue":"q","options":{}}`)
	ts.Configure(`{"queue":"q"}`)
	require.Equal(t, full, ts.Options("q"))
	ts.Configure(`{"queue":"q","mode":"replace","options":{"ttl":1,"replace":false}}`)
	want := apitest.ParseObject(t, optionDefaults)
	want["ttl"] = 1.0
	require.Equal(t, want, ts.Options("q"))
	body, err := json.Marshal(map[string]any{"queue": "copy", "options": full})
	require.NoError(t, err)
	ts.Configure(string(body))
	require.Equal(t, full, ts.Options("copy"), "what is shown can be sent back")
}

func TestConfigureCombinesTopLevelAndNestedOptions(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for _, c := range []struct{ name, body, namespace, task string }{
		{"top-level labels join nested options", `{"queue":"q","namespace":"a","task":"b","options":{"ttl":1}}`, "a", "b"},
		{"nested labels win", `{"queue":"q","namespace":"a","task":"b","options":{"namespace":"c","task":""}}`, "c", ""},
		{"null and empty beside options are absent", `{"queue":"q","namespace":null,"task":"","options":{"ttl":2}}`, "c", ""},
		{"nested null is the default", `{"queue":"q","namespace":null,"options":{"namespace":null}}`, "", ""},
		{"flat", `{"queue":"q","namespace":"d","task":"e","ttl":3}`, "d", "e"},
		{"options that is no object", `{"queue":"q","options":null,"namespace":"f"}`, "f", "e"},
		{"options that is an array", `{"queue":"q","options":[1],"task":"g"}`, "f", "g"},
		{"a label of a wrong type beside options", `{"queue":"q","namespace":5,"options":{}}`, "f", "g"},
	} {
		got := ts.Configure(c.body)
		require.Equal(t, c.namespace, got.Namespace, c.name)
		require.Equal(t, c.task, got.Task, c.name)
	}
	before := ts.Options("q")
	ts.Configure(`{"queue":"q","ttl":99,"leaseTime":98,"options":{"priority":1}}`)
	before["priority"], before["ttl"], before["leaseTime"] = 1.0, 99.0, 98.0
	require.Equal(t, before, ts.Options("q"), "top-level options are merged with the options object")
}

func TestConfigureIgnoresUnknownOptions(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"q","options":` + optionValues + `}`)
	deep := strings.Repeat("[", 9000) + strings.Repeat("]", 9000)

	for _, bag := range []string{
		`{"retentionSecond":1}`, `{"unknown":{"leaseTime":1}}`,
		`{"deep":` + deep + `}`, `{"nested nul":["\u0000"]}`, `{"huge":1e300}`, `{"beyond numeric":1e999999}`, `{"too fine":1e-999999}`,
	} {
		ts.Configure(`{"queue":"q","options":` + bag + `}`)
	}

	require.Equal(t, apitest.ParseObject(t, optionValues), ts.Options("q"))
	for _, body := range []string{`{"Queue":"q"}`, `{"QUEUE":"q"}`} {
		r := ts.Post("/api/v1/configure", body)
		require.Equal(t, http.StatusOK, r.Status, "request members match in any case")
	}
}

func TestConfigureRejectsInvalidRequests(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"q","options":{"leaseTime":77}}`)
	before := ts.Options("q")
	for _, c := range []struct{ body, text, invalid string }{
		{``, "", ""},
		{`{`, "bad body: ", ""},
		{`null`, "bad body: ", ""},
		{`[]`, "bad body: ", ""},
		{`"q"`, "bad body: ", ""},
		{`{"queue":"q"} x`, "bad body: ", ""},
		{"{\"queue\":\"\xff\"}", "bad body: ", ""},
		{`{"queue":"q","queue":"r"}`, "bad body: ", ""},
		{`{"queue":"q","options":{"leaseTime":1,"leaseTime":2}}`, "bad body: ", ""},
		{`{}`, "queue is required", "queue"},
		{`{"queue":null}`, "queue is required", "queue"},
		{`{"queue":5,"options":{"leaseTime":1}}`, "queue is required", "queue"},
		{`{"queue":"a\u0000b"}`, "queue holds a control character", "queue"},
		{`{"queue":"a\nb"}`, "queue holds a control character", "queue"},
		{`{"queue":"` + strings.Repeat("ä", 256) + `"}`, "queue is longer than 255 characters", "queue"},
		{`{"queue":"q","mode":"Replace","options":{"leaseTime":1}}`, `mode must be "merge" or "replace", got "Replace"`, "mode"},
		{`{"queue":"q","mode":"","leaseTime":1}`, `mode must be "merge" or "replace", got ""`, "mode"},
		{`{"queue":"q","mode":true,"leaseTime":1}`, `mode must be "merge" or "replace", got true`, "mode"},
		{`{"queue":"q","mode":1}`, `mode must be "merge" or "replace", got 1`, "mode"},
		{`{"queue":"q","mode":"\u0000"}`, `mode must be "merge" or "replace", got`, "mode"},
		{`{"queue":"q","options":{"retentionSinkHold":"a:b","leaseTime":1}}`, "retentionSinkHold must be", "retentionSinkHold"},
		{`{"queue":"q","retentionSinkHoldMaxSeconds":0}`, "retentionSinkHoldMaxSeconds must be", "retentionSinkHoldMaxSeconds"},
		{`{"queue":"q","options":{"retentionSinkHoldMaxSeconds":999999999}}`, "retentionSinkHoldMaxSeconds must be", "retentionSinkHoldMaxSeconds"},
		{`{"queue":"q","options":{"leaseTime":"60"}}`, "leaseTime must be", "leaseTime"},
		{`{"queue":"q","options":{"leaseTime":2147483648}}`, "leaseTime must be", "leaseTime"},
		{`{"queue":"q","options":{"leaseTime":{"a":1}}}`, "leaseTime must be", "leaseTime"},
		{`{"queue":"q","options":{"leaseTime":[1]}}`, "leaseTime must be", "leaseTime"},
		{`{"queue":"q","options":{"retentionEnabled":1}}`, "retentionEnabled must be", "retentionEnabled"},
		{`{"queue":"q","options":{"groupIdleSeconds":299}}`, "groupIdleSeconds must be 0 or", "groupIdleSeconds"},
		{`{"queue":"q","options":{"groupIdleSeconds":1}}`, "groupIdleSeconds must be 0 or", "groupIdleSeconds"},
		{`{"queue":"q","options":{"cleanupPolicy":"delete,archive"}}`, "cleanupPolicy must be", "cleanupPolicy"},
		{`{"queue":"q","options":{"retentionBytes":-1}}`, "retentionBytes must be", "retentionBytes"},
		{`{"queue":"q","options":{"retentionMessages":9223372036854775808}}`, "retentionMessages must be", "retentionMessages"},
		{`{"queue":"q","options":{"spreadPartitions":-1}}`, "spreadPartitions must be", "spreadPartitions"},
		{`{"queue":"q","options":{"spreadPartitions":1025}}`, "spreadPartitions must be", "spreadPartitions"},
		{`{"queue":"q","options":{"numberedPartitions":1025}}`, "numberedPartitions must be", "numberedPartitions"},
		{`{"queue":"q","options":{"numberedPartitions":2,"spreadPartitions":2}}`, "numberedPartitions and spreadPartitions exclude", "numberedPartitions"},
		{`{"queue":"q","namespace":5}`, "namespace must be", "namespace"},
		{`{"queue":"q","options":{"task":"\u0000"}}`, "task holds a NUL character", "task"},
		{`{"queue":"never","options":{"ttl":1.5}}`, "ttl must be", "ttl"},
	} {
		r := ts.Post("/api/v1/configure", c.body)
		require.Equal(t, http.StatusBadRequest, r.Status, "%.80s: %s", c.body, r.Body)
		e := r.Failure(t)
		require.Contains(t, e.Text, c.text, c.body)
		require.Equal(t, c.invalid, e.Invalid, c.body)
		require.Equal(t, "QN400", e.Code, c.body)
	}
	require.Equal(t, before, ts.Options("q"), "nothing is written")
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues WHERE name <> 'q'`))
	r := apitest.NewServerOn(t, ts.DB, func(c *api.Config) { c.MaxBodyBytes = 100 }).Post("/api/v1/configure", `{"queue":"`+strings.Repeat("x", 100)+`"}`)
	require.Equal(t, http.StatusRequestEntityTooLarge, r.Status)
}

func TestConfigureWarnsOfIneffectiveOptions(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	configure := func(body string) (got wire.ConfigureResponse) {
		ts.Post("/api/v1/configure", body).Decode(t, &got)
		return got
	}
	require.True(t, configure(`{"queue":"q","dry_run":true}`).DryRun)
	require.Equal(t, 400, ts.Post("/api/v1/configure", `{"queue":"q","dryRn":true}`).Status)
	require.Equal(t, 400, ts.Post("/api/v1/configure", `{"queue":"q","options":{"dryRun":true}}`).Status)
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues`))
	require.Equal(t, []string{
		"leaseTime -5 acts as 60", "retryDelay is stored but not enforced; use retryBackoffMs", "retryLimit -1 acts as 0",
		`unknown option "encryptionEnable"; did you mean encryptionEnabled?`,
	}, configure(`{"queue":"q","options":{"namespace":"n","leaseTime":-5,"retryLimit":-1,"retryDelay":5,"encryptionEnable":true}}`).Warnings)
	got := configure(`{"queue":"q","leaseTime":7,"retryLimit":1,"options":{"retryLimit":2}}`)
	require.EqualValues(t, 7, got.Options.LeaseTime)
	require.EqualValues(t, 2, got.Options.RetryLimit)
	require.Empty(t, got.Warnings)
	require.Equal(t, "n", configure(`{"queue":"q","namespace":""}`).Namespace)
}

// Every numeric option is tried with values from the limit of 32 bits to beyond PostgreSQL's numeric type.
func TestConfigureRejectsExtremeNumbers(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"q","options":` + optionValues + `}`)
	before := ts.Options("q")
	var numbers []string
	for option, value := range before {
		if _, ok := value.(float64); ok {
			numbers = append(numbers, option)
		}
	}
	require.Len(t, numbers, 20)
	for _, option := range numbers {
		for _, value := range []string{
			"2147483648", "-2147483649", "9223372036854775808", "1.5", "1e-9", "1e400", "-1e400", "1E+999999", "1e-999999", "1e99999999999999999999",
			"1" + strings.Repeat("0", 140_000), "0." + strings.Repeat("0", 20_000) + "1",
		} {
			if value == "2147483648" && (option == "retentionBytes" || option == "retentionMessages") {
				continue // 64 bits wide
			}
			r := ts.Post("/api/v1/configure", `{"queue":"q","options":{"namespace":"x","`+option+`":`+value+`}}`)
			require.Equal(t, http.StatusBadRequest, r.Status, "%s %.30s: %s", option, value, r.Body)
			e := r.Failure(t)
			require.Equal(t, []string{"QN400", option}, []string{e.Code, e.Invalid}, "%.30s: %s", value, e.Text)
			require.Contains(t, e.Text, option+" must be")
		}
	}
	require.Equal(t, before, ts.Options("q"), "nothing is written")
	ts.Configure(`{"queue":"q","options":{"ttl":3.0e1,"priority":-0.0,"leaseTime":45` + strings.Repeat("0", 50) + `e-50}}`)
	require.Equal(t, []any{30.0, 0.0, 45.0}, []any{ts.Options("q")["ttl"], ts.Options("q")["priority"], ts.Options("q")["leaseTime"]}, "integers in other notations")
}

func TestConcurrentConfigureRequestsAreAllApplied(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongAcquireWait)
	for round := range apitest.Size(15, 30) {
		queue := fmt.Sprintf("q%d", round)
		var calls sync.WaitGroup
		for _, bag := range []string{`"leaseTime":5`, `"ttl":6`, `"retryLimit":7`, `"namespace":"n"`} {
			calls.Go(func() {
				r, err := ts.Try(context.Background(), "POST", "/api/v1/configure", `{"queue":"`+queue+`","options":{`+bag+`}}`)
				if err != nil || r.Status != http.StatusOK {
					t.Errorf("configure: %d %v %s", r.Status, err, r.Body)
				}
			})
		}
		calls.Go(func() { ts.Exec(`SELECT queen.push_v1($1, '1')`, queue) })
		calls.Wait()
		got := ts.Options(queue)
		require.Equal(t, []any{5.0, 6.0, 7.0, "n"}, []any{got["leaseTime"], got["ttl"], got["retryLimit"], got["namespace"]}, "round %d", round)
	}
}
