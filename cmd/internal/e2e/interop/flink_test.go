package interop

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"regent.local/regent/db/dbtest"
)

// flinkSinks are the output topics of FlinkJob. After a restore, the first sink finds its old transactions by trying
// their ids, and the second lists them.
var flinkSinks = []string{"INCREMENTING", "POOLING"}

// TestFlink installs Flink itself, because no other test needs it.
func TestFlink(t *testing.T) {
	dbtest.Long(t)
	needPeers(t)
	dir := t.TempDir()
	run(t, "", nil, "mvn", "--quiet", "--batch-mode", "--file", "testdata/flink/pom.xml",
		"org.apache.maven.plugins:maven-dependency-plugin:2.8:copy-dependencies", "-DincludeScope=runtime",
		"-DoutputDirectory="+dir+"/lib", "-DmarkersDirectory="+dir+"/markers")
	run(t, "", nil, "javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", dir+"/lib/*", "-d", dir, "testdata/flink/FlinkJob.java")
	command := []string{"java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx768m", "-Djava.io.tmpdir=" + dir,
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp", dir + "/lib/*:" + dir, "FlinkJob"}
	for name, test := range map[string]func(*flink){
		"Switchover": (*flink).testSwitchover, "Restore": (*flink).testRestore, "Failover": (*flink).testFailover, "Range": (*flink).testRange,
	} {
		t.Run(name, func(t *testing.T) {
			f := &flink{replicated: startReplicated(t), t: t, command: command, checkpoints: t.TempDir()}
			for _, topic := range append([]string{"in", "history"}, flinkSinks...) {
				f.createTopic(t, topic, 4)
			}
			test(f)
		})
	}
}

// flink runs FlinkJob. The job is never restarted automatically, so any failure of it ends the test.
type flink struct {
	*replicated
	t           *testing.T
	command     []string
	checkpoints string
	sinkUID     string
	job         *process
	sent        int
}

// restart kills the job and starts it again, from a checkpoint if one is given.
func (f *flink) restart(checkpoint ...string) {
	if f.job != nil {
		f.job.kill()
	}
	f.job = start(f.t, []string{"BROKER=" + f.open}, slices.Concat(f.command, []string{"copy", f.checkpoints, f.sinkUID}, checkpoint)...)
}

func (f *flink) produce(records []*kgo.Record) {
	require.NoError(f.t, f.newClient(f.t, kgo.RecordPartitioner(kgo.ManualPartitioner())).ProduceSync(f.t.Context(), records...).FirstErr())
}

// send adds the next numbers to the job's input.
func (f *flink) send(count int) {
	var records []*kgo.Record
	for ; count > 0; count, f.sent = count-1, f.sent+1 {
		records = append(records, &kgo.Record{Topic: "in", Partition: int32(f.sent % 4), Value: []byte(strconv.Itoa(f.sent))})
	}
	f.produce(records)
}

func (f *flink) awaitStaged(count int) {
	f.job.await(fmt.Sprint(count, " staged records"), func() bool {
		return f.exec(f.t, "SELECT FROM queen.kafka_staged_batches HAVING coalesce(sum(messages), 0) = $1", count*len(flinkSinks)) == 1
	})
}

func (f *flink) checkpoint() string {
	path := f.job.ask("checkpoint")
	require.Regexp(f.t, "^file:", path)
	return path
}

// checkpointWithoutCommit pauses pushes first, so that the checkpoint's transactions stay open.
func (f *flink) checkpointWithoutCommit() string {
	f.setPaused(true)
	return f.checkpoint()
}

func (f *flink) setPaused(paused bool) {
	response, err := http.Post(f.url+"/api/v1/system/maintenance", "application/json", strings.NewReader(fmt.Sprintf(`{"enabled": %t}`, paused)))
	require.NoError(f.t, err)
	require.NoError(f.t, response.Body.Close())
	require.Equal(f.t, http.StatusOK, response.StatusCode)
}

// requireOutput waits until no transaction has records, and checks that each sink has the first count numbers once.
func (f *flink) requireOutput(count int) {
	f.t.Helper()
	f.awaitStaged(0)
	for _, topic := range flinkSinks {
		var numbers []int
		for _, record := range slices.Concat(f.topicRecords(f.t, topic)...) {
			number, err := strconv.Atoi(strings.TrimSpace(string(record.Value)))
			require.NoError(f.t, err)
			numbers = append(numbers, number)
		}
		slices.Sort(numbers)
		require.Equal(f.t, count, len(numbers), topic)
		for i, number := range numbers {
			require.Equal(f.t, i, number, topic)
		}
	}
	f.t.Logf("each sink has %d records once", count)
}

func (f *flink) testSwitchover() {
	f.startSynchronousStandby(f.t)
	f.restart()
	f.send(1000)
	f.awaitStaged(1000)
	f.checkpoint()
	f.requireOutput(1000)
	f.send(1000)
	f.awaitStaged(1000)
	f.failOver(f.t)
	f.send(1000)
	f.awaitStaged(2000)
	f.checkpoint()
	f.requireOutput(3000)
}

func (f *flink) testRestore() {
	f.restart()
	f.send(80_000)
	f.awaitStaged(80_000)
	checkpoint := f.checkpointWithoutCommit()
	f.job.kill()
	f.exec(f.t, "UPDATE queen.kafka_transactions SET changed_at = changed_at - interval '20 minutes'")
	f.setPaused(false)
	f.restart(checkpoint)
	f.requireOutput(80_000)

	// The same checkpoint is restored again. Its commits are repeated, and the later transactions must be aborted.
	f.send(1000)
	f.awaitStaged(1000)
	f.job.kill()
	f.exec(f.t, "CREATE TABLE stale AS SELECT id, epoch FROM queen.kafka_transactions WHERE state = 'open'")
	f.restart(checkpoint)
	f.job.await("the end of the later transactions", func() bool {
		return f.exec(f.t, "SELECT FROM stale NATURAL JOIN queen.kafka_transactions") == 0
	})
	f.awaitStaged(1000)
	f.checkpoint()
	f.requireOutput(81_000)
}

// The standby misses the transactions of a checkpoint. Flink cannot send their records again, so it must not go on.
func (f *flink) testFailover() {
	f.restart()
	f.send(1000)
	f.awaitStaged(1000)
	earlier := f.checkpoint()
	f.requireOutput(1000)
	f.job.kill()
	f.send(1000)
	f.copyPrimary(f.t)
	f.restart(earlier)
	f.awaitStaged(1000)
	lost := f.checkpointWithoutCommit()
	f.failOver(f.t)
	require.Contains(f.t, f.job.ask("result"), "TransactionAbortableException")
	f.restart(lost)
	require.Contains(f.t, f.job.ask("result"), "TransactionAbortableException")

	// This is the manual's remedy. With their state, the sinks would repeat their commits, which fails after a failover.
	f.sinkUID = "new"
	f.restart(earlier)
	f.awaitStaged(1000)
	f.checkpoint()
	f.requireOutput(2000)
}

// The records are stored now, with the times of the past 30 days, as when a topic is mirrored.
func (f *flink) testRange() {
	first := time.Now().Add(-30 * 24 * time.Hour)
	at := func(hour int) time.Time { return first.Add(time.Duration(hour) * time.Hour) }
	var records []*kgo.Record
	var want []string
	for hour := range 30 * 24 {
		records = append(records, &kgo.Record{Topic: "history", Partition: int32(hour % 4), Timestamp: at(hour), Value: []byte(strconv.Itoa(hour))})
		if hour >= 101 && hour < 250 {
			want = append(want, strconv.Itoa(hour))
		}
	}
	f.produce(records)
	bounds := []string{"range", fmt.Sprint(at(101).UnixMilli()), fmt.Sprint(at(250).UnixMilli())}
	require.ElementsMatch(f.t, want, strings.Fields(run(f.t, "", []string{"BROKER=" + f.open}, slices.Concat(f.command, bounds)...)))
}
