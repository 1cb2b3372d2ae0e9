package console_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/export"
)

// exported returns the lines of a download, which must be a whole export.
func (s site) exported(download response) (lines []export.Line) {
	s.t.Helper()
	require.Contains(s.t, s.ok(download).Header().Get("Content-Disposition"), "attachment")
	var sequence export.Sequence
	for text := range strings.Lines(download.Body.String()) {
		var line export.Line
		require.NoError(s.t, json.Unmarshal([]byte(text), &line))
		require.NoError(s.t, sequence.Add(line.Mark))
		lines = append(lines, line)
	}
	require.NoError(s.t, sequence.End())
	return lines
}

func payloadsOf(lines []export.Line) (payloads []string) {
	for _, line := range lines {
		payloads = append(payloads, string(line.ExactPayload()))
	}
	return payloads
}

func numbers(from, to, step int) (texts []string) {
	for i := from; i < to; i += step {
		texts = append(texts, fmt.Sprint(i))
	}
	return texts
}

// failNumbers pushes the numbers below n, and makes them dead letters with the errors "even" and "odd".
func (s site) failNumbers(queue string, n int) {
	s.sql(`SELECT queen.push_many_v1($1, ARRAY(SELECT to_json(i) FROM generate_series(0, $2 - 1) i))`, queue, n)
	s.sql(`SELECT queen._file_dead_letter(p.id, 'g', i, NULL, CASE i % 2 WHEN 0 THEN 'even' ELSE 'odd' END, 3, 'the stack')
		FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id, generate_series(0, $2 - 1) i WHERE q.name = $1`, queue, n)
}

func TestExportOfDeadLettersHasAllMatchesOldestFirst(t *testing.T) {
	s := newSite(t)
	s.failNumbers("orders", 1100)
	s.failNumbers("other", 2)
	lines := s.exported(s.follow(s.get("dead-letters?queue=orders&error=odd&panel=causes"), "Export"))
	require.Equal(t, numbers(1, 1100, 2), payloadsOf(lines))
	require.Equal(t, []any{"odd", "the stack", "g", int32(3)}, []any{lines[0].ErrorMessage, lines[0].Stack, lines[0].ConsumerGroup, lines[0].RetryCount})

	require.Len(t, s.exported(s.follow(s.get("purge?queue=orders&error=even"), "Export dead letters")), 550)
	require.Len(t, s.exported(s.follow(s.get("delete-queue?queue=other"), "Export dead letters")), 2)
	require.Len(t, s.exported(s.follow(s.get("delete-queue?queue=other"), "Export messages")), 2)
	require.Len(t, s.exported(s.get("export-dead-letters")), 1102)
	require.Empty(t, s.exported(s.get("export-dead-letters?error=none")))
	for _, download := range []string{"export", "export-dead-letters", "export-jobs"} {
		misspelled := s.get(download + "?queue=order")
		require.Equal(t, http.StatusNotFound, misspelled.Code, download)
		require.Empty(t, misspelled.Header().Get("Content-Disposition"))
	}
}

func TestExportOfMessagesFollowsTheFilterOldestFirst(t *testing.T) {
	s := newSite(t)
	s.failNumbers("orders", 1100)
	const list = "messages?queue=orders&partition=Default&offset=600"
	require.Equal(t, numbers(0, 601, 1), payloadsOf(s.exported(s.follow(s.get(list), "Export"))))
	later := s.exported(s.follow(s.get(list+"&order=oldest"), "Export"))
	require.Equal(t, numbers(600, 1100, 1), payloadsOf(later))
	m := later[177]
	for _, filter := range []string{"messageId=" + m.ID, "transactionId=" + m.TransactionID, "text=777", "match=777&from=1h+ago"} {
		require.Equal(t, []string{"777"}, payloadsOf(s.exported(s.follow(s.get("messages?"+filter), "Export"))), filter)
	}
}

func TestExportOfJobsFollowsTheFilter(t *testing.T) {
	s := newSite(t)
	s.defineTask("emails")
	var jobs []object
	for i := range 1100 {
		jobs = append(jobs, object{"payload": i, "partition": "user-7"})
	}
	s.enqueue("emails", jobs...)
	s.enqueue("emails", object{"payload": "later", "delayMs": 3_600_000, "transactionId": "delayed", "headers": object{"a": "b"}})
	longError := strings.Repeat("e", 1500)
	s.consume("emails", "__QUEUE_MODE__", "dlq", longError)
	s.consume("emails", "__QUEUE_MODE__", "dlq", "second")
	s.consume("emails", "__QUEUE_MODE__", "completed", "")
	s.push(object{"queue": "events", "payload": "no job"})
	download := func(filter string) []export.Line { return s.exported(s.follow(s.get("jobs?"+filter), "Export")) }

	require.Equal(t, numbers(3, 1100, 1), payloadsOf(download("state=pending")))
	dead := download("task=emails&state=dead_letter")
	require.Equal(t, []string{"0", "1"}, payloadsOf(dead))
	require.Equal(t, longError, dead[0].ErrorMessage)
	require.Equal(t, []string{"1"}, payloadsOf(download("error=second")))
	require.Equal(t, []string{"1077"}, payloadsOf(download("match=1077")))
	all := download("")
	require.Len(t, all, 1101)
	require.Equal(t, []any{"scheduled", "delayed", 1}, []any{all[0].State, all[0].TransactionID, len(all[0].Headers)})
	require.Len(t, s.exported(s.follow(s.get("delete-queue?queue=emails"), "Export jobs")), 1101)
}

func TestPagesOfAnExportAreLimitedInBytes(t *testing.T) {
	s := newSite(t)
	s.defineTask("large")
	for range 15 {
		s.sql(`SELECT queen.enqueue_v2('large', to_json(repeat('x', 1000000)))`)
		s.consume("large", "__QUEUE_MODE__", "dlq", "too large")
	}
	for _, route := range []string{"messages", "dlq", "jobs"} {
		require.Less(t, s.ok(s.get("/api/v1/"+route+"/export")).Body.Len(), 12_000_000, route)
	}
	for _, download := range []string{"export", "export-dead-letters", "export-jobs"} {
		require.Len(t, s.exported(s.get(download)), 15, download)
	}
}

func TestExportIsDecryptedOrRefused(t *testing.T) {
	s := newSite(t, func(cfg *api.Config) { cfg.EncryptionKey = strings.Repeat("ab", 32) })
	s.defineTask("secrets")
	s.call("configure", object{"queue": "secrets", "options": object{"encryptionEnabled": true}})
	s.call("push", object{"items": []object{{"queue": "secrets", "payload": "card 4711"}}})
	s.consume("secrets", "__QUEUE_MODE__", "dlq", "declined card 4711")
	keyless := s.server()
	for _, download := range []string{"export", "export-dead-letters", "export-jobs"} {
		lines := s.exported(s.get(download))
		require.Equal(t, []string{`"card 4711"`}, payloadsOf(lines), download)
		require.True(t, lines[0].IsEncrypted)
		if download != "export" {
			require.Equal(t, "declined card 4711", lines[0].ErrorMessage)
		}
		refused := keyless.get(download)
		require.Equal(t, http.StatusConflict, refused.Code)
		require.Contains(t, refused.text(), "only a server with its key")
	}
	require.Equal(t, http.StatusBadRequest, s.get("export-jobs?text=4711").Code, "the filter cannot see its matches")
}

func TestExportKeepsToRolesAndTenants(t *testing.T) {
	s := newSite(t)
	const tenant = "0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b71"
	other := s.as("admin", tenant)
	for payload, owner := range map[string]site{"ours": s, "theirs": other} {
		owner.defineTask("emails")
		owner.enqueue("emails", object{"payload": payload})
		owner.consume("emails", "__QUEUE_MODE__", "dlq", "failed")
	}
	reader, writer := s.as("read-only", tenant), s.as("write-only", "")
	for _, download := range []string{"export", "export-dead-letters", "export-jobs"} {
		require.Equal(t, []string{`"ours"`}, payloadsOf(s.exported(s.get(download))))
		require.Equal(t, []string{`"theirs"`}, payloadsOf(s.exported(reader.get(download))))
		require.Equal(t, http.StatusForbidden, writer.get(download).Code)
	}
}

// interceptor calls a function before the first write of a response.
type interceptor struct {
	http.ResponseWriter
	before func()
}

func (w *interceptor) Write(p []byte) (int, error) {
	if w.before != nil {
		w.before()
		w.before = nil
	}
	return w.ResponseWriter.Write(p)
}

func (w *interceptor) Flush() { _ = http.NewResponseController(w.ResponseWriter).Flush() }

func TestExportThatFailsHalfwaySaysSo(t *testing.T) {
	s := newSite(t)
	s.failNumbers("orders", 1100)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.handler.ServeHTTP(&interceptor{w, func() { s.sql(`SELECT queen.delete_queue_v1('orders')`) }}, r)
	}))
	defer server.Close()
	download, err := server.Client().Get(server.URL + "/console/export-dead-letters?queue=orders")
	require.NoError(t, err)
	defer download.Body.Close()
	body, err := io.ReadAll(download.Body)
	require.ErrorIs(t, err, io.ErrUnexpectedEOF, "a browser reports a failed download")
	require.NotContains(t, string(body), `"last":true`)
	require.Contains(t, string(body), `{"regentExport":{"line":501,"error":"Queue not found"}}`+"\n")
}
