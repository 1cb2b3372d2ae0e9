package regent

import (
	"log/slog"
	"os"
	ossignal "os/signal"
	"syscall"
	"time"
)

const (
	// sameSignalTime is the time within which signals count as one. A wrapper such as npm or timeout forwards a signal
	// that the whole process group has already received.
	sameSignalTime = 200 * time.Millisecond
	// exitTime is how long the application has to end a process in which handlers may still be running.
	exitTime = 5 * time.Second
)

// watchSignals calls stop for the first SIGINT or SIGTERM, and force for the second, until restore is called.
func watchSignals(logger *slog.Logger, stop, force func()) (restore func()) {
	signals := make(chan os.Signal, 1)
	ossignal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		if _, received := <-signals; !received {
			return
		}
		first := time.Now()
		stop()
		logger.Warn("regent: stopping; a second signal cancels the running handlers")
		for range signals {
			if time.Since(first) > sameSignalTime {
				exitSoon(logger)
				force()
				return
			}
		}
	}()
	return func() {
		ossignal.Stop(signals)
		close(signals)
	}
}

// exitSoon ends the process unless the application does. A handler that is still running can block its clean-up, for
// example by holding a connection of a pool that it closes.
func exitSoon(logger *slog.Logger) {
	time.AfterFunc(exitTime, func() {
		logger.Warn("regent: the process has not ended after its worker, exiting")
		os.Exit(1)
	})
}
