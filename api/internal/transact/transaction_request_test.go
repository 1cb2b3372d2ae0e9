package transact

import (
	"encoding/json/jsontext"
	"errors"
	"net/http"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
)

// rejected reports whether there is an error, and checks that it is fit to show to a client.
func rejected(t *testing.T, err error) bool {
	t.Helper()
	if err == nil {
		return false
	}
	var rejection *wire.Error
	require.True(t, errors.As(err, &rejection), "%v", err)
	require.Contains(t, []int{http.StatusBadRequest, http.StatusInternalServerError}, rejection.GetStatus())
	require.Less(t, len(rejection.Text), 600)
	require.True(t, utf8.ValidString(rejection.Text) && !strings.ContainsRune(rejection.Text, 0), "%q", rejection.Text)
	return true
}

func FuzzParseTransaction(f *testing.F) {
	for _, seed := range []string{
		`{"operations":[{"type":"push","items":[{"queue":"q","payload":{"a":1},"transactionId":"a","traceId":"x"}]},{"type":"push","queue":"q","data":null}]}`,
		`{"operations":[{"type":"ack","transactionId":"a","partitionId":"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11","leaseId":"l","status":"retry"}],"requiredLeases":["l",null]}`,
		`{"kv":[],"timers":null,"operations":[]}`, `{"operations":[{"type":"push"},{"type":"ack"}]}`, `{"operations":[1]}`, `{"operations":[{"type":"\u0070ush","items":[{"key":"k"},[]]}]}`, `{`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		got, err := ParseTransaction(append([]byte(nil), body...), 0)
		if rejected(t, err) {
			return
		}
		require.True(t, jsontext.Value(body).IsValid(jsontext.AllowDuplicateNames(true)))
		matched := 0
		for _, push := range got.partitions {
			matched += len(push.items)
		}
		for _, group := range got.groups {
			matched += len(group.items)
		}
		require.Equal(t, len(got.operations), matched)
		for i := range got.operations {
			require.Equal(t, "", codec.CheckText(got.operations[i].id))
			if got.operations[i].push != nil {
				require.True(t, jsontext.Value(got.operations[i].payload).IsValid(jsontext.AllowDuplicateNames(true)))
			}
		}
	})
}
