package httpapi_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

func stopPath(id uuid.UUID) string { return fmt.Sprintf("/api/v1/consumers/%s/stop", id) }

func TestAStopEndsThePopsOfItsConsumerOnEveryServer(t *testing.T) {
	t.Parallel()
	one, two := apitest.TwoServers(t, func(cfg *api.Config) { cfg.TenancyHeader, cfg.TrustedProxy = true, true })
	stopping, other := uuid.New(), uuid.New()
	pop := func(ts *apitest.Server, id uuid.UUID) <-chan apitest.PopResult {
		return ts.PopLater("/api/v1/pop/queue/q?wait=true&timeout=3600000&consumerId=" + id.String())
	}
	here, there, bystander := pop(one, stopping), pop(two, stopping), pop(one, other)
	one.WaitForWaiters(2)
	two.WaitForWaiters(1)

	one.WithHeader("x-queen-tenant", apitest.TenantB).Do(http.MethodPost, stopPath(other), `{}`)
	require.Equal(t, http.StatusNoContent, one.Post(stopPath(stopping), `{}`).Status)
	require.Equal(t, []int{http.StatusNoContent, http.StatusNoContent}, []int{(<-here).Status, (<-there).Status})

	one.PushOne("q", "a", "1")
	require.Equal(t, http.StatusOK, (<-bystander).Status, "neither another consumer's stop nor another tenant's ends it")
	one.PushOne("q", "b", "2")
	require.Equal(t, http.StatusNoContent, (<-pop(two, stopping)).Status, "a pop that arrives after the stop delivers nothing")
}

func TestAStopReleasesOnlyThePopsThatWereLost(t *testing.T) {
	t.Parallel()
	one, two := apitest.TwoServers(t)
	for _, ordered := range []bool{true, false} {
		queue, id := fmt.Sprint("ordered-", ordered), uuid.New()
		one.Configure(fmt.Sprintf(`{"queue":%q,"options":{"ordered":%t,"leaseTime":3600}}`, queue, ordered))
		for number := 1; number <= 3; number++ {
			item := apitest.Item(queue, fmt.Sprint("p", number), fmt.Sprint(number))
			one.Push(apitest.Items(item, item))
			got := one.Pop(queue, fmt.Sprintf("leases=5&unorderedBatch=2&consumerId=%s&popNumber=%d", id, number))
			require.Len(t, got.Messages, 2)
		}
		two.Do(http.MethodPost, stopPath(id), `{"lost":[2]}`)
		var payloads []string
		for len(payloads) < 2 {
			got := two.Pop(queue, "wait=true&timeout=60000&leases=5&unorderedBatch=1")
			payloads = append(payloads, apitest.Payloads(got)...)
			require.Equal(t, 1, got.Messages[0].DeliveryAttempt)
		}
		require.Equal(t, []string{"2", "2"}, payloads)
		one.Do(http.MethodPost, stopPath(id), `{"lost":[2]}`)
		one.PopNothing(queue, "")
	}
}

func TestAPopThatIsGivenUpWhileItRunsReleasesItsLeases(t *testing.T) {
	t.Parallel()
	ts, id := apitest.NewServer(t), uuid.New()
	ts.PushOne("q", "a", "1")
	resume := ts.Consumer.SuspendPops()
	late := ts.PopLater("/api/v1/pop/queue/q?popNumber=1&consumerId=" + id.String())
	ts.Await("the pop is in line", func() bool { queued, _ := ts.Consumer.QueuedPops(); return queued == 1 })
	ts.Do(http.MethodPost, stopPath(id), `{"lost":[1]}`)
	resume()
	require.Equal(t, http.StatusNoContent, (<-late).Status)
	require.Equal(t, 1, ts.Pop("q", "").Messages[0].DeliveryAttempt)
}

func TestTheNamesOfAConsumerAreChecked(t *testing.T) {
	t.Parallel()
	ts, id := apitest.NewServer(t), uuid.New()
	for field, r := range map[string]apitest.Response{
		"consumerId must be a UUID":  ts.Get("/api/v1/pop/queue/q?consumerId=me"),
		"popNumber needs consumerId": ts.Get("/api/v1/pop/queue/q?popNumber=1"),
		"popNumber must be at least": ts.Get("/api/v1/pop/queue/q?popNumber=0&consumerId=" + id.String()),
		"lost[1] must be at least":   ts.Post(stopPath(id), `{"lost":[1,0]}`),
		"id":                         ts.Post("/api/v1/consumers/me/stop", `{}`),
	} {
		require.Equal(t, http.StatusBadRequest, r.Status, field)
		require.Contains(t, r.Failure(t).Text, field)
	}
}
