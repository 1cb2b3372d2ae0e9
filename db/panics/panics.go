// Package panics keeps a fault in a timer or background goroutine from ending the process, which may be an application
// that embeds the server. Callers use it around a unit of work whose failure they already handle.
package panics

import (
	"context"
	"errors"
	"log/slog"
	"runtime/debug"
	"time"
)

// ErrPanicked is the result of work that panicked. The work may have taken effect in part.
var ErrPanicked = errors.New("internal error, see the server's log")

// restartPause keeps work that always panics from filling the log.
const restartPause = time.Second

// Catch returns the result of work. If work panics, it logs the cause and the stack, and returns ErrPanicked.
func Catch(log *slog.Logger, work func() error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			log.Error("background work panicked", "cause", cause, "stack", string(debug.Stack()))
			err = ErrPanicked
		}
	}()
	return work()
}

// Restart calls run, and again after each panic until ctx ends.
func Restart(ctx context.Context, log *slog.Logger, run func(context.Context)) {
	for Catch(log, func() error { run(ctx); return nil }) != nil {
		select {
		case <-ctx.Done():
			return
		case <-time.After(restartPause):
		}
	}
}
