package regent

import (
	"encoding/json"
	"math"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

func arrivalError[P any](payload P) error {
	text, err := encodeValue(payload)
	if err != nil {
		return err
	}
	return checkArrival(payload, text)
}

func TestErrorsAboutValuesQuoteNoData(t *testing.T) {
	type account struct{ Limits map[string]any }
	type order struct{ Accounts []account }
	err := arrivalError(order{[]account{{map[string]any{"secret": int64(1<<60 + 1)}}}})
	require.EqualError(t, err, "payload.Accounts.Limits would arrive with another value")

	synctest.Test(t, func(t *testing.T) {
		c := lateResponse(`{"results": [{"found": true, "value": {"secret": 4711.5}}]}`).client(t)
		_, stored := postOne[struct{ Value map[string]int }](t.Context(), c, transient, c.ApplyKvWithBody, nil)
		for name, err := range map[string]error{
			"a changed number": arrivalError(map[string]any{"secret": int64(1<<60 + 1)}),
			"an interface":     arrivalError(map[string]http.Handler{"secret": exportedHandler{4711}}),
			"invalid text":     arrivalError(map[string]string{"secret": "\xff"}),
			"invalid JSON":     arrivalError(map[string]json.RawMessage{"secret": []byte(`{"secret": x}`)}),
			"infinity":         arrivalError(map[string]float64{"secret": math.Inf(1)}),
			"a channel":        arrivalError(map[string]any{"secret": make(chan int)}),
			"a stored value":   stored,
		} {
			require.Error(t, err, name)
			require.NotRegexp(t, "secret|4711", err.Error(), name)
		}
	})
}

type exportedHandler struct{ Number int }

func (exportedHandler) ServeHTTP(http.ResponseWriter, *http.Request) {}
