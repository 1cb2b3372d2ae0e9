package api

import "time"

// The tests are in package api_test, because package apitest imports this one. These methods exist only for them.

// RecheckCertificate makes the next TLS handshake look for changed files.
func (s *Server) RecheckCertificate() { s.certificate.checked = time.Time{} }

func (c Config) Check() error { return c.check() }
