package api

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

func TestPartitionsAreSortedAndPaged(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	for i, name := range []string{"b_", "ba", "a", "c"} {
		ts.pushSeries("q", name, i+1)
	}
	ts.get("/api/v1/pop/queue/q/partition/c?consumerGroup=g&subscriptionMode=all&batch=4&autoAck=true")
	ts.get("/api/v1/pop/queue/q/partition/c?consumerGroup=slow&subscriptionMode=all&batch=2&autoAck=true")
	ts.get("/api/v1/pop/queue/q/partition/c?batch=1")
	const list = "/api/v1/resources/queues/q/partitions?"
	for query, want := range map[string]string{
		"": "a b_ ba c", "sort=lag": "a ba c b_", "sort=age": "b_ ba a c", "sort=lag&consumerGroup=g": "a ba b_",
		"prefix=b": "b_ ba", "prefix=b_": "b_", "partition=b": "", "partition=ba&sort=lag": "ba",
	} {
		require.Equal(t, want, ts.column(list+query, "partitions", "name"), query)
	}
	for _, name := range []string{"z", "y", "x", "b_"} {
		ts.pushSeries("q", name, 1)
	}
	ts.get("/api/v1/pop/queue/q/partition/b_?consumerGroup=g&subscriptionMode=all&batch=1&autoAck=true")
	require.Equal(t, "ba a c z y x b_", ts.column(list+"sort=age", "partitions", "name"), "consumed messages do not count")
	require.Equal(t, "slow", ts.column(list+"partition=c", "partitions", "consumerGroup"))
	require.Equal(t, 404, ts.get("/api/v1/resources/queues/missing/partitions").Status)
}

func TestSeekPastABlockingMessage(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.pushSeries("q", "p", 5)
	const pop, seek = "consumerGroup=g&subscriptionMode=all&batch=1", "/api/v1/consumer-groups/g/queues/q/partitions/p/seek"
	for _, status := range []string{"completed", "failed", "failed"} {
		ts.ackAll(ts.pop("q", pop), status)
	}
	ts.pop("q", pop)
	position := func() wire.PartitionState {
		state := decoded[wire.PartitionPage](t, ts.get("/api/v1/resources/queues/q/partitions?consumerGroup=g")).Partitions[0]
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
		require.Equal(t, &want, decoded[wire.SeekPartitionResponse](t, ts.post(seek, `{"dryRun":true,`+target+`}`)).Preview, target)
	}
	for target, status := range map[string]int{
		`"offset":6`: 400, `"offset":-1`: 400, `"offset":2,"toEnd":true`: 400, `"offset":2,"timestamp":"now"`: 400, `"offset":1,"expectedOffset":0`: 409,
	} {
		require.Equal(t, status, ts.post(seek, `{`+target+`}`).Status, target)
		require.Equal(t, status, ts.post(seek, `{"dryRun":true,`+target+`}`).Status, target)
	}
	const other = "/api/v1/consumer-groups/other/queues/q/seek"
	require.Equal(t, 400, ts.post(other, `{"offset":1}`).Status)
	require.EqualValues(t, 5, decoded[wire.SeekResponse](t, ts.post(other, `{"toEnd":true,"dryRun":true}`)).Preview.Skipped)
	require.Equal(t, 1, ts.count(`SELECT count(*) FROM queen.log_consumers`), "a dry run creates no cursor")
	require.Equal(t, blocked, position())

	require.True(t, decoded[wire.SeekPartitionResponse](t, ts.post(seek, `{"offset":2,"expectedOffset":1}`)).Updated)
	require.EqualValues(t, 2, ts.pop("q", pop).Messages[0].Offset)
}

func TestOptionsAndRetentionStatus(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.configure(`{"queue":"q","options":{"retentionSeconds":60}}`)
	ts.pushSeries("q", "p", 3)
	options := map[string]string{}
	for _, o := range decoded[wire.QueueOptionList](t, ts.get("/api/v1/resources/queues/q/options")).Options {
		options[o.Name] = fmt.Sprintf("%s %s", o.Value, o.Default)
		require.NotEmpty(t, o.Description, o.Name)
		require.Equal(t, !o.Enforced, strings.Contains(o.Description, "not enforced"), o.Name)
	}
	require.Subset(t, options, map[string]string{"retentionSeconds": "60 0", "cleanupPolicy": `"delete" "delete"`})
	status := decoded[wire.RetentionStatus](t, ts.get("/api/v1/resources/queues/q/retention"))
	require.Equal(t, "retentionEnabled is false", *status.InactiveBecause)
	require.EqualValues(t, 3, status.Messages)
	require.Equal(t, 404, ts.get("/api/v1/resources/queues/missing/retention").Status)
}

func TestDoctorTasksAndIdentity(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t, func(cfg *Config) { cfg.APIKeys = true })
	admin, tenant := ts.bearer(ts.key("ops", "admin", "")), ts.bearer(ts.key("ops", "admin", tenantB))
	ts.sql(`ALTER TABLE queen.log_consumers SET (autovacuum_enabled = off)`)
	ts.sql(`ALTER TABLE queen.log_partitions SET (autovacuum_enabled = off)`)
	require.Contains(t, string(admin.get("/api/v1/doctor").Body), "ALTER TABLE queen.log_consumers")
	report := decoded[wire.DoctorReport](t, admin.get("/api/v1/doctor?limit=1"))
	require.Len(t, report.Findings, 1)
	require.Greater(t, report.Total, 1)
	require.Contains(t, string(admin.get("/api/v1/system/tasks").Body), `"task":"settle"`)
	require.Equal(t, 403, tenant.get("/api/v1/doctor").Status)
	require.Equal(t, 403, tenant.get("/api/v1/system/tasks").Status)

	require.Equal(t, wire.Identity{AuthRequired: true, Subject: new("key:app"), Tenant: tenantB, Roles: []string{"read-write"},
		AccessLevels: []string{"read-write", "read-only", "write-only"}},
		decoded[wire.Identity](t, ts.bearer(ts.key("app", "read-write", tenantB)).get("/api/v1/whoami")))
	require.Equal(t, wire.Identity{Tenant: tenantA, ServerWide: true, Roles: []string{"admin"},
		AccessLevels: []string{"admin", "read-write", "read-only", "write-only"}},
		decoded[wire.Identity](t, newTestServerOn(t, ts.db).get("/api/v1/whoami")))
}
