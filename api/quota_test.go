package api

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/quota"
	"regent.local/regent/api/wire"
)

const kvSwitches = "/api/v1/system/kv-timers"

// setQuota replaces the default tenant's quota and makes the server read it.
func (ts *testServer) setQuota(arguments string) (status wire.KVSwitches) {
	ts.sql("SELECT queen.set_kv_quota_v1(" + arguments + ")")
	ts.get(kvSwitches).into(ts.t, &status)
	return status
}

// tryPut stores a key and returns "ok", or the status and error.
func (ts *testServer) tryPut(key any) string {
	r := ts.send("PUT", fmt.Sprint("/api/v1/kv/n/", key), kvForever)
	require.Equal(ts.t, r.Status == 429 || r.Status == 503, r.Header.Get("Retry-After") != "")
	if r.Status == 200 {
		return "ok"
	}
	return fmt.Sprint(r.Status, " ", r.failure(ts.t).Text)
}

func TestKVSwitchStopsServersButNotSQL(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	other := newTestServerOn(t, ts.db)
	require.Equal(t, "ok", other.tryPut("k"))
	require.Equal(t, 400, ts.post(kvSwitches, `{"enabled":false}`).Status)
	require.Equal(t, 400, ts.post(kvSwitches, `{"kv":"no"}`).Status)
	require.Contains(t, string(ts.post(kvSwitches, `{"kv":false}`).Body), `"kvEnabled":false,"timersScheduleEnabled":true,"timersFireEnabled":true`)
	require.Equal(t, "503 kv_disabled", ts.tryPut("k"))
	require.Eventually(t, func() bool { return other.get("/api/v1/kv/n/k").Status == 503 }, time.Minute, 50*time.Millisecond)
	require.Contains(t, string(ts.get("/metrics/prometheus").Body), `queen_kv_read_rejected_total{reason="disabled"} 1`)

	ts.setQuota("p_max_rows => 0, p_enabled => false")
	require.Equal(t, 1, ts.count(`SELECT count(*) FROM queen.kv_put_v1('queen-s3', 'pointer', '1')`))
	ts.setQuota("")
	ts.post(kvSwitches, `{"kv":true}`)
	require.Equal(t, "ok", ts.tryPut("k"))
}

func TestQuotaLimitsKeys(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	require.False(t, ts.setQuota("p_max_rows => 20").QuotaHot)
	for range 45 {
		require.Equal(t, "ok", ts.tryPut(0), "overwrites do not use up the quota")
	}
	ts.setQuota("p_max_rows => 20")
	for key := 1; key < 20; key++ {
		require.Equal(t, "ok", ts.tryPut(key))
	}
	require.Equal(t, "403 kv_quota_exceeded", ts.tryPut(20))
	require.True(t, *ts.kvKey("GET", "0", "").Found)
	require.True(t, *ts.kvKey("DELETE", "0", "").Applied)
	require.True(t, ts.setQuota("p_max_rows => 20").QuotaHot)
	require.Equal(t, "403 kv_quota_exceeded", ts.tryPut(20), "95% is still full")
	ts.kvKey("DELETE", "1", "")
	require.Eventually(t, func() bool { return ts.tryPut(20) == "ok" }, time.Minute, 100*time.Millisecond)
	ts.setQuota("p_max_bytes => 10")
	require.Equal(t, "403 kv_quota_exceeded", ts.tryPut(21))
}

func TestQuotaGrantsAndRates(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t, func(c *Config) {
		c.TenancyHeader, c.TrustedProxy, c.KV.Quota.RequireGrant, c.KV.Quota.MaxTenants = true, true, true, 1
	})
	require.Equal(t, "403 feature_gated", ts.tryPut("k"))
	require.False(t, *ts.kvKey("GET", "k", "").Found)
	require.Equal(t, 1, ts.setQuota("p_max_writes_per_sec => 1").QuotaTenants)
	require.Equal(t, "ok", ts.tryPut("k"))
	require.Eventually(t, func() bool { return ts.tryPut("k") == "429 rate_limited" }, time.Minute, time.Millisecond)
	require.True(t, *ts.kvKey("GET", "k", "").Found)
	require.Equal(t, "503 kv_unavailable", ts.by("x-queen-tenant", tenantB).tryPut("k"))
	ts.setQuota("p_enabled => false")
	require.Equal(t, "403 feature_gated", ts.tryPut("k"))
}

func TestQuotaOfTimers(t *testing.T) {
	t.Parallel()
	ts, tenant := newTestServer(t), uuid.MustParse(tenantA)
	ts.setQuota("p_max_timers => 2, p_max_timer_horizon_s => 60")
	require.Equal(t, time.Minute, ts.quota.Horizon(tenant))
	_, err := ts.quota.Admit(t.Context(), tenant, quota.Call{Timers: 3})
	require.EqualError(t, err, "timers_quota_exceeded")
	ts.sql("DELETE FROM queen.kv_usage")
	for range 2 {
		refund, err := ts.quota.Admit(t.Context(), tenant, quota.Call{Timers: 2})
		require.NoError(t, err)
		refund()
	}
	require.Zero(t, ts.count("SELECT count(*) FROM queen.kv_usage"), "a refund makes room without a measurement")

	ts.post(kvSwitches, `{"timersSchedule":false}`)
	_, err = ts.quota.Admit(t.Context(), tenant, quota.Call{Timers: 1, InTransaction: true})
	require.EqualError(t, err, "timers_disabled")
	require.Equal(t, 403, err.(*Error).GetStatus())
}

func TestExplicitRateLimitsApplyWithoutTheTenancyHeader(t *testing.T) {
	t.Parallel()
	for name, want := range map[string][3]int{
		"QUEEN_KV_READ_RATE": {5, 0, 0}, "QUEEN_KV_WRITE_RATE": {0, 5, 0}, "QUEEN_KV_CELL_RATE": {0, 0, 5},
		"QUEEN_KV_READ_BURST": {200, 0, 0}, "QUEEN_KV_WRITE_BURST": {0, 100, 0},
	} {
		cfg, err := ConfigFromEnv(func(asked string) (string, bool) { return map[string]string{name: "5"}[asked], asked == name })
		require.NoError(t, err)
		require.Equal(t, want, [3]int{cfg.KV.Quota.ReadRate, cfg.KV.Quota.WriteRate, cfg.KV.Quota.ServerRate}, name)
	}
}
