package integration

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

func TestPushResponseFormat(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)

	r := ts.Post("/api/v1/push", `{"items":[{"queue":"q","payload":1,"transactionId":"x"},{"queue":"q","payload":2,"transactionId":"x"}]}`)

	var items []map[string]any
	r.Decode(t, &items)
	require.Len(t, items, 2)
	for _, item := range items {
		keys := make([]string, 0, len(item))
		for key := range item {
			keys = append(keys, key)
		}
		require.ElementsMatch(t, []string{"index", "message_id", "transaction_id", "queueName", "status", "reference"}, keys)
	}
}

func TestPayloadsAreReturnedUnchanged(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	sent := []string{
		`{"a":"x\u0000y"}`, `"\u0000"`, `1e400`, `123456789012345678901234567890`, `1.10`, `-0`, `{"b":1,"a":2,"b":3}`,
		`"\ud83d\ude00"`, `"\u00e9é"`, `[ 1 ,	2 ]`, `{ "<&>" : "\/" }`, `null`, `true`, `""`, `{}`, `"` + strings.Repeat("x", 70_000) + `"`,
	}
	items := make([]string, len(sent))
	for i, payload := range sent {
		items[i] = `{"queue":"q","payload":` + payload + `}`
	}
	for _, result := range ts.Push(`{"items":[` + strings.Join(items, ",") + `]}`) {
		require.Equal(t, "queued", result.Status)
	}

	r := ts.Get("/api/v1/pop/queue/q?subscriptionMode=all")

	require.Equal(t, http.StatusOK, r.Status)
	var got struct {
		Messages []struct{ Data json.RawMessage }
	}
	r.Decode(t, &got)
	require.Len(t, got.Messages, len(sent))
	for i, m := range got.Messages {
		require.Equal(t, sent[i], string(m.Data))
	}
}

func TestHugeNumberIsStoredAsText(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	all := make([]string, 1000)
	for i := range all {
		all[i] = apitest.Item("q", "p", []string{`{"n":1e131000}`, `{"n":1e200000}`}[i%2])
	}
	ts.Push(apitest.Items(all...))
	require.Less(t, ts.QueryInt(`SELECT sum(bytes) FROM queen.log_segments`), 100_000)
	r := ts.Get("/api/v1/pop/queue/q?batch=1000")
	require.Equal(t, http.StatusOK, r.Status)
	require.Equal(t, 500, strings.Count(string(r.Body), `"data":{"n":1e200000}`))
}

func TestInvalidPushNamesTheFieldAndStoresNothing(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	item := func(rest string) string { return `{"items":[{"queue":"good","payload":1},{` + rest + `}]}` }
	long := strings.Repeat("n", 256)
	for name, c := range map[string]struct{ body, text string }{
		"no body":                  {``, `request body is required`},
		"not JSON":                 {`{"items":[}`, `bad body: `},
		"truncated":                {`{"items":[{"queue":"q","payload":`, `bad body: unexpected end`},
		"something follows":        {`{"items":[]} x`, `bad body: `},
		"two documents":            {`{"items":[]}{"items":[]}`, `bad body: something follows`},
		"an array":                 {`[]`, `bad body: it must be an object`},
		"no items":                 {`{}`, `items is required`},
		"null items":               {`{"items":null}`, `items must be an array`},
		"items an object":          {`{"items":{}}`, `items must be an array`},
		"item a string":            {`{"items":["x"]}`, `items[0] must be an object`},
		"no queue":                 {item(`"payload":1`), `items[1].queue is required`},
		"null queue":               {item(`"queue":null,"payload":1`), `items[1].queue is required`},
		"queue a number":           {item(`"queue":7,"payload":1`), `items[1].queue must be a string`},
		"no payload":               {item(`"queue":"q"`), `items[1].payload is required`},
		"data is no payload":       {item(`"queue":"q","data":1`), `items[1].payload is required`},
		"misspelled":               {item(`"queu":"q","payload":1`), `items[1].queue is required`},
		"queue twice":              {item(`"queue":"q","queue":"r","payload":1`), `items[1].queue is given twice`},
		"NUL in the queue":         {item(`"queue":"a\u0000b","payload":1`), `items[1].queue holds a control character`},
		"US in the queue":          {item(`"queue":"a\u001fb","payload":1`), `items[1].queue holds a control character`},
		"newline in the partition": {item(`"queue":"q","partition":"a\nb","payload":1`), `items[1].partition holds a control character`},
		"NUL in the id":            {item(`"queue":"q","transactionId":"a\u0000b","payload":1`), `items[1].transactionId holds a control character`},
		"long queue":               {item(`"queue":"` + long + `","payload":1`), `items[1].queue is longer than 255 characters`},
		"long partition":           {item(`"queue":"q","partition":"` + long + `","payload":1`), `items[1].partition is longer than 255 characters`},
		"long id":                  {item(`"queue":"q","transactionId":"` + strings.Repeat("i", 65536) + `","payload":1`), `items[1].transactionId is longer than 65535 bytes`},
		"byte FF in the queue":     {item("\"queue\":\"a\xff\",\"payload\":1"), `bad body: invalid UTF-8`},
		"byte FF in the id":        {item("\"queue\":\"q\",\"transactionId\":\"a\xfe\",\"payload\":1"), `bad body: invalid UTF-8`},
		"byte FF in the payload":   {item("\"queue\":\"q\",\"payload\":\"s3cret\xff\""), `bad body: invalid UTF-8`},
		"half a pair":              {item(`"queue":"q","payload":"\ud83d"`), `bad body: invalid surrogate pair`},
		"the other half":           {item(`"queue":"q","payload":{"\ude00":1}`), `bad body: invalid surrogate pair`},
		"half a pair twice":        {item(`"queue":"q","payload":"\ud83d\\\ude00"`), `bad body: invalid surrogate pair`},
		"deep nesting":             {item(`"queue":"q","payload":` + strings.Repeat("[", 20_000) + strings.Repeat("]", 20_000)), `bad body: `},
		"secret in a broken item":  {item(`"queue":"q","payload":{"secret":"s3cret"},"x":tru}`), `bad body: `},
		"secret beside a fault":    {item(`"queue":7,"payload":{"secret":"s3cret"}`), `items[1].queue must be a string`},
	} {
		r := ts.Post("/api/v1/push", c.body)
		require.Equal(t, http.StatusBadRequest, r.Status, name)
		failure := r.Failure(t)
		require.Contains(t, failure.Text, c.text, name)
		require.Equal(t, "QN400", failure.Code, name)
		require.False(t, failure.Retryable, name)
		require.NotContains(t, string(r.Body), "s3cret", name)
		require.Less(t, len(r.Body), 400, name)
	}
	require.Zero(t, ts.StoredCount())
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues`))
}

func TestPushAcceptsEmptyNullAndUnknownMembers(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	r := ts.Post("/api/v1/push", `{"items":[]}`)
	require.Equal(t, http.StatusCreated, r.Status)
	require.Equal(t, "[]", string(r.Body))
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues`), "an empty push makes nothing")

	results := ts.Push(`{"later":[1],"items":[
		{"queue":"q","partition":"","payload":1,"traceId":5,"producerSub":{"a":[]},"bufferMs":20},
		{"queue":"q","payload":2,"partition":null,"transactionId":null},
		{"queue":"q","payload":3,"transactionId":""},
		{"queue":"\u0071","payload":4,"transactionId":""},
		{"queue":"` + strings.Repeat("ü", 255) + `","payload":5}]}`)
	statuses := []string{}
	for _, result := range results {
		statuses = append(statuses, result.Status)
	}
	require.Equal(t, []string{"queued", "queued", "queued", "duplicate", "queued"}, statuses)
	require.Equal(t, "", results[2].TransactionID, "an explicit empty id is taken literally")
	require.Equal(t, results[2].MessageID, results[3].MessageID)
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.log_partitions WHERE name = ''`), "so is an empty partition")
}

func TestEmptyPushDoesNotCallTheDatabase(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Pool.Pgx().Close()
	r := ts.Post("/api/v1/push", `{"items":[]}`)
	require.Equal(t, http.StatusCreated, r.Status, "no call of the database, so no row and no notification")
	require.Equal(t, "[]", string(r.Body))
}

// A key may have 1024 bytes. The error names the field, and nothing is stored.
func TestInvalidMessageKeyIsRejected(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	item := func(key string) string {
		return fmt.Sprintf(`{"items":[{"queue":"q","payload":1},{"queue":"q","key":%s,"payload":1}]}`, key)
	}
	for key, text := range map[string]string{
		`7`:                                   "items[1].key must be a string",
		`"` + strings.Repeat("ü", 512) + `x"`: "items[1].key is longer than 1024 bytes",
		`"a\u0000b"`:                          "items[1].key holds a control character",
	} {
		got := ts.Post("/api/v1/push", item(key))
		require.Equal(t, http.StatusBadRequest, got.Status, "%s", got.Body)
		require.Contains(t, string(got.Body), text)
	}
	require.Zero(t, ts.StoredCount())
	require.Equal(t, http.StatusCreated, ts.Post("/api/v1/push", item(`"`+strings.Repeat("ü", 512)+`"`)).Status)
	require.Equal(t, http.StatusCreated, ts.Post("/api/v1/push", item(`null`)).Status, "null is no key")
}

func TestItemsOfARejectedQueueFailIndependently(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/configure", `{"queue":"sealed","options":{"encryptionEnabled":true}}`).Status)

	r := ts.Post("/api/v1/push", `{"items":[{"queue":"sealed","payload":1}]}`)
	require.Equal(t, http.StatusServiceUnavailable, r.Status, "nothing was stored")
	require.Equal(t, "QN503", r.Failure(t).Code, "there is no key")

	results := ts.Push(`{"items":[{"queue":"q","payload":1},{"queue":"sealed","payload":2,"transactionId":"t"},{"queue":"sealed","payload":3}]}`)
	require.Equal(t, "queued", results[0].Status)
	for _, result := range results[1:] {
		require.Equal(t, "failed", result.Status)
		require.Contains(t, result.Error, "encrypted")
		require.NotContains(t, result.Error, "QN503")
	}
	require.Equal(t, "t", results[1].TransactionID)
	require.Equal(t, 1, ts.StoredCount())
}
