package ingest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/records"
)

func maker(t *testing.T, partitionKey, idKey string) *itemMaker {
	t.Helper()
	m := &itemMaker{queue: "q", partition: "Default", idPrefix: "f"}
	var err error
	m.partitionKey, err = parsePath("partition-key", partitionKey)
	require.NoError(t, err)
	m.idKey, err = parsePath("id-key", idKey)
	require.NoError(t, err)
	return m
}

func TestItemsFromLines(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ partitionKey, idKey, data, partition, id string }{
		{"", "", `[1.0, "\u0000"]`, "Default", "f:000000000007"},
		{"a.b", "", `{"a":{"b":"x"}}`, "x", "f:000000000007"},
		{"$.a[0]", "$['i d']", `{"a":[12345678901234567890],"i d":"k"}`, "12345678901234567890", "k"},
		{"['p']", "id", `{"p":true,"id":1.50}`, "true", "1.50"},
		{"p", "", `{"p":""}`, "", "f:000000000007"},
		{"p", "", `{"p":"\ud83d\ude00","p":"\u0041"}`, "A", "f:000000000007"},
		{"", "", strings.Repeat("[", 9900) + strings.Repeat("]", 9900), "Default", "f:000000000007"},
	} {
		it, err := maker(t, c.partitionKey, c.idKey).item(records.Record{No: 7, Line: 7, Data: []byte(c.data)})
		require.NoError(t, err, c.data)
		require.Equal(t, client.PushItem{Queue: "q", Partition: c.partition, TransactionID: c.id, Payload: []byte(c.data)}, it)
	}
}

func TestBadLines(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ partitionKey, idKey, data, reason string }{
		{"", "", `{"a":`, "not JSON"},
		{"", "", `{} {}`, "not JSON"},
		{"a", "", `{} {}`, "not JSON"},
		{"a", "", `{"a":1,}`, "not JSON"},
		{"", "", "\"\xff\"", "not UTF-8"},
		{"a", "", `{"b":1}`, "nothing at"},
		{"shop", "", `{"Shop":1,"ID":2}`, `nothing at $["shop"]; the record has the fields "ID", "Shop"`},
		{"a", "", "{\"a\":1}\r{\"a\":2}", "lines end with CR alone"},
		{"a", "", `[1]`, "nothing at"},
		{"a.*", "", `{"a":[1,2]}`, "2 values at"},
		{"a", "", `{"a":null}`, "not a string"},
		{"a", "", `{"a":{}}`, "not a string"},
		{"a", "", `{"a":"x\ny"}`, "control character"},
		{"a", "", `{"a":"` + strings.Repeat("é", 256) + `"}`, "longer than 255"},
		{"", "a", `{"a":""}`, "empty or longer"},
		{"", "a", `{"a":"` + strings.Repeat("x", maxIDBytes+1) + `"}`, "empty or longer"},
		{"", "a", `{"a":"x\u0000"}`, "transactionId contains a control character"},
		{"", "", `{"a":"\ud800"}`, "surrogate"},
		{"a", "", `{"\ud800":1,"a":"p"}`, "surrogate"},
		{"", "a", `{"a":"\ude00\ud83d"}`, "surrogate"},
		{"", "", strings.Repeat("[", 9999) + strings.Repeat("]", 9999), "nested too deep"},
		{"", "", strings.Repeat("[", 20000) + strings.Repeat("]", 20000), "exceeded max depth"},
	} {
		_, err := maker(t, c.partitionKey, c.idKey).item(records.Record{No: 3, Line: 3, Data: []byte(c.data)})
		var bad *records.Error
		require.ErrorAs(t, err, &bad, c.data)
		require.ErrorContains(t, err, "line 3: ")
		require.ErrorContains(t, err, c.reason)
	}
}
