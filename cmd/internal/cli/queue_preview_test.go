package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

// The help of each option names the default that the functions have.
func TestOptionsOfANewQueue(t *testing.T) {
	t.Parallel()
	url := clitest.Shared(t).URL
	options := func(queue string, flags ...string) string {
		t.Helper()
		got := clitest.Call(t, "", append([]string{"queue", "configure", queue, "--url", url, "--mode", "replace"}, flags...)...)
		require.Equal(t, 0, got.Code, got.Err)
		var doc struct{ Options json.RawMessage }
		require.NoError(t, json.Unmarshal([]byte(got.Out), &doc))
		return string(doc.Options)
	}
	var all []string
	for _, o := range optionFlags() {
		all = append(all, "--"+o.flag+"="+o.initial)
	}
	require.Equal(t, options("born-bare"), options("born-told", all...))
}

func TestQueueRetentionPreview(t *testing.T) {
	t.Parallel()
	for name, backend := range clitest.Backends(t, clitest.Shared(t)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			queue := "preview-" + name
			for range 3 {
				require.Equal(t, 0, clitest.Call(t, "1\n", clitest.With(backend, "push", queue)...).Code)
			}
			got := clitest.Call(t, "", clitest.With(backend, "queue", "retention-preview", queue, "-o", "table")...)
			require.Equal(t, 0, got.Code, got.Err)
			require.Contains(t, got.Out, "would delete nothing from queue "+queue)
			got = clitest.Call(t, "", clitest.With(backend, "queue", "configure", queue, "--retention-enabled", "--set", "retentionMessages=1", "--dry-run", "-o", "table")...)
			require.Equal(t, 0, got.Code, got.Err)
			require.Contains(t, got.Out, "would delete 2 messages (2 unread, ")
			require.Contains(t, got.Out, "nothing was changed; queue "+queue+" would be:")
			require.Contains(t, got.Out, "retentionMessages            1")
			got = clitest.Call(t, "", clitest.With(backend, "queue", "show", queue, "-o", "json")...)
			require.NotContains(t, got.Out, "retentionMessages")
			require.Equal(t, "3", cliRows(t, backend, "PARTITIONS", "queue", "show", queue)[0]["messages"])
			got = clitest.Call(t, "", clitest.With(backend, "queue", "configure", queue, "--retention-enabled", "--set", "retentionMessages=1")...)
			require.Equal(t, term.ExitUser, got.Code)
			require.Contains(t, got.Err, "this change deletes 2 messages by retention")
			require.NotContains(t, clitest.Call(t, "", clitest.With(backend, "queue", "show", queue, "-o", "json")...).Out, "retentionMessages", "nothing was changed")
			require.Equal(t, 0, clitest.Call(t, "", clitest.With(backend, "queue", "configure", queue, "--retention-enabled", "--set", "retentionMessages=3")...).Code, "which deletes nothing")
			require.Equal(t, 0, clitest.Call(t, "", clitest.With(backend, "queue", "configure", queue, "--set", "retentionMessages=1", "--yes")...).Code)
			got = clitest.Call(t, "", clitest.With(backend, "queue", "retention-preview", "none-"+name)...)
			require.Equal(t, 1, got.Code)
		})
	}
}

// pushVersions pushes n messages with one key, each in a segment of its own.
func pushVersions(t *testing.T, backend []string, queue string, n int) {
	t.Helper()
	got := clitest.Call(t, strings.Repeat(`{"k":"a"}`+"\n", n), clitest.With(backend, "push", queue, "--key", "k", "--batch", "1")...)
	require.Equal(t, 0, got.Code, got.Err)
}

func TestPreviewsKnowCompactionAndDeadLetters(t *testing.T) {
	t.Parallel()
	server := clitest.Shared(t)
	for name, backend := range clitest.Backends(t, server) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			queue := "versions-" + name
			run := func(args ...string) clitest.Result {
				t.Helper()
				got := clitest.Call(t, "", clitest.With(backend, append(args, "-o", "table")...)...)
				require.Equal(t, 0, got.Code, got.Err)
				return got
			}
			pushVersions(t, backend, queue, 20)
			conn, err := pgx.Connect(t.Context(), server.DSN(t))
			require.NoError(t, err)
			defer conn.Close(t.Context())
			_, err = conn.Exec(t.Context(), `SELECT queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, NULL, 'dlq') FROM queen.pop_v2($1, 1) p`, queue)
			require.NoError(t, err)
			_, err = conn.Exec(t.Context(), `UPDATE queen.log_dlq SET failed_at = failed_at - interval '2 days'
				WHERE queue_id = (SELECT id FROM queen.queues WHERE name = $1)`, queue)
			require.NoError(t, err)

			const compaction = "compaction would delete 19 messages (18 unread, 0 tombstones, "
			require.Contains(t, run("queue", "configure", queue, "--cleanup-policy", "compact", "--dry-run").Out, compaction)
			require.Contains(t, run("queue", "configure", queue, "--dead-letter-retention", "1d", "--dry-run").Out, "would delete 1 dead letter (9B)")
			manifest := clitest.WriteFile(t, "queue: "+queue+"\noptions: {cleanupPolicy: compact, deadLetterRetentionSeconds: 1d}")
			require.Contains(t, run("queue", "apply", "-f", manifest, "--dry-run").Out, compaction)

			refused := func(loss string, args ...string) {
				got := clitest.Call(t, "", clitest.With(backend, args...)...)
				require.Equal(t, term.ExitUser, got.Code)
				require.Contains(t, got.Err, "this change deletes "+loss+"; --dry-run shows the details, use --yes")
			}
			later := []string{"queue", "configure", queue, "--cleanup-policy", "compact", "--min-compaction-lag", "1h"}
			refused("19 messages by a later compaction", later...)
			refused("1 dead letter", "queue", "configure", queue, "--dead-letter-retention", "1d")
			refused("19 messages by compaction, 1 dead letter", "queue", "apply", "-f", manifest)
			require.Contains(t, run("queue", "retention-preview", queue).Out, "would delete nothing")

			run(append(later, "--yes")...)
			require.Contains(t, run("queue", "retention-preview", queue).Out, "compaction would later delete 19 messages")
			require.Empty(t, run("queue", "configure", queue, "--lease-time", "1m").Err, "a change that deletes nothing more")
		})
	}
}

func TestScriptIsRefusedIfThePreviewOfItsChangeIsIncomplete(t *testing.T) {
	t.Parallel()
	script := &cobra.Command{}
	script.SetIn(strings.NewReader("y\n"))
	confirm := func(before, after bool) error {
		loss := lossBetween(wire.RetentionPreview{Complete: before}, wire.RetentionPreview{Complete: after})
		return confirmDeletions(script, []applied{{Queue: "q", loss: loss}})
	}
	require.ErrorContains(t, confirm(true, false), "possibly messages that the preview has not reached")
	require.NoError(t, confirm(false, false), "the preview was incomplete without the change too")
}
