package interop

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"regent.local/regent/cmd/internal/clitest"
)

// mixedGroup has members with group.protocol=consumer from three libraries. The arguments of a program are the broker,
// the group and a pattern. It commits what it reads, every other time in a transaction, and closes when it gets a line.
// Each prints lines "MICROSECONDS TOPIC-PARTITION EVENT", where the event is assigned, revoked or a record's value.
type mixedGroup struct {
	*installation
	t       *testing.T
	outputs map[string]*clitest.SyncBuffer // by member
	written map[string]int                 // how often each value should have been read
}

const mixed, mixedPattern = "mixed", `mixed-\w`

// history is what the members have printed so far.
type history struct {
	owners   map[string]string // by partition
	revoked  map[string]int    // by member
	read     map[string]int    // by value
	overlaps []string
}

func (g *mixedGroup) history() history {
	var lines []string
	for member, output := range g.outputs {
		for line := range strings.Lines(output.String()) {
			if text, whole := strings.CutSuffix(line, "\n"); whole {
				lines = append(lines, text+" "+member)
			}
		}
	}
	slices.SortStableFunc(lines, func(a, b string) int { return strings.Compare(a[:16], b[:16]) })
	h := history{owners: map[string]string{}, revoked: map[string]int{}, read: map[string]int{}}
	for _, line := range lines {
		words := strings.Fields(line)
		partition, event, member := words[1], words[2], words[3]
		switch owner := h.owners[partition]; {
		case event == "assigned":
			if h.owners[partition] = member; owner != "" && owner != member {
				h.overlaps = append(h.overlaps, line)
			}
		case event != "revoked":
			h.read[event]++
		case owner == member:
			delete(h.owners, partition)
			h.revoked[member]++
		}
	}
	return h
}

func (g *mixedGroup) launch(member string, command ...string) *process {
	p := start(g.t, nil, slices.Concat(command, []string{g.open, mixed, mixedPattern})...)
	g.outputs[member] = &p.out
	return p
}

func (g *mixedGroup) launchFranz() {
	var out clitest.SyncBuffer
	g.outputs["franz-go"] = &out
	report := func(event string) func(context.Context, *kgo.Client, map[string][]int32) {
		return func(_ context.Context, _ *kgo.Client, topics map[string][]int32) {
			for topic, partitions := range topics {
				for _, n := range partitions {
					fmt.Fprintf(&out, "%d %s-%d %s\n", time.Now().UnixMicro(), topic, n, event)
				}
			}
		}
	}
	client := g.newClient(g.t, kgo.ConsumerGroup(mixed), kgo.ServerSideBalancer(), kgo.ConsumeRegex(), kgo.ConsumeTopics("^"+mixedPattern+"$"),
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(), kgo.MetadataMinAge(100*time.Millisecond), kgo.FetchMaxWait(500*time.Millisecond),
		kgo.KeepRetryableFetchErrors(),
		kgo.OnPartitionsAssigned(report("assigned")), kgo.OnPartitionsRevoked(report("revoked")), kgo.OnPartitionsLost(report("revoked")))
	var polling sync.WaitGroup
	g.t.Cleanup(polling.Wait)
	polling.Go(func() {
		for ctx := g.t.Context(); ctx.Err() == nil; {
			fetches := client.PollFetches(ctx)
			records := fetches.Records()
			for _, r := range records {
				fmt.Fprintf(&out, "%d %s-%d %s\n", time.Now().UnixMicro(), r.Topic, r.Partition, r.Value)
			}
			_ = client.CommitRecords(ctx, records...) // a failure shows as a repeated record
			client.AllowRebalance()
			fetches.EachError(func(topic string, _ int32, err error) {
				if errors.Is(err, kerr.UnknownTopicID) { // franz-go reads a topic that was created again only after this
					client.PurgeTopicsFromClient(topic)
					client.ForceMetadataRefresh()
				}
			})
		}
	})
}

// fill writes two records to each partition.
func (g *mixedGroup) fill(topic string, partitions int32) {
	for n := range partitions {
		values := []string{fmt.Sprint(len(g.written)), fmt.Sprint(len(g.written) + 1)}
		g.written[values[0]], g.written[values[1]] = 1, 1
		g.write(g.t, topic, n, values...)
	}
}

// settle waits until each of the given members has its share of the partitions, and all records have been read.
func (g *mixedGroup) settle(share int, members ...string) (h history) {
	g.t.Helper()
	await(g.t, fmt.Sprint(share, " partitions for each of ", members), func() bool {
		h = g.history()
		return slices.Equal(slices.Sorted(maps.Values(h.owners)), slices.Sorted(slices.Values(slices.Repeat(members, share))))
	})
	await(g.t, "the records", func() bool {
		h = g.history()
		return !slices.ContainsFunc(slices.Collect(maps.Keys(g.written)), func(value string) bool { return h.read[value] < g.written[value] })
	})
	require.Empty(g.t, h.overlaps, "partitions were assigned while another member had them")
	return h
}

func testMembers(t *testing.T, r *installation) {
	g := &mixedGroup{installation: r, t: t, outputs: map[string]*clitest.SyncBuffer{}, written: map[string]int{}}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%+v", g.history())
		}
	})
	python := []string{peers + "/python/bin/python", "testdata/member.py"}
	r.createTopic(t, "mixed-a", 6)
	r.createTopic(t, "mixed-unmatched", 1)
	g.launch("java", compile(t, "Member")...)
	g.fill("mixed-a", 6)
	g.settle(6, "java")
	static := g.launch("librdkafka", python...)
	g.fill("mixed-a", 6)
	g.settle(3, "java", "librdkafka")
	g.launchFranz()
	g.fill("mixed-a", 6)
	g.settle(2, "java", "librdkafka", "franz-go")

	r.exec(t, `SELECT queen.configure_queue_v1('mixed-a', '{"numberedPartitions": 9}')`)
	g.settle(3, "java", "librdkafka", "franz-go")
	r.createTopic(t, "mixed-b", 3)
	r.client.ForceMetadataRefresh()
	g.fill("mixed-a", 9)
	g.fill("mixed-b", 3)
	g.settle(4, "java", "librdkafka", "franz-go")

	_, err := io.WriteString(static.in, "close\n")
	require.NoError(t, err)
	<-static.exited
	g.launch("restarted", python...)
	g.fill("mixed-a", 9)
	all := []string{"java", "restarted", "franz-go"}
	h := g.settle(4, all...)
	require.Equal(t, map[string]int{"java": 3 + 1, "librdkafka": 1 + 4}, h.revoked, "only the partitions that move are revoked")
	require.Equal(t, g.written, h.read, "each record is read once")
	await(t, "the commits", func() bool { return r.hasReadAll(t, mixed, "mixed-a") && r.hasReadAll(t, mixed, "mixed-b") })

	described := run(t, "", nil, java("", "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand", "--bootstrap-server", r.open,
		"--describe", "--group", mixed, "--members", "--verbose")...)
	require.Regexp(t, `(?m)^mixed +\S+ +one +/127.0.0.1 +librdkafka +4 +\d+ +mixed-[ab]:`, described)

	// The members' positions in the deleted topic are within the new one.
	r.exec(t, `SELECT queen.delete_queue_v1('mixed-b'), queen.configure_queue_v1('mixed-b', '{"numberedPartitions": 3}');
		SELECT queen.push_v1('mixed-b', to_json(n), 'Default-' || n % 3) FROM generate_series(1000, 1008) n`)
	for n := range 9 {
		g.written[fmt.Sprint(1000+n)] = 1
	}
	g.settle(4, all...)

	r.exec(t, `SELECT queen.seek_consumer_group_v1('mixed-a', 'mixed', p_partition => 'Default-' || n, p_offset => 0) FROM generate_series(0, 8) n`)
	for _, records := range r.topicRecords(t, "mixed-a") {
		for _, record := range records {
			g.written[string(record.Value)]++
		}
	}
	g.settle(4, all...)
}
