package metrics

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"
	"golang.org/x/sync/singleflight"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/panics"
)

// How long database results are reused, so that many scrapers cost no more than one.
const (
	databaseMaxAge = time.Second
	lagMaxAge      = 15 * time.Second
)

// ExporterConfig configures an Exporter.
type ExporterConfig struct {
	Version, Commit     string
	MaxLagSeries        int // limits each family of lag and retained bytes
	PushPaused          func() bool
	DatabaseUnavailable func() bool
	AdmissionStats      func() (limit, used, rejected int64)
	SpoolStats          func() (stats wire.BufferStats, healthy bool)
	Go                  func(func()) // runs a read in the background
}

// Exporter renders the Prometheus exposition. It is safe for concurrent use.
type Exporter struct {
	cfg       ExporterConfig
	collector *Collector
	pool      *pool.Pool
	log       *slog.Logger
	registry  *prometheus.Registry
	sweeper   sweeperSeries

	timeout  atomic.Int64 // a time.Duration
	reading  singleflight.Group
	previous atomic.Value // []byte: the result of the last read, empty if it failed

	database cache[[]byte] // all series from the database, including the next two
	lag      cache[lagSnapshot]
	activity cache[activity]
}

// NewExporter returns an exporter of the collector's metrics and those stored in the database.
func NewExporter(cfg ExporterConfig, collector *Collector, conns *pool.Pool, log *slog.Logger) *Exporter {
	x := &Exporter{cfg: cfg, collector: collector, pool: conns, log: log, registry: prometheus.NewRegistry()}
	x.database.maxAge, x.lag.maxAge = databaseMaxAge, lagMaxAge
	x.lag.background, x.activity.background = cfg.Go, cfg.Go
	x.registerCounters()
	x.registerCalls()
	x.registerTimers()
	x.registerSweeper()
	x.registerGauges()
	x.registerAdmission()
	x.SetTimeout(time.Second)
	return x
}

// SetMaxAge changes how long a scrape's database results serve later scrapes.
func (x *Exporter) SetMaxAge(age time.Duration) {
	x.database.mu.Lock()
	defer x.database.mu.Unlock()
	x.database.maxAge = age
}

// Scrape returns all series in the text format. While the database is unavailable, it returns only
// those of the process.
func (x *Exporter) Scrape(ctx context.Context) []byte {
	process, err := x.gather()
	if err != nil {
		x.log.ErrorContext(ctx, "cannot gather the process metrics", "error", err)
	}
	e := &exposition{out: process}
	writeWaiting(e, x.collector.cfg.Waiting())
	return append(e.out, x.databaseSeries(ctx)...)
}

// SetTimeout changes how long a scrape waits for the database.
func (x *Exporter) SetTimeout(d time.Duration) { x.timeout.Store(int64(d)) }

// databaseSeries returns the series from the database. If reading them takes longer than the timeout,
// it returns the previous result, and the read continues for later scrapes.
func (x *Exporter) databaseSeries(ctx context.Context) []byte {
	load := func() (any, error) {
		text, err := x.database.get(context.WithoutCancel(ctx), x.readDatabase)
		if err != nil {
			x.log.Warn("cannot read the metrics from the database", "error", wire.Clip(err.Error(), 300))
		}
		x.previous.Store(text)
		return nil, nil
	}
	read := make(chan struct{})
	x.cfg.Go(func() {
		defer close(read)
		_ = panics.Catch(x.log, func() error { _, err, _ := x.reading.Do("", load); return err })
	})
	select {
	case <-read:
	case <-ctx.Done():
	case <-time.After(time.Duration(x.timeout.Load())):
	}
	text, _ := x.previous.Load().([]byte)
	return text
}

// gather renders the series of the registry.
func (x *Exporter) gather() ([]byte, error) {
	var out bytes.Buffer
	families, err := x.registry.Gather()
	for _, family := range families {
		_, writeErr := expfmt.MetricFamilyToText(&out, family)
		err = errors.Join(err, writeErr)
	}
	return out.Bytes(), err
}

// readDatabase reads and renders the series that come from the database.
func (x *Exporter) readDatabase(ctx context.Context) ([]byte, error) {
	var replication db.ReplicationRow
	var totals db.ClusterMetricsRow
	var sinks []db.SinkStatusRow
	var timers db.TimerBacklogRow
	var schedules db.ScheduleBacklogRow
	var tasks []db.MaintenanceStatusRow
	var expired db.KVBacklogRow
	err := x.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		if replication, err = q.GetReplication(ctx); err != nil {
			return err
		}
		if sinks, err = q.ListSinkStatus(ctx, nil); err != nil {
			return err
		}
		if tasks, err = q.ListMaintenanceStatus(ctx); err != nil {
			return err
		}
		if expired, err = q.GetKVBacklog(ctx); err != nil {
			return err
		}
		if timers, err = q.TimerBacklog(ctx); err != nil {
			return err
		}
		if schedules, err = q.ScheduleBacklog(ctx); err != nil {
			return err
		}
		totals, err = q.ClusterMetrics(ctx)
		return err
	})
	if err != nil {
		return nil, err
	}
	recent, err := x.activity.getIf(ctx, func(m activity) bool { return m.isFrom(totals.UpdatedAt) },
		func(ctx context.Context) (activity, error) { return x.readActivity(ctx, totals.UpdatedAt) })
	if err != nil {
		return nil, err
	}
	lag, err := x.lag.get(ctx, x.readLag)
	if err != nil {
		return nil, err
	}
	e := &exposition{out: make([]byte, 0, 64<<10+len(recent.text)+len(recent.rows)*100)}
	writeReplication(e, &replication)
	writeCluster(e, &totals)
	writeTasks(e, tasks)
	writeTimerBacklog(e, timers)
	writeScheduleBacklog(e, schedules)
	writeKVBacklog(e, expired)
	e.out = append(e.out, recent.text...)
	recent.writeAges(e)
	writeLag(e, lag)
	writeSinks(e, sinks)
	return e.out, nil
}
