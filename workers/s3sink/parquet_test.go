package s3sink

import (
	"bytes"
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
		require.NoError(t, out.write(&record{"p", int64(i), text, int64(i), text, text, &text, &text, nil}))
	}
	require.NoError(t, out.close())
	file, err := parquet.OpenFile(bytes.NewReader(data.Bytes()), int64(data.Len()))
	require.NoError(t, err)
	columns := file.Metadata().RowGroups[0].Columns
	require.Len(t, columns, 9)
	for _, column := range columns {
		name := column.MetaData.PathInSchema
		require.Subset(t, []format.Encoding{format.Plain, format.RLE, format.RLEDictionary}, column.MetaData.Encoding, name)
		require.NotEmpty(t, column.MetaData.EncodingStats, name)
		for _, pages := range column.MetaData.EncodingStats {
			require.Contains(t, []format.PageType{format.DataPage, format.DictionaryPage}, pages.PageType, name)
		}
	}
}
