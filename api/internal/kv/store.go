// Package kv executes key-value requests: it applies the quotas, calls the stored functions and counts the results.
package kv

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/quota"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/connect"
)

// Config holds the limits of a request.
type Config struct {
	MaxValueBytes int // QUEEN_KV_MAX_VALUE_BYTES
	MaxKeyBytes   int // QUEEN_KV_MAX_KEY_BYTES: at most 2048
	MaxOps        int // QUEEN_KV_MAX_OPS_PER_CALL
	MaxKeys       int // QUEEN_KV_MAX_KEYS_PER_CALL
	MaxReadBytes  int // QUEEN_KV_MAX_READ_BYTES: values returned by getMany, getPrefix and listing
	PrefixLimit   int // QUEEN_KV_PREFIX_LIMIT: keys on a page of getPrefix
	Writers       int // QUEEN_KV_POOL_SIZE: connections that writes may occupy; 0 is a quarter of the pool
}

// Store executes key-value requests. It is safe for concurrent use.
type Store struct {
	cfg                       Config
	limits, transactionLimits json.RawMessage
	pool                      *pool.Pool
	gate                      *quota.Gate
	log                       *slog.Logger
	series                    series

	// Writes to a locked key must not take every connection from pushes and pops.
	writers        chan struct{}
	waiting        atomic.Int64
	acquireTimeout time.Duration
}

// New returns a store whose writes wait at most acquireTimeout for their turn.
func New(cfg Config, acquireTimeout time.Duration, conns *pool.Pool, gate *quota.Gate, log *slog.Logger) *Store {
	return &Store{
		cfg: cfg, limits: cfg.limits(cfg.MaxKeys, false), transactionLimits: cfg.limits(min(cfg.MaxKeys, transactionKeys), true),
		pool: conns, gate: gate, log: log, series: newSeries(),
		writers: make(chan struct{}, cmp.Or(cfg.Writers, conns.WaitSlots())), acquireTimeout: acquireTimeout,
	}
}

// Apply executes a batch. It returns the array of results, or the required operation that rolled the batch back.
func (s *Store) Apply(ctx context.Context, tenant uuid.UUID, b *Batch) (results json.RawMessage, failed *wire.KVPrecondition, err error) {
	began := time.Now()
	err = s.run(ctx, tenant, b, func(ctx context.Context, q db.Querier) (err error) {
		results, err = q.ApplyKVWithLimits(ctx, db.ApplyKVWithLimitsParams{Operations: b.Operations, Limits: b.Limits, TenantID: tenant})
		b.record(results)
		return err
	})
	s.Count(b, results, err)
	if failed = Precondition(err); err == nil || failed != nil {
		s.observe(b, time.Since(began))
		return results, failed, nil
	}
	e := s.convert(ctx, err)
	if b.Cost.KVWrite && !pool.NotCommitted(err) {
		e.Reason, e.Retryable = "kv_"+wire.OutcomeUnknown, false // a repeated incr would count twice
	}
	return nil, nil, e
}

// listing has the cost of a request that lists keys or namespaces.
var listing = &Batch{Cost: quota.Call{KVRead: true}}

// List returns a page of keys as JSON.
func (s *Store) List(ctx context.Context, tenant uuid.UUID, r wire.KVListRequest) (page json.RawMessage, err error) {
	maxBytes := int32(s.cfg.MaxReadBytes)
	err = s.run(ctx, tenant, listing, func(ctx context.Context, q db.Querier) (err error) {
		page, err = q.GetKVPage(ctx, db.GetKVPageParams{
			Namespace: r.Namespace, Prefix: r.Prefix, After: r.After, MaxRows: r.Limit, KeysOnly: r.KeysOnly,
			IncludeExpired: r.IncludeExpired, MaxBytes: &maxBytes, TenantID: &tenant,
		})
		return err
	})
	if err != nil {
		return nil, s.convert(ctx, err)
	}
	return page, nil
}

// Namespaces returns the namespaces that have keys.
func (s *Store) Namespaces(ctx context.Context, tenant uuid.UUID) ([]wire.KVNamespace, error) {
	var rows []db.KVNamespaceRow
	err := s.run(ctx, tenant, listing, func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.ListKVNamespaces(ctx, &tenant)
		return err
	})
	if err != nil {
		return nil, s.convert(ctx, err)
	}
	namespaces := make([]wire.KVNamespace, len(rows))
	for i, row := range rows {
		namespaces[i] = wire.KVNamespace(row)
	}
	return namespaces, nil
}

// run calls fn if the quotas admit the batch.
func (s *Store) run(ctx context.Context, tenant uuid.UUID, b *Batch, fn func(context.Context, db.Querier) error) (err error) {
	defer func() { s.countRejection(err) }()
	refund, err := s.gate.Admit(ctx, tenant, b.Cost)
	if err != nil {
		return err
	}
	if !b.Cost.KVWrite {
		return s.pool.Read(ctx, fn)
	}
	if err = s.acquireWriter(ctx); err == nil {
		defer func() { <-s.writers }()
		err = s.write(ctx, b, fn)
	}
	if err != nil && pool.NotCommitted(err) {
		refund()
	}
	return err
}

// write calls fn and waits for the standbys, unless its commit already has. A failed condition writes nothing, but
// clients take it as proof of an earlier commit.
func (s *Store) write(ctx context.Context, b *Batch, fn func(context.Context, db.Querier) error) error {
	return s.pool.CallConn(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		err := fn(ctx, db.New(connect.UTF8(s.pool.LimitLockWaits(conn))))
		if err == nil && !b.wrote || Precondition(err) != nil {
			return cmp.Or(s.pool.AwaitReplication(ctx, conn), err)
		}
		return err
	})
}

func (s *Store) acquireWriter(ctx context.Context) error {
	s.waiting.Add(1)
	defer s.waiting.Add(-1)
	select {
	case s.writers <- struct{}{}:
		return nil
	case <-time.After(s.acquireTimeout):
		return pool.ErrNoConnection
	case <-ctx.Done():
		return ctx.Err()
	}
}
