package compat

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/stretchr/testify/require"
)

// Each format has a sink of that name, which archives a plain and an encrypted queue of that name.
var archiveFormats = []string{"jsonl", "parquet"}

func sinkSettings(format string) []string {
	return []string{
		"REGENT_SINK_DIR=archive", "QUEEN_S3_SINK=" + format, "QUEEN_S3_PREFIX=" + format, "QUEEN_S3_FORMAT=" + format,
		"QUEEN_S3_QUEUES=" + format + "," + format + "-encrypted", "QUEEN_S3_MAX_WINDOW_MS=1000", "QUEEN_S3_DISCOVERY_INTERVAL_MS=100",
	}
}

// writeArchives archives messages in each format and restores them once.
func (in *installation) writeArchives(released *tree) {
	for _, format := range archiveFormats {
		in.exec(`SELECT queen.configure_queue_v1($1, jsonb_build_object('retentionSinkHold', $1::text))`, format)
		in.exec(`SELECT queen.configure_queue_v1($1, '{"encryptionEnabled": true}')`, format+"-encrypted")
		stop := in.serve(released, sinkSettings(format)...)
		in.archiveMessages(released, format, "old")
		stop()
		require.Equal(in.t, 3, in.restore(released, format, format, format+"-resumed"))
		in.reopenWindow(format, format, false)
		in.reopenWindow(format, format+"-encrypted", true)
	}
}

// reopenWindow leaves a queue's only window as a crash before its commit does. If the object is then lost, the next
// version must write the very bytes that the manifest lists.
func (in *installation) reopenWindow(format, queue string, loseObject bool) {
	key := format + "/_queen/" + queue + "/windows/0000000001.json"
	manifest := readFile(in.t, filepath.Join(in.dir, "archive", key))
	in.exec(`SELECT queen._put_sink_value($1, $2, 'committed', jsonb_build_object('k', 0, 'tEnd', m -> 'tStart')),
			queen._put_sink_value($1, $2, 'intent', m || jsonb_build_object('key', m #> '{objects,0,key}', 'manifest', $4::text))
		FROM CAST($3::text AS jsonb) m`, format, queue, manifest, key)
	if loseObject {
		require.NoError(in.t, os.RemoveAll(filepath.Join(in.dir, "archive", format, "queue="+queue)))
	}
}

// continueArchives adds windows to the archives of writeArchives, verifies them and restores old and new messages.
func (in *installation) continueArchives(released *tree) {
	const messages = `SELECT (p, m."offset", m.transaction_id, m.key, m.payload, m.headers)::text
		FROM unnest('{a,b}'::text[]) p, LATERAL queen.read_v2($1, p) m ORDER BY p, m."offset"`
	for _, format := range archiveFormats {
		in.runSink(current, format, "verify", format)
		stop := in.serve(current, sinkSettings(format)...)
		in.archiveMessages(current, format, "new")
		in.runSink(current, format, "verify", "--dsn", in.dsn)
		if released == latest {
			in.runSink(released, format, "verify")
		}

		require.Equal(in.t, 3, in.restore(current, format, format, format+"-resumed"), "the release's restore is continued")
		require.Equal(in.t, 6, in.restore(current, format, format, format+"-whole"))
		want := in.query(messages, format)
		require.Len(in.t, want, 6)
		require.Equal(in.t, want, in.query(messages, format+"-resumed"))
		require.Equal(in.t, want, in.query(messages, format+"-whole"))

		in.restore(current, format, format+"-encrypted", format+"-envelopes")
		old := `"old"`
		if released.release >= 3 {
			old += " " + archivedHeaders
		}
		require.Equal(in.t, []string{old, `"new" ` + archivedHeaders}, in.pop(format+"-envelopes"))
		stop()
	}
}

const archivedHeaders = `{"empty":"","text":"\"é\"\t"}`

// archiveMessages pushes three plain messages and an encrypted one, and waits until the sink has written them. The
// first and the last have headers if the server stores them.
func (in *installation) archiveMessages(server *tree, format, label string) {
	in.t.Helper()
	var headers string
	if server.release >= 3 {
		headers = `,"headers":` + archivedHeaders
	}
	in.request("POST", "/push", fmt.Sprintf(`{"items":[
		{"queue":%[1]q,"partition":"a","transactionId":%[2]q,"key":"k","payload":{"n": 1.50, "text": "\u0000 é"}%[3]s},
		{"queue":%[1]q,"partition":"a","payload":null},
		{"queue":%[1]q,"partition":"b","payload":%[2]q},
		{"queue":"%[1]s-encrypted","payload":%[2]q%[3]s}]}`, format, label, headers))
	pushed := in.query(`SELECT clock_timestamp()::text`)[0]
	in.awaitRow("sink "+format, `SELECT FROM queen.sink_status
		WHERE sink = $1 AND state = 'ok' AND archived_until > $2::text::timestamptz HAVING count(*) = 2`, format, pushed)
}

func (in *installation) runSink(r *tree, format string, args ...string) string {
	in.t.Helper()
	cmd := in.command(r, append([]string{"sink"}, args...)...)
	cmd.Env = append(cmd.Env, sinkSettings(format)...)
	return output(in.t, cmd)
}

// restore returns the number of messages that it stored.
func (in *installation) restore(r *tree, format, queue, to string) int {
	in.t.Helper()
	var result struct{ Restored int }
	require.NoError(in.t, json.Unmarshal([]byte(in.runSink(r, format, "restore", queue, "--to", to)), &result))
	return result.Restored
}
