package cli

import (
	"encoding/json"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func TestStreamPartitions(t *testing.T) {
	t.Parallel()
	server := clitest.Shared(t)
	conn, err := pgx.Connect(t.Context(), server.DSN(t))
	require.NoError(t, err)
	defer conn.Close(t.Context())
	// One window has ended, and the others end in the year 2096.
	_, err = conn.Exec(t.Context(), `
		SELECT queen.push_many_v1('windows', array_agg('1'::json), array_agg(n::text)) FROM generate_series(0, 1001) n;
		SELECT queen.put_stream_state_v1(s.query_id, p.id, 'w', json_build_object('windowEnd', sign(p.name::int) * 4e12 + 7))
		FROM queen.register_stream_query_v1('per minute', 'windows', '1') s, queen.log_partitions p
		WHERE p.queue_id = (SELECT id FROM queen.queues WHERE name = 'windows')`)
	require.NoError(t, err)
	for name, backend := range clitest.Backends(t, server) {
		list := func(args ...string) (partitions []wire.StreamPartition, note string) {
			got := succeed(t, backend, "", append([]string{"stream", "partitions", "per minute"}, args...)...)
			require.NoError(t, json.Unmarshal([]byte(got.Out), &partitions))
			return partitions, got.Err
		}
		first, note := list("--limit", "1001")
		require.Len(t, first, 1001, name)
		require.Contains(t, note, "--after "+first[1000].PartitionID)
		rest, note := list("--after", first[1000].PartitionID)
		require.Len(t, rest, 1, name)
		require.Empty(t, note)
		for bound, want := range map[string]int{"now": 1, "7": 1, "0": 0} {
			ripe, _ := list("--ripe-at-or-before", bound)
			require.Len(t, ripe, want, "%s %s", name, bound)
		}
		unknown := clitest.Call(t, "", clitest.With(backend, "stream", "partitions", "typo")...)
		require.Equal(t, term.ExitUser, unknown.Code, name)
		require.Contains(t, unknown.Err, "query not found", name)
	}
}
