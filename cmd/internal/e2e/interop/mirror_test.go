package interop

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/loopback"
)

// singleBroker lets MirrorMaker create topics in a Kafka cluster of one broker. Regent accepts the defaults.
const singleBroker = `replication.factor=1
checkpoints.topic.replication.factor=1
heartbeats.topic.replication.factor=1
offset-syncs.topic.replication.factor=1
offset.storage.replication.factor=1
status.storage.replication.factor=1
config.storage.replication.factor=1
`

// mirrorFailure matches what MirrorMaker logs about work that it gives up while the rest continues.
var mirrorFailure = regexp.MustCompile(`.*(Task threw an uncaught|Could not (create|alter)|caught exception in).*`)

// TestMirrorMaker follows docs/events/kafka-migration.md with the settings of that page. Each step moves what the earlier ones
// have left, so the first records travel from Kafka to Regent and back.
func TestMirrorMaker(t *testing.T) {
	dbtest.Long(t)
	needPeers(t)
	page, err := os.ReadFile("../../../../docs/events/kafka-migration.md")
	require.NoError(t, err)
	blocks := regexp.MustCompile("(?s)```properties\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	require.Len(t, blocks, 2)
	move := func(from, to *cluster) string {
		return strings.NewReplacer("kafka:9092", from.open, "regent:9092", to.open).Replace(blocks[0][1])
	}
	first := &cluster{installation: startRegent(t)}
	kafka := &cluster{installation: &installation{broker: startApache(t, "unused")}}
	kafka.client = kafka.newClient(t)
	kafka.admin = kadm.NewClient(kafka.client)
	kafka.writeHistory(t)

	step := func(name string, test func(*testing.T)) {
		if !t.Run(name, test) {
			t.FailNow()
		}
	}
	step("In", func(t *testing.T) { cutOver(t, move(kafka, first), flow{kafka, first, ""}) })
	step("Back", func(t *testing.T) {
		deleted, err := kafka.admin.DeleteTopics(t.Context(), "orders", "prices")
		require.NoError(t, err)
		require.NoError(t, deleted.Error())
		cutOver(t, move(first, kafka)+singleBroker, flow{first, kafka, ""})
	})
	step("Shards", func(t *testing.T) {
		second := &cluster{installation: startRegent(t)}
		second.writeHistory(t)
		common, _, _ := strings.Cut(blocks[0][1], "clusters=")
		shards := strings.NewReplacer("shard1:9092", first.open, "shard2:9092", second.open, "kafka:9092", kafka.open).Replace(blocks[1][1])
		cutOver(t, common+shards+singleBroker, flow{first, kafka, "shard1."}, flow{second, kafka, "shard2."})
	})
	step("ExactlyOnce", func(t *testing.T) {
		empty := &cluster{installation: startRegent(t)}
		testExactlyOnceMirror(t, move(kafka, empty), string(page), flow{kafka, empty, ""})
	})
}

// flow is a source and a target of MirrorMaker, with the prefix of the topics in the target.
type flow struct {
	from, to *cluster
	prefix   string
}

func startMirror(t *testing.T, settings string) *process {
	path := filepath.Join(t.TempDir(), "mirror.properties")
	require.NoError(t, os.WriteFile(path, []byte(settings), 0o600))
	return start(t, nil, java("", "org.apache.kafka.connect.mirror.MirrorMaker", path)...)
}

// cutOver moves two groups: "finished" has read everything, and "behind" has stopped before the last records.
func cutOver(t *testing.T, settings string, flows ...flow) {
	const unread = 30 // in each partition
	for _, f := range flows {
		f.from.commit(t, "behind", 2*unread)
		f.from.commit(t, "finished", 2*unread)
	}
	mirror := startMirror(t, settings)
	for _, f := range flows {
		f.awaitCopy(t, mirror)
		f.from.writeMore(t)
		f.from.commit(t, "behind", unread)
		f.from.commit(t, "finished", 0)
	}
	require.Empty(t, mirrorFailure.FindAllString(mirror.errOut.String(), 3), "MirrorMaker's log")
	for _, f := range flows {
		f.awaitCopy(t, mirror)
		mirror.await("the groups", func() bool {
			return f.to.hasReadAll(t, "finished", f.prefix+"orders") && len(f.to.committed(t, "behind", f.prefix+"orders")) == orderPartitions
		})
	}
	sharded := len(flows) > 1
	if !sharded {
		require.NoError(t, mirror.cmd.Process.Signal(syscall.SIGTERM))
		<-mirror.exited
	}
	for _, f := range flows {
		f.checkCopy(t)
		// Each partition gets one more record. The producers of a shard stay where they are.
		if sharded {
			f.from.writeOrders(t, orderPartitions, 0)
			f.awaitCopy(t, mirror)
		} else {
			f.to.writeOrders(t, orderPartitions, 0)
		}
		require.Zero(t, f.resume(t, "finished", 1), "the records that a finished group repeats")
		f.resume(t, "behind", unread+1)
	}
}

// resume starts a group on the target, where it must receive the last records of each partition. It returns how many
// others it has received again.
func (f flow) resume(t *testing.T, group string, unread int) (repeated int) {
	topic := f.prefix + "orders"
	all := f.to.read(t, topic, "")
	for partition, got := range f.to.read(t, topic, group) {
		require.GreaterOrEqual(t, len(got), unread, "the records that %s receives from partition %d", group, partition)
		require.Less(t, len(got), len(all[partition]), "%s must not start from the beginning", group)
		requireSameRecords(t, all[partition][len(all[partition])-len(got):], got)
		repeated += len(got) - unread
	}
	t.Logf("%s: the group %s has lost no record and repeated %d", topic, group, repeated)
	return repeated
}

// testExactlyOnceMirror checks that MirrorMaker reports its failure to move groups, and gives them no wrong position.
func testExactlyOnceMirror(t *testing.T, settings, page string, f flow) {
	const complaint = "RecordMetadata has no offset"
	require.Contains(t, page, complaint)
	mirror := startMirror(t, settings+fmt.Sprintf(
		"new.exactly.once.source.support=enabled\ndedicated.mode.enable.internal.rest=true\nlisteners=http://%s\n", loopback.Address(t)))
	f.awaitCopy(t, mirror)
	f.checkCopy(t)
	logged := regexp.MustCompile(" ERROR .*" + complaint + ".* orders")
	mirror.await("an error for each record", func() bool { return len(logged.FindAllString(mirror.errOut.String(), -1)) >= f.from.orders })
	require.Equal(t, []int64{0}, f.to.ends(t, "mm2-offset-syncs.old.internal"), "the translations of offsets")
	require.Empty(t, f.to.committed(t, "finished", "orders"))
}
