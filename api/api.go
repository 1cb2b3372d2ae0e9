// Package api is Regent's HTTP server. It reads the configuration, connects the components in
// api/internal and runs their goroutines. The request and response types are in package wire.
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

	"github.com/danielgtaylor/huma/v2"
	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api/internal/admission"
	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/kv"
	"regent.local/regent/api/internal/longpoll"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/notify"
	"regent.local/regent/api/internal/pause"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/produce"
	"regent.local/regent/api/internal/quota"
	"regent.local/regent/api/internal/ready"
	"regent.local/regent/api/internal/spool"
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// Server serves the API. Create one with New and call Run, or give Handler to an http.Server and
// call Start and Stop.
type Server struct {
	cfg     Config
	log     *slog.Logger
	handler http.Handler
	openAPI *huma.OpenAPI

	pool        *pool.Pool
	auth        *auth.Authenticator
	budget      *admission.Budget
	keyring     *encryption.Keyring
	spool       *spool.Spool // nil without FILE_BUFFER_DIR
	pause       *pause.Flags
	waiters     *longpoll.Registry
	ready       *ready.Tracker
	watcher     *longpoll.Watcher
	notifier    *notify.Notifier
	producer    *produce.Producer
	committer   *transact.Committer
	consumer    *consume.Consumer
	quota       *quota.Gate
	kv          *kv.Store
	counters    *metrics.Counters
	collector   *metrics.Collector
	exporter    *metrics.Exporter
	certificate *certificate // nil without REGENT_TLS_CERT

	stopping chan struct{}
	drain    func() // closes stopping, which fails the readiness probe and ends waiting pops
	tasks    sync.WaitGroup
	cancel   context.CancelFunc
}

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
	s := &Server{cfg: cfg, log: log, stopping: make(chan struct{}), counters: metrics.NewCounters(cfg.Uncounted)}
	s.drain = sync.OnceFunc(func() { close(s.stopping) })
	s.budget = admission.New(cfg.MaxInflightBytes, cfg.MaxItems)
	s.pool = pool.New(cfg.pool(), conns, s.observeCall)
	if err := s.openResources(); err != nil {
		return nil, errors.Join(err, s.closeResources())
	}
	s.buildKV()
	s.buildMessagePath()
	s.buildMetrics()
	s.exporter.Register(s.kv.Collectors()...)
	if err := s.buildHandler(); err != nil {
		return nil, errors.Join(err, s.closeResources())
	}
	s.handler = s.withConsole(s.handler)
	if s.spool != nil {
		if err := s.pause.Read(context.Background()); err != nil {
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
	return s.producer.DrainSpool(ctx)
}

// TimersFired counts the results of a step of workers.Timers and wakes the pops that wait for its messages.
func (s *Server) TimersFired(rows []db.TimerFireRow) { s.committer.TimersFired(rows) }

// TakeMetrics returns what the server counted since the previous flush. Until MetricsStored is
// called, it returns the same flush with again set, so that a retry counts once. Calls must not overlap.
func (s *Server) TakeMetrics() (flush db.FlushMetricsParams, again bool) { return s.collector.Take() }

// MetricsStored records that the last flush is in the database.
func (s *Server) MetricsStored() { s.collector.Stored() }
