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
)

// Start runs the server's goroutines until Stop is called or ctx ends.
func (s *Server) Start(ctx context.Context) {
	ctx, s.cancel = context.WithCancel(ctx)
	s.tasks.Go(func() { s.parts.Collector.Run(ctx) })
	context.AfterFunc(ctx, s.parts.Waiting.Close)
	if s.cfg.Listen && !s.cfg.ReadOnly { // a standby does not support LISTEN
		s.tasks.Go(func() { s.listen(ctx) })
		s.tasks.Go(func() { s.parts.Notifier.Send(ctx) })
	}
}

// Stop ends waiting pops, fails the readiness probe and waits for the server's goroutines and
// database calls, or for ctx. Run shows how to combine it with stopping an http.Server.
func (s *Server) Stop(ctx context.Context) error {
	s.parts.Drain()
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
		return fmt.Errorf("stop the server: %w", ctx.Err())
	}
	return s.closeResources()
}

// Run serves on listener until ctx ends, then stops gracefully: waiting pops return immediately,
// and other requests get Config.StopTimeout to finish.
func (s *Server) Run(ctx context.Context, listener net.Listener) error {
	if at, ok := listener.Addr().(*net.TCPAddr); ok {
		s.parts.Collector.SetPort(at.Port)
	}
	s.Start(context.WithoutCancel(ctx))
	web := s.httpServer()
	failed := make(chan error, 1)
	go func() { failed <- s.serve(web, listener) }()
	var err error
	select {
	case err = <-failed:
	case <-ctx.Done():
	}
	s.parts.Drain()
	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.cfg.StopTimeout)
	defer cancel()
	if shut := web.Shutdown(grace); shut != nil {
		web.Close()
		err = errors.Join(err, fmt.Errorf("finish running requests: %w", shut))
	}
	if errors.Is(err, http.ErrServerClosed) {
		err = nil
	}
	return errors.Join(err, s.Stop(grace))
}

func (s *Server) serve(web *http.Server, listener net.Listener) error {
	if s.certificate == nil {
		return web.Serve(listener)
	}
	web.TLSConfig = &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: s.certificate.get}
	return web.ServeTLS(listener, "", "")
}

func (s *Server) httpServer() *http.Server {
	return &http.Server{
		Handler:           s.handler,
		ReadHeaderTimeout: s.cfg.HeaderTimeout,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    64 << 10,
		ErrorLog:          slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),
	}
}
