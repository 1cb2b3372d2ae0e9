package metrics

import (
	"context"
	"sync"
	"time"
)

// cache holds a value and reloads it when it is outdated. Concurrent callers share one read.
type cache[T any] struct {
	maxAge time.Duration
	// background, if set, runs reloads while callers get the outdated value.
	// Otherwise callers wait.
	background func(func())

	mu      sync.Mutex
	value   T
	read    time.Time
	reading bool
}

// get returns the value, reloading it if it is older than maxAge.
func (c *cache[T]) get(ctx context.Context, read func(context.Context) (T, error)) (T, error) {
	return c.getIf(ctx, func(T) bool { return time.Since(c.read) < c.maxAge }, read)
}

// getIf returns the value, reloading it unless valid accepts it.
func (c *cache[T]) getIf(ctx context.Context, valid func(T) bool, read func(context.Context) (T, error)) (T, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case !c.read.IsZero() && valid(c.value):
		return c.value, nil
	case c.read.IsZero() || c.background == nil:
		value, err := read(ctx)
		if err == nil {
			c.value, c.read = value, time.Now()
		}
		return value, err
	case !c.reading:
		c.reading = true
		c.background(func() {
			value, err := read(context.WithoutCancel(ctx))
			c.mu.Lock()
			defer c.mu.Unlock()
			if c.reading = false; err == nil {
				c.value, c.read = value, time.Now()
			}
		})
	}
	return c.value, nil
}
