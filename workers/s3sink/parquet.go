package s3sink

import (
	"cmp"
	"errors"
	"io"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress"
	"github.com/parquet-go/parquet-go/compress/zstd"
)

const (
	rowGroupBytes = 8 << 20
	parquetBatch  = 256 // rows per call of the library
)

var parquetCodecs = map[string]compress.Codec{"zstd": &zstd.Codec{Level: zstd.SpeedFastest}, "snappy": &parquet.Snappy}

// parquetEncoder writes each record as a row of type Row.
type parquetEncoder[Row any] struct {
	out        *parquet.GenericWriter[Row]
	row        func(record) Row
	batch      []Row
	groupBytes int
}

// newParquetEncoder selects plain values in version 1 pages, which every reader supports. The vectorized readers of many
// Spark and Iceberg versions reject the delta encodings that the library prefers.
func newParquetEncoder(w io.Writer, codec, queue string) encoder {
	return parquetEncoderOf(w, codec, queue, func(r record) record { return r },
		parquet.DataPageVersion(1), parquet.DefaultEncodingFor(parquet.ByteArray, &parquet.Plain),
		parquet.SkipPageBounds("headers"), parquet.SkipPageStatistics("headers"))
}

// newRelease2ParquetEncoder reproduces, byte for byte, the objects of release 2, which have delta encodings and no
// headers. It is needed when such an object is gone but its manifest, which has its checksum, remains.
func newRelease2ParquetEncoder(w io.Writer, codec, queue string) encoder {
	type current = record
	// The name of this type is written to the file.
	type record struct {
		Partition     string  `parquet:"partition,dict"`
		Offset        int64   `parquet:"offset,delta"`
		TransactionID string  `parquet:"transaction_id"`
		Time          int64   `parquet:"ts,timestamp(microsecond)"`
		Payload       string  `parquet:"payload,optional"`
		ID            string  `parquet:"id"`
		Key           *string `parquet:"key"`
		TraceID       *string `parquet:"trace_id"`
		ProducerSub   *string `parquet:"producer_sub"`
	}
	return parquetEncoderOf(w, codec, queue, func(r current) record {
		return record{r.Partition, r.Offset, r.TransactionID, r.Time, r.Payload, r.ID, r.Key, r.TraceID, r.ProducerSub}
	}, parquet.CreatedBy("github.com/parquet-go/parquet-go", "0.33.0", ""))
}

func parquetEncoderOf[Row any](w io.Writer, codec, queue string, row func(record) Row, more ...parquet.WriterOption) encoder {
	options := []parquet.WriterOption{
		parquet.Compression(parquetCodecs[codec]),
		// Statistics would copy whole payloads into the footer.
		parquet.SkipPageBounds("payload"), parquet.SkipPageStatistics("payload"),
		parquet.KeyValueMetadata("queen.envelope", "1"), parquet.KeyValueMetadata("queen.queue", queue),
	}
	return &parquetEncoder[Row]{out: parquet.NewGenericWriter[Row](w, append(options, more...)...), row: row}
}

func (e *parquetEncoder[Row]) write(r *record) error {
	row := *r
	if row.Payload == "null" {
		row.Payload = "" // stored as NULL
	}
	e.batch = append(e.batch, e.row(row))
	e.groupBytes += r.size()
	switch {
	case e.groupBytes >= rowGroupBytes:
		e.groupBytes = 0
		return errors.Join(e.writeBatch(), e.out.Flush())
	case len(e.batch) == parquetBatch:
		return e.writeBatch()
	}
	return nil
}

func (e *parquetEncoder[Row]) writeBatch() error {
	_, err := e.out.Write(e.batch)
	clear(e.batch)
	e.batch = e.batch[:0]
	return err
}

func (e *parquetEncoder[Row]) close() error { return errors.Join(e.writeBatch(), e.out.Close()) }

func decodeParquet(c content, yield func(*record) bool) error {
	file, err := parquet.OpenFile(c, c.Size())
	if err != nil {
		return err
	}
	for _, group := range file.RowGroups() {
		if more, err := decodeRowGroup(group, yield); !more {
			return err
		}
	}
	return nil
}

func decodeRowGroup(group parquet.RowGroup, yield func(*record) bool) (more bool, err error) {
	reader := parquet.NewGenericRowGroupReader[record](group)
	defer reader.Close()
	for {
		rows := make([]record, parquetBatch) // not reused: the reader would overwrite what their pointers refer to
		n, err := reader.Read(rows)
		for i := range n {
			rows[i].Payload = cmp.Or(rows[i].Payload, "null")
			if !yield(&rows[i]) {
				return false, nil
			}
		}
		if errors.Is(err, io.EOF) {
			return true, nil
		} else if err != nil {
			return false, err
		}
	}
}
