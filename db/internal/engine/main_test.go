// Package engine tests the rules of the stored functions. It also runs the files in sql/tests.
package engine

import (
	"testing"

	"regent.local/regent/db/internal/enginetest"
)

func TestMain(m *testing.M) { enginetest.Main(m) }
