package db

import (
	"testing"

	"regent.local/regent/db/dbtest"
)

// Many of the tests' own queries have cost estimates high enough for JIT compilation, which takes longer than they do.
func TestMain(m *testing.M) {
	dbtest.Main(m, dbtest.WithParallelism(5), dbtest.WithSetting("jit", "off"))
}
