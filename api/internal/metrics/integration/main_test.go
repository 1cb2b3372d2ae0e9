// Package integration tests package metrics as part of a running server.
//
//test:slow
package integration

import (
	"testing"

	"regent.local/regent/api/internal/apitest"
)

func TestMain(m *testing.M) { apitest.Main(m) }
