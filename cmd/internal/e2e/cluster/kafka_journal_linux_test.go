package cluster

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// journal has a line with the time for each fault, each request that stores records or belongs to a transaction, its
// response, and the end of each producer's connection. A failed test keeps it with the logs.
type journal struct {
	mu      sync.Mutex
	lines   []string
	linesOf map[int][]string // by the number of a record
}

func newJournal(t *testing.T) *journal {
	j := &journal{linesOf: map[int][]string{}}
	t.Cleanup(func() {
		j.mu.Lock()
		defer j.mu.Unlock()
		keepIfFailed(t, "journal", []byte(strings.Join(j.lines, "")))
	})
	return j
}

// add writes a line that concerns the given records.
func (j *journal) add(records []int, format string, args ...any) {
	j.mu.Lock()
	defer j.mu.Unlock()
	line := fmt.Sprintln(time.Now().Format("15:04:05.000"), fmt.Sprintf(format, args...))
	j.lines = append(j.lines, line)
	for _, number := range records {
		j.linesOf[number] = append(j.linesOf[number], line)
	}
}

// history returns every batch that had a record, and the responses.
func (j *journal) history(number int) string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return strings.Join(j.linesOf[number], "")
}

// addRequest returns the numbers of the request's records.
func (j *journal) addRequest(label string, request kmsg.Request) (all []int) {
	produce, ok := request.(*kmsg.ProduceRequest)
	if !ok {
		j.addMessage(nil, label, request)
		return nil
	}
	for _, topic := range produce.Topics {
		for _, p := range topic.Partitions {
			var batch kmsg.RecordBatch
			_ = batch.ReadFrom(p.Records)
			decoded, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{},
				&kmsg.FetchResponseTopicPartition{RecordBatches: p.Records}, kgo.DefaultDecompressor(), nil)
			var numbers []int
			for _, r := range decoded.Records {
				number, _ := numberOf(r)
				numbers = append(numbers, number)
			}
			j.add(numbers, "%s: %s/%d, producer %d, epoch %d, sequence %d, records %v",
				label, topic.Topic, p.Partition, batch.ProducerID, batch.ProducerEpoch, batch.FirstSequence, numbers)
			all = append(all, numbers...)
		}
	}
	return all
}

func (j *journal) addMessage(records []int, label string, message any) {
	text, _ := json.Marshal(message)
	j.add(records, "%s: %s", label, strings.ReplaceAll(string(text), `,"UnknownTags":{}`, ""))
}

func numberOf(r *kgo.Record) (int, error) {
	digits, _, _ := strings.Cut(string(r.Value), ".")
	return strconv.Atoi(digits)
}
