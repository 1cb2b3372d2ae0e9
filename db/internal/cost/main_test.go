// Package cost checks that the buffers, rows, memory and storage that a call uses stay within their bounds.
//
// Its tests do not run in parallel, because a writing transaction in any database of the server keeps dead rows and
// index entries from being removed, and those count as read. Nor can index pages be reused while it is open.
//
//test:slow
package cost

import (
	"testing"

	"regent.local/regent/db/internal/enginetest"
)

func TestMain(m *testing.M) { enginetest.Main(m) }
