package metrics

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// sampleEvery is the interval between samples of the gauges.
const sampleEvery = time.Second

// CollectorConfig configures a Collector.
type CollectorConfig struct {
	Port     int                           // identifies the server in stored metrics, with the host name
	Waiting  func() map[ident.QueueKey]int // returns the waiting pops by queue
	PoolStat func() *pgxpool.Stat
}

// Collector samples the process and turns the counters into increments for the database. Pushes,
// pops and acks never take its lock.
type Collector struct {
	cfg      CollectorConfig
	counters *Counters
	began    time.Time
	hostname string
	port     atomic.Int32

	mu      sync.Mutex
	pending *db.FlushMetricsParams // taken, but not known to be stored
	stored  [numCounters]int64
	retired []retiredQueue
	samples samples
	delay   float64 // moving average of the timer delay, in milliseconds
}

// NewCollector returns a collector of counters. Call Run to start sampling.
func NewCollector(cfg CollectorConfig, counters *Counters) *Collector {
	c := &Collector{cfg: cfg, counters: counters, began: time.Now()}
	c.hostname, _ = os.Hostname() // empty if unknown
	c.SetPort(cfg.Port)
	return c
}

// SetPort sets the port that identifies the server in stored metrics.
func (c *Collector) SetPort(port int) { c.port.Store(int32(port)) }

// samples aggregates the samples since the last flush.
type samples struct {
	n            int
	delay        aggregate
	free, size   aggregate
	active, rss  aggregate
	user, system aggregate
	uptime       aggregate
	last         usage
	seen         time.Time
}

// aggregate summarizes the samples of one value.
type aggregate struct {
	Avg  float64 `json:"avg"`
	Min  float64 `json:"min"`
	Max  float64 `json:"max"`
	Last float64 `json:"last"`
}

// observe adds sample number n, counted from 1.
func (s *aggregate) observe(n int, value float64) {
	if n == 1 {
		*s = aggregate{value, value, value, value}
		return
	}
	s.Avg += (value - s.Avg) / float64(n)
	s.Min, s.Max, s.Last = min(s.Min, value), max(s.Max, value), value
}

// usage is the resource usage of the process.
type usage struct {
	user, system time.Duration // CPU time since the start
	rss          int64         // current resident bytes
}

// Run takes a sample every second until ctx ends.
func (c *Collector) Run(ctx context.Context) {
	ticker := time.NewTicker(sampleEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case due := <-ticker.C:
			c.Sample(time.Since(due))
		}
	}
}

// sampleOnce takes a sample if there was none since the last flush.
func (c *Collector) sampleOnce() {
	c.mu.Lock()
	none := c.samples.n == 0
	c.mu.Unlock()
	if none {
		c.Sample(0)
	}
}

// Sample takes one sample. delay is how late its timer fired, which shows a lack of CPU.
func (c *Collector) Sample(delay time.Duration) {
	for queue, n := range c.cfg.Waiting() {
		if queue.Queue != ident.DiscoveryQueue {
			c.counters.Queue(ByName(queue)).Add(queueWaiting, n)
		}
	}
	stat, used, now := c.cfg.PoolStat(), processUsage(), time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	m := &c.samples
	m.n++
	ms := float64(delay.Microseconds()) / 1000
	c.delay += (ms - c.delay) / 10
	m.delay.observe(m.n, ms)
	m.size.observe(m.n, float64(stat.TotalConns()))
	m.free.observe(m.n, float64(stat.IdleConns()))
	m.active.observe(m.n, float64(stat.AcquiredConns()))
	m.rss.observe(m.n, float64(used.rss))
	m.uptime.observe(m.n, now.Sub(c.began).Seconds())
	since := c.began
	if !m.seen.IsZero() {
		since = m.seen
	}
	percent := func(spent time.Duration) float64 { // in hundredths of a percent
		return float64(spent) * 100 * 100 / float64(max(now.Sub(since), time.Microsecond))
	}
	m.user.observe(m.n, percent(used.user-m.last.user))
	m.system.observe(m.n, percent(used.system-m.last.system))
	m.last, m.seen = used, now
}

// Summary returns the totals of this process. It does not query the database.
func (c *Collector) Summary() wire.ProcessMetrics {
	stat, get := c.cfg.PoolStat(), c.counters.Get
	return wire.ProcessMetrics{
		Uptime:   time.Since(c.began).Seconds(),
		Requests: wire.Throughput{Total: get(PushRequests) + get(PopRequests) + get(AckRequests)},
		Messages: wire.Throughput{Total: get(PushMessages) + get(PopMessages)},
		Database: wire.PoolMetrics{PoolSize: stat.TotalConns(), IdleConnections: stat.IdleConns()},
		Memory:   wire.MemoryMetrics{RSS: processUsage().rss},
	}
}
