package console_test

import (
	"context"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"regent.local/regent/api"
)

// kafkaListener starts another server on the site's database, and returns a function that connects a client to it.
func (s site) kafkaListener() func(...kgo.Opt) *kgo.Client {
	cfg := api.DefaultConfig()
	cfg.KafkaRebalanceDelay, cfg.KafkaHeartbeatInterval = 0, 100*time.Millisecond
	server, err := api.New(cfg, s.db.Pool, slog.New(slog.DiscardHandler))
	require.NoError(s.t, err)
	s.t.Cleanup(func() { require.NoError(s.t, server.Stop(context.Background())) })
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(s.t, err)
	go func() { assert.NoError(s.t, server.ServeKafka(listener)) }()
	return func(options ...kgo.Opt) *kgo.Client {
		client, err := kgo.NewClient(append(options, kgo.SeedBrokers(listener.Addr().String()))...)
		require.NoError(s.t, err)
		s.t.Cleanup(client.Close)
		return client
	}
}

func TestGroupPageListsKafkaMembers(t *testing.T) {
	for protocol, options := range map[string][]kgo.Opt{"classic": nil, "consumer": {kgo.ServerSideBalancer()}} {
		t.Run(protocol, func(t *testing.T) {
			s := newSite(t)
			connect := s.kafkaListener()
			_, err := kadm.NewClient(connect()).CreateTopics(t.Context(), 2, 1, nil, "orders", "refunds")
			require.NoError(t, err)
			join := func(own ...kgo.Opt) *kgo.Client {
				return connect(append(append(own, options...), kgo.ConsumerGroup("billing"), kgo.HeartbeatInterval(100*time.Millisecond))...)
			}
			shows := func(queue string, patterns ...string) {
				t.Helper()
				require.EventuallyWithT(t, func(c *assert.CollectT) {
					page := s.get("group?group=billing&panel=consumers&queue=" + queue).text()
					for _, pattern := range patterns {
						assert.Regexp(c, pattern, page)
					}
				}, 30*time.Second, 50*time.Millisecond)
			}

			first := join(kgo.ClientID("web <1>"), kgo.ConsumeTopics("orders", "refunds"))
			shows("orders", `\S+ Default-0, Default-1 web <1> \S+ 127\.0\.0\.1`, `Kafka state: Stable, generation \d+, group.protocol=`+protocol)
			require.NotContains(t, s.text("group?group=billing&queue=orders"), "does not exist", "the group has not committed yet")

			second := join(kgo.ClientID("web-2"), kgo.ConsumeTopics("orders"))
			shows("orders", ` Default-[01] web-2 `, "Stable")
			shows("refunds", `Default-0, Default-1 web <1>`)

			first.Close()
			shows("orders", `Default-0, Default-1 web-2 `)
			require.NotContains(t, s.text("group?group=billing&panel=consumers&queue=orders"), "web <1>")
			second.Close()
			require.Eventually(t, func() bool {
				return !strings.Contains(s.get("group?group=billing&panel=consumers&queue=orders").text(), "Kafka consumers are using this group")
			}, 30*time.Second, 50*time.Millisecond)
		})
	}
}
