package api

import (
	"cmp"
	"time"

	"regent.local/regent/api/internal/kv"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/quota"
)

// KVLimits holds the limits of a key-value request.
type KVLimits = kv.Config

// QuotaConfig holds the grants and rate limits of key-value and timer requests.
type QuotaConfig = quota.Config

// KVConfig holds the settings of the key-value store and of the quotas. The zero value means the defaults.
type KVConfig struct {
	Limits      KVLimits
	Quota       QuotaConfig
	ExpireEvery time.Duration // QUEEN_KV_EXPIRE_EVERY_MS: time between two deletions of expired keys
	ExpireBatch int           // QUEEN_KV_EXPIRE_BATCH: keys deleted per transaction
	UsageEvery  time.Duration // QUEEN_KV_USAGE_EVERY_MS: time between two measurements of a tenant
}

func defaultKV() KVConfig {
	return KVConfig{
		Limits:      KVLimits{MaxValueBytes: 64 << 10, MaxKeyBytes: 512, MaxOps: 256, MaxKeys: 1024, MaxReadBytes: 4 << 20, PrefixLimit: 1000},
		Quota:       QuotaConfig{MaxTenants: 10_000, Refresh: 30 * time.Second, ReleasePercent: 90, HotPercent: 80},
		ExpireEvery: time.Second, ExpireBatch: 1000, UsageEvery: 5 * time.Minute,
	}
}

// readKV reads the settings. Only a server that takes tenants from a header has grants and rate limits by default.
func readKV(env *environment, c *KVConfig, tenancyHeader bool) {
	l, q := &c.Limits, &c.Quota
	if tenancyHeader {
		q.RequireGrant, q.ServerRate = true, 2000
	}
	rateLimit := func(rateName, burstName string, rate, burst *int, defaultRate int) {
		env.number(burstName, burst, 1)
		if tenancyHeader || *burst > 0 { // a burst has no effect without a rate
			*rate = defaultRate
		}
		env.number(rateName, rate, 0)
	}
	upTo := func(name string, into *int, most int64) { *into = int(env.integer(name, int64(*into), 1, most)) }
	env.number("QUEEN_KV_MAX_VALUE_BYTES", &l.MaxValueBytes, 1)
	upTo("QUEEN_KV_MAX_KEY_BYTES", &l.MaxKeyBytes, 2048)
	env.number("QUEEN_KV_MAX_OPS_PER_CALL", &l.MaxOps, 1)
	env.number("QUEEN_KV_MAX_KEYS_PER_CALL", &l.MaxKeys, 1)
	env.number("QUEEN_KV_MAX_READ_BYTES", &l.MaxReadBytes, 1)
	env.number("QUEEN_KV_PREFIX_LIMIT", &l.PrefixLimit, 1)
	env.number("QUEEN_KV_POOL_SIZE", &l.Writers, 1)
	env.boolean("QUEEN_KV_REQUIRE_GRANT", &q.RequireGrant)
	rateLimit("QUEEN_KV_READ_RATE", "QUEEN_KV_READ_BURST", &q.ReadRate, &q.ReadBurst, 200)
	rateLimit("QUEEN_KV_WRITE_RATE", "QUEEN_KV_WRITE_BURST", &q.WriteRate, &q.WriteBurst, 100)
	env.number("QUEEN_KV_CELL_RATE", &q.ServerRate, 0)
	env.number("QUEEN_KV_MAX_TENANTS", &q.MaxTenants, 1)
	env.millis("QUEEN_KV_QUOTA_REFRESH_MS", &q.Refresh, 1)
	upTo("QUEEN_KV_QUOTA_RELEASE_PERCENT", &q.ReleasePercent, 100)
	upTo("QUEEN_KV_QUOTA_HOT_PERCENT", &q.HotPercent, 100)
	env.millis("QUEEN_KV_EXPIRE_EVERY_MS", &c.ExpireEvery, 1)
	env.number("QUEEN_KV_EXPIRE_BATCH", &c.ExpireBatch, 1)
	env.millis("QUEEN_KV_USAGE_EVERY_MS", &c.UsageEvery, 1)
}

// buildKV creates the quota gate and the key-value store.
func (s *Server) buildKV() {
	c := cmp.Or(s.cfg.KV, defaultKV())
	s.parts.Quota = quota.New(c.Quota, s.parts.Pool, s.log)
	s.parts.KV = kv.New(c.Limits, s.cfg.AcquireTimeout, s.parts.Pool, s.parts.Quota, s.log)
}

// Sweep describes one step of the loops that fire timers, delete expired keys and measure usage.
type Sweep = metrics.Sweep

// ObserveSweep records a step in the queen_sweeper series.
func (s *Server) ObserveSweep(sweep Sweep) { s.parts.Exporter.ObserveSweep(sweep) }
