package httpapi

import (
	"bytes"
	"context"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
)

func TestRawBodyAlwaysReachesTheHandler(t *testing.T) {
	t.Parallel()
	type input struct{ RawBody []byte }
	var got *input
	api := newRouter(&base{cfg: Config{MaxBodyBytes: 100}})
	route(api, auth.Admin, huma.Operation{Method: "POST", Path: "/seek", RequestBody: optionalBody[wire.SeekRequest](api, "Where to.", nil)},
		func(_ context.Context, in *input) (*struct{}, error) {
			got = &input{bytes.Clone(in.RawBody)}
			return &struct{}{}, nil
		})
	documented := api.OpenAPI().Paths["/seek"].Post.RequestBody
	require.False(t, documented.Required)
	require.Equal(t, "#/components/schemas/SeekRequest", documented.Content["application/json"].Schema.Ref)

	for _, c := range []struct {
		body             string
		given, malformed bool
		offset           *int64
	}{
		{body: ``},
		{body: " \n", malformed: true},
		{body: `null`, given: true},
		{body: `[]`, given: true, malformed: true},
		{body: `{"OFFSET":-1,"other":1}`, given: true, offset: new(int64(-1))},
	} {
		got = nil
		api.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("POST", "/seek", strings.NewReader(c.body)))
		require.NotNil(t, got, c.body)
		var value wire.SeekRequest
		invalid := codec.Unmarshal(got.RawBody, &value)
		require.Equal(t, c.given, !isBlank(got.RawBody), c.body)
		require.Equal(t, c.malformed, invalid != nil && c.body != "", c.body)
		require.Equal(t, c.offset, value.Offset, c.body)
	}
}
