package integration

import (
	"encoding/binary"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

func TestWhatCannotBeAnsweredClosesTheConnection(t *testing.T) {
	t.Parallel()
	var log apitest.LogBuffer
	b := listen(apitest.NewLoggingServer(t, &log, slog.LevelWarn), "127.0.0.1:0")
	frame := func(r kmsg.Request) []byte { return kmsg.NewRequestFormatter().AppendRequest(nil, r, 1) }
	for remedy, sent := range map[string][]byte{
		"security.protocol": []byte("GET / HTTP/1.1\r\n\r\n"),
		"(DescribeQuorum) is not supported in any version": frame(&kmsg.DescribeQuorumRequest{}),
		"version 2 of Produce is too old":                  frame(&kmsg.ProduceRequest{Version: 2}),
		"version 13 of Metadata is too new":                frame(&kmsg.MetadataRequest{Version: 13}),
		"cannot read a Fetch":                              {0, 0, 0, 10, 0, 1, 0, 4, 0, 0, 0, 1, 0xff, 0xff},
		"more than 10000 topics and":                       frame(&kmsg.ProduceRequest{Version: 9, Topics: make([]kmsg.ProduceRequestTopic, 10_001)}),
		"more than 2097152 bytes":                          frame(&kmsg.DeleteTopicsRequest{Version: 5, TopicNames: make([]string, 3<<20)}),
		"Fetch request may name at most 10000":             frame(fetchRequest("t", make([]int64, 10_001)...)),
	} {
		s, before := b.dial(), &kmsg.MetadataRequest{Version: 12}
		s.send(before)
		require.NotNil(t, s.receive(before))
		_, err := s.Write(sent)
		require.NoError(t, err)
		require.Nil(t, s.receive(before), remedy)
		b.Await("the log has "+remedy, func() bool { return strings.Contains(log.String(), remedy) })
	}
}

func TestAClientThatIsTooNewLearnsTheVersions(t *testing.T) {
	t.Parallel()
	s := newBroker(t).dial()
	s.send(&kmsg.ApiVersionsRequest{Version: 99})
	response := s.receive(&kmsg.ApiVersionsRequest{Version: 0}).(*kmsg.ApiVersionsResponse)
	require.Equal(t, "UNSUPPORTED_VERSION", named(response.ErrorCode))
	require.Contains(t, response.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: kmsg.ApiVersions.Int16(), MaxVersion: 4})
}

func TestAClientThatHasNotLoggedInGetsLittle(t *testing.T) {
	t.Parallel()
	b := newBroker(t, withKeys, func(c *api.Config) { c.HeaderTimeout = 100 * time.Millisecond })
	unhurried := listen(apitest.NewServerOn(t, b.DB, withKeys, func(c *api.Config) { c.HeaderTimeout, c.BodyTimeout = time.Hour, time.Hour }), "127.0.0.1:0")
	silent, large := b.dial(), unhurried.dial()
	_, err := large.Write(binary.BigEndian.AppendUint32(nil, 64<<10+1))
	require.NoError(t, err)
	for _, s := range []socket{silent, large} {
		_, err = s.Read(make([]byte, 1))
		require.ErrorIs(t, err, io.EOF)
	}
}

func TestClientsAreSentToTheAdvertisedAddress(t *testing.T) {
	t.Parallel()
	b := newBroker(t, func(c *api.Config) { c.KafkaAdvertised = "kafka.example:19092" })
	brokers := ask[*kmsg.MetadataResponse](b.dial(), &kmsg.MetadataRequest{Version: 12}).Brokers
	require.Equal(t, []kmsg.MetadataResponseBroker{{Host: "kafka.example", Port: 19092}}, brokers)
}

func TestAStopAnswersWaitingFetchesAndClientsGoOnWithTheNextServer(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.createTopic("t", 1)
	client := b.client(kgo.DefaultProduceTopic("t"), kgo.ConsumeTopics("t"))
	require.NoError(t, client.ProduceSync(b.ctx(), kgo.StringRecord("0")).FirstErr())
	require.Equal(t, []string{"0"}, values(b.poll(client, 1)))
	s, waiting := b.dial(), fetchRequest("t", 1)
	waiting.MaxWaitMillis = 10_000
	s.send(&kmsg.ApiVersionsRequest{}, waiting)
	s.receive(&kmsg.ApiVersionsRequest{})

	b.stop()
	require.NotNil(t, s.receive(waiting))
	b = listen(apitest.NewServerOn(t, b.DB), b.address)
	require.NoError(t, client.ProduceSync(b.ctx(), kgo.StringRecord("1")).FirstErr())
	require.Equal(t, []string{"1"}, values(b.poll(client, 1)))
}
