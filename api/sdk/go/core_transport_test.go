package regent_test

import (
	"errors"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
)

type failingTransport struct{ err error }

func (t failingTransport) RoundTrip(*http.Request) (*http.Response, error) { return nil, t.err }

// This test is not parallel, because it changes a global variable.
func TestReplacedDefaultTransportIsUsed(t *testing.T) {
	c, err := regent.New(startServer(t, dbtest.Reused(t), nil), regent.WithTries(1))
	require.NoError(t, err)
	original, replaced := http.DefaultTransport, errors.New("replaced")
	http.DefaultTransport = failingTransport{replaced}
	defer func() { http.DefaultTransport = original }()
	_, err = regent.Push(t.Context(), c, "q", orders(1)...)
	require.ErrorIs(t, err, replaced)
}
