package kafka

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/snappy/xerial"
	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/admission"
	"regent.local/regent/api/internal/codec"
)

// impatient returns a Hold that fails instead of waiting.
func impatient(share *admission.Share) *admission.Hold {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return share.Hold(ctx, new(admission.Allowance))
}

func unlimited() *admission.Hold { return impatient(admission.New(0, 0).NewShare()) }

// compressors has each codec's attribute and encoder. Snappy has two framings.
var compressors = []struct {
	attribute int16
	compress  func([]byte) []byte
}{
	{codecNone, bytes.Clone}, {codecGzip, franzGo(kgo.GzipCompression())}, {codecSnappy, franzGo(kgo.SnappyCompression())},
	{codecSnappy, func(data []byte) []byte { return xerial.Encode(nil, data) }},
	{codecLZ4, franzGo(kgo.Lz4Compression())}, {codecZstd, franzGo(kgo.ZstdCompression())},
}

func franzGo(codec kgo.CompressionCodec) func([]byte) []byte {
	compressor, _ := kgo.DefaultCompressor(codec)
	return func(data []byte) []byte {
		out, _ := compressor.Compress(new(bytes.Buffer), data)
		return out
	}
}

func encodeRecords(records ...kmsg.Record) (out []byte) {
	for i, r := range records {
		r.OffsetDelta = int32(i)
		r.Length = int32(len(r.AppendTo(nil)) - 1)
		out = r.AppendTo(out)
	}
	return out
}

func encodeBatch(n int32, records []byte, change func(*kmsg.RecordBatch)) []byte {
	head := kmsg.RecordBatch{Magic: 2, NumRecords: n, LastOffsetDelta: n - 1, ProducerID: -1, Records: records, Length: int32(49 + len(records))}
	change(&head)
	return withChecksum(head.AppendTo(nil))
}

func withChecksum(batch []byte) []byte {
	if len(batch) >= checkedFrom {
		binary.BigEndian.PutUint32(batch[magicAt+1:], crc32.Checksum(batch[checkedFrom:], castagnoli))
	}
	return batch
}

func sampleBatches() (batches [][]byte) {
	records := encodeRecords(
		kmsg.Record{Key: []byte("k"), Value: []byte(`{"a": [1, 2]}`), Headers: []kmsg.Header{{Key: "h", Value: []byte("v")}}},
		kmsg.Record{Key: []byte{0}, Value: []byte("text"), Headers: []kmsg.Header{{Key: "h"}, {Key: "h", Value: []byte{0xff}}}},
		kmsg.Record{Value: []byte{0, 1, 2}, TimestampDelta64: -5})
	for _, c := range compressors {
		batches = append(batches, encodeBatch(3, c.compress(records), func(b *kmsg.RecordBatch) { b.Attributes = c.attribute }))
	}
	return batches
}

func kindOf(err error) *kerr.Error {
	if refused, ok := errors.AsType[*refusal](err); ok {
		return refused.kind
	}
	return nil
}

func TestBatchesAreRefusedWithKafkasCodes(t *testing.T) {
	one := encodeRecords(kmsg.Record{Value: []byte("1")})
	unchanged := func(*kmsg.RecordBatch) {}
	valid := encodeBatch(1, one, unchanged)
	for name, c := range map[string]struct {
		batch []byte
		want  *kerr.Error
	}{
		"empty":          {nil, kerr.InvalidRecord},
		"two batches":    {bytes.Repeat(valid, 2), kerr.InvalidRecord},
		"cut short":      {valid[:len(valid)-1], kerr.InvalidRecord},
		"checksum":       {append(bytes.Clone(valid[:len(valid)-1]), 9), kerr.CorruptMessage},
		"old format":     {encodeBatch(1, one, func(b *kmsg.RecordBatch) { b.Magic = 1 }), kerr.InvalidRecord},
		"control":        {encodeBatch(1, one, func(b *kmsg.RecordBatch) { b.Attributes = control }), kerr.InvalidRecord},
		"unknown codec":  {encodeBatch(1, one, func(b *kmsg.RecordBatch) { b.Attributes = 5 }), kerr.CorruptMessage},
		"not gzip":       {encodeBatch(1, one, func(b *kmsg.RecordBatch) { b.Attributes = codecGzip }), kerr.CorruptMessage},
		"missing record": {encodeBatch(2, one, unchanged), kerr.InvalidRecord},
		"surplus record": {encodeBatch(1, bytes.Repeat(one, 2), unchanged), kerr.InvalidRecord},
		"too many":       {encodeBatch(math.MaxInt32, one, unchanged), kerr.InvalidRecord},
		"no sequence":    {encodeBatch(1, one, func(b *kmsg.RecordBatch) { b.ProducerID, b.FirstSequence = 1, -1 }), kerr.InvalidRecord},
	} {
		_, err := decodeBatch(c.batch, unlimited())
		require.Equal(t, c.want, kindOf(err), "%s: %v", name, err)
	}
	for _, batch := range sampleBatches() {
		decoded, err := decodeBatch(batch, unlimited())
		require.NoError(t, err)
		require.Equal(t, `{"a": [1, 2]}`, decoded.messages[0].payload)
	}
}

func TestControlCharactersDoNotMultiplyABatch(t *testing.T) {
	text := bytes.Repeat([]byte{1}, 8000)
	records := encodeRecords(slices.Repeat([]kmsg.Record{{Value: text, Headers: []kmsg.Header{{Key: "h", Value: text}}}}, 500)...)
	raw := encodeBatch(500, records, func(*kmsg.RecordBatch) {})
	decoded, err := decodeBatch(raw, unlimited())
	require.NoError(t, err)
	require.Less(t, decoded.bytes, 3*len(raw))
	checkBatch(t, raw)
}

// allocated returns the bytes that f allocates. The tests of this package do not run in parallel.
func allocated(f func()) int {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc - before.TotalAlloc)
}

func TestDecompressionStopsAtTheLimitAndTheBudget(t *testing.T) {
	largest, bomb := make([]byte, maxBatchBytes), make([]byte, 8*maxBatchBytes)
	for _, c := range compressors[1:] {
		data := c.compress(bomb)
		require.Less(t, allocated(func() {
			_, err := decompress(c.attribute, data, unlimited())
			require.Equal(t, kerr.MessageTooLarge, kindOf(err), "codec %d: %v", c.attribute, err)
		}), len(bomb)-maxBatchBytes)

		data = c.compress(largest)
		records, err := decompress(c.attribute, data, unlimited())
		require.NoError(t, err)
		require.Len(t, records, maxBatchBytes)

		share := admission.New(2<<20, 0).NewShare()
		require.NoError(t, impatient(share).Reserve(2<<20))
		_, err = decompress(c.attribute, data, impatient(share))
		require.ErrorIs(t, err, admission.ErrOverBudget)
	}
}

func TestTheWindowOfZstandardDoesNotLimitABatch(t *testing.T) {
	var compressed bytes.Buffer
	w, err := zstd.NewWriter(&compressed, zstd.WithWindowSize(2*maxBatchBytes), zstd.WithEncoderConcurrency(1))
	require.NoError(t, err)
	records := bytes.Repeat([]byte("record"), 100_000)
	_, err = w.Write(records)
	require.NoError(t, errors.Join(err, w.Close()))
	expanded, err := decompress(codecZstd, compressed.Bytes(), unlimited())
	require.NoError(t, err)
	require.True(t, bytes.Equal(records, expanded))
}

func TestTheMemoryOfABatchDoesNotGrowWithItsRecords(t *testing.T) {
	const n = 200_000
	raw := encodeBatch(n, encodeRecords(slices.Repeat([]kmsg.Record{{Key: []byte{}}}, n)...), func(*kmsg.RecordBatch) {})
	charge := unlimited()
	decoded, err := decodeBatch(raw, charge)
	require.NoError(t, err)
	require.Less(t, charge.Bytes(), 20<<20)
	require.Less(t, decoded.bytes, charge.Bytes())

	raw[len(raw)-1] = 2 // the last record announces a header
	_, err = decodeBatch(withChecksum(raw), unlimited())
	require.Equal(t, kerr.InvalidRecord, kindOf(err), "every record is checked before the first is stored")
}

// checkBatch requires that any bytes are refused with a code, or are stored in a form that returns the same records.
func checkBatch(t *testing.T, raw []byte) {
	decoded, err := decodeBatch(withChecksum(raw), unlimited())
	if err != nil {
		require.NotNil(t, kindOf(err), "%v", err)
		return
	}
	w, reader := newBatchWriter(nil, 0, int64(len(decoded.messages)-1)), recordReader{}
	for i, m := range decoded.messages {
		require.True(t, codec.IsPayload([]byte(m.payload)))
		require.True(t, codec.AreStrings([]byte(*m.headers)))
		require.Empty(t, codec.CheckKey(codec.Deref(m.key)))
		require.False(t, strings.Contains(m.payload+*m.headers, "\x00"))
		w.add(int64(i), reader.toRecord(m, time.Time{}))
	}
	read := func(batch []byte) (all [][]any) {
		p, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{}, &kmsg.FetchResponseTopicPartition{RecordBatches: batch}, kgo.DefaultDecompressor(), nil)
		for _, r := range p.Records {
			all = append(all, []any{r.Key, r.Value, r.Headers})
		}
		return all
	}
	returned := read(w.finish())
	require.Len(t, returned, len(decoded.messages))
	if sent := read(raw); len(sent) > 0 { // franz-go rejects some compressed data that is harmless
		require.Equal(t, sent, returned)
	}
}

// checkRequest requires that decoding takes no more memory than it has charged.
func checkRequest(t *testing.T, frame []byte) {
	const uncharged = 512 << 10
	budget := admission.New(1<<40, 0)
	used := allocated(func() { _, _, _ = decodeRequest(frame, impatient(budget.NewShare())) })
	_, charged, _ := budget.Stats()
	require.Less(t, used, int(charged)+uncharged)
}

func sampleRequests() (frames [][]byte) {
	for key, kind := range apis {
		for version := kind.minVersion; version <= kind.maxVersion; version++ {
			request := key.Request()
			if produce, ok := request.(*kmsg.ProduceRequest); ok {
				produce.Topics = []kmsg.ProduceRequestTopic{{Topic: "t", Partitions: []kmsg.ProduceRequestTopicPartition{{Records: sampleBatches()[0]}}}}
			}
			request.SetVersion(version)
			frames = append(frames, kmsg.NewRequestFormatter().AppendRequest(nil, request, 1)[4:])
		}
	}
	slices.SortFunc(frames, bytes.Compare)
	return frames
}

func FuzzBatch(f *testing.F) {
	for _, batch := range sampleBatches() {
		f.Add(batch)
	}
	f.Fuzz(func(t *testing.T, raw []byte) { checkBatch(t, bytes.Clone(raw)) })
}

func FuzzRequest(f *testing.F) {
	for _, frame := range sampleRequests() {
		f.Add(frame)
	}
	f.Fuzz(checkRequest)
}

// The quick counterpart of the two fuzz tests.
func TestChangedBytesAreRefusedOrHarmless(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	change := func(data []byte, from int) []byte {
		data = bytes.Clone(data)
		for range 1 + random.IntN(3) {
			data[from+random.IntN(len(data)-from)] = []byte{0, 1, 2, 0x7f, 0x80, 0xff, byte(random.Uint32())}[random.IntN(7)]
		}
		return data
	}
	for _, batch := range sampleBatches() {
		for range 1000 {
			checkBatch(t, change(batch, lengthEnd))
		}
	}
	for _, frame := range sampleRequests() {
		for range 10 {
			// The padding lets a changed length announce many elements.
			checkRequest(t, append(change(frame, 8), bytes.Repeat([]byte{byte(random.IntN(2))}, 40_000)...))
		}
	}
}

// Each position in turn announces as many elements as the rest of the request could hold.
func TestAnnouncedLengthsAreCharged(t *testing.T) {
	const n = 30_000
	for _, frame := range sampleRequests() {
		for at := 10; at < min(len(frame), 40); at++ {
			for _, length := range [][]byte{binary.BigEndian.AppendUint32(nil, n), binary.AppendUvarint(nil, n)} {
				checkRequest(t, slices.Concat(frame[:at], length, bytes.Repeat([]byte{1}, 2*n)))
			}
		}
	}
}
