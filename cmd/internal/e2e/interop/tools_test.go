package interop

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// testTools runs the classes behind kafka-topics.sh, kafka-configs.sh and kafka-consumer-groups.sh.
func testTools(t *testing.T, r *installation) {
	// Each tool returns its output with single spaces.
	tool := func(class string) func(string) string {
		return func(args string) string {
			t.Helper()
			out := run(t, "", nil, java("", append([]string{class, "--bootstrap-server", r.open}, strings.Fields(args)...)...)...)
			require.NotRegexp(t, "Error|Exception", out, args)
			return regexp.MustCompile(`[ \t]+`).ReplaceAllString(out, " ")
		}
	}
	topics, configs := tool("org.apache.kafka.tools.TopicCommand"), tool("org.apache.kafka.tools.ConfigCommand")
	groups := tool("org.apache.kafka.tools.consumer.group.ConsumerGroupCommand")

	topics("--create --topic orders --partitions 1 --replication-factor 3 --config retention.bytes=1000000")
	topics("--alter --topic orders --partitions 2")
	configs("--alter --topic orders --add-config retention.ms=86400000,cleanup.policy=[compact,delete] --delete-config retention.bytes")
	out := configs("--describe --topic orders")
	require.Contains(t, out, " retention.ms=86400000 ")
	require.Regexp(t, " cleanup.policy=(compact,delete|delete,compact) ", out)
	require.NotContains(t, out, "retention.bytes")
	require.Regexp(t, `(?s)PartitionCount: 2 .*retention.ms=86400000.*Partition: 1 Leader: 0 `, topics("--describe --topic orders"))

	r.write(t, "orders", 0, "0", "1", "2", "3", "4")
	for _, reset := range []struct {
		how    string
		offset int64
	}{{"--to-latest", 5}, {"--to-datetime 1970-01-01T00:00:00.500", 0}, {"--shift-by 2", 2}} {
		groups("--reset-offsets --execute --group billing --topic orders " + reset.how)
		require.Equal(t, reset.offset, r.committed(t, "billing", "orders")[0].At, reset.how)
	}
	require.Contains(t, groups("--describe --group billing"), "billing orders 0 2 5 3 ")
	require.Contains(t, strings.Fields(groups("--list")), "billing")
	groups("--delete --group billing")
	require.Empty(t, r.committed(t, "billing", "orders"))
	topics("--delete --topic orders")
	listed := strings.Fields(topics("--list"))
	require.NotContains(t, listed, "orders")
}
