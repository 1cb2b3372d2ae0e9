package httpapi_test

import (
	"testing"

	"regent.local/regent/api/internal/apitest"
)

func TestMain(m *testing.M) { apitest.Main(m) }
