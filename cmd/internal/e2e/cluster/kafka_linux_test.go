package cluster

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/loopback"
)

// broker is a server that listens for Kafka clients.
type broker struct {
	*server
	kafkaAddress, dsn string
}

// kafkaDeployment is a cluster, two servers behind one proxy, and their Kafka clients.
type kafkaDeployment struct {
	*cluster
	binary  string
	brokers []*broker // the second reaches the database through pgbouncer
	proxy   *kafkaProxy
	network databaseProxy
	random  *rand.Rand
	clients *kafkaClients
	faults  *counts
}

func TestKafkaClients(t *testing.T) {
	if os.Getenv("REGENT_TEST_KAFKA_DIR") == "" {
		t.Skip("run make test-cluster")
	}
	seed, rounds := uint64(1), 1
	if dbtest.IsExploring() {
		seed, rounds = rand.Uint64(), 2
	}
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("REGENT_MODEL_SEED"), fmt.Sprint(seed)), 10, 64)
	require.NoError(t, err, "REGENT_MODEL_SEED")
	t.Logf("REGENT_MODEL_SEED=%d", seed)
	seeds := rand.New(rand.NewPCG(seed, 0))
	d := deployKafka(t, seeds)

	faults := []func(){d.overload, d.hangCommits, d.dropResponses, d.killServers, d.killPrimary, d.freezePrimary, d.switchOver}
	for round := range rounds {
		for _, fault := range faults {
			fault()
			d.proxy.ledger.journal.add(nil, "fault ended")
			d.awaitProgress(d.brokers...)
		}
		t.Logf("round %d of %d done", round+1, rounds)
		seeds.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
	}

	d.clients.finish()
	t.Logf("faults: %v\ndropped responses: %v\nrefused requests: %v\nprogress: %v",
		d.faults.snapshot(), d.proxy.dropped.snapshot(), d.proxy.refused.snapshot(), d.clients.progress.snapshot())
	d.awaitHealthy()
	d.clients.ledger.check(readTopics(t, d.primary), d.brokers[0].server)
	var movedBack int
	await(t, "the cursors' history", func() bool { return d.primary.scan(&movedBack, `SELECT count(*) FROM public.moved_back`) })
	require.Zero(t, movedBack, "committed offsets went back")
	d.run(d.binary, "verify")
}

func deployKafka(t *testing.T, seeds *rand.Rand) *kafkaDeployment {
	binary, err := filepath.Abs(root + "/bin/regent")
	require.NoError(t, err)
	d := &kafkaDeployment{cluster: startCluster(t), binary: binary, random: fork(seeds), faults: newCounts()}
	d.run(binary, "migrate", "up")
	d.createTopics()

	primary, err := pgx.ParseConfig(fmt.Sprintf("postgres://app:%s@%s/postgres", d.primary.Password, d.forwardToPrimary(d.network.relay)))
	require.NoError(t, err)
	poolerLog := newProcess(t, "pgbouncer").Dir
	require.NoError(t, os.Chmod(poolerLog, 0o777)) // pgbouncer can run as another user
	pooler := dbtest.StartPoolerWith(t, primary, "stats_period = 10\nlogfile = "+poolerLog+"/log\n")
	direct := d.dsn
	for _, n := range d.nodes {
		direct = strings.Replace(direct, n.Address, forward(t, func() []string { return []string{n.Address} }, d.network.relay), 1)
	}
	d.brokers = []*broker{
		{newServer(t, "direct"), loopback.Address(t), direct},
		{newServer(t, "pooled", "REGENT_EXEC_MODE=cache_describe", "REGENT_LISTEN="+d.dsn), loopback.Address(t), pooler.DSN("postgres")},
	}
	d.proxy = startKafkaProxy(t, newKafkaLedger(t), fork(seeds), d.brokers[0].kafkaAddress, d.brokers[1].kafkaAddress)
	for _, b := range d.brokers {
		_, port, _ := net.SplitHostPort(b.kafkaAddress)
		b.settings = append(b.settings, "REGENT_KAFKA_PORT="+port, "REGENT_KAFKA_ADVERTISED="+d.proxy.address,
			"REGENT_KAFKA_INITIAL_REBALANCE_DELAY_MS=0", "REGENT_COMPACTION_INTERVAL_MS=1000",
			"REGENT_KAFKA_SESSION_TIMEOUT_MS=10000", "REGENT_KAFKA_HEARTBEAT_INTERVAL_MS=500",
			"REGENT_LOCK_TIMEOUT_MS=2000", fmt.Sprint("REGENT_MAX_INFLIGHT_BYTES=", memoryBudget))
		b.start(binary, b.dsn)
	}
	d.clients = startKafkaClients(t, d.proxy.address, d.proxy.ledger, seeds)
	d.awaitProgress(d.brokers...)
	return d
}

func fork(seeds *rand.Rand) *rand.Rand { return rand.New(rand.NewPCG(seeds.Uint64(), 0)) }

// createTopics also adds a trigger that notes every cursor that moves back, which no member of these groups asks for.
func (d *kafkaDeployment) createTopics() {
	_, err := d.primary.admin.Exec(d.t.Context(), fmt.Sprintf(`
		SELECT queen.configure_queue_v1(name, options::jsonb || '{"numberedPartitions": %d}') FROM (VALUES
			('%s', '{}'), ('%s', '{}'), ('%s', '{}'), ('%s', '{"cleanupPolicy": "compact"}'),
			('%s', '{"retentionEnabled": true, "completedRetentionSeconds": 1}')) t (name, options);
		CREATE TABLE public.moved_back ();
		CREATE FUNCTION public.note_moved_back() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
			AS 'BEGIN INSERT INTO public.moved_back DEFAULT VALUES; RETURN NULL; END';
		CREATE TRIGGER moved_back AFTER UPDATE ON queen.log_consumers
			FOR EACH ROW WHEN (new.committed < old.committed AND new.consumer_group IN ('%s', '%s', '%s', '%s'))
			EXECUTE FUNCTION public.note_moved_back()`,
		partitions, input, output, newOutput, compacted, trimmed, readers, copiers, newReaders, newCopiers))
	require.NoError(d.t, err)
}

// awaitProgress waits until every kind of client and of cleanup has got further, and the given servers have answered.
func (d *kafkaDeployment) awaitProgress(running ...*broker) {
	answered, progress := d.proxy.answered.snapshot(), d.clients.progress.snapshot()
	for _, name := range d.clients.activities {
		await(d.t, name, func() bool { return d.clients.progress.snapshot()[name] > progress[name] })
	}
	for _, b := range running {
		await(d.t, "an answer of server "+b.name, func() bool { return d.proxy.answered.snapshot()[b.kafkaAddress] > answered[b.kafkaAddress] })
	}
}

// begin counts a fault and notes its time.
func (d *kafkaDeployment) begin(fault string) {
	d.faults.add(fault, 1)
	d.proxy.ledger.journal.add(nil, "fault: %s", fault)
}

// dropResponses drops a response to each request that changes something, and then those to EndTxn until a producer
// has to give up without knowing the outcome.
func (d *kafkaDeployment) dropResponses() {
	keys := []kmsg.Key{kmsg.Produce, kmsg.Fetch, kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.AddOffsetsToTxn,
		kmsg.TxnOffsetCommit, kmsg.EndTxn, kmsg.OffsetCommit, kmsg.OffsetFetch, kmsg.Heartbeat, kmsg.ConsumerGroupHeartbeat}
	before := d.proxy.dropped.snapshot()
	d.begin("responses dropped")
	d.proxy.dropNext(keys...)
	await(d.t, "dropped responses", func() bool {
		return !slices.ContainsFunc(keys, func(k kmsg.Key) bool { return d.proxy.dropped.snapshot()[k.Name()] == before[k.Name()] })
	})
	before = d.clients.progress.snapshot()
	await(d.t, "a commit with an unknown outcome", func() bool {
		d.proxy.dropNext(kmsg.EndTxn)
		return d.clients.progress.snapshot()[string(unknown)] > before[string(unknown)]
	})
}

// killServers kills one server after the other. Each time, the remaining one must carry all clients alone.
func (d *kafkaDeployment) killServers() {
	for i, b := range d.brokers {
		killed := b.cmd
		d.begin("server " + b.name + " killed")
		b.stop(syscall.SIGKILL)
		require.Equal(d.t, syscall.SIGKILL, killed.ProcessState.Sys().(syscall.WaitStatus).Signal(), "server %s had already ended", b.name)
		d.awaitProgress(d.brokers[1-i])
		b.start(d.binary, b.dsn)
		d.awaitProgress(d.brokers...)
	}
}

func (d *kafkaDeployment) switchOver() {
	d.awaitHealthy()
	d.begin("switchover")
	d.requestSwitchover(func() { d.awaitPromotion() })
}

func (d *kafkaDeployment) killPrimary() {
	d.awaitHealthy()
	old := d.primary
	d.begin("primary killed")
	old.kill()
	d.awaitPromotion()
	old.start()
}

// freezePrimary lets the old primary continue after the failover, with pgbouncer's connections still open.
func (d *kafkaDeployment) freezePrimary() {
	d.awaitHealthy()
	old := d.primary
	d.begin("primary frozen")
	old.signal(syscall.SIGSTOP)
	d.awaitPromotion()
	old.signal(syscall.SIGCONT)
}
