package cluster

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The producers of other libraries, by their client ids. The first of each has the default settings.
const (
	librdkafka, idempotentLibrdkafka = "librdkafka", "librdkafka-idempotent"
	java, plainJava                  = "java", "java-plain"
)

// maxUnsettled is the number of records without an outcome at which such a producer pauses.
const maxUnsettled = 200

var libraryProducers = []string{librdkafka, idempotentLibrdkafka, java, plainJava}

// library is a program in testdata with two producers, a classic consumer whose group has the name of the first, and
// two consumers in the group with newProtocol before that name. Its arguments are the broker, the topic and the two
// names. For each line "PRODUCER PARTITION VALUE" of its input it sends a record with the key "PRODUCER:". It prints:
//
//	confirmed NUMBER OFFSET
//	expired NUMBER                    the producer's time limit has passed, so the record may be stored or not
//	received NUMBER OFFSET PARTITION GROUP
//	failed ERROR
type library struct {
	*kafkaClients
	name string

	mu sync.Mutex
	in io.Writer
}

// startLibraries returns them by the names of their producers.
func (c *kafkaClients) startLibraries(seeds *rand.Rand) map[string]*library {
	peers, byProducer := os.Getenv("REGENT_TEST_KAFKA_DIR"), map[string]*library{}
	testdata, err := filepath.Abs("testdata")
	require.NoError(c.t, err)
	start := func(name, other string, command ...string) {
		l, p := &library{kafkaClients: c, name: name}, newProcess(c.t, name)
		c.commitStart(name, input)
		c.commitStart(newProtocol+name, input)
		in, out := p.launchWithPipes(command[0], append(command[1:], c.address, input, name, other)...)
		l.in = in
		c.consumers.Go(func() { l.listen(out) })
		for _, producer := range []string{name, other} {
			random := fork(seeds)
			c.producers.Go(func() { l.produce(producer, random) })
			byProducer[producer] = l
		}
		c.activities = append(c.activities, name, other, name+" consumer", newProtocol+name+" consumer")
	}
	start(librdkafka, idempotentLibrdkafka, peers+"/python/bin/python", testdata+"/ledger.py")
	jars, _ := filepath.Glob(peers + "/lib/slf4j-*.jar")
	client, _ := filepath.Glob(peers + "/lib/kafka-clients-*.jar")
	start(java, plainJava, "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m",
		"-Dorg.slf4j.simpleLogger.showDateTime=true", "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=info", "-cp", strings.Join(append(jars, client...), ":"), testdata+"/Ledger.java")
	// The JVM compiles its program first, which takes long if the other clients are already running.
	await(c.t, "the first record of "+java, func() bool { return c.progress.snapshot()[java] > 0 })
	return byProducer
}

func (l *library) produce(producer string, random *rand.Rand) {
	for pause(l.producing, sendEvery) {
		if len(l.ledger.unsettled(producer)) < maxUnsettled {
			l.send(producer, random, 1+random.IntN(4), 1)
		}
	}
	poll(func() bool { return len(l.ledger.unsettled(producer)) == 0 || l.t.Context().Err() != nil })
}

// send passes records to a producer. Zeros after the decimal point give a value its size.
func (l *library) send(producer string, random *rand.Rand, records, zeros int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for range records {
		r := l.ledger.newWrite(producer, random, 1, input).records[0]
		_, _ = fmt.Fprintf(l.in, "%s %d %s.%s\n", producer, r.Partition, r.Value, strings.Repeat("0", zeros))
	}
}

// listen tells the ledger what the program reports.
func (l *library) listen(out io.Reader) {
	for lines := bufio.NewScanner(out); lines.Scan(); {
		var event, group string
		var number int
		r := &kgo.Record{Topic: input, Offset: -1}
		_, _ = fmt.Sscan(lines.Text(), &event, &number, &r.Offset, &r.Partition, &group)
		switch event {
		case "confirmed":
			l.progress.add(l.ledger.settleAt(number, confirmed, r.Offset), 1)
		case "expired":
			l.ledger.settleAt(number, unknown, r.Offset)
		case "received":
			r.Value = fmt.Append(nil, number)
			l.ledger.deliver([]*kgo.Record{r})
			l.ledger.receive(group, r)
			l.progress.add(group+" consumer", 1)
		default:
			l.t.Errorf("%s: %s", l.name, lines.Text())
		}
	}
	assert.Error(l.t, l.t.Context().Err(), "the program of %s has ended", l.name)
}
