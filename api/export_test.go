package api

import (
	"net"
	"net/http"
	"time"
)

// The tests are in package api_test, because package apitest imports this one. These methods exist only for them.

func (s *Server) HTTPServer() *http.Server { return s.httpServer() }

func (s *Server) Serve(web *http.Server, listener net.Listener) error { return s.serve(web, listener) }

// RecheckCertificate makes the next TLS handshake look for changed files.
func (s *Server) RecheckCertificate() { s.certificate.checked = time.Time{} }

func (c Config) Check() error { return c.check() }
