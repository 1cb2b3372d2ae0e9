package httpapi_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestControlsMergeAndReset(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Equal(t, http.StatusNotFound, ts.Send("PUT", apitest.ControlsPath, `{"paused":true}`).Status)
	require.Equal(t, http.StatusNotFound, ts.Post("/api/v1/resources/queues/q/pause", "").Status)
	ts.Configure(`{"queue":"q"}`)

	ts.SetControls(`{"maxConcurrency":4}`)
	want := wire.GroupControls{Queue: "q", ConsumerGroup: "g", MaxConcurrency: new(int32(4)), RateLimit: &wire.RateLimit{Messages: 10, PerSeconds: 2}}
	require.Equal(t, want, ts.SetControls(`{"rateLimit":{"messages":10,"perSeconds":2}}`))
	before := ts.Get(apitest.ControlsPath).Body
	require.Equal(t, want, ts.SetControls(string(before)))

	for body, field := range map[string]string{
		`{"paused":true,"maxConcurrency":0}`: "maxConcurrency", `{"maxConcurrency":1.5}`: "maxConcurrency", `{"paused":"yes"}`: "paused",
		`{"pause":true}`: "pause", `{"rateLimit":{"messages":1}}`: "perSeconds", `{"rateLimit":7}`: "rateLimit", `[]`: "body", ``: "body",
		`{"rateLimit":{"messages":0,"perSeconds":1}}`: "rateLimit.messages", `{"paused":true,"paused":false}`: "paused",
		`{"\u0000":1}`: "", `{"x":1e999999}`: "", `{"rateLimit":{"messages":1,"perSeconds":31536001}}`: "31536000",
	} {
		r := ts.Send("PUT", apitest.ControlsPath, body)
		require.Equal(t, http.StatusBadRequest, r.Status, "%s: %s", body, r.Body)
		require.Contains(t, r.Failure(t).Text, field, body)
	}
	require.Equal(t, before, ts.Get(apitest.ControlsPath).Body)

	want.MaxConcurrency, want.RateLimit = nil, nil
	require.Equal(t, want, ts.SetControls(`{"maxConcurrency":null,"rateLimit":null,"paused":null}`))
}

func TestOperatorDeadLettersAMessageAndRedrivesItToItsGroup(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Push(`{"items":[{"queue":"q","payload":1,"transactionId":"order-1"},{"queue":"q","payload":2}]}`)
	ts.AckAll(ts.Pop("q", "consumerGroup=other&subscriptionMode=all&batch=9"), "completed")
	ts.AckWith(`,"status":"failed","error":"card declined"`, ts.Pop("q", "consumerGroup=g&subscriptionMode=all&batch=1").Messages...)
	var group wire.ConsumerGroupDetail
	ts.Get("/api/v1/consumer-groups/g").Decode(t, &group)
	failure := group["q"].Partitions[0].LastError
	require.Equal(t, "card declined", failure.Error)

	const target = "/api/v1/consumer-groups/g/queues/q/partitions/Default/dead-letter"
	require.Equal(t, http.StatusConflict, ts.Post(target, `{"offset":1}`).Status)
	require.Equal(t, http.StatusBadRequest, ts.Post(target, `{"reason":"no offset"}`).Status)
	require.Equal(t, http.StatusOK, ts.Post(target, fmt.Sprintf(`{"offset":%d,"reason":"asked by support"}`, failure.Offset)).Status)
	require.Equal(t, http.StatusConflict, ts.Post(target, `{"offset":0}`).Status, "a repeated request takes no second message")
	letter := ts.DeadLetters("").Messages[0]
	require.Equal(t, "asked by support; last error: card declined", *letter.ErrorMessage)

	r := ts.Post("/api/v1/dlq/"+letter.ID+"/replay", `{"onlyGroup":true,"queue":"elsewhere"}`)
	require.Equal(t, http.StatusBadRequest, r.Status, "%s", r.Body)
	require.Equal(t, http.StatusBadRequest, ts.Post("/api/v1/dlq/purge", `{"queue":"q","onlyGroup":true}`).Status)
	for _, redrive := range []func() apitest.Response{
		func() apitest.Response { return ts.Post("/api/v1/dlq/redrive", `{"queue":"q"}`) },
		func() apitest.Response {
			return ts.Post("/api/v1/dlq/"+ts.DeadLetters("").Messages[0].ID+"/replay", `{"onlyGroup":false}`)
		},
		func() apitest.Response {
			letter := ts.DeadLetters("").Messages[0]
			retry := fmt.Sprintf("/api/v1/messages/%s/%s/retry?onlyGroup=", letter.PartitionID, letter.TransactionID)
			require.Contains(t, ts.Post(retry+"g", "").Failure(t).Text, "onlyGroup must be true or false")
			return ts.Post(retry+"true", "")
		},
	} {
		require.Equal(t, http.StatusOK, redrive().Status)
		require.Empty(t, ts.Pop("q", "consumerGroup=other").Messages)
		got := ts.Pop("q", "consumerGroup=g&batch=9")
		got.Messages = got.Messages[len(got.Messages)-1:]
		require.Equal(t, &wire.Headers{"regent-original-transaction-id": "order-1", "regent-only-group": "g"}, got.Messages[0].Headers)
		ts.AckAll(got, "dlq")
	}
	require.Zero(t, ts.QueryInt(`SELECT sum(pending) FROM queen.group_status`))
}

func TestRedriveOfADeletedGroupNeedsAllGroups(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Push(`{"items":[{"queue":"q","payload":1},{"queue":"q","payload":2},{"queue":"q","payload":3}]}`)
	ts.AckAll(ts.Pop("q", "consumerGroup=other&subscriptionMode=all&batch=9"), "completed")
	for range 3 {
		ts.AckAll(ts.Pop("q", "consumerGroup=g&subscriptionMode=all&batch=1"), "dlq")
	}
	ts.Exec(`SELECT queen.delete_consumer_group_v1('g')`)
	letters := ts.DeadLetters("").Messages
	replay := "/api/v1/dlq/" + letters[0].ID + "/replay"
	retry := fmt.Sprintf("/api/v1/messages/%s/%s/retry", letters[1].PartitionID, letters[1].TransactionID)
	for _, r := range []apitest.Response{
		ts.Post(replay, ""), ts.Post(retry, ""), ts.Post(retry+"?allGroups=g", ""), ts.Post(replay, `{"onlyGroup":true,"allGroups":true}`),
		ts.Post("/api/v1/dlq/redrive", `{"queue":"q","onlyGroup":true,"allGroups":true}`), ts.Post("/api/v1/dlq/purge", `{"queue":"q","allGroups":true}`),
	} {
		require.Equal(t, http.StatusBadRequest, r.Status, "%s", r.Body)
		require.Contains(t, string(r.Body), "allGroups")
	}
	require.Equal(t, http.StatusOK, ts.Post(replay, `{"allGroups":true}`).Status)
	require.Equal(t, http.StatusOK, ts.Post(retry+"?allGroups=true", "").Status)
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/dlq/redrive", `{"queue":"q","allGroups":true}`).Status)
	require.Len(t, ts.Pop("q", "consumerGroup=other&batch=9").Messages, 3)
}
