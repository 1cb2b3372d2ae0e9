package cluster

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

type topicPartition struct {
	topic     string
	partition int32
}

func partitionsOf(topics ...string) (all []topicPartition) {
	for _, topic := range topics {
		for n := range int32(partitions) {
			all = append(all, topicPartition{topic, n})
		}
	}
	return all
}

type partitionKey struct {
	partition int32
	key       string
}

// outcome is what a producer knows about a write.
type outcome string

const (
	confirmed outcome = "confirmed" // a record outside transactions
	committed outcome = "committed"
	aborted   outcome = "aborted"
	abandoned outcome = "abandoned" // its producer closed without ending it
	refused   outcome = "refused"   // Regent answered that it has aborted the transaction
	unknown   outcome = "unknown"
)

// incident is a reason for a producer to send its unconfirmed records again.
type incident int

const (
	reconnection incident = iota
	lostOutcome           // a response was lost, or the server did not know whether it had stored a batch
)

// write is a transaction, or one record outside transactions. The value of a record is its number in the ledger.
type write struct {
	producer string
	first    int // the number of the first record
	records  []*kgo.Record
	outcome  outcome
	met      [2]bool // by incident, whether one happened while the producer waited for the outcome
}

// mayRepeat reports whether a record may be stored more than once. Load and locks alone must never cause that.
func (w *write) mayRepeat() bool {
	return (w.producer == librdkafka || w.producer == plainJava) && w.met[lostOutcome]
}

// mayBeOvertaken reports whether a record may first appear after a later one of its producer. When a connection ends,
// the Java client without idempotence sends the unanswered batches again in reverse order, to any broker.
func (w *write) mayBeOvertaken() bool {
	return w.producer == plainJava && (w.met[reconnection] || w.outcome == unknown)
}

// logs holds the numbers of records by partition and offset.
type logs map[topicPartition]map[int64]int

// put reports whether the offset was free or had the same record.
func (l logs) put(p topicPartition, offset int64, number int) bool {
	if l[p] == nil {
		l[p] = map[int64]int{}
	}
	old, found := l[p][offset]
	l[p][offset] = number
	return !found || old == number
}

func (l logs) String() string {
	var text []byte
	for p, numbers := range l {
		for _, offset := range slices.Sorted(maps.Keys(numbers)) {
			text = fmt.Appendf(text, "%s/%d at %d: record %d\n", p.topic, p.partition, offset, numbers[offset])
		}
	}
	return string(text)
}

// kafkaLedger records what Kafka clients sent, were told and received.
type kafkaLedger struct {
	t       *testing.T
	journal *journal

	mu        sync.Mutex
	writes    []*write
	writeOf   []*write                   // by the number of a record
	pending   map[string]map[*write]bool // by producer, the writes whose outcome it has not reported
	delivered logs
	offsets   map[string]map[topicPartition]int64 // the highest that a group is known to have committed
	latest    map[partitionKey]int64              // the offset of each key's last confirmed record in the compacted topic
	next      map[groupPartition]int64            // the first offset of input that a group has not received
	receipts  totals                              // by group
}

type groupPartition struct {
	group     string
	partition int32
}

func newKafkaLedger(t *testing.T) *kafkaLedger {
	return &kafkaLedger{t: t, journal: newJournal(t), pending: map[string]map[*write]bool{}, delivered: logs{}, latest: map[partitionKey]int64{},
		offsets: map[string]map[topicPartition]int64{readers: {}, copiers: {}, newReaders: {}, newCopiers: {}},
		next:    map[groupPartition]int64{}, receipts: totals{}}
}

// newWrite makes records for random partitions of the topics.
func (l *kafkaLedger) newWrite(producer string, random *rand.Rand, size int, topics ...string) *write {
	l.mu.Lock()
	defer l.mu.Unlock()
	w := &write{producer: producer, first: len(l.writeOf), outcome: unknown}
	for i := range size {
		w.records = append(w.records, &kgo.Record{Topic: topics[random.IntN(len(topics))], Partition: random.Int32N(partitions),
			Key: fmt.Append(nil, "key-", random.IntN(5)), Value: fmt.Append(nil, w.first+i)})
		l.writeOf = append(l.writeOf, w)
	}
	if l.writes = append(l.writes, w); l.pending[producer] == nil {
		l.pending[producer] = map[*write]bool{}
	}
	l.pending[producer][w] = true
	return w
}

func (l *kafkaLedger) settle(w *write, result outcome) {
	l.mu.Lock()
	defer l.mu.Unlock()
	w.outcome = result
	delete(l.pending[w.producer], w)
	if r := w.records[0]; r.Topic == compacted {
		key := partitionKey{r.Partition, string(r.Key)}
		l.latest[key] = max(l.latest[key], r.Offset)
	}
}

// settleAt is settle for a record of another program. It returns the producer.
func (l *kafkaLedger) settleAt(number int, result outcome, offset int64) string {
	l.mu.Lock()
	w := l.writeOf[number]
	w.records[0].Offset = offset
	l.mu.Unlock()
	l.settle(w, result)
	return w.producer
}

func (l *kafkaLedger) unsettled(producer string) []*write {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Collect(maps.Keys(l.pending[producer]))
}

func (l *kafkaLedger) note(producer string, what incident) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for w := range l.pending[producer] {
		w.met[what] = true
	}
}

func (l *kafkaLedger) deliver(records []*kgo.Record) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range records {
		p := topicPartition{r.Topic, r.Partition}
		number, err := numberOf(r)
		assert.NoError(l.t, err)
		assert.True(l.t, l.delivered.put(p, r.Offset, number), "%v: consumers received different records at offset %d", p, r.Offset)
	}
}

// receive counts the records of input that a group gets. It may get one again, but must not skip one.
func (l *kafkaLedger) receive(group string, records ...*kgo.Record) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range records {
		switch p := (groupPartition{group, r.Partition}); {
		case r.Topic != input:
		case r.Offset < l.next[p]:
			l.receipts.add(group, "again", 1)
		default:
			assert.Equal(l.t, l.next[p], r.Offset, "%s skipped records of partition %d", group, r.Partition)
			l.next[p] = r.Offset + 1
			l.receipts.add(group, "received", 1)
		}
	}
}

func (l *kafkaLedger) hasReceived(group string, ends map[topicPartition]int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !slices.ContainsFunc(partitionsOf(input), func(p topicPartition) bool { return l.next[groupPartition{group, p.partition}] != ends[p] })
}

func (l *kafkaLedger) commit(group string, p topicPartition, offset int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.offsets[group][p] = max(l.offsets[group][p], offset)
}

func (l *kafkaLedger) committedOffsets(group string) map[topicPartition]int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.offsets[group])
}

func (l *kafkaLedger) latestOffsets() map[partitionKey]int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.latest)
}

// readTopics reads the topics from the tables, without any of Regent's code.
func readTopics(t *testing.T, n *node) logs {
	type record struct {
		Topic     string
		Partition int32
		Offset    int64
		Number    int
	}
	n.admin.Reset() // its connections may be from before a restart
	rows, err := n.admin.Query(t.Context(), `
		SELECT q.name, split_part(p.name, '-', 2)::integer, coalesce(s.offsets[m.i], s.base_offset + m.i - 1), m.payload::numeric::integer
		FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id JOIN queen.log_segments s ON s.partition_id = p.id,
			unnest(s.payloads) WITH ORDINALITY m (payload, i)
		WHERE s.base_offset >= p.log_start`)
	require.NoError(t, err)
	records, err := pgx.CollectRows(rows, pgx.RowToStructByPos[record])
	require.NoError(t, err)
	stored := logs{}
	for _, r := range records {
		require.True(t, stored.put(topicPartition{r.Topic, r.Partition}, r.Offset, r.Number), "two records have one offset: %v", r)
	}
	return stored
}

// fetchAll reads a partition over HTTP.
func fetchAll(t *testing.T, s *server, p topicPartition) map[int64]int {
	got := map[int64]int{}
	await(t, "a fetch over HTTP", func() bool {
		var response struct {
			Entries [1]struct {
				HighWatermark int
				Records       []struct {
					Offset  int64
					Payload float64
				}
			}
		}
		_, body := request(s.address, "/api/v1/fetch",
			fmt.Sprintf(`{"entries":[{"queue":%q,"partition":"Default-%d","offset":%d}]}`, p.topic, p.partition, len(got)))
		_ = json.Unmarshal(body, &response)
		for _, r := range response.Entries[0].Records {
			got[r.Offset] = int(r.Payload)
		}
		return len(got) > 0 && len(got) == response.Entries[0].HighWatermark
	})
	return got
}

// check accounts for every record. What retention and compaction have removed is known from its deliveries.
func (l *kafkaLedger) check(stored logs, s *server) {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer func() {
		keepIfFailed(l.t, "records", fmt.Appendf(nil, "stored:\n%vdelivered:\n%v", stored, l.delivered))
	}()
	violations := map[string][]string{}
	expect := func(holds bool, kind, format string, args ...any) {
		if !holds {
			violations[kind] = append(violations[kind], fmt.Sprintf(format, args...))
		}
	}
	for _, p := range partitionsOf(input, output, newOutput) {
		expect(maps.Equal(stored[p], l.delivered[p]), "Kafka and SQL differ", "%v", p)
		expect(maps.Equal(stored[p], fetchAll(l.t, s, p)), "HTTP and SQL differ", "%v", p)
		expect(maps.Equal(stored[p], stored[topicPartition{input, p.partition}]), "not copied exactly once", "%v", p)
	}
	offsetsOf, totals := map[int][]int64{}, totals{}
	for _, p := range partitionsOf(input, compacted, trimmed) {
		for offset, number := range stored[p] {
			expect(l.delivered.put(p, offset, number), "Kafka and SQL differ", "%v at %d", p, offset)
		}
		last := map[string]int{}
		for i, offset := range slices.Sorted(maps.Keys(l.delivered[p])) {
			number := l.delivered[p][offset]
			w := l.writeOf[number]
			r := w.records[number-w.first]
			if len(offsetsOf[number]) > 0 {
				expect(w.mayRepeat(), w.producer+": stored twice", "record %d in %v at %v and %d\n%s",
					number, p, offsetsOf[number], offset, l.journal.history(number))
				totals.add(w.producer, "repeated", 1)
			} else if number < last[w.producer] {
				expect(w.mayBeOvertaken(), w.producer+": reordered", "record %d in %v at %d\n%s", number, p, offset, l.journal.history(number))
				totals.add(w.producer, "overtaken", 1)
			}
			expect(p == topicPartition{r.Topic, r.Partition}, "in the wrong partition", "%v at %d", p, offset)
			expect(p.topic == compacted || offset == int64(i), "after a gap", "%v at %d", p, offset)
			offsetsOf[number], last[w.producer] = append(offsetsOf[number], offset), max(last[w.producer], number)
		}
	}
	l.checkWrites(offsetsOf, totals, expect)
	for _, producer := range slices.Sorted(maps.Keys(totals)) {
		l.t.Logf("records of %-22s %v", producer, totals[producer])
	}
	for _, group := range slices.Sorted(maps.Keys(l.receipts)) {
		l.t.Logf("input of group %-18s %v", group, l.receipts[group])
	}
	for kind, places := range violations {
		l.t.Errorf("%s: %d times, first %s", kind, len(places), places[0])
	}
}

// totals holds numbers of records by producer or group, and by what became of them.
type totals map[string]map[string]int

func (t totals) add(producer, label string, records int) {
	if t[producer] == nil {
		t[producer] = map[string]int{}
	}
	t[producer][label] += records
}

// checkWrites compares what each producer was told with the offsets at which its records were found.
func (l *kafkaLedger) checkWrites(offsetsOf map[int][]int64, totals totals, expect func(bool, string, string, ...any)) {
	for _, w := range l.writes {
		found, r, label := 0, w.records[0], string(w.outcome)
		for i := range w.records {
			if len(offsetsOf[w.first+i]) > 0 {
				found++
			}
		}
		what := fmt.Sprintf("%s, record %d: found %d of %d", w.producer, w.first, found, len(w.records))
		switch w.outcome {
		case confirmed:
			superseded := r.Topic == compacted && r.Offset < l.latest[partitionKey{r.Partition, string(r.Key)}]
			expect(found == 1 || superseded, "confirmed and lost", "%s", what)
			expect(found == 0 || slices.Contains(offsetsOf[w.first], r.Offset), "confirmed with another offset", "%s", what)
		case committed:
			expect(found == len(w.records), "committed and lost", "%s", what)
		case unknown:
			expect(found == 0 || found == len(w.records), "partly committed", "%s", what)
			label += map[bool]string{true: " and stored", false: " and not stored"}[found > 0]
		default:
			expect(found == 0, "aborted and visible", "%s", what)
		}
		totals.add(w.producer, label, len(w.records))
		if w.met[lostOutcome] {
			totals.add(w.producer, "in doubt", 1)
		}
	}
}
