package cli

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

// sameOutputData has a job in each partition, which is named after it.
var sameOutputData = []string{
	`SELECT queen.push_v2('same', '{"a":  "<1.0>"}', id, id, p_headers => '{"color": "red"}')
		FROM unnest('{output,refused,dead,waiting}'::text[]) id`,
	`SELECT queen.set_output_v1(partition_id, "offset", lease_id, '{"b":  1.0}'), queen.set_progress_v1(partition_id, "offset", lease_id, '[1,  2]')
		FROM queen.pop_v1('same', 1, p_partition => 'output', p_lease_seconds => 3600)`,
	`SELECT queen.set_output_v1(partition_id, "offset", lease_id, 'null', p_error => 'too large')
		FROM queen.pop_v1('same', 1, p_partition => 'refused', p_lease_seconds => 3600)`,
	`SELECT queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id, NULL, 'dlq', 'declined') FROM queen.pop_v1('same', 1, p_partition => 'dead')`,
	// This dead letter has outlived its message, and has no payload.
	`UPDATE queen.log_dlq SET transaction_id = 'lost', payload = NULL, failed_at = '2026-05-01 10:00:00.123456Z'
		WHERE id IN (SELECT id FROM queen.list_dead_letters_v1('same'))`,
	`SELECT queen.push_v2('same', '{"c":  3}', 'dead', p_headers => '{"color": "blue"}')`,
	`SELECT queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id, NULL, 'dlq') FROM queen.pop_v1('same', 1, p_partition => 'dead')`,
	`SELECT queen.schedule_v2('same', '{"d":  4}', now() + '1 day', 'reminder', p_headers => '{"color": "green"}')`,
	`SELECT queen.set_schedule_v1('same', 'leap', '0 0 29 2 *', '{"e":  5}', 'Asia/Tokyo', p_headers => '{"color": "gray"}')`,
	`SELECT queen.put_stream_state_v1(s.query_id, p.partition_id, 'k', '1')
		FROM queen.register_stream_query_v1('same', 'same', '1') s, queen.list_partition_status_v1('same') p`,
	`SELECT queen.pause_queue_v1('same')`,
}

func TestOutputIsTheSameOverHTTPAndSQL(t *testing.T) {
	t.Parallel()
	server := clitest.Shared(t)
	conn, err := pgx.Connect(t.Context(), server.DSN(t))
	require.NoError(t, err)
	defer conn.Close(t.Context())
	execAll(t, conn, sameOutputData...)
	partitionID := func(name string) (id string) {
		const query = `SELECT partition_id::text FROM queen.list_partition_status_v1('same') WHERE partition = $1`
		require.NoError(t, conn.QueryRow(t.Context(), query, name).Scan(&id))
		return id
	}
	overHTTP, overSQL := runner(t, []string{"--url", server.URL}), runner(t, []string{"--dsn", server.DSN(t)})
	for _, c := range []struct{ command, want string }{
		{"job status --queue same --partition output --id output", `"output":{"b":1.0}`},
		{"job status --queue same --partition refused --id refused", `"outputError":"too large"`},
		{"job status --queue same --partition waiting --id waiting", `paused`},
		{"message list same", `"data":{"a":  "<1.0>"}`},
		{"message show " + partitionID("output") + " output", `"consumerGroups":[{`},
		{"message show " + partitionID("dead") + " lost", `"transactionId":"lost"`},
		{"dlq list same", `"failedAt":"2026-05-01T10:00:00.123Z"`},
		{"timer list same", `"timerKey":"reminder"`},
		{"timer show same reminder", `"color":"green"`},
		{"schedule list same", `-02-28T15:00:00Z"`},
		{"schedule show same leap", `"color":"gray"`},
		{"stream partitions same", `"waiting"`},
	} {
		for _, format := range []string{"ndjson", "table"} {
			args := append(strings.Fields(c.command), "-o", format)
			got := overSQL(0, "", args...).Out
			assert.Equal(t, overHTTP(0, "", args...).Out, got, "%v", args)
			if format == "ndjson" {
				assert.Contains(t, got, c.want, c.command)
			}
		}
	}
}
