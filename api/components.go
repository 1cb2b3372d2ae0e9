package api

import (
	"context"
	"fmt"
	"runtime"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/httpapi"
	"regent.local/regent/api/internal/longpoll"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/notify"
	"regent.local/regent/api/internal/pause"
	"regent.local/regent/api/internal/produce"
	"regent.local/regent/api/internal/ready"
	"regent.local/regent/api/internal/spool"
	"regent.local/regent/api/internal/transact"
)

// openResources creates the components that can fail or must be closed.
func (s *Server) openResources() (err error) {
	c := s.cfg
	if c.TLSCert != "" {
		s.certificate = &certificate{certFile: c.TLSCert, keyFile: c.TLSKey}
	}
	if s.keyring, err = encryption.NewKeyring(c.EncryptionKey, c.EncryptionKeys, s.log); err != nil {
		return err
	}
	s.auth, err = auth.New(auth.Config{
		JWT: c.JWT, APIKeys: c.APIKeys, SkipPaths: c.SkipPaths, TenancyHeader: c.TenancyHeader,
		RateLimit: c.RateLimit, RateBurst: c.RateBurst,
	}, s.pool, s.log)
	if err == nil && c.BufferDir != "" {
		s.spool, err = spool.Open(spool.Config{Dir: c.BufferDir, MaxBytes: c.BufferMaxBytes, MessagesPerFile: c.BufferEvents}, s.log)
	}
	return err
}

func (s *Server) closeResources() error {
	if s.auth != nil {
		s.auth.Close()
	}
	if s.spool != nil {
		if err := s.spool.Close(); err != nil {
			return fmt.Errorf("close the spool: %w", err)
		}
	}
	return nil
}

// observeCall receives the result of every database call.
func (s *Server) observeCall(err error) {
	if err == nil {
		s.keyring.Queues.NoteResponse()
	}
	s.counters.CountDBResult(err)
}

// buildMessagePath creates the components that push, pop and ack.
func (s *Server) buildMessagePath() {
	c := s.cfg
	s.waiters, s.notifier = longpoll.NewRegistry(), notify.New(s.pool, s.log)
	s.pause = pause.New(pause.Hooks{
		BeforeRead:          s.keyring.Queues.Load,
		ReadFailed:          s.keyring.Queues.LoadFailed,
		DatabaseUnavailable: func() bool { return s.producer.DatabaseUnavailable() },
		PopChanged:          func() { s.waiters.Notified("") },
	}, s.pool, s.log)
	s.ready = ready.New(ready.Deps{Pool: s.pool, Waiters: s.waiters, Counters: s.counters, Log: s.log, Tasks: &s.tasks})
	s.watcher = longpoll.NewWatcher(longpoll.WatcherConfig{
		Initial: c.PopWaitInitial, Max: c.PopWaitMax, Threshold: c.PopWaitThreshold, Factor: c.PopWaitFactor,
		BeforePoll: s.pause.Refresh, Skip: s.ready.IsListed,
	}, s.waiters, s.pool, s.log)
	batching := batch.Config{
		Flushers: c.Flushers, WaitSlots: s.pool.WaitSlots(), Timeout: c.AcquireTimeout,
		Traffic: batch.NewTraffic(max(c.Flushers, runtime.GOMAXPROCS(0))), Tasks: &s.tasks,
	}
	s.producer = produce.New(produce.Config{
		AcquireTimeout: c.AcquireTimeout, ReplayBatch: c.BufferBatch, BehindPooler: c.ExecMode != "cache_statement",
	}, produce.Deps{
		Pool: s.pool, Batch: batching, Keyring: s.keyring, Spool: s.spool, Pause: s.pause, Waiters: s.waiters,
		Ready: s.ready, Notifier: s.notifier, Counters: s.counters, Log: s.log, Tasks: &s.tasks, Stopping: s.stopping,
	})
	s.committer = transact.New(transact.Config{
		AckRequireLease: c.AckRequireLease,
		Timers: transact.TimerLimits{
			MaxOperations: c.TimerMaxOps, MaxPayloadBytes: c.TimerMaxPayloadBytes, MaxTotalBytes: c.MaxBodyBytes, Horizon: c.TimerHorizon,
		},
	}, transact.Deps{
		Pool: s.pool, Producer: s.producer, Keyring: s.keyring, KV: s.kv, Quota: s.quota, Waiters: s.waiters,
		Ready: s.ready, Counters: s.counters,
	})
	s.consumer = consume.New(consume.Config{AcquireTimeout: c.AcquireTimeout, AckRequireLease: c.AckRequireLease}, consume.Deps{
		Pool: s.pool, Batch: batching, Keyring: s.keyring, Pause: s.pause, Waiters: s.waiters,
		Ready: s.ready, Counters: s.counters, Log: s.log, Stopping: s.stopping,
	})
}

func (s *Server) buildMetrics() {
	s.collector = metrics.NewCollector(metrics.CollectorConfig{
		Port: s.cfg.Port, Waiting: s.waiters.Waiting, PoolStat: s.pool.Pgx().Stat,
	}, s.counters)
	s.exporter = metrics.NewExporter(metrics.ExporterConfig{
		MaxLagSeries: s.cfg.MetricsLimit, PushPaused: s.pause.PushPaused, AdmissionStats: s.budget.Stats,
		DatabaseUnavailable: s.producer.DatabaseUnavailable, SpoolStats: s.spool.Stats, Go: s.tasks.Go,
	}, s.collector, s.pool, s.log)
}

func (s *Server) buildHandler() (err error) {
	c := s.cfg
	s.handler, s.openAPI, err = httpapi.New(httpapi.Config{
		Version: c.Version, MaxBodyBytes: c.MaxBodyBytes, BodyTimeout: c.BodyTimeout, AcquireTimeout: c.AcquireTimeout,
		PopTimeout: c.PopTimeout, SubscriptionMode: c.SubscriptionMode, MaxItems: c.MaxItems,
		CORSOrigins: c.CORSOrigins, AuthRequired: c.Guarded(), Loopback: c.local(), ReadOnly: c.ReadOnly, MaxReplicaLag: c.MaxReplicaLag,
	}, httpapi.Deps{
		KV: s.kv, Quota: s.quota,
		Pool: s.pool, Auth: s.auth, Producer: s.producer, Committer: s.committer, Consumer: s.consumer, Keyring: s.keyring, Spool: s.spool,
		Pause: s.pause, Waiters: s.waiters, Notifier: s.notifier, Collector: s.collector, Exporter: s.exporter,
		Budget: s.budget, Counters: s.counters, Log: s.log, Stopping: s.stopping,
	})
	return err
}

// listen passes notifications to the components until ctx ends.
func (s *Server) listen(ctx context.Context) {
	s.notifier.Listen(ctx, s.cfg.ListenURL, notify.Handlers{
		Connected: func() {
			s.waiters.Notified("")
			s.pause.Invalidate()
			s.producer.ListenerConnected()
		},
		Pushed: func(hash string) {
			s.ready.Poke()
			s.waiters.Notified(hash)
		},
		Deleted:   s.waiters.Deleted,
		Encrypted: func(hash string) { s.producer.QueueEncrypted(ctx, hash) },
	})
}
