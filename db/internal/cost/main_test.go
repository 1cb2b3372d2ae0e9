// Package cost checks that the buffers, rows, memory and storage that a call uses stay within their bounds.
//
//test:slow
package cost

import (
	"testing"

	"regent.local/regent/db/internal/enginetest"
)

func TestMain(m *testing.M) { enginetest.Main(m) }
