package cli

import (
	"context"
	"encoding/json"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
)

// pagedSearch returns one page of references for each call.
type pagedSearch struct {
	client.Client
	pages [][]string
}

func (s pagedSearch) LocateJobs(_ context.Context, _, _, after string) (json.RawMessage, error) {
	i, _ := strconv.Atoi(after)
	page := wire.LocatedJobs{References: s.pages[i]}
	if i+1 < len(s.pages) {
		page.Partial, page.Next = true, strconv.Itoa(i+1)
	}
	return json.Marshal(page)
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
		got, err := locateJob(t.Context(), pagedSearch{pages: c.pages}, c.access, "x", "")
		if err != nil {
			got = err.Error()
		}
		require.Contains(t, got, c.want, c.pages)
	}
}
