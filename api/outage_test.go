package api

import (
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestPushProbeStaysReadyWhilePushesCanBeSpooled(t *testing.T) {
	t.Parallel()
	ts, link := newSpoolServer(t, t.TempDir(), func(c *Config) { c.BufferMaxBytes = 2000 })
	link.set(true)
	require.Equal(t, http.StatusServiceUnavailable, ts.get("/readyz").Status)
	require.Equal(t, http.StatusOK, ts.get("/readyz/push").Status)
	ts.buffer("q", "p", "1")
	ts.post("/api/v1/push", `{"items":[{"queue":"q","payload":"`+strings.Repeat("x", 2000)+`"}]}`)
	require.Equal(t, http.StatusServiceUnavailable, ts.get("/readyz/push").Status, "the spool is full")

	for name, c := range map[string]struct {
		dir, key string
		want     int
	}{
		"no spool":                         {"", keyA, http.StatusServiceUnavailable},
		"the encrypted queues are unknown": {t.TempDir(), "", http.StatusServiceUnavailable},
		"a key":                            {t.TempDir(), keyA, http.StatusOK},
	} {
		cfg := ts.cfg
		cfg.BufferDir, cfg.EncryptionKey = c.dir, c.key
		started := startTestServer(t, cfg, ts.pool.Pgx())
		require.Equal(t, c.want, started.get("/readyz/push").Status, name)
		started.drain()
		require.Equal(t, http.StatusServiceUnavailable, started.get("/readyz/push").Status, name)
	}
	link.set(false)
	require.Eventually(t, func() bool { return ts.get("/readyz/push").Status == http.StatusOK }, time.Minute, 10*time.Millisecond)
}

func TestScrapeDoesNotWaitForALock(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t, func(c *Config) { c.LockTimeout, c.StatementTimeout = 0, 0 }).fresh()
	ts.scraped()
	ts.exporter.SetTimeout(time.Millisecond)
	holder := ts.db.Session(t, "holder")
	holder.Exec(t, `BEGIN`)
	holder.Exec(t, `LOCK queen.stats`)
	for range 3 {
		require.Contains(t, ts.scraped(), "queen_cluster_push_requests_total", "from the previous read")
		ts.blocked()
	}
	require.Equal(t, 1, ts.count(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`), "the scrapes share one read")
}

// An empty pool has no idle connection either, so the alert must compare with the pool's limit.
func TestOutageIsNotPoolExhaustion(t *testing.T) {
	t.Parallel()
	rules, err := os.ReadFile("alerts.yaml")
	require.NoError(t, err)
	rule := regexp.MustCompile(`RegentPoolExhausted\s+expr: .*\b(\w+) >= (\w+)`).FindStringSubmatch(string(rules))
	ts, link := newCutServer(t, func(c *Config) { c.Listen = false })
	link.set(true)
	ts.pool.Pgx().Reset()
	families := ts.scraped()
	require.Less(t, value(t, families, rule[1]), value(t, families, rule[2]))
}
