package console_test

import (
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// pushRecord stores a message as the Kafka listener does, makes it a dead letter, and returns the pages of both.
func (s site) pushRecord(queue, payload, key string, headers object) (message, letter string) {
	s.t.Helper()
	headers["regent-timestamp"] = "1000000000000"
	s.sql(`SELECT queen.push_v2($1, $2::text::json, p_key => $3, p_headers => $4)`, queue, payload, key, headers)
	partition := s.consume(queue, "g", "dlq", "")
	var list wire.DeadLetterList
	require.NoError(s.t, json.Unmarshal(s.get("/api/v1/dlq?queue="+queue).Body.Bytes(), &list))
	return "message?offset=0&partitionId=" + partition, "dead-letter?id=" + list.Messages[0].ID
}

func TestKafkaRecordsAreShownAndSavedAsTheirBytes(t *testing.T) {
	s, encode := newSite(t), base64.StdEncoding.EncodeToString
	list := "\x08" + "\x02a\x02\xff" + "\x02a\x01" + "\x06<b>\x06<i>" + "\x02z\x00"
	for queue, c := range map[string]struct {
		payload, key   string
		headers        object
		value          string
		shown, excerpt string
	}{
		"binary": {
			`"` + encode([]byte("\x00\xff<b>")) + `"`, "sha256:1234",
			object{"regent-encoding": "base64", "regent-kafka-key": encode([]byte{0, 7}), "regent-kafka-headers": encode([]byte(list)), "<b>": "<i>"},
			"\x00\xff<b>", `[Kk]ey hex:0007 .*Header Value a hex:ff a null <b> <i> z "" [^<]*00000000 00 ff 3c 62 3e \|\.\.<b>\| 5 bytes`, "hex:00ff3c623e",
		},
		"text":  {`"<b>\"é\""`, "<k>", object{"regent-encoding": "text", "h": "1"}, `<b>"é"`, `[Kk]ey <k> .*Header Value h 1 .* <b>"é" 7 bytes`, `<b>"é"`},
		"empty": {`""`, "k", object{"regent-encoding": "text"}, "", `[Kk]ey k .* 0 bytes`, ""},
		"json":  {" 1\n", "k", object{}, " 1\n", `[Kk]ey k .* 1 3 bytes`, "1"},
		"wrong": {`"?"`, "k", object{"regent-encoding": "base64", "regent-kafka-headers": "Ag=="}, `"?"`, `regent-encoding base64 regent-kafka-headers Ag== .* "\?" 3 bytes`, `"?"`},
	} {
		message, letter := s.pushRecord(queue, c.payload, c.key, c.headers)
		for _, address := range []string{message, letter} {
			page := s.ok(s.get(address))
			require.Regexp(t, c.shown, page.text(), queue)
			require.Contains(t, page.text(), "2001-09-09 01:46:40 UTC")
			require.NotContains(t, page.Body.String(), "<b>")
			require.Equal(t, c.value, s.follow(page, "Download").Body.String(), queue)
		}
		for _, address := range []string{"messages?panel=messages&queue=", "messages?panel=messages&order=oldest&queue="} {
			require.Contains(t, s.text(address+queue), " 0 "+c.excerpt, queue)
		}
		if queue == "json" {
			continue // a push drops the whitespace around a JSON value
		}
		s.ok(s.submit(s.follow(s.get(message), "Push a copy")))
		copied := s.ok(s.get("message?offset=1" + message[len("message?offset=0"):]))
		require.Regexp(t, c.shown, copied.text(), queue)
	}
}

func TestKafkaGroupShowsItsPartitionsAndRefusesAPause(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.configure_queue_v1('orders', '{"numberedPartitions": 3}')`)
	s.sql(`SELECT queen.push_v1('orders', '1', 'Default-2') FROM generate_series(1, 7)`)
	s.sql(`SELECT queen.log_kafka_sync_group_v1('g', j.member_id, 'one', 1, p_member_ids => ARRAY[j.member_id], p_assignments => ARRAY[$1::bytea])
		FROM queen.log_kafka_join_group_v1('g', '', 'one', 'consumer', '{range}', '{m}', '{orders}', 600000, 600000, false, '<b>app', '/10.0.0.7') j`,
		[]byte("\x00\x00\x00\x00\x00\x02"+"\x00\x01x\x00\x00\x00\x01\x00\x00\x00\x01"+"\x00\x06orders\x00\x00\x00\x02\x00\x00\x00\x02\x00\x00\x00\x00"))
	s.call("stats/refresh", object{})
	const group = "group?queue=orders&group=g"
	require.Regexp(t, `its pops find nothing.* one-\S+ Default-0, Default-2 <b>app one 10.0.0.7 `, s.text(group+"&panel=consumers"))
	require.Contains(t, s.submit(s.follow(s.get(group), "Pause group")).text(), "Kafka consumers are using group")
	require.Contains(t, s.text(group), "State Behind Pending 7 ")
}

func TestListsShowExcerptsOfLargePayloads(t *testing.T) {
	s := newSite(t)
	s.pushRecord("q", `{"task": "shop.render", "args": ["`+strings.Repeat("x", 50_000)+`needle"]}`, "k", object{})
	for address, shown := range map[string]string{
		"messages":              `{"task": "shop.render", "args": ["xxx`,
		"messages?order=oldest": `{"task": "shop.render", "args": ["xxx`,
		"messages?text=needle":  `xxxneedle"]}`,
		"dead-letters":          "shop.render",
	} {
		require.Contains(t, s.text(address), shown, address)
	}
}
