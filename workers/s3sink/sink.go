// Package s3sink archives queues to an S3 bucket or a folder, and verifies and restores archives.
//
// A queue is copied in windows of time, each in four steps: an intent in the database, the object, its manifest, and
// the commit of the pointer. Stored functions choose the windows and reject a stale owner. Objects are never
// overwritten: after a crash, any server finishes the intent and keeps what was already uploaded. Each message is
// therefore in exactly one object.
package s3sink

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/sethvargo/go-retry"

	"regent.local/regent/db"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/dberr"
	"regent.local/regent/db/panics"
)

const (
	// parallelism is the number of queues that a server archives at once.
	parallelism = 2
	// databaseRetry is the pause after a transient database error. It is short so that the sink follows a failover.
	databaseRetry = 500 * time.Millisecond
	// bucketRetry is how long a failing request is repeated within a run. It is short so that the status shows the
	// failure and other queues get their turn.
	bucketRetry = time.Second
)

// Sink copies queues to an archive. Several servers can run the same sink; each queue has one owner at a time.
type Sink struct {
	cfg     Config
	pool    *pgxpool.Pool
	queries db.Querier
	store   store
	decrypt func(string) (string, error)
	log     *slog.Logger
	holder  string
	started time.Time
	probed  atomic.Bool
}

// New returns a sink without contacting the database or the destination. decrypt is needed only with cfg.Decrypt.
func New(cfg Config, pool *pgxpool.Pool, decrypt func(payload string) (string, error), log *slog.Logger) (*Sink, error) {
	store, err := openStore(cfg.Destination, patience{limit: bucketRetry})
	if err != nil {
		return nil, err
	}
	host, _ := os.Hostname()
	return &Sink{
		cfg: cfg, pool: pool, queries: db.New(connect.UTF8(pool)), store: store, decrypt: decrypt, log: log.With("sink", cfg.Name),
		holder: fmt.Sprintf("%s/%d/%s", host, os.Getpid(), rand.Text()[:6]), started: time.Now(),
	}, nil
}

// outcome is the result of one run on a queue.
type outcome struct {
	queue     string
	committed bool
	err       error
}

// Run archives until ctx ends. Queues take turns, one window each. Failures are logged and retried indefinitely.
func (s *Sink) Run(ctx context.Context) {
	defer s.store.close()
	s.log.Info("archiving is enabled", "destination", s.cfg.Destination.String())
	var due []string
	running, failures, finished := map[string]bool{}, backoffs{}, make(chan outcome)
	poll := time.NewTimer(0)
	defer poll.Stop()
	for {
		for ; len(due) > 0 && len(running) < parallelism; due = due[1:] {
			if queue := due[0]; !running[queue] && !time.Now().Before(failures[queue].until) {
				running[queue] = true
				go func() {
					o := outcome{queue: queue}
					o.err = panics.Catch(s.log, func() (err error) {
						o.committed, err = s.runQueue(ctx, queue)
						return err
					})
					finished <- o
				}()
			}
		}
		select {
		case <-ctx.Done():
			for range running {
				<-finished
			}
			return
		case <-poll.C:
			var err error
			due, err = s.dueQueues(ctx)
			poll.Reset(s.cfg.Poll)
			if isTransient(err) {
				poll.Reset(min(s.cfg.Poll, databaseRetry))
			} else if err != nil && ctx.Err() == nil {
				s.log.Warn("cannot list the queues to archive", "error", err)
			}
		case done := <-finished:
			delete(running, done.queue)
			failures.record(done)
			if done.committed {
				due = append(due, done.queue)
			} else if done.err != nil && ctx.Err() == nil {
				s.log.Warn("archiving failed and will be retried", "queue", done.queue, "error", done.err)
			}
		}
	}
}

func (s *Sink) dueQueues(ctx context.Context) ([]string, error) {
	args := db.SinkDueParams{Sink: s.cfg.Name, Holder: s.holder, Queues: s.cfg.Queues}
	if s.cfg.SkipBacklog {
		args.LatestMs = new(time.Since(s.started).Milliseconds())
	}
	queues, err := s.queries.SinkDue(ctx, args)
	return queues, databaseError(err)
}

// backoffs holds the queues whose last run on this server failed. Other servers may try them meanwhile.
type backoffs map[string]struct {
	failures uint64 // without the transient ones
	until    time.Time
}

func (b backoffs) record(o outcome) {
	if o.err == nil {
		delete(b, o.queue)
		return
	}
	entry, delay := b[o.queue], databaseRetry
	if !isTransient(o.err) {
		delays := retry.WithJitterPercent(20, retry.WithCappedDuration(50*time.Second, retry.NewExponential(1250*time.Millisecond)))
		delay, _ = delays(entry.failures)
		entry.failures++
	}
	entry.until = time.Now().Add(delay)
	b[o.queue] = entry
}

var (
	// errConflict means that the database and the archive disagree, which only an operator can resolve.
	errConflict = errors.New("conflict")
	errDatabase = errors.New("database")
)

// databaseError marks the error of a query, because network errors of the database and the bucket look alike.
func databaseError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(dberr.From(err), dberr.ErrConflict):
		return fmt.Errorf("%w: %w", errConflict, dberr.From(err))
	}
	return fmt.Errorf("%w: %w", errDatabase, err)
}

func isTransient(err error) bool {
	return errors.Is(err, errDatabase) && (dberr.Retryable(err) || dberr.Disconnected(err))
}
