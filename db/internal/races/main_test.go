// Package races steps concurrent sessions through the stored functions, in each order that matters.
package races

import (
	"testing"

	"regent.local/regent/db/internal/enginetest"
)

func TestMain(m *testing.M) { enginetest.Main(m) }
