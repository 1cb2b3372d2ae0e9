package consume

import (
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
)

func FuzzParseAck(f *testing.F) {
	for _, seed := range []string{
		`{"transactionId":"a","partitionId":"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11","status":null,"error":"x\u0000y"}`, `{"acknowledgments":[{},{"partitionId":""}],"consumerGroup":null}`,
		`{"consumerGroup":"g","acknowledgments":[{"transactionId":"a","leaseId":"l","status":"ok"}]}`, `{"acknowledgments":[1]}`, `{"status":1}`, ``, `[`,
	} {
		f.Add([]byte(seed))
	}
	parseBatch := func(body []byte) (*AckRequest, error) { return ParseAckBatch(body, 0) }
	f.Fuzz(func(t *testing.T, body []byte) {
		for _, scan := range []func([]byte) (*AckRequest, error){ParseAck, parseBatch} {
			got, err := scan(append([]byte(nil), body...))
			if err != nil {
				var rejection *wire.Error
				require.True(t, errors.As(err, &rejection), "%v", err)
				require.Less(t, len(rejection.Text), 300)
				continue
			}
			require.True(t, jsontext.Value(body).IsValid(jsontext.AllowDuplicateNames(true)))
			placed := 0
			for _, g := range got.groups {
				placed += len(g.items)
				g.failure = "fuzz"
			}
			for i := range got.items {
				require.Contains(t, []string{"completed", "failed", "retry", "dlq"}, got.items[i].status)
				require.Equal(t, "", codec.CheckText(got.items[i].id))
				if got.items[i].group == nil {
					placed++
				}
				if reason := got.items[i].reason; reason != nil {
					require.NotContains(t, *reason, "\x00")
				}
			}
			require.Equal(t, len(got.items), placed)
			require.True(t, json.Valid(got.Render()))
		}
	})
}
