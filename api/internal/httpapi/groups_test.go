package httpapi_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
)

// popOne takes one message of queue q for a group and returns its lease.
func popOne(ts *apitest.Server, t *testing.T, target string) (lease, id, partition string) {
	t.Helper()
	r := ts.Get(target)
	require.Equal(t, http.StatusOK, r.Status, "%s: %s", target, r.Body)
	var got wire.PopResponse
	r.Decode(t, &got)
	require.NotEmpty(t, got.Messages)
	return got.LeaseID, got.Messages[0].TransactionID, got.Messages[0].PartitionID
}

// withoutTimeLags sets lags in seconds to 0, so that a slow machine does not fail the test.
func withoutTimeLags[T any](tree T) T {
	var walk func(v any)
	walk = func(v any) {
		switch v := v.(type) {
		case []any:
			for _, e := range v {
				walk(e)
			}
		case map[string]any:
			for key, e := range v {
				if key == "maxTimeLag" || key == "timeLagSeconds" {
					v[key] = 0.0
				}
				walk(e)
			}
		}
	}
	walk(tree)
	return tree
}

func TestConsumerGroupResponseFormat(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Equal(t, []any{}, apitest.DecodeStatus(t, ts.Get("/api/v1/consumer-groups"), 200))
	require.Equal(t, map[string]any{}, apitest.DecodeStatus(t, ts.Get("/api/v1/consumer-groups/nobody"), 200))
	apitest.PushIDs(ts, "q", "p", "a", "b")
	apitest.PushIDs(ts, "q", "r", "c")
	lease, _, partition := popOne(ts, t, "/api/v1/pop/queue/q/partition/p?consumerGroup=g&subscriptionMode=all&batch=1")

	list := apitest.DecodeStatus(t, ts.Get("/api/v1/consumer-groups"), 200).([]any)
	require.Equal(t, []any{map[string]any{
		"name": "g", "topics": []any{"q"}, "queueName": "q", "members": 1.0, "partitionCursors": 1.0, "partitionsWithLag": 1.0,
		"approximate": false, "totalLag": 2.0, "maxTimeLag": 0.0, "state": "Dead", "storage": "segments", "subscriptionMode": nil, "subscriptionTimestamp": nil,
		"subscriptionCreatedAt": nil, "conflation": false, "groupState": "behind", "controls": nil,
	}}, withoutTimeLags(list), "pinned: not registered, one cursor")
	require.Equal(t, map[string]any{"q": map[string]any{"conflation": false, "controls": nil, "kafka": nil, "unordered": false, "pendingOnly": false, "partitions": []any{map[string]any{
		"partition": "p", "workerId": lease, "lastConsumedAt": nil, "totalConsumed": 0.0, "offsetLag": 2.0, "timeLagSeconds": 0.0, "leaseActive": true,
		"stuckOffset": nil, "stuckDeliveries": nil, "lastError": nil, "stuckReason": nil, "worker": nil,
	}}}}, withoutTimeLags(apitest.DecodeStatus(t, ts.Get("/api/v1/consumer-groups/g"), 200)))

	ts.Do("POST", "/api/v1/ack", `{"transactionId":"a","partitionId":"`+partition+`","consumerGroup":"g","leaseId":"`+lease+`"}`)
	ts.Take("q", "consumerGroup=g&subscriptionMode=all&partitions=0")
	registered := apitest.DecodeStatus(t, ts.Get("/api/v1/consumer-groups"), 200).([]any)[0].(map[string]any)
	require.Equal(t, []any{"all", "1970-01-01T00:00:00.000Z", "Stable", 2.0, 2.0},
		[]any{registered["subscriptionMode"], registered["subscriptionTimestamp"], registered["state"], registered["totalLag"], registered["members"]})
	require.Equal(t, apitest.DecodeStatus(t, ts.Get("/api/v1/resources/queues/q/depth?group=g"), 200).(map[string]any)["pending"], registered["totalLag"])

	// A lag in time comes from the stored timestamp.
	ts.Exec(`UPDATE queen.log_segments SET created_at = created_at - interval '90 minutes'`)
	require.Equal(t, "Lagging", apitest.DecodeStatus(t, ts.Get("/api/v1/consumer-groups"), 200).([]any)[0].(map[string]any)["state"])
	lagging := apitest.DecodeStatus(t, ts.Get("/api/v1/consumer-groups/lagging"), 200).([]any)
	require.Len(t, lagging, 2)
	row := lagging[0].(map[string]any)
	require.InDelta(t, 5400, row["time_lag_seconds"], 30)
	require.InDelta(t, 1.5, row["lag_hours"], 0.02)
	for key, want := range map[string]any{"consumer_group": "g", "queue_name": "q", "offset_lag": 1.0, "last_consumed_at": nil} {
		require.Equal(t, want, row[key], key)
	}
	require.Len(t, row, 10)
	require.Empty(t, apitest.DecodeStatus(t, ts.Get("/api/v1/consumer-groups/lagging?minLagSeconds=7200"), 200))
	require.Empty(t, apitest.DecodeStatus(t, ts.Get("/api/v1/consumer-groups/lagging?minLagSeconds=99999999999"), 200))
	for _, bad := range []string{"-1", "x", "1.5"} {
		require.Equal(t, "minLagSeconds", ts.Get("/api/v1/consumer-groups/lagging?minLagSeconds="+bad).Failure(t).Invalid, bad)
	}
}

func TestMaxPartitionsBoundsTheListsOfABacklog(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Exec(`SELECT queen.push_v1('q', '1', 'p' || i) FROM generate_series(1, 5) i`)
	ts.Exec(`SELECT queen.pop_v1('q', 1, g, p_auto_ack => true, p_subscription_mode => 'all') FROM unnest('{g,h}'::text[]) g`)
	for query, want := range map[string]int{"": 5, "?maxPartitions=5": 5, "?maxPartitions=4": 4, "?maxPartitions=2": 2} {
		var detail wire.ConsumerGroupDetail
		ts.Get("/api/v1/consumer-groups/g"+query).Decode(t, &detail)
		require.Len(t, detail["q"].Partitions, want, query)
		require.Equal(t, want < 5, detail["q"].PendingOnly, query)
	}
	const lagging = "/api/v1/consumer-groups/lagging?minLagSeconds=0"
	for query, want := range map[string]int{"": 8, "&consumerGroup=g": 4, "&consumerGroup=g&maxPartitions=2": 2, "&consumerGroup=other": 0} {
		require.Len(t, apitest.DecodeStatus(t, ts.Get(lagging+query), 200), want, query)
	}
	require.Equal(t, "consumerGroup", ts.Get(lagging+"&consumerGroup=%00").Failure(t).Invalid)
}

func TestSeekMovesCursorsOfAQueueOrPartition(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const seekQ, seekP = "/api/v1/consumer-groups/g/queues/q/seek", "/api/v1/consumer-groups/g/queues/q/partitions/p/seek"
	missing := func(r apitest.Response, want map[string]any) {
		t.Helper()
		got := apitest.DecodeStatus(t, r, 404).(map[string]any)
		delete(got, "code")
		delete(got, "retryable")
		require.Equal(t, want, got)
	}
	nothing := map[string]any{"success": false, "error": "Queue not found or has no partitions", "consumerGroup": "g", "queueName": "q", "partitionsUpdated": 0.0}
	missing(ts.Post(seekQ, `{"toEnd":true}`), nothing)
	ts.Do("POST", "/api/v1/configure", `{"queue":"q"}`)
	missing(ts.Post(seekQ, `{"timestamp":"2020-01-01T00:00:00Z"}`), nothing)
	missing(ts.Post(seekP, `{"toEnd":true}`), map[string]any{"success": false, "error": "Partition not found"})

	apitest.PushIDs(ts, "q", "p", "a", "b")
	for _, body := range []string{`{}`, `{"toEnd":false}`, `{"toEnd":null,"timestamp":null}`, `{"timestamp":""}`} {
		for _, target := range []string{seekQ, seekP} {
			e := ts.Post(target, body)
			require.Equal(t, 400, e.Status)
			require.Equal(t, "Must specify toEnd=true or a timestamp", e.Failure(t).Text, body)
		}
	}
	for body, field := range map[string]string{`{"timestamp":"whenever"}`: "timestamp", `{"timestamp":"infinity"}`: "timestamp", `{"timestamp":"2020-01-01\u0000"}`: "timestamp", `{"toEnd":"yes"}`: "toEnd", `{`: "", `[]`: ""} {
		e := ts.Post(seekQ, body)
		require.Equal(t, 400, e.Status, body)
		require.Equal(t, field, e.Failure(t).Invalid, body)
	}

	// The whole queue to the end: nothing is left, and a lease is gone.
	lease, id, partition := popOne(ts, t, "/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&batch=1")
	require.Equal(t, map[string]any{"success": true, "consumerGroup": "g", "queueName": "q", "seekToEnd": true, "targetTimestamp": nil, "partitionsUpdated": 1.0, "skipped": 2.0},
		apitest.DecodeStatus(t, ts.Post(seekQ, `{"toEnd":true}`), 200))
	require.Equal(t, 204, ts.Get("/api/v1/pop/queue/q?consumerGroup=g").Status)
	late := ts.Post("/api/v1/ack", `{"transactionId":"`+id+`","partitionId":"`+partition+`","consumerGroup":"g","leaseId":"`+lease+`"}`)
	require.Contains(t, string(late.Body), "invalid or expired lease", "a late ack of a lease that a seek ended")

	// Back to a time, and one partition.
	require.Equal(t, map[string]any{"success": true, "consumerGroup": "g", "queueName": "q", "seekToEnd": false, "targetTimestamp": "2020-01-01T00:00:00.000Z", "partitionsUpdated": 1.0, "skipped": 0.0},
		apitest.DecodeStatus(t, ts.Post(seekQ, `{"timestamp":"2020-01-01T01:00:00+01:00"}`), 200))
	_, id, _ = popOne(ts, t, "/api/v1/pop/queue/q?consumerGroup=g&batch=1")
	require.Equal(t, "a", id)
	want := map[string]any{"success": true, "consumerGroup": "g", "queueName": "q", "partitionName": "p", "seekToEnd": true, "targetTimestamp": nil, "updated": true, "skipped": 2.0}
	require.Equal(t, want, apitest.DecodeStatus(t, ts.Post(seekP, ""), 200), "no body is the end")
	require.Equal(t, 204, ts.Get("/api/v1/pop/queue/q?consumerGroup=g").Status)
	want["seekToEnd"], want["targetTimestamp"], want["skipped"] = false, "2020-01-01T00:00:00.000Z", 0.0
	require.Equal(t, want, apitest.DecodeStatus(t, ts.Post(seekP, `{"timestamp":"2020-01-01"}`), 200))
	_, id, _ = popOne(ts, t, "/api/v1/pop/queue/q?consumerGroup=g&batch=1")
	require.Equal(t, "a", id)
	// A group that never popped gets its cursor.
	apitest.DecodeStatus(t, ts.Post("/api/v1/consumer-groups/h/queues/q/seek", `{"toEnd":true}`), 200)
	require.Equal(t, 204, ts.Get("/api/v1/pop/queue/q?consumerGroup=h&subscriptionMode=all").Status)
}

func TestSeekPastABlockingMessage(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushSeries("q", "p", 5)
	const pop, seek = "consumerGroup=g&subscriptionMode=all&batch=1", "/api/v1/consumer-groups/g/queues/q/partitions/p/seek"
	for _, status := range []string{"completed", "failed", "failed"} {
		ts.AckAll(ts.Pop("q", pop), status)
	}
	ts.Take("q", pop)
	position := func() wire.PartitionState {
		state := apitest.DecodeOK[wire.PartitionPage](t, ts.Get("/api/v1/resources/queues/q/partitions?consumerGroup=g")).Partitions[0]
		state.LagSeconds = 0 // grows with time
		return state
	}
	blocked := position()
	require.Equal(t, []any{int64(1), int64(4), int32(3), int32(2)}, []any{blocked.NextOffset, blocked.Lag, blocked.Deliveries, blocked.Failures})
	require.NotNil(t, blocked.LeaseExpiresAt)
	for target, want := range map[string]wire.SeekPreview{
		`"offset":2`:             {Partitions: 1, Skipped: 1, LeasesEnded: 1},
		`"offset":1`:             {LeasesEnded: 1},
		`"toEnd":true`:           {Partitions: 1, Skipped: 4, LeasesEnded: 1},
		`"timestamp":"earliest"`: {Partitions: 1, Repeated: 1, LeasesEnded: 1},
	} {
		require.Equal(t, &want, apitest.DecodeOK[wire.SeekPartitionResponse](t, ts.Post(seek, `{"dryRun":true,`+target+`}`)).Preview, target)
	}
	for target, status := range map[string]int{
		`"offset":6`: 400, `"offset":-1`: 400, `"offset":2,"toEnd":true`: 400, `"offset":2,"timestamp":"now"`: 400, `"offset":1,"expectedOffset":0`: 409,
	} {
		require.Equal(t, status, ts.Post(seek, `{`+target+`}`).Status, target)
		require.Equal(t, status, ts.Post(seek, `{"dryRun":true,`+target+`}`).Status, target)
	}
	const other = "/api/v1/consumer-groups/other/queues/q/seek"
	require.Equal(t, 400, ts.Post(other, `{"offset":1}`).Status)
	require.EqualValues(t, 5, apitest.DecodeOK[wire.SeekResponse](t, ts.Post(other, `{"toEnd":true,"dryRun":true}`)).Preview.Skipped)
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.log_consumers`), "a dry run creates no cursor")
	require.Equal(t, blocked, position())

	require.True(t, apitest.DecodeOK[wire.SeekPartitionResponse](t, ts.Post(seek, `{"offset":2,"expectedOffset":1}`)).Updated)
	require.EqualValues(t, 2, ts.Pop("q", pop).Messages[0].Offset)
}

// A new subscription time applies to partitions without a cursor. A group can be deleted with or without its
// registration.
func TestGroupsAreResubscribedAndDeleted(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const sub, group = "/api/v1/consumer-groups/g/subscription", "/api/v1/consumer-groups/g"
	for body, field := range map[string]string{`{}`: "subscriptionTimestamp", `{"subscriptionTimestamp":""}`: "subscriptionTimestamp", `{"subscriptionTimestamp":null}`: "subscriptionTimestamp",
		`{"subscriptionTimestamp":"soon"}`: "subscriptionTimestamp", `{"subscriptionTimestamp":5}`: "subscriptionTimestamp", `nonsense`: ""} {
		e := ts.Post(sub, body)
		require.Equal(t, 400, e.Status, body)
		require.Equal(t, field, e.Failure(t).Invalid, body)
	}
	require.Equal(t, map[string]any{"success": true, "consumerGroup": "g", "newTimestamp": "2030-01-01T00:00:00.000Z", "rowsUpdated": 0.0},
		apitest.DecodeStatus(t, ts.Post(sub, `{"subscriptionTimestamp":"2030-01-01"}`), 200), "never popped")
	require.Equal(t, map[string]any{"success": true, "consumerGroup": "g", "deletedPartitions": 0.0, "metadataDeleted": true}, apitest.DecodeStatus(t, ts.Send("DELETE", group, ""), 200))

	apitest.PushIDs(ts, "q", "p", "a")
	apitest.PushIDs(ts, "other", "p", "x")
	for _, queue := range []string{"q", "other"} {
		require.Equal(t, 204, ts.Get("/api/v1/pop/queue/"+queue+"?consumerGroup=g&subscriptionMode=new").Status)
	}
	require.Equal(t, 2.0, apitest.DecodeStatus(t, ts.Post(sub, `{"subscriptionTimestamp":"2030-01-01"}`), 200).(map[string]any)["rowsUpdated"])
	apitest.PushIDs(ts, "q", "late", "b")
	require.Equal(t, 204, ts.Get("/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all").Status, "a late partition begins at the stored time")
	apitest.PushIDs(ts, "q", "p", "c")
	_, id, _ := popOne(ts, t, "/api/v1/pop/queue/q?consumerGroup=g")
	require.Equal(t, "c", id, "no cursor moved")

	// The kept subscription time applies again. It is in the future, so all cursors start at the head.
	require.Equal(t, map[string]any{"success": true, "consumerGroup": "g", "queueName": "q", "deletedPartitions": 2.0, "metadataDeleted": false},
		apitest.DecodeStatus(t, ts.Send("DELETE", group+"/queues/q?deleteMetadata=no", ""), 200))
	require.Equal(t, 204, ts.Get("/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&partitions=0").Status)
	require.Equal(t, 3.0, apitest.DecodeStatus(t, ts.Send("DELETE", group, ""), 200).(map[string]any)["deletedPartitions"], "two of q, one of other")
	_, id, _ = popOne(ts, t, "/api/v1/pop/queue/q/partition/p?consumerGroup=g&subscriptionMode=all")
	require.Equal(t, "a", id, "a new group replays")
	require.Equal(t, 0.0, apitest.DecodeStatus(t, ts.Send("DELETE", group+"/queues/nowhere", ""), 200).(map[string]any)["deletedPartitions"])
	require.Equal(t, "deleteMetadata", ts.Send("DELETE", group+"?deleteMetadata=maybe", "").Failure(t).Invalid)
	for _, target := range []string{group, group + "/queues/q"} {
		bad := strings.Replace(target, "/g", "/g%00", 1)
		require.Equal(t, 400, ts.Send("DELETE", bad, "").Status)
	}
}

// A group that subscribed to new messages and keeps its registration does not receive older ones after it is deleted.
func TestDeletedGroupKeepsItsSubscriptionTime(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	apitest.PushIDs(ts, "q", "p", "old")
	require.Equal(t, 204, ts.Get("/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=new").Status)
	apitest.PushIDs(ts, "q", "p", "fresh")
	_, id, _ := popOne(ts, t, "/api/v1/pop/queue/q?consumerGroup=g")
	require.Equal(t, "fresh", id)
	apitest.DecodeStatus(t, ts.Send("DELETE", "/api/v1/consumer-groups/g?deleteMetadata=false", ""), 200)
	_, id, _ = popOne(ts, t, "/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all")
	require.Equal(t, "fresh", id, "since the subscription, not all")
}

func TestGroupRoutesDecodeNamesInPaths(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const unexpected = "a/b %?#ü"
	const path = "a%2Fb%20%25%3F%23%C3%BC"
	apitest.PushIDs(ts, unexpected, unexpected, "a")
	got := apitest.DecodeStatus(t, ts.Post("/api/v1/consumer-groups/"+path+"/queues/"+path+"/partitions/"+path+"/seek", ""), 200).(map[string]any)
	require.Equal(t, []any{unexpected, unexpected, unexpected}, []any{got["consumerGroup"], got["queueName"], got["partitionName"]})
	detail := apitest.DecodeStatus(t, ts.Get("/api/v1/consumer-groups/"+path), 200).(map[string]any)
	require.Contains(t, detail, unexpected)
	require.Equal(t, 1.0, apitest.DecodeStatus(t, ts.Send("DELETE", "/api/v1/consumer-groups/"+path+"/queues/"+path, ""), 200).(map[string]any)["deletedPartitions"])
	// A group may be named "lagging", although a GET of that path is another route.
	apitest.DecodeStatus(t, ts.Post("/api/v1/consumer-groups/lagging/queues/"+path+"/seek", `{"toEnd":true}`), 200)
}

// A seek or deletion that ends millions of open messages takes longer than the statement timeout, and must still finish.
func TestGroupChangesOutlastTheStatementTimeout(t *testing.T) {
	t.Parallel()
	database := dbtest.New(t)
	_, err := database.Pool.Exec(t.Context(), `SELECT queen.push_v1('q', '1'), queen.pop_v1('q', 1, 'g');
		CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(1.2); RETURN NULL; END $$;
		CREATE TRIGGER slow AFTER UPDATE OR DELETE ON queen.log_consumers FOR EACH ROW EXECUTE FUNCTION public.slow()`)
	require.NoError(t, err)
	ts := apitest.NewServerOn(t, database, func(c *api.Config) { c.StatementTimeout = time.Second })
	const group = "/api/v1/consumer-groups/g"
	moved := apitest.DecodeStatus(t, ts.Post(group+"/queues/q/seek", `{"toEnd":true}`), 200)
	require.Equal(t, 1.0, moved.(map[string]any)["partitionsUpdated"])
	deleted := apitest.DecodeStatus(t, ts.Send("DELETE", group, ""), 200)
	require.Equal(t, 1.0, deleted.(map[string]any)["deletedPartitions"])
}

// A large seek or deletion takes many transactions, but is complete when it responds. If a step fails, the response
// says so, and maintenance completes it.
func TestLargeGroupChangesRunInSteps(t *testing.T) {
	t.Parallel()
	database := dbtest.New(t)
	exec := func(sql string) {
		_, err := database.Pool.Exec(t.Context(), sql)
		require.NoError(t, err)
	}
	exec(`CREATE OR REPLACE FUNCTION queen._reset_batch_size() RETURNS integer LANGUAGE sql AS 'SELECT 3';
		SELECT queen.push_v1('q', '1', 'p' || i) FROM generate_series(1, 10) i`)
	ts := apitest.NewServerOn(t, database)
	const group = "/api/v1/consumer-groups/g"
	consume := func() {
		for received := 0; received < 10; {
			popped := apitest.DecodeStatus(t, ts.Get("/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&autoAck=true&wait=true&timeout=20000"), 200)
			received += len(popped.(map[string]any)["messages"].([]any))
		}
	}
	consume()
	require.Equal(t, map[string]any{"success": true, "consumerGroup": "g", "queueName": "q", "seekToEnd": false,
		"targetTimestamp": "2000-01-01T00:00:00.000Z", "partitionsUpdated": 10.0, "skipped": 0.0},
		apitest.DecodeStatus(t, ts.Post(group+"/queues/q/seek", `{"timestamp":"2000-01-01T00:00:00Z"}`), 200))
	var transactions int
	require.NoError(t, database.Pool.QueryRow(t.Context(), `SELECT count(DISTINCT xmin::text) FROM queen.log_consumers`).Scan(&transactions))
	require.Equal(t, 4, transactions)
	consume()
	require.Equal(t, map[string]any{"success": true, "consumerGroup": "g", "deletedPartitions": 10.0, "metadataDeleted": true},
		apitest.DecodeStatus(t, ts.Send("DELETE", group, ""), 200))
	consume()

	exec(`CREATE TABLE pinned AS SELECT partition_id, consumer_group FROM queen.log_consumers ORDER BY 1 DESC LIMIT 1;
		ALTER TABLE pinned ADD FOREIGN KEY (partition_id, consumer_group) REFERENCES queen.log_consumers`)
	require.Contains(t, string(ts.Send("DELETE", group, "").Body), "paused until maintenance has completed it")
	apitest.DecodeStatus(t, ts.Post(group+"/queues/q/seek", `{"toEnd":true}`), 409)
	exec(`DROP TABLE pinned; UPDATE queen.group_resets SET continued_at = 'epoch'`)
	exec(`CALL queen.run_maintenance_v1()`)
	consume()
}
