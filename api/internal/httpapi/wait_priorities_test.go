package httpapi_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// awaitPriority waits for a task with the given priority, and for another that has only ordinary jobs.
func awaitPriority(ts *apitest.Server, task, known string, timeoutMs int) func() []string {
	answer := make(chan apitest.Response, 1)
	go func() {
		body := fmt.Sprintf(`{"tasks":[{"queue":"plain","priority":"low"},{"queue":%q,"priority":%q}],"timeoutMs":%d}`, task, known, timeoutMs)
		r, _ := ts.Try(ts.T.Context(), http.MethodPost, "/api/v1/wait/priorities", body) // a failure has no status
		answer <- r
	}()
	return func() (risen []string) {
		for _, task := range apitest.DecodeOK[wire.PriorityWaitResponse](ts.T, <-answer).Tasks {
			risen = append(risen, task.Queue+" "+task.Priority)
		}
		return risen
	}
}

func TestWaitForPrioritiesNamesATaskWithAMoreUrgentJob(t *testing.T) {
	t.Parallel()
	type action func(ts *apitest.Server, task string)
	enqueue := func(priority string) action { // as an arrival
		return func(ts *apitest.Server, task string) {
			ts.Exec(`SELECT queen.enqueue_v2($1, '1', jsonb_build_object('priority', $2::text))`, task, priority)
		}
	}
	push := func(priority string) action {
		return func(ts *apitest.Server, task string) {
			ts.Push(fmt.Sprintf(`{"items":[{"queue":%q,"payload":1,"headers":{"regent-priority":%q}}]}`, task, priority))
		}
	}
	take := func(ts *apitest.Server, task string) { ts.Take(task, "batch=1") }
	fail := func(ts *apitest.Server, task string) {
		m := ts.Pop(task, "batch=1").Messages[0]
		require.True(ts.T, ts.Ack(fmt.Sprintf(`{"partitionId":%q,"leaseId":%q,"transactionId":%q,"status":"failed","retryAfterMs":1500}`,
			m.PartitionID, m.LeaseID, m.TransactionID)).Success)
	}
	pause := func(*apitest.Server, string) { time.Sleep(2 * time.Second) } // for the server to read the priority

	server := apitest.NewServer(t)
	enqueue("normal")(server, "plain")
	for name, c := range map[string]struct {
		before, then []action
		known, want  string
	}{
		"earlier":         {[]action{push("normal"), push("high")}, nil, "normal", "high"},
		"pushed":          {[]action{push("normal")}, []action{pause, push("high")}, "normal", "high"},
		"arrived":         {[]action{enqueue("normal")}, []action{pause, enqueue("high")}, "normal", "high"},
		"above-low":       {[]action{push("low")}, []action{pause, enqueue("normal")}, "low", "normal"},
		"a-retry":         {[]action{push("high"), fail}, nil, "normal", "high"},
		"the-next-urgent": {[]action{push("high"), push("normal")}, []action{pause, take, pause, push("high")}, "high", "high"},
		"already-known":   {[]action{push("high")}, []action{push("high")}, "high", ""},
		"running":         {[]action{push("high"), take, push("normal")}, nil, "normal", ""},
		"lower":           {[]action{push("normal")}, []action{push("low")}, "normal", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ts, timeoutMs, want := server.For(t), 60_000, []string{name + " " + c.want}
			if c.want == "" {
				timeoutMs, want = 1000, nil
			}
			ts.Do(http.MethodPut, "/api/v1/resources/queues/"+name+"/definition", `{}`)
			for _, act := range c.before {
				act(ts, name)
			}
			risen := awaitPriority(ts, name, c.known, timeoutMs)
			for _, act := range c.then {
				act(ts, name)
			}
			require.Equal(t, want, risen())
		})
	}
}

func TestWaitForPrioritiesSeesOnlyItsTenantAndEndsWithTheServer(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.TenancyHeader, cfg.TrustedProxy = true, true })
	other := awaitPriority(ts.WithHeader("x-queen-tenant", apitest.TenantB), "q", "normal", 60_000)
	ts.Do(http.MethodPut, "/api/v1/resources/queues/q/definition", `{}`)
	ts.Exec(`SELECT queen.enqueue_v2('q', '1', '{"priority":"high"}')`)
	require.Equal(t, []string{"q high"}, awaitPriority(ts, "q", "normal", 60_000)())

	for body, field := range map[string]string{
		`{"tasks":[{"queue":"a","priority":"low"},{"queue":"b","priority":"urgent"}],"timeoutMs":1000}`: "tasks[1].priority",
		`{"tasks":[{"queue":"\u0000","priority":"low"}],"timeoutMs":1000}`:                              "tasks[0].queue",
		`{"tasks":[],"timeoutMs":1000}`: "tasks",
	} {
		r := ts.Post("/api/v1/wait/priorities", body)
		require.Equal(t, http.StatusBadRequest, r.Status, body)
		require.Contains(t, r.Failure(t).Text, field)
	}

	require.NoError(t, ts.Stop(t.Context()))
	require.Empty(t, other())
}
