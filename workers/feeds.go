package workers

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"regent.local/regent/db"
)

const (
	// feedsEvery is how often new feeds are looked for.
	feedsEvery = time.Second
	// feedConnections limits the steps that run at once, so that many busy feeds leave connections for requests.
	feedConnections = 2
)

// FeedWatcher calls drain at once, and again whenever a feed may have messages to copy. It returns the error of drain,
// or nil when ctx ends or it can no longer watch. A server passes its WatchFeed method.
type FeedWatcher func(ctx context.Context, feed db.FeedRow, drain func(context.Context) error) error

// Feeds returns the loop that copies the messages of queues with the option feedQueue. Any number of servers may run
// it. Its step runs a further loop for each feed, and returns only when its context ends or the feeds cannot be listed.
func Feeds(q db.Querier, watch FeedWatcher, log *slog.Logger) *Loop {
	connections := semaphore.NewWeighted(feedConnections)
	loop := restIfIdle(longestRest, &Loop{Name: "feeds", Every: feedsEvery, Jitter: feedsEvery / 10, MaxBackoff: feedsEvery, Log: log})
	loop.Step = func(ctx context.Context) (Result, error) {
		var loops sync.WaitGroup
		defer loops.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		running := map[db.FeedRow]context.CancelFunc{}
		for {
			last, unchanged := run{began: time.Now()}, loop.unchanged()
			feeds, err := listFeeds(ctx, q)
			if err != nil {
				return Result{}, err
			}
			for feed, stop := range running {
				if !slices.Contains(feeds, feed) {
					stop()
					delete(running, feed)
				}
			}
			for _, feed := range feeds {
				if running[feed] == nil {
					ctx, stop := context.WithCancel(ctx)
					running[feed] = stop
					loops.Go(func() { feedLoop(q, feed, watch, connections, log).Run(ctx) })
				}
			}
			if loop.pause(ctx, last, unchanged); ctx.Err() != nil {
				return Result{Done: true}, nil
			}
		}
	}
	return loop
}

func listFeeds(ctx context.Context, q db.Querier) ([]db.FeedRow, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	return q.ListFeeds(ctx)
}

// feedLoop returns the loop of one feed.
func feedLoop(q db.Querier, feed db.FeedRow, watch FeedWatcher, connections *semaphore.Weighted, log *slog.Logger) *Loop {
	log = log.With("tenant", feed.TenantID, "queue", feed.Queue)
	steps := newLoop("feed", feedsEvery, log, func(ctx context.Context) (db.StepRow, error) {
		if err := connections.Acquire(ctx, 1); err != nil {
			return db.StepRow{}, err
		}
		defer connections.Release(1)
		row, err := q.FeedStep(ctx, feed.QueueID)
		for _, warning := range row.Warnings {
			log.Warn("a feed did not copy messages", "reason", warning)
		}
		return db.StepRow{Worked: row.Copied, Done: row.Done}, err
	})
	drain := func(ctx context.Context) error {
		_, err := steps.drain(ctx)
		return err
	}
	return &Loop{
		Name: "feed", Every: feedsEvery / 10, MaxBackoff: 5 * feedsEvery, Log: log,
		Step: func(ctx context.Context) (Result, error) { return Result{Done: true}, watch(ctx, feed, drain) },
	}
}
