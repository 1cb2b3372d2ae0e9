package api

import (
	"fmt"

	"regent.local/regent/db/migrate"
)

// releaseVersion returns the version of this release. The Makefile derives the same one.
func releaseVersion() string { return fmt.Sprintf("0.%d.0", migrate.Release) }
