package interop

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/cmd/internal/clitest"
)

// The memory limit in docs/deploy/kubernetes.yaml.
const podMemory = 1 << 30

// testMemory has a server of its own, because it measures the most memory that the process has ever had.
func testMemory(t *testing.T, r *installation) {
	if runtime.GOOS != "linux" {
		t.Skip("it reads /proc")
	}
	dir, err := clitest.NewDir()
	require.NoError(t, err)
	defer os.RemoveAll(dir)
	address := freeAddress()
	_, port, _ := net.SplitHostPort(address)
	cmd := exec.Command(filepath.Join(r.bin, "regent"), "dev", "--data-dir", dir, "--port", "0")
	cmd.Env = append(clitest.Program(t).Env, "REGENT_KAFKA_PORT="+port, "QUEEN_STMT_TIMEOUT_MS=0")
	defer clitest.LaunchCmd(t, cmd).Signal(t, syscall.SIGTERM)
	connect := func(options ...kgo.Opt) *kgo.Client {
		client, err := kgo.NewClient(append(options, kgo.SeedBrokers(address), kgo.RequestTimeoutOverhead(patience), kgo.RetryTimeout(patience))...)
		require.NoError(t, err)
		t.Cleanup(client.Close)
		return client
	}
	// together runs clients at the same time, and checks the most memory that the server has had so far.
	together := func(what string, clients int, run func(*kgo.Client) error, options ...kgo.Opt) {
		var all errgroup.Group
		for range clients {
			client := connect(options...)
			all.Go(func() error { return run(client) })
		}
		require.NoError(t, all.Wait(), what)
		peak := peakMemory(t, cmd.Process.Pid)
		t.Logf("%d MiB after %s", peak>>20, what)
		require.Less(t, peak, podMemory, what)
	}
	const partitions = 16
	created, err := kadm.NewClient(connect()).CreateTopic(t.Context(), partitions, 1, nil, "t")
	require.NoError(t, err)

	value := bytes.Repeat([]byte("x"), 50_000)
	together("50 producers", 50, func(client *kgo.Client) error {
		var records []*kgo.Record
		for range 10 * partitions {
			records = append(records, &kgo.Record{Topic: "t", Value: value})
		}
		return client.ProduceSync(t.Context(), records...).FirstErr()
	}, kgo.RecordPartitioner(kgo.RoundRobinPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()))

	together("200 consumers", 200, func(client *kgo.Client) error {
		request := kmsg.NewPtrFetchRequest()
		request.MaxBytes, request.Topics = 50<<20, []kmsg.FetchRequestTopic{{TopicID: created.ID}}
		for n := range int32(partitions) {
			request.Topics[0].Partitions = append(request.Topics[0].Partitions, kmsg.FetchRequestTopicPartition{Partition: n, PartitionMaxBytes: 1 << 20})
		}
		response, err := client.SeedBrokers()[0].RetriableRequest(t.Context(), request)
		if err != nil {
			return err
		}
		return kerr.ErrorForCode(response.(*kmsg.FetchResponse).Topics[0].Partitions[0].ErrorCode)
	})

	for what, request := range largeAnswers(t, address) {
		together(what, 8, func(client *kgo.Client) error {
			_, err := client.SeedBrokers()[0].Request(t.Context(), request())
			return err
		})
	}

	// JSON needs six bytes for a control character, so these expand a second time when they are converted.
	for what, batches := range map[string][]kmsg.ProduceRequestTopicPartition{
		"48 batches of 15 MiB":          expandingBatches(t, 48, 'x'),
		"batches of control characters": expandingBatches(t, 3, 1),
	} {
		together(what, 1, func(client *kgo.Client) error {
			request := &kmsg.ProduceRequest{Topics: []kmsg.ProduceRequestTopic{{Topic: "unknown", Partitions: batches}}}
			response, err := request.RequestWith(t.Context(), client.SeedBrokers()[0])
			if err == nil && !kerr.IsRetriable(kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)) {
				err = fmt.Errorf("the batches did not reach the database: %+v", response.Topics[0].Partitions[0])
			}
			return err
		})
	}

	// An empty key is stored as a digest and a header, so these are the records that grow the most.
	const records = 1_750_000
	together("a batch of 1.75 million records", 1, func(client *kgo.Client) error {
		tiny := make([]kmsg.Record, records)
		for i := range tiny {
			tiny[i] = kmsg.Record{OffsetDelta: int32(i), Key: []byte{}}
		}
		if _, err := kadm.NewClient(client).CreateTopic(t.Context(), 1, 1, map[string]*string{"max.message.bytes": new("20000000")}, "tiny"); err != nil {
			return err
		}
		response, err := produce("tiny", 0, encodeRecords(plain, tiny...)).RequestWith(t.Context(), client.SeedBrokers()[0])
		if err != nil {
			return err
		}
		return kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
	})
}

// largeAnswers makes a group and an offset that have the most metadata, and returns small requests that ask for them
// very often.
func largeAnswers(t *testing.T, address string) map[string]func() kmsg.Request {
	s, member, offset := &session{t: t, address: address}, join("g", ""), commit("h", "", -1, "t", 0, 0)
	member.Protocols[0].Metadata, offset.Version = make([]byte, 1<<20), 8
	id := s.send(member)().(*kmsg.JoinGroupResponse).MemberID
	require.Zero(t, s.send(syncGroup("g", id, 1, id))().(*kmsg.SyncGroupResponse).ErrorCode)
	offset.Topics[0].Partitions[0].Metadata = new(strings.Repeat("m", 4096))
	require.Zero(t, s.send(offset)().(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
	return map[string]func() kmsg.Request{
		"descriptions of 64 MiB": func() kmsg.Request { return describeGroups(slices.Repeat([]string{"g"}, 64)...) },
		"offsets of 40 MB": func() kmsg.Request {
			topics := []kmsg.OffsetFetchRequestGroupTopic{{Topic: "t", Partitions: make([]int32, 10_000)}}
			return &kmsg.OffsetFetchRequest{Groups: []kmsg.OffsetFetchRequestGroup{{Group: "h", Topics: topics}}}
		},
	}
}

// expandingBatches returns gzip batches, each for another partition and with one record of 15 MiB.
func expandingBatches(t *testing.T, n int32, fill byte) (batches []kmsg.ProduceRequestTopicPartition) {
	raw := encodeRecords(func(b *kmsg.RecordBatch) {
		compressor, err := kgo.DefaultCompressor(kgo.GzipCompression())
		require.NoError(t, err)
		b.Records, _ = compressor.Compress(new(bytes.Buffer), b.Records)
		b.Attributes = 1
	}, kmsg.Record{Value: bytes.Repeat([]byte{fill}, 15<<20)})
	for partition := range n {
		batches = append(batches, kmsg.ProduceRequestTopicPartition{Partition: partition, Records: raw})
	}
	return batches
}

// peakMemory returns the most bytes that a process has had in memory.
func peakMemory(t *testing.T, pid int) (kib int) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	require.NoError(t, err)
	_, line, _ := strings.Cut(string(status), "VmHWM:")
	_, err = fmt.Sscan(line, &kib)
	require.NoError(t, err)
	return kib << 10
}
