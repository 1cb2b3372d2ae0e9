// Package integration tests the whole server: its guarantees, and its behavior with bad input, tenants, poolers and standbys.
package integration

import (
	"testing"

	"regent.local/regent/api/internal/apitest"
)

func TestMain(m *testing.M) { apitest.Main(m) }
