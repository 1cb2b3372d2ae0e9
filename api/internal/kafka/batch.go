package kafka

import (
	"encoding/binary"
	"hash/crc32"
	"math"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/admission"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
)

const (
	// maxBatchBytes is the size to which a batch may expand.
	maxBatchBytes = 16 << 20
	// sliceRecords is how many records of a batch are converted at a time. A record of a few bytes needs a hundred times
	// that as a message, and a batch can have two million. A repeated batch is recognized by the size of its first
	// slice, so all servers must use the same number.
	sliceRecords = 10_000
	// recordCost is the memory that a record needs until it is stored, apart from its content.
	recordCost = 256
	// noTimestamp is the time of a record that has none.
	noTimestamp = -1

	// Positions in the header of a batch.
	lengthEnd   = 12 // the length counts the bytes from here
	magicAt     = 16
	checkedFrom = 21 // the CRC covers the bytes from here
	headerBytes = 61

	// Bits of a batch's attributes.
	codecMask     = 0x07
	appendTime    = 0x08
	transactional = 0x10
	control       = 0x20
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// recordSlice is up to sliceRecords consecutive records of a batch.
type recordSlice struct {
	messages []message
	bytes    int    // of the messages
	end      int    // the position in the batch after them
	rest     []byte // the records from there on
}

// recordBatch is the batch of one partition in a Produce request.
type recordBatch struct {
	recordSlice      // the first
	count            int
	firstTimestamp   int64
	wireBytes        int32
	producerID       int64
	epoch            int16
	sequence         int32
	partition        int32
	producer         *string // the authenticated subject
	maxTimestamp     int64   // as its header says
	minTime, maxTime int64   // of the records that have a timestamp
	transactional    bool
	order            *batchOrder // of its connection

	// These are set when it has been stored.
	baseOffset, logStart int64
	appendTime           *int64
	duplicate            bool
}

// decodeBatch checks all records of a batch, and keeps the first slice of them converted.
func decodeBatch(raw []byte, charge *admission.Hold) (*recordBatch, error) {
	var head kmsg.RecordBatch
	switch {
	case head.ReadFrom(raw) != nil || head.Magic < 2:
		return nil, refuse(kerr.InvalidRecord, "each partition needs one whole record batch of format 2")
	case head.Magic != 2:
		return nil, refuse(kerr.CorruptMessage, "the record batch has an unknown format")
	case int(head.Length) != len(raw)-lengthEnd:
		return nil, refuse(kerr.InvalidRecord, "each partition needs exactly one record batch")
	case uint32(head.CRC) != crc32.Checksum(raw[checkedFrom:], castagnoli):
		return nil, refuse(kerr.CorruptMessage, "the record batch does not match its checksum")
	case head.Attributes&control != 0:
		return nil, refuse(kerr.InvalidRecord, "clients must not send control records")
	case head.NumRecords < 1 || head.LastOffsetDelta != head.NumRecords-1 || head.FirstOffset != 0:
		return nil, refuse(kerr.InvalidRecord, "the offsets of the record batch do not match its number of records")
	case head.ProducerID >= 0 && (head.FirstSequence < 0 || head.ProducerEpoch < 0):
		return nil, refuse(kerr.InvalidRecord, "a batch with a producer id needs an epoch and a sequence number")
	}
	records, err := decompress(head.Attributes&codecMask, head.Records, charge)
	if err == nil {
		// The converted text, and the call that carries it, each take about as much memory again.
		err = charge.Reserve(2*len(records) + recordCost*min(int(head.NumRecords), 2*sliceRecords))
	}
	if err != nil {
		return nil, err
	}
	b := &recordBatch{
		count: int(head.NumRecords), firstTimestamp: head.FirstTimestamp, wireBytes: int32(len(raw)), maxTimestamp: head.MaxTimestamp,
		producerID: head.ProducerID, epoch: head.ProducerEpoch, sequence: head.FirstSequence, logStart: -1,
		transactional: head.Attributes&transactional != 0, minTime: math.MaxInt64, maxTime: math.MinInt64,
	}
	if b.recordSlice, err = b.convertAfter(recordSlice{rest: records}); err != nil {
		return nil, err
	}
	laterBytes := 0 // of the largest other slice, which is in memory together with the first
	last := b.recordSlice
	for last.end < b.count {
		if last, err = b.convertAfter(last); err != nil {
			return nil, err
		}
		laterBytes = max(laterBytes, last.bytes)
	}
	if len(last.rest) > 0 {
		return nil, refuse(kerr.InvalidRecord, "the batch has more records than it announces")
	}
	// JSON escapes and base64 can make the text several times as long as the records.
	if err := charge.Reserve(2 * (b.bytes + laterBytes - len(records) - recordCost/2*len(b.messages))); err != nil {
		return nil, err
	}
	return b, nil
}

// convertAfter returns the slice that follows another, and includes its timestamps in the batch's range.
func (b *recordBatch) convertAfter(previous recordSlice) (s recordSlice, err error) {
	s.end = min(previous.end+sliceRecords, b.count)
	s.messages = make([]message, s.end-previous.end)
	in, writer := kbin.Reader{Src: previous.rest}, recordWriter{}
	for i := range s.messages {
		r, ok := readRecord(in.VarintBytes(), int32(previous.end+i), b.firstTimestamp)
		if !ok {
			return s, refuse(kerr.InvalidRecord, "record %d of the batch is malformed", previous.end+i)
		}
		if r.timestamp != noTimestamp {
			b.minTime, b.maxTime = min(b.minTime, r.timestamp), max(b.maxTime, r.timestamp)
		}
		m := &s.messages[i]
		*m = writer.toMessage(r)
		s.bytes += len(m.payload) + len(codec.Deref(m.key)) + len(codec.Deref(m.headers)) + ident.ItemOverhead
	}
	s.rest = in.Src
	return s, nil
}

// isSliced reports whether the batch needs more than one call.
func (b *recordBatch) isSliced() bool { return b.count > sliceRecords }

// readRecord reads the record at a position in its batch, without allocating.
func readRecord(raw []byte, position int32, firstTimestamp int64) (r record, ok bool) {
	b := kbin.Reader{Src: raw}
	b.Int8() // no attribute is defined
	r.timestamp = firstTimestamp + b.Varlong()
	delta := b.Varint()
	r.key, r.value, r.headers = b.VarintBytes(), b.VarintBytes(), b.Src
	return r, b.Ok() && delta == position && eachHeader(r.headers, func(_, _ []byte) {})
}

// batchWriter appends one uncompressed batch to the records of a Fetch response.
type batchWriter struct {
	out   []byte
	start int
	head  kmsg.RecordBatch
}

// newBatchWriter begins a batch that covers the given offsets, whether or not it has records for them.
func newBatchWriter(out []byte, first, last int64) batchWriter {
	return batchWriter{append(out, make([]byte, headerBytes)...), len(out), kmsg.RecordBatch{
		FirstOffset: first, LastOffsetDelta: int32(last - first), Magic: 2, PartitionLeaderEpoch: -1,
		FirstTimestamp: -1, MaxTimestamp: -1, ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1,
	}}
}

func (w *batchWriter) add(offset int64, r record) {
	if w.head.NumRecords++; w.head.NumRecords == 1 {
		w.head.FirstTimestamp = r.timestamp
	}
	w.head.MaxTimestamp = max(w.head.MaxTimestamp, r.timestamp)
	time, delta := r.timestamp-w.head.FirstTimestamp, int32(offset-w.head.FirstOffset)
	size := 1 + kbin.VarlongLen(time) + kbin.VarintLen(delta) + varintBytesLen(r.key) + varintBytesLen(r.value) + len(r.headers)
	w.out = append(kbin.AppendVarint(w.out, int32(size)), 0)
	w.out = kbin.AppendVarint(kbin.AppendVarlong(w.out, time), delta)
	w.out = append(kbin.AppendVarintBytes(kbin.AppendVarintBytes(w.out, r.key), r.value), r.headers...)
}

func varintBytesLen(b []byte) int { return kbin.VarintLen(int32(len(b))) + len(b) }

func (w *batchWriter) finish() []byte {
	batch := w.out[w.start:]
	w.head.Length = int32(len(batch) - lengthEnd)
	w.head.AppendTo(batch[:0])
	binary.BigEndian.PutUint32(batch[magicAt+1:], crc32.Checksum(batch[checkedFrom:], castagnoli))
	return w.out
}
