package httpapi_test

import (
	"context"
	"net/http"
	"testing"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/humatest"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

// An application that embeds a server may use Huma for its own routes.
//
//test:slow
func TestOtherHumaAPIsKeepTheirDefaults(t *testing.T) {
	t.Parallel()
	apitest.NewServer(t)
	_, application := humatest.New(t)
	type order struct {
		Amount int      `json:"amount" maximum:"10000000"`
		Tags   []string `json:"tags"`
	}
	huma.Post(application, "/orders", func(context.Context, *struct{ Body order }) (*struct{}, error) {
		return nil, huma.Error409Conflict("sold out")
	})

	invalid := application.Post("/orders", map[string]any{"amount": 10000001, "tags": []string{}})
	require.Equal(t, http.StatusUnprocessableEntity, invalid.Code)
	require.Contains(t, invalid.Body.String(), "1e+07")
	conflict := application.Post("/orders", map[string]any{"amount": 1, "tags": nil})
	require.JSONEq(t, `{"title": "Conflict", "status": 409, "detail": "sold out"}`, conflict.Body.String())
}
