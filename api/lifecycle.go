package api

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"regent.local/regent/db/panics"
)

// Start runs the server's goroutines until Stop is called or ctx ends.
func (s *Server) Start(ctx context.Context) {
	ctx, s.cancel = context.WithCancel(ctx)
	s.tasks.Go(func() { panics.Restart(ctx, s.log, s.parts.Collector.Run) })
	context.AfterFunc(ctx, s.parts.Waiting.Close)
	if s.cfg.Listen && !s.cfg.ReadOnly { // a standby does not support LISTEN
		s.tasks.Go(func() { panics.Restart(ctx, s.log, s.listen) })
		s.tasks.Go(func() { panics.Restart(ctx, s.log, s.parts.Notifier.Send) })
	}
}

// Stop ends waiting pops, fails the readiness probe and closes the listeners of Serve. It waits for their requests
// and for the server's goroutines and database calls, or for ctx. If ctx ends first, call it again to release the spool.
func (s *Server) Stop(ctx context.Context) error {
	s.parts.Drain()
	err := s.web.Shutdown(ctx)
	if err != nil {
		s.web.Close()
		err = fmt.Errorf("finish running requests: %w", err)
	}
	s.parts.Waiting.Close()
	if s.cancel != nil {
		s.cancel()
	}
	ended := make(chan struct{})
	go func() {
		s.tasks.Wait()
		close(ended)
	}()
	select {
	case <-ended:
	case <-ctx.Done():
		return errors.Join(err, fmt.Errorf("stop the server: %w", ctx.Err()))
	}
	return errors.Join(err, s.closeResources())
}

// Run starts the server and serves on listener until ctx ends, then stops gracefully: waiting pops return
// immediately, and other requests get Config.StopTimeout to finish.
//
// It runs no maintenance, and logs a warning about that. Package regentserver runs a whole server.
func (s *Server) Run(ctx context.Context, listener net.Listener) error {
	if !s.cfg.ReadOnly {
		s.log.WarnContext(ctx, "this server runs no maintenance: timers, schedules and retention need another server, "+
			"or regentserver.Start in place of api.Server.Run")
	}
	s.Start(context.WithoutCancel(ctx))
	failed := make(chan error, 1)
	go func() { failed <- s.Serve(listener) }()
	var err error
	select {
	case err = <-failed:
	case <-ctx.Done():
	}
	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.cfg.StopTimeout)
	defer cancel()
	return errors.Join(err, s.Stop(grace))
}

// Serve answers requests on listener, over TLS if Config has a certificate. It returns nil when Stop is called.
func (s *Server) Serve(listener net.Listener) (err error) {
	if at, ok := listener.Addr().(*net.TCPAddr); ok {
		s.parts.Collector.SetPort(at.Port)
	}
	if s.certificate == nil {
		err = s.web.Serve(listener)
	} else {
		err = s.web.ServeTLS(listener, "", "")
	}
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

func (s *Server) httpServer() *http.Server {
	web := &http.Server{
		Handler:           s.handler,
		ReadHeaderTimeout: s.cfg.HeaderTimeout,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    128 << 10, // the path can hold a reference, which has up to 88 KiB with the longest id
		ErrorLog:          slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),
	}
	if s.certificate != nil {
		web.TLSConfig = &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: s.certificate.get}
	}
	return web
}
