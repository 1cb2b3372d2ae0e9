package s3sink

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/google/uuid"

	"regent.local/regent/db"
)

// record is an archived message.
type record struct {
	Partition     string  `parquet:"partition,dict"`
	Offset        int64   `parquet:"offset"`
	TransactionID string  `parquet:"transaction_id"`
	Time          int64   `parquet:"ts,timestamp(microsecond)"`
	Payload       string  `parquet:"payload,optional"`
	ID            string  `parquet:"id"`
	Key           *string `parquet:"key"`
	TraceID       *string `parquet:"trace_id"`
	ProducerSub   *string `parquet:"producer_sub"`
	Headers       *string `parquet:"headers"` // a JSON object
}

// size estimates the memory that a record needs.
func (r *record) size() int {
	n := 200 + len(r.Payload) + len(r.TransactionID)
	for _, text := range []*string{r.Key, r.ProducerSub, r.Headers} {
		if text != nil {
			n += len(*text)
		}
	}
	return n
}

// recordAt returns message i of a segment.
func recordAt(s *db.SinkSegmentRowV2, i int) record {
	r := record{
		Partition: s.Partition, Offset: s.BaseOffset + int64(i), Time: s.CreatedAt.UnixMicro(), Payload: s.Payloads[i],
		Key: element(s.Keys, i), TraceID: element(s.TraceIds, i), ProducerSub: element(s.ProducerSubs, i),
		Headers: element(s.Headers, i),
	}
	if s.Offsets != nil {
		r.Offset = s.Offsets[i]
	}
	r.ID = messageID(s, int(r.Offset-s.BaseOffset)).String()
	r.TransactionID = r.ID
	if id := element(s.TransactionIds, i); id != nil {
		r.TransactionID = *id
	}
	return r
}

// messageID returns the id of the message k offsets into a segment, as queen._message_id does.
func messageID(s *db.SinkSegmentRowV2, k int) uuid.UUID {
	if k < len(s.MessageIds) {
		return s.MessageIds[k]
	}
	id := s.IDBase
	binary.BigEndian.PutUint32(id[12:], binary.BigEndian.Uint32(id[12:])+uint32(k))
	return id
}

func element(list []*string, i int) *string {
	if i >= len(list) {
		return nil
	}
	return list[i]
}

// Encoding is the file type of an object.
type Encoding struct {
	Format      string `json:"format"`
	Compression string `json:"compression"`
}

var extensions = map[Encoding]string{
	{"jsonl", "zstd"}: "jsonl.zst", {"jsonl", "gzip"}: "jsonl.gz", {"jsonl", "none"}: "jsonl",
	{"parquet", "zstd"}: "parquet", {"parquet", "snappy"}: "parquet",
}

// encoder writes the records of one object.
type encoder interface {
	write(*record) error
	close() error
}

func (e Encoding) newEncoder(w io.Writer, queue string) (encoder, error) {
	switch {
	case extensions[e] == "":
		return nil, fmt.Errorf("unknown format %q with compression %q", e.Format, e.Compression)
	case e.Format == "parquet":
		return newParquetEncoder(w, e.Compression, queue), nil
	}
	return newJSONLEncoder(w, e.Compression)
}

// decode calls visit for each record of an object. It returns visit's error, or errDamaged.
func (e Encoding) decode(c content, visit func(*record) error) (err error) {
	var visitErr error
	yield := func(r *record) bool {
		visitErr = visit(r)
		return visitErr == nil
	}
	if e.Format == "parquet" {
		err = decodeParquet(c, yield)
	} else {
		err = decodeJSONL(c, e.Compression, yield)
	}
	if err != nil {
		return fmt.Errorf("%w: %v", errDamaged, err)
	}
	return visitErr
}
