package api

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"time"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/following"
	"regent.local/regent/api/internal/httpapi"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/notify"
	"regent.local/regent/api/internal/pause"
	"regent.local/regent/api/internal/produce"
	"regent.local/regent/api/internal/spool"
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/internal/waiting"
)

// openResources creates the components that can fail or must be closed.
func (s *Server) openResources() (err error) {
	c, p := s.cfg, &s.parts
	if c.TLSCert != "" {
		s.certificate = &certificate{certFile: c.TLSCert, keyFile: c.TLSKey}
	}
	if p.Keyring, err = encryption.NewKeyring(c.EncryptionKey, c.EncryptionKeys, s.log); err != nil {
		return err
	}
	p.Keyring.Database = p.Pool
	p.Auth, err = auth.New(auth.Config{
		JWT: c.JWT, APIKeys: c.APIKeys, SkipPaths: c.SkipPaths, TenancyHeader: c.TenancyHeader,
		Tenant: c.Tenant, RateLimit: c.RateLimit, RateBurst: c.RateBurst,
	}, p.Pool, s.log)
	if err == nil && c.BufferDir != "" {
		p.Spool, err = spool.Open(spool.Config{Dir: c.BufferDir, MaxBytes: c.BufferMaxBytes, MessagesPerFile: c.BufferEvents}, s.log)
	}
	return err
}

func (s *Server) closeResources() error {
	if s.parts.Auth != nil {
		s.parts.Auth.Close()
	}
	if s.parts.Spool != nil {
		if err := s.parts.Spool.Close(); err != nil {
			return fmt.Errorf("close the spool: %w", err)
		}
	}
	return nil
}

// observeCall receives the result of every database call.
func (s *Server) observeCall(err error) {
	if err == nil {
		s.parts.Keyring.Queues.NoteResponse()
	}
	s.parts.Counters.CountDBResult(err)
}

// buildMessagePath creates the components that push, pop and ack.
func (s *Server) buildMessagePath() {
	c, p := s.cfg, &s.parts
	p.Notifier = notify.New(p.Pool, s.log)
	p.Pause = pause.New(pause.Hooks{
		BeforeRead:          p.Keyring.Queues.Load,
		ReadFailed:          p.Keyring.Queues.LoadFailed,
		DatabaseUnavailable: func() bool { return p.Producer.DatabaseUnavailable() },
		PopChanged:          func() { p.Waiting.WakeAll() },
		Unchanged:           p.Notifier.Unchanged,
	}, p.Pool, s.log)
	p.Waiting = waiting.New(waiting.Config{
		Repair: 10 * time.Second, ProbeInitial: c.PopWaitInitial, ProbeMax: c.PopWaitMax, ProbeThreshold: c.PopWaitThreshold, ProbeFactor: c.PopWaitFactor,
	}, waiting.Deps{
		Database: p.Pool, Announcements: p.Notifier, Counters: p.Counters, Log: s.log, Tasks: &s.tasks, Stopping: s.stopping,
		WhileWaiting: p.Pause.Refresh,
	})
	p.Following = following.New(p.Pool, &s.tasks, s.log)
	batching := batch.Config{
		Flushers: c.Flushers, WaitSlots: p.Pool.WaitSlots(), Timeout: c.AcquireTimeout,
		Traffic: batch.NewTraffic(max(c.Flushers, runtime.GOMAXPROCS(0))), Tasks: &s.tasks, Log: s.log,
	}
	p.Producer = produce.New(produce.Config{
		AcquireTimeout: c.AcquireTimeout, ReplayBatch: c.BufferBatch, SkipOrdered: c.BufferSkipOrdered, BehindPooler: c.ExecMode != "cache_statement",
	}, produce.Deps{
		Pool: p.Pool, Batch: batching, Keyring: p.Keyring, Spool: p.Spool, Pause: p.Pause, Waiting: p.Waiting,
		Notifier: p.Notifier, Counters: p.Counters, Log: s.log, Tasks: &s.tasks, Stopping: s.stopping,
	})
	p.Committer = transact.New(transact.Config{
		AckRequireLease: c.AckRequireLease,
		Timers: transact.TimerLimits{
			MaxOperations: c.TimerMaxOps, MaxPayloadBytes: c.TimerMaxPayloadBytes, MaxTotalBytes: c.MaxBodyBytes, Horizon: c.TimerHorizon,
		},
	}, transact.Deps{
		Pool: p.Pool, Producer: p.Producer, Keyring: p.Keyring, KV: p.KV, Quota: p.Quota, Waiting: p.Waiting,
		Counters: p.Counters, Pause: p.Pause,
	})
	p.Consumer = consume.New(consume.Config{AcquireTimeout: c.AcquireTimeout, AckRequireLease: c.AckRequireLease}, consume.Deps{
		Pool: p.Pool, Batch: batching, Keyring: p.Keyring, Pause: p.Pause, Waiting: p.Waiting,
		Counters: p.Counters, Log: s.log,
	})
	s.buildKafka(batching)
}

func (s *Server) buildMetrics() {
	p := &s.parts
	collecting := metrics.CollectorConfig{Port: s.cfg.Port, Waiting: p.Waiting.Waiting, PoolStat: p.Pool.Pgx().Stat}
	p.Collector = metrics.NewCollector(collecting, p.Counters)
	p.Exporter = metrics.NewExporter(metrics.ExporterConfig{
		Version: s.cfg.Version, Commit: s.cfg.Commit,
		MaxLagSeries: s.cfg.MetricsLimit, PushPaused: p.Pause.PushPaused, AdmissionStats: p.Budget.Stats,
		DatabaseUnavailable: p.Producer.DatabaseUnavailable, SpoolStats: p.Spool.Stats, Go: s.tasks.Go,
	}, p.Collector, p.Pool, s.log)
}

func (s *Server) buildHandler() (err error) {
	c, p := s.cfg, &s.parts
	s.handler, p.OpenAPI, err = httpapi.New(httpapi.Config{
		Version: c.Version, Commit: c.Commit, MaxBodyBytes: c.MaxBodyBytes, BodyTimeout: c.BodyTimeout, AcquireTimeout: c.AcquireTimeout,
		PopTimeout: c.PopTimeout, SubscriptionMode: c.SubscriptionMode, MaxItems: c.MaxItems,
		MaxKVValueBytes: cmp.Or(c.KV, defaultKV()).Limits.MaxValueBytes, MaxScheduleBytes: c.TimerMaxPayloadBytes,
		CORSOrigins: c.CORSOrigins, AuthRequired: c.Guarded(), Loopback: c.local(), ReadOnly: c.ReadOnly, MaxReplicaLag: c.MaxReplicaLag,
	}, httpapi.Deps{
		KV: p.KV, Quota: p.Quota, Following: p.Following,
		Pool: p.Pool, Auth: p.Auth, Producer: p.Producer, Committer: p.Committer, Consumer: p.Consumer, Keyring: p.Keyring, Spool: p.Spool,
		Pause: p.Pause, Waiting: p.Waiting, Notifier: p.Notifier, Collector: p.Collector, Exporter: p.Exporter,
		Budget: p.Budget, Counters: p.Counters, Log: s.log, Stopping: s.stopping,
	})
	return err
}

// listen passes notifications to the components until ctx ends.
func (s *Server) listen(ctx context.Context) {
	p := &s.parts
	p.Notifier.Listen(ctx, s.cfg.ListenURL, notify.Handlers{
		Connected: func() {
			p.Pause.Invalidate()
			p.Producer.ListenerConnected()
		},
		Pushed:    p.Waiting.Poke,
		Written:   p.Waiting.Hinted,
		Deleted:   p.Waiting.Deleted,
		Stopped:   p.Consumer.HearOfStop,
		Encrypted: func(hash string) { p.Producer.QueueEncrypted(ctx, hash) },
	})
}
