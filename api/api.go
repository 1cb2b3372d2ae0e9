// Package api is Regent's HTTP server. It reads the configuration, connects the components in
// api/internal and runs their goroutines. The request and response types are in package wire.
// It does not fire timers or run other maintenance: an application embeds Regent with package regentserver.
//
// The server contains no SQL, leaves every decision about the log to the stored functions and
// never re-encodes a payload.
package api

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api/internal/admission"
	"regent.local/regent/api/internal/components"
	"regent.local/regent/api/internal/httpapi"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/migrate"
)

// Server serves the API. Create one with New and call Run, or give Handler to an http.Server and
// call Start and Stop.
type Server struct {
	owner
	parts components.Set

	cfg         Config
	log         *slog.Logger
	handler     http.Handler
	web         *http.Server // for Serve
	certificate *certificate // nil without REGENT_TLS_CERT

	stopping chan struct{} // closed by parts.Drain
	tasks    sync.WaitGroup
	cancel   context.CancelFunc
}

// owner is an alias so that the embedded field is not exported.
type owner = components.Owner

// New returns a server that uses an open pool. It does not start it. With a spool, it locks the
// directory until Stop and reads the state that spooling needs from the database. A nil logger
// discards the log.
func New(cfg Config, conns *pgxpool.Pool, log *slog.Logger) (*Server, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	s := &Server{cfg: cfg, log: log, stopping: make(chan struct{})}
	s.owner = components.Own(&s.parts)
	s.parts.Counters = metrics.NewCounters()
	s.parts.Drain = sync.OnceFunc(func() { close(s.stopping) })
	s.parts.Budget = admission.New(cfg.MaxInflightBytes, cfg.MaxItems)
	s.parts.Pool = pool.New(cfg.pool(), conns, s.observeCall)
	if err := s.openResources(); err != nil {
		return nil, errors.Join(err, s.closeResources())
	}
	s.buildKV()
	s.buildMessagePath()
	s.buildMetrics()
	s.parts.Exporter.Register(s.parts.KV.Collectors()...)
	s.parts.Exporter.Register(s.parts.Kafka.Collectors()...)
	if err := s.buildHandler(); err != nil {
		return nil, errors.Join(err, s.closeResources())
	}
	s.handler = httpapi.NameRelease(migrate.Release, s.withConsole(s.handler))
	s.web = s.httpServer()
	if s.parts.Spool != nil {
		if err := s.parts.Pause.Read(context.Background()); err != nil {
			log.Warn("cannot read the pause flags", "error", wire.Clip(err.Error(), 300))
		}
	}
	return s, nil
}

// Handler returns the handler for all routes. Before Start, a waiting pop wakes only for pushes
// through this server.
func (s *Server) Handler() http.Handler { return s.handler }

// DrainSpool replays the oldest part of the spool. It returns the number of records and whether
// there is nothing more to do for now. An unavailable database is not an error; after ten failures
// in a row it is tried once a second. Calls must not overlap. Without a spool it does nothing.
func (s *Server) DrainSpool(ctx context.Context) (worked int, done bool, err error) {
	return s.parts.Producer.DrainSpool(ctx)
}

// TimersFired counts the results of a step of workers.Timers and wakes the pops that wait for its messages.
func (s *Server) TimersFired(rows []db.TimerFireRow) { s.parts.Committer.TimersFired(rows) }

// WatchFeed is the workers.FeedWatcher of this server. The feed waits as a pop of its group does.
func (s *Server) WatchFeed(ctx context.Context, feed db.FeedRow, drain func(context.Context) error) error {
	source := waiting.Source{Tenant: feed.TenantID, Queue: feed.Queue}
	w := s.parts.Waiting.Enter(waiting.Key{Source: source, Group: feed.ConsumerGroup}, true)
	defer w.Leave()
	for {
		if err := drain(ctx); err != nil || !w.Wait(ctx) {
			return err
		}
	}
}

// TakeMetrics returns what the server counted since the previous flush. Until MetricsStored is
// called, it returns the same flush with again set, so that a retry counts once. Calls must not overlap.
func (s *Server) TakeMetrics() (flush db.FlushMetricsParams, again bool) {
	return s.parts.Collector.Take()
}

// MetricsStored records that the last flush is in the database.
func (s *Server) MetricsStored() { s.parts.Collector.Stored() }
