package export

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

func TestWriteMarksOnlyTheEndOfAWholeExport(t *testing.T) {
	t.Parallel()
	const first = `{"regentExport":{"line":1},"queue":"q","partition":"p","transactionId":"a","data":{"n":  9007199254740993}}` + "\n"
	const second = `,"queue":"q","partition":"p","transactionId":"b","payload":"[1,\n2]","data":[1, 2]}` + "\n"
	pages := map[string]wire.ExportPage{
		"":      {Next: "empty", Records: []wire.ExportRecord{{Queue: "q", Partition: "p", TransactionID: "a", Payload: new(`{"n":  9007199254740993}`)}}},
		"empty": {Next: "more"},
		"more":  {Next: "end", Records: []wire.ExportRecord{{Queue: "q", Partition: "p", TransactionID: "b", Payload: new("[1,\n2]")}}},
	}
	down := errors.New("database is down")
	for failsAt, want := range map[string]string{
		"never": first + `{"regentExport":{"line":2,"last":true}` + second,
		"end":   first + `{"regentExport":{"line":2}` + second + `{"regentExport":{"line":3,"error":"database is down"}}` + "\n",
		"":      "",
	} {
		var out strings.Builder
		_, err := Write(&out, func(after string) (wire.ExportPage, error) {
			if after == failsAt {
				return wire.ExportPage{}, down
			}
			return pages[after], nil
		})
		require.Equal(t, failsAt != "never", errors.Is(err, down))
		require.Equal(t, want, out.String())
	}
}
