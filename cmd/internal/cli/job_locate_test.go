package cli

import (
	"encoding/json"
	"net/http"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
)

// pagedSearch returns a client whose server has one page of references for each call.
func pagedSearch(t *testing.T, pages [][]string) client.Client {
	c, err := client.NewHTTP(stubServer(t, func(w http.ResponseWriter, r *http.Request) {
		i, _ := strconv.Atoi(r.URL.Query().Get("after"))
		page := wire.LocatedJobs{References: pages[i]}
		if i+1 < len(pages) {
			page.Partial, page.Next = true, strconv.Itoa(i+1)
		}
		_ = json.NewEncoder(w).Encode(page)
	}).URL, "", client.Retrier{})
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return client.Client{Routes: c.Routes, Backend: c}
}

func TestLocateJobSearchesToTheEnd(t *testing.T) {
	t.Parallel()
	a, b := wire.Reference("q", "a", "x", wire.AtOffset(1)), wire.Reference("q", "b", "x", wire.AtOffset(1))
	for _, c := range []struct {
		access jobAccess
		pages  [][]string
		want   string
	}{
		{readsJob, [][]string{nil, nil, {a}}, a},
		{changesJob, [][]string{{a}, {a}, nil}, a},
		{changesJob, [][]string{{a}, nil, {b}}, "several jobs"},
		{readsJob, [][]string{nil, nil}, "no job has this id"},
	} {
		got, err := locateJob(t.Context(), pagedSearch(t, c.pages), c.access, "x", "")
		if err != nil {
			got = err.Error()
		}
		require.Contains(t, got, c.want, c.pages)
	}
}
