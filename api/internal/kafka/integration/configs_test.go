package integration

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestAlterConfigsReplacesAllSettings(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	_, err := b.admin().CreateTopic(b.ctx(), 1, 1, map[string]*string{"retention.ms": new("5000"), "segment.ms": new("5"), "cleanup.policy": new("compact")}, "t")
	require.NoError(t, err)
	before, s := b.settings("t"), b.dial()
	replace := func(topic string, dryRun bool, configs ...kmsg.AlterConfigsRequestResourceConfig) string {
		return named(ask[*kmsg.AlterConfigsResponse](s, &kmsg.AlterConfigsRequest{Version: 2, ValidateOnly: dryRun, Resources: []kmsg.AlterConfigsRequestResource{
			{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, Configs: configs},
		}}).Resources[0].ErrorCode)
	}
	size := kmsg.AlterConfigsRequestResourceConfig{Name: "retention.bytes", Value: new("1000")}
	require.Equal(t, "UNKNOWN_TOPIC_OR_PARTITION", replace("missing", false, size))
	require.Equal(t, "INVALID_CONFIG", replace("t", false, size, kmsg.AlterConfigsRequestResourceConfig{Name: "retention.mss", Value: new("1")}))
	require.Equal(t, "INVALID_REQUEST", replace("t", false, kmsg.AlterConfigsRequestResourceConfig{Name: "segment.ms"}))
	require.Equal(t, "INVALID_REQUEST", replace("t", false, size, size))
	require.Empty(t, replace("t", true, size))
	require.Equal(t, before, b.settings("t"))
	require.Empty(t, replace("t", false, size))
	require.Equal(t, map[string]string{"retention.bytes": "1000", "retention.ms": "-1"}, b.settings("t"))

	// Some tools send back all that they have read.
	described, err := b.admin().DescribeTopicConfigs(b.ctx(), "t")
	require.NoError(t, err)
	var all []kmsg.AlterConfigsRequestResourceConfig
	for _, c := range described[0].Configs {
		all = append(all, kmsg.AlterConfigsRequestResourceConfig{Name: c.Key, Value: c.Value})
	}
	require.Empty(t, replace("t", false, all...))
	require.Equal(t, "1000", b.settings("t")["retention.bytes"])
}

func TestSettingsThatKafka4RefusesAreReportedOnlyIfChanged(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	// A mirror from Kafka 3 sends the defaults too.
	_, err := b.admin().CreateTopic(b.ctx(), 1, 1,
		map[string]*string{"message.format.version": new("3.0-IV1"), "message.timestamp.difference.max.ms": new("1000")}, "t")
	require.NoError(t, err)
	described, err := b.admin().DescribeTopicConfigs(b.ctx(), "t")
	require.NoError(t, err)
	for _, c := range described[0].Configs {
		require.NotContains(t, []string{"message.downconversion.enable", "message.format.version"}, c.Key)
	}
	require.Equal(t, "1000", b.settings("t")["message.timestamp.difference.max.ms"])
}
