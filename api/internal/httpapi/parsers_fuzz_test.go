package httpapi

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2/humatest"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
)

// rejected checks that err, if any, is one that a client may see.
func rejected(t *testing.T, err error) bool {
	t.Helper()
	if err == nil {
		return false
	}
	var invalid *wire.Error
	require.True(t, errors.As(err, &invalid), "%v", err)
	require.Contains(t, []int{http.StatusBadRequest, http.StatusInternalServerError}, invalid.GetStatus())
	require.Less(t, len(invalid.Text), 600)
	require.True(t, utf8.ValidString(invalid.Text) && !strings.ContainsRune(invalid.Text, 0), "%q", invalid.Text)
	return true
}

func requireJSON(t *testing.T, body []byte) {
	t.Helper()
	require.True(t, jsontext.Value(body).IsValid(jsontext.AllowDuplicateNames(true)))
}

func FuzzParseFetch(f *testing.F) {
	for _, seed := range []string{`{"entries":[{"queue":"q","partition":null,"offset":0,"maxBytes":1}],"maxWaitMs":5,"minBytes":0}`,
		`{"entries":[{"queue":"q","offset":-1}]}`, `{"entries":[{"queue":"q","offset":1e3}]}`, `{"entries":{}}`, `{"maxWaitMs":99999999999999999999}`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		got, err := parseFetch(append([]byte(nil), body...))
		if rejected(t, err) {
			return
		}
		requireJSON(t, body)
		n := len(got.args.Queues)
		require.LessOrEqual(t, n, maxFetchEntries)
		require.True(t, n == len(got.args.Partitions) && n == len(got.args.Offsets) && n == len(got.args.MaxBytes))
		require.True(t, got.wait >= 0 && got.wait <= maxFetchWait && got.minBytes >= 0)
		for i := range n {
			require.True(t, got.args.Offsets[i] >= 0 && got.args.MaxBytes[i] >= 1 && got.args.MaxBytes[i] <= maxFetchBytes)
			require.Equal(t, "", codec.CheckName(got.args.Queues[i])+codec.CheckName(codec.Deref(got.args.Partitions[i])))
		}
	})
}

func FuzzParseChanged(f *testing.F) {
	for _, seed := range []string{`{"entries":[{"queue":"q","since":"2026-07-30T09:00:00.123456789Z","after":"x","limit":10}]}`,
		`{"entries":[{"queue":"q","since":"0000-12-31T23:00:00-02:00"}]}`, `{"entries":[{"queue":""}]}`, `{"entries":[{"queue":"q","after":"\u0000"}]}`, `[]`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		got, err := parseChanged(append([]byte(nil), body...))
		if rejected(t, err) {
			return
		}
		requireJSON(t, body)
		require.LessOrEqual(t, len(got.Queues), maxChangedEntries)
		for i := range got.Queues {
			require.Equal(t, "", codec.CheckName(got.Queues[i])+codec.CheckText(codec.Deref(got.Afters[i])))
			if since := got.Sinces[i]; since != nil {
				_, err := time.Parse(time.RFC3339Nano, *since)
				require.NoError(t, err)
			}
			require.True(t, got.Limits[i] >= 1 && got.Limits[i] <= maxChangedLimit)
		}
	})
}

func FuzzReadPopQuery(f *testing.F) {
	for _, seed := range []string{"", "batch=10&wait=true&timeout=0", "batch=-1&batch=2", "batch=99999999999999999999", "consumerGroup=a%2Fb", "consumerGroup=%00", "consumerGroup=%ff", "wait=yes", "%zz", "a;b", "timeout=-1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, raw string) {
		got, err := readPopQuery(raw)
		if rejected(t, err) {
			return
		}
		values, err := url.ParseQuery(raw)
		require.NoError(t, err)
		for name, text := range got.texts {
			require.Equal(t, []string{text}, values[name])
			require.Equal(t, "", codec.CheckText(text))
		}
		if n, ok := got.number("timeout"); ok {
			require.GreaterOrEqual(t, n, int64(0))
		}
		batch := got.within("batch", 200, 1, 10_000)
		require.True(t, batch >= 1 && batch <= 10_000)
	})
}

// FuzzReadBodies feeds the readers of small bodies, which all must take any bytes.
func FuzzReadBodies(f *testing.F) {
	for _, seed := range []string{
		`{"queue":"orders","options":{"leaseTime":60,"a":{"b":[1]},"n":1e999999},"mode":"replace","dryRun":true}`, `{"queue":"q","mode":"\u0000"}`, `{"queue":"q","x\u0000":1}`, `{"queue":" ","partition":"p"}`,
		`{"toEnd":true}`, `{"timestamp":"2026-07-30"}`, `{"enabled":true}`,
		`{"transactionId":"a","partitionId":"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11","data":1,"traceNames":["a",1]}`,
		`{"transactionId":"a","partitionId":"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11","data":1,"traceNames":["a",1,"\u0000"]}`, `2026-07-30T09:00`, `null`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		if args, invalid := readConfigure(bytes.Clone(body)); invalid != nil {
			rejected(t, invalid)
		} else {
			require.Equal(t, "", codec.CheckName(args.Queue))
			require.True(t, jsontext.Value(args.Options).IsValid())
		}
		if args, invalid := readSeek(body); invalid != nil {
			rejected(t, invalid)
		} else {
			require.True(t, args.ToEnd || args.AtOffset != nil || codec.CheckText(*args.Since) == "")
		}
		if request, invalid := readReplay(body); invalid != nil {
			rejected(t, invalid)
		} else {
			require.Equal(t, "", codec.CheckName(codec.Deref(request.Queue))+codec.CheckName(codec.Deref(request.Partition)))
		}
		if args, invalid := readTrace(bytes.Clone(body)); invalid != nil {
			rejected(t, invalid)
		} else {
			require.Equal(t, "", codec.CheckID(args.TransactionID))
			for _, name := range args.TraceNames {
				require.Equal(t, "", codec.CheckName(name))
			}
		}
		extend := extendInput{RawBody: bytes.Clone(body)}
		extend.Resolve(humatest.NewContext(nil, httptest.NewRequest(http.MethodPost, "/", nil), httptest.NewRecorder()))
		require.Positive(t, extend.seconds())
		_, err := (&switchInput{RawBody: body}).enabled()
		rejected(t, err)
		if at, invalid := timeParam(body).parse("from"); invalid != nil {
			rejected(t, invalid)
		} else if at != nil {
			require.True(t, at.Year() > 0 && at.Year() < 10000)
		}
	})
}
