package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

func TestTooManyItemsAre413(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.MaxItems = 3 })
	const message = `{"type":"push","queue":"q","payload":[{},{},{},{}]}`
	ack := fmt.Sprintf(`{"type":"ack","partitionId":%q}`, uuid.New())
	for _, c := range []struct{ route, frame, item, field string }{
		{"push", `{"items":[%s]}`, message, "items"},
		{"transaction", `{"operations":[%s]}`, message, "operations"},
		{"transaction", `{"operations":[%s]}`, ack, "operations"},
		{"transaction", `{"operations":[{"type":"push","items":[%s]}]}`, message, "operations"},
		{"transaction", `{"operations":[` + message + `],"requiredLeases":[%s]}`, `"l"`, "requiredLeases"},
		{"ack/batch", `{"acknowledgments":[%s]}`, ack, "acknowledgments"},
	} {
		body := func(n int) string { return fmt.Sprintf(c.frame, strings.Repeat(","+c.item, n)[1:]) }
		before := ts.StoredCount()
		r := ts.Post("/api/v1/"+c.route, body(4))
		require.Equal(t, http.StatusRequestEntityTooLarge, r.Status, c.frame)
		require.Equal(t, c.field, r.Failure(t).Invalid)
		require.Equal(t, before, ts.StoredCount())
		require.Less(t, ts.Post("/api/v1/"+c.route, body(3)).Status, 300, c.frame)
	}
}

func TestLargeRequestsShareABudget(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.MaxInflightBytes, c.LockTimeout = 1<<20, 0 })
	large := `"` + strings.Repeat("x", 3<<20) + `"`
	ts.PushOne("q", "held", "0")
	release := ts.LockPartition("q", "held")
	defer release()
	var first sync.WaitGroup
	first.Go(func() { ts.PushOne("q", "held", large) }) // alone, it may exceed the budget
	ts.WaitForBlockedSession()

	for _, items := range []string{`{"queue":"q","payload":` + large + `}`, strings.Repeat(`,{"queue":"q","payload":1}`, 5000)[1:]} {
		r := ts.Post("/api/v1/push", `{"items":[`+items+`]}`)
		require.Equal(t, http.StatusServiceUnavailable, r.Status)
		require.Equal(t, "1", r.Header.Get("Retry-After"))
		require.True(t, r.Failure(t).Retryable)
	}
	ts.PushOne("q", "small", "1")
	families := ts.Scrape()
	require.Greater(t, apitest.Sample(t, families, "queen_admission_inflight"), apitest.Sample(t, families, "queen_admission_budget"))
	require.EqualValues(t, 2, apitest.Sample(t, families, "queen_admission_rejected_total"))

	release()
	first.Wait()
	require.Zero(t, apitest.Sample(t, ts.Scrape(), "queen_admission_inflight"))
	ts.PushOne("q", "later", large)
	require.Equal(t, 5, ts.StoredCount())
}
