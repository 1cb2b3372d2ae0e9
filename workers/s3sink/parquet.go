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

// portableParquet selects plain values in version 1 pages, which every reader supports. The vectorized readers of many
// Spark and Iceberg versions reject the delta encodings that the library prefers.
var portableParquet = []parquet.WriterOption{parquet.DataPageVersion(1), parquet.DefaultEncodingFor(parquet.ByteArray, &parquet.Plain)}

// deltaParquet reproduces, byte for byte, the objects of releases that used the delta encodings. It is needed when such
// an object is gone but its manifest, which has its checksum, remains.
var deltaParquet = []parquet.WriterOption{
	parquet.CreatedBy("github.com/parquet-go/parquet-go", "0.33.0", ""),
	parquet.SchemaOf(new(record), parquet.StructTag(`parquet:"offset,delta"`, "Offset")),
}

type parquetEncoder struct {
	out        *parquet.GenericWriter[record]
	batch      []record
	groupBytes int
}

func newParquetEncoder(w io.Writer, codec, queue string, encodings ...parquet.WriterOption) *parquetEncoder {
	options := []parquet.WriterOption{
		parquet.Compression(parquetCodecs[codec]),
		// Statistics would copy whole payloads into the footer.
		parquet.SkipPageBounds("payload"), parquet.SkipPageStatistics("payload"),
		parquet.KeyValueMetadata("queen.envelope", "1"), parquet.KeyValueMetadata("queen.queue", queue),
	}
	return &parquetEncoder{out: parquet.NewGenericWriter[record](w, append(options, encodings...)...)}
}

func (e *parquetEncoder) write(r *record) error {
	row := *r
	if row.Payload == "null" {
		row.Payload = "" // stored as NULL
	}
	e.batch = append(e.batch, row)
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

func (e *parquetEncoder) writeBatch() error {
	_, err := e.out.Write(e.batch)
	clear(e.batch)
	e.batch = e.batch[:0]
	return err
}

func (e *parquetEncoder) close() error { return errors.Join(e.writeBatch(), e.out.Close()) }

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
