package s3sink

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"
	"github.com/stretchr/testify/require"
)

// The vectorized readers of many Spark and Iceberg versions reject the delta encodings.
func TestParquetUsesOnlyPlainAndDictionaryPages(t *testing.T) {
	var data bytes.Buffer
	out, err := Encoding{"parquet", "snappy"}.newEncoder(&data, "q")
	require.NoError(t, err)
	for i := range 1000 {
		text := fmt.Sprint(i)
		require.NoError(t, out.write(&record{"p", int64(i), text, int64(i), text, text, &text, &text, nil, &text}))
	}
	require.NoError(t, out.close())
	file, err := parquet.OpenFile(bytes.NewReader(data.Bytes()), int64(data.Len()))
	require.NoError(t, err)
	columns := file.Metadata().RowGroups[0].Columns
	require.Len(t, columns, 10)
	for _, column := range columns {
		name := column.MetaData.PathInSchema
		require.Subset(t, []format.Encoding{format.Plain, format.RLE, format.RLEDictionary}, column.MetaData.Encoding, name)
		require.NotEmpty(t, column.MetaData.EncodingStats, name)
		for _, pages := range column.MetaData.EncodingStats {
			require.Contains(t, []format.PageType{format.DataPage, format.DictionaryPage}, pages.PageType, name)
		}
	}
}

// A stored manifest has the checksum of its object, so an object that release 2 wrote must be reproducible.
func TestObjectsOfRelease2AreReproducedAndRead(t *testing.T) {
	want := record{Partition: "p", Offset: 7, TransactionID: "t", Time: 1785402000000000, Payload: `{"a": 1}`, ID: "i", Key: new("k")}
	var data bytes.Buffer
	out := newRelease2ParquetEncoder(&data, "snappy", "q")
	require.NoError(t, out.write(&want))
	require.NoError(t, out.close())
	require.Equal(t, "016bb1fdaf77ce20be04a43c2548313f159c10a475c52b7a52b8a66991419448", fmt.Sprintf("%x", sha256.Sum256(data.Bytes())))
	var got []record
	require.NoError(t, Encoding{"parquet", "snappy"}.decode(contentOf(data.Bytes()), func(r *record) error {
		got = append(got, *r)
		return nil
	}))
	require.Equal(t, []record{want}, got)
}
