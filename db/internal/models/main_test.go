// Package models compares the stored functions with models, under random operations and crashes.
//
//test:slow
package models

import (
	"testing"

	"regent.local/regent/db/internal/enginetest"
)

func TestMain(m *testing.M) { enginetest.Main(m) }
