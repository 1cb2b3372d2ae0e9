package codec

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

type testItem struct {
	ItemID  *string `json:"itemId"`
	Count   *int64  `json:"count"`
	Delay   *int32  `json:"delay"`
	Urgent  *bool   `json:"urgent"`
	Payload Raw     `json:"payload"`
	Headers Headers `json:"headers"`
	Parts   []*struct {
		Name string `json:"name"`
	} `json:"parts"`
}

func decodeItems(body string) (items []testItem, ignored []string, err error) {
	var sent struct {
		Items List[testItem] `json:"items"`
	}
	sent.Items = List[testItem]{Name: "items", Max: 2, Each: func(_ Position, item *testItem) error {
		items = append(items, *item)
		return nil
	}}
	ignored, err = Decode([]byte(body), &sent)
	return items, ignored, err
}

func TestDecodeKeepsPayloadsAndReportsIgnoredMembers(t *testing.T) {
	t.Parallel()
	const payload = `{ "a":1.50, "a":"\u0061", "n":1e999 }`
	items, ignored, err := decodeItems(`{"x":1,"x":2,"ITEMS":[{"item_id":"a","itemId":"\u0061","count":-7,"urgent":false,"payload": ` + payload +
		` ,"headers":{"b":"1","a":"2"},"parts":[null,{"name":"p","z":{}}]},{"itemId":null,"payload":null,"name":""}]}`)
	require.NoError(t, err)
	require.Equal(t, []string{"name", "x", "z"}, ignored)
	first := items[0]
	require.Equal(t, []any{"a", int64(-7), false, Raw(payload), `{"b":"1","a":"2"}`}, []any{*first.ItemID, *first.Count, *first.Urgent, first.Payload, *first.Headers.Text})
	require.Nil(t, first.Parts[0])
	require.Equal(t, "p", first.Parts[1].Name)
	require.Equal(t, testItem{Payload: "null"}, items[1], "nothing is left of the previous element")
}

func TestDecodeNamesTheField(t *testing.T) {
	t.Parallel()
	for item, text := range map[string]string{
		`null`:                            "items[1] must be an object",
		`{"item_id":7}`:                   "items[1].itemId must be a string",
		`{"itemId":"a","itemId":"a"}`:     "items[1].itemId is given twice",
		`{"itemId":"a","item_id":"b"}`:    "items[1].itemId is given twice",
		`{"itemId":"a","item_id":null}`:   "items[1].itemId is given twice",
		`{"payload":"a","Payload":"a"}`:   "items[1].payload is given twice",
		`{"count":1.0}`:                   "items[1].count must be an integer",
		`{"delay":"1"}`:                   "items[1].delay must be an integer",
		`{"delay":2147483648}`:            "items[1].delay has the wrong type or is out of range",
		`{"urgent":1}`:                    "items[1].urgent must be a boolean",
		`{"parts":{}}`:                    "items[1].parts must be an array",
		`{"parts":[{},{"name":[]}]}`:      "items[1].parts[1].name must be a string",
		`{"headers":{"secret":null}}`:     "items[1].headers " + NotStrings,
		`{"payload":{"secret":["\ud800`:   "bad body: invalid surrogate pair in string, at byte 36 in items[1].payload",
		`{"secret":{"secret":"\q41"}}`:    "bad body: invalid escape sequence in string, at byte 34 in items[1]",
		`{},{"this is never read": never`: "items has more than 2 elements; split the request",
	} {
		_, _, err := decodeItems(`{"items":[{},` + item + `]}`)
		assert.EqualError(t, err, text, item)
	}
}

func TestUnmarshalQuotesNoData(t *testing.T) {
	t.Parallel()
	for _, value := range []string{`{"secret":1,"secret":2}`, `{"secret":4111e999}`, `{"secret":"4111\ud800"}`, `{"secret":[4111`} {
		var typed struct {
			Value any `json:"value"`
		}
		for _, into := range []any{&typed, new(any), new(map[string]any)} {
			invalid := Unmarshal([]byte(`{"value":`+value+`}`), into)
			require.NotNil(t, invalid, value)
			assert.Contains(t, invalid.Text, "value")
			assert.NotRegexp(t, "secret|4111|d800", invalid.Text)
		}
	}
}

func TestDecodeReportsALimitedNumberOfNames(t *testing.T) {
	t.Parallel()
	var body strings.Builder
	for i := range 1000 {
		body.WriteString(`"` + strings.Repeat("x", i) + `":0,`)
	}
	items, ignored, err := decodeItems(`{` + body.String() + `"Items":[{"ItemID":"a"}]}`)
	require.NoError(t, err)
	require.Len(t, ignored, maxUnusual)
	require.Equal(t, "a", *items[0].ItemID, "a later spelling is still recognized")
}

func TestDecodeTakesExactlyOneObject(t *testing.T) {
	t.Parallel()
	for body, text := range map[string]string{
		``:          "bad body: unexpected end, at byte 0",
		`{"items":`: "bad body: unexpected end, at byte 9 in items",
		`null`:      "bad body: it must be an object",
		`{} x`:      "bad body: something follows the document",
		`{}{}`:      "bad body: something follows the document",
	} {
		_, _, err := decodeItems(body)
		assert.EqualError(t, err, text, body)
	}
}

func TestDecodedValuesOutliveTheBodyAndTheDecoder(t *testing.T) {
	t.Parallel()
	var items [20]testItem
	var ignored [len(items)][]string
	var body []byte // reused, as the server's buffers are
	for i := range items {
		body = fmt.Appendf(body[:0], `{"itemId":"%[1]d","payload":[%[1]d],"headers":{"h":"%[1]d"},"x%[1]d":0}`, i)
		var err error
		ignored[i], err = Decode(body, &items[i])
		require.NoError(t, err)
	}
	for i, item := range items {
		n := strconv.Itoa(i)
		require.Equal(t, []any{n, Raw("[" + n + "]"), `{"h":"` + n + `"}`, []string{"x" + n}}, []any{*item.ItemID, item.Payload, *item.Headers.Text, ignored[i]})
	}
}

func TestOneSpellingIsMatchedInEachKindOfObject(t *testing.T) {
	t.Parallel()
	items, ignored, err := decodeItems(`{"item_id":"top","items":[{"item_id":"a","parts":[{"item_id":"part"}]}]}`)
	require.NoError(t, err)
	require.Equal(t, []string{"item_id"}, ignored)
	require.Equal(t, new("a"), items[0].ItemID)
	require.Empty(t, items[0].Parts[0].Name)
}

func TestShortFirstElementReservesLittle(t *testing.T) {
	t.Parallel()
	var sent struct {
		Items List[Raw] `json:"items"`
	}
	reserved := 0
	sent.Items = List[Raw]{Each: func(Position, *Raw) error { return nil }, Reserve: func(n int) { reserved = n }}
	_, err := Decode([]byte(`{"items":[0,"`+strings.Repeat("x", 100_000)+`"]}`), &sent)
	require.NoError(t, err)
	require.Equal(t, maxReserved, reserved)
}
