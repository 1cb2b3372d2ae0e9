package api

import (
	"fmt"
	"net/http"

	"regent.local/regent/api/console"
)

// Values of Config.Console. The empty string means ConsoleOn.
const (
	ConsoleOn       = "on"
	ConsoleReadOnly = "read-only"
	ConsoleOff      = "off"
)

func (c Config) checkConsole() error {
	switch c.Console {
	case "", ConsoleOn, ConsoleReadOnly, ConsoleOff:
		return nil
	}
	return fmt.Errorf("REGENT_CONSOLE must be on, read-only or off, got %q", c.Console)
}

// withConsole adds the web console to the API's handler.
func (s *Server) withConsole(api http.Handler) http.Handler {
	if s.cfg.Console == ConsoleOff {
		return api
	}
	readOnly := s.cfg.ReadOnly || s.cfg.Console == ConsoleReadOnly
	version := s.cfg.Version
	if s.cfg.Commit != "" {
		version += " (" + s.cfg.Commit + ")"
	}
	return console.New(console.Config{ReadOnly: readOnly, UserHeader: s.cfg.ConsoleUserHeader, Version: version, Log: s.log,
		Database: s.parts.Pool.WriteLocally}, api)
}
