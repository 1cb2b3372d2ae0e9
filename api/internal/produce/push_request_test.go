package produce

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/wire"
)

// plainSize is the size of a payload without encryption.
func plainSize(n int) int { return n }

// queueAll marks every item as queued.
func queueAll(r *PushRequest) {
	for _, g := range r.groups {
		g.results = make([]result, len(g.items))
		for i := range g.results {
			g.results[i] = result{uuid.New(), pushQueued, wire.AtOffset(1_000_000 + int64(i)), nil, nil}
		}
	}
}

// FuzzParsePush compares the result with that of jsonv2.Unmarshal.
func FuzzParsePush(f *testing.F) {
	for _, seed := range []string{
		`{"items":[]}`, `{"items":[{"queue":"q","payload":{"a":[1,2.50,"x\u0000"]}}]}`, `{"items":[{"payload":null,"queue":"\u0071","partition":null,"transactionId":"a"}],"x":{"items":1}}`,
		`{"items":[{"queue":"q","payload":1,"transactionId":"a"},{"queue":"q","payload":2,"transactionId":"a"},{"queue":"r","partition":"p","payload":3}]}`,
		` { "items" : [ { "queue" : "q" , "payload" : "\ud83d\ude00" , "key":"k"} ] } `, `{"items":[{"queue":"q","payload":1e5}]`, `{"items":[{"queue":7}]}`, `nul`, `{"items":[{"queue":"a\u0000","payload":1}]}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		got, err := parsePush(append([]byte(nil), body...), 0, plainSize)
		if err != nil {
			var rejection *wire.Error
			require.True(t, errors.As(err, &rejection), "%v", err)
			require.Equal(t, 400, rejection.GetStatus())
			require.Less(t, len(rejection.Text), 300)
			require.True(t, utf8.ValidString(rejection.Text))
			return
		}
		var want struct {
			Items []struct {
				Queue         *string        `json:"queue"`
				Partition     *string        `json:"partition"`
				Payload       jsontext.Value `json:"payload"`
				TransactionID *string        `json:"transactionId"`
			} `json:"items"`
		}
		require.NoError(t, jsonv2.Unmarshal(body, &want, jsontext.AllowDuplicateNames(true)))
		require.Len(t, got.items, len(want.Items))
		for i, item := range want.Items {
			mine := &got.items[i]
			require.Equal(t, *item.Queue, mine.group.queue)
			if item.Partition != nil {
				require.Equal(t, *item.Partition, mine.group.partition)
			} else {
				require.Equal(t, "Default", mine.group.partition)
			}
			require.Equal(t, item.TransactionID, mine.id)
			if !mine.repeat {
				require.Equal(t, string(item.Payload), mine.payload)
				require.Equal(t, int32(i), mine.group.items[mine.slot])
			} else {
				require.Equal(t, *mine.id, *got.items[mine.group.items[mine.slot]].id)
			}
		}
		queueAll(got)
		require.True(t, json.Valid(got.Render()))
	})
}

func TestDecodedStringsAreOneCopyOfTheBody(t *testing.T) {
	t.Parallel()
	body := []byte(`{"items":[{"queue":"q","partition":"p","payload":{"a":"` + strings.Repeat("x", 1000) + `"},"transactionId":"t"}]}`)
	got, err := parsePush(body, 0, plainSize)
	require.NoError(t, err)
	clear(body) // Huma reuses the buffer after the handler returns
	require.Equal(t, "q", got.items[0].group.queue)
	require.Equal(t, `{"a":"`+strings.Repeat("x", 1000)+`"}`, got.items[0].payload)
}

func TestSyntaxErrorDoesNotQuoteThePayload(t *testing.T) {
	t.Parallel()
	for _, payload := range []string{`"4111\ud800 secret"`, `"4111\q secret"`, `{"card":"4111" secret}`, `"4111 secret`} {
		_, err := parsePush([]byte(`{"items":[{"queue":"q","payload":`+payload+`}]}`), 0, plainSize)
		require.ErrorContains(t, err, "bad body: ")
		require.NotContains(t, err.Error(), "411")
		require.NotContains(t, err.Error(), "secr")
	}
}

func TestEncryptedGroupsFitInACall(t *testing.T) {
	t.Parallel()
	key := strings.Repeat("a1", 32)
	s, err := encryption.NewKeyring(key, strings.Repeat("k", 64)+":"+key, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	items := make([]string, 40)
	for i := range items {
		items[i] = `{"queue":"q","payload":"` + strings.Repeat("x", 200_000) + `"}`
	}
	request, err := parsePush([]byte(`{"items":[`+strings.Join(items, ",")+`]}`), 0, s.MaxSize)
	require.NoError(t, err)
	for _, g := range request.groups {
		encrypted := 0
		for _, at := range g.items {
			encrypted += len(s.For(uuid.Nil).Prepare(request.items[at].payload, true))
		}
		require.LessOrEqual(t, encrypted, batch.MaxBytes)
		require.LessOrEqual(t, encrypted, g.bytes)
	}
}

// pushBody returns a push of n messages whose payloads have about size bytes.
func pushBody(n, size int) []byte {
	items := make([]string, n)
	for i := range items {
		items[i] = fmt.Sprintf(`{"queue":"orders","partition":"customer-17","transactionId":"01890a5d-ac96-7000-8000-0000002dd%03d",`+
			`"payload":{"id":12345678,"name":"%s"}}`, i, strings.Repeat("lorem ipsum ", size/12))
	}
	return []byte(`{"items":[` + strings.Join(items, ",") + `]}`)
}

func BenchmarkParsePush(b *testing.B) {
	for _, c := range [][2]int{{1, 216}, {100, 216}, {1, 100_000}, {100, 100_000}} {
		b.Run(fmt.Sprintf("messages=%d/bytes=%d", c[0], c[1]), func(b *testing.B) {
			body := pushBody(c[0], c[1])
			b.SetBytes(int64(len(body)))
			b.ReportAllocs()
			for b.Loop() {
				if _, err := parsePush(body, 0, plainSize); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkRenderPush(b *testing.B) {
	r, err := parsePush(pushBody(100, 216), 0, plainSize)
	require.NoError(b, err)
	queueAll(r)
	b.ReportAllocs()
	for b.Loop() {
		r.Render()
	}
}
