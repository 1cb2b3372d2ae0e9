package embedded

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"regent.local/regent/db/internal/pgbin"
)

// ErrNoBinaries means that no PostgreSQL server programs were found.
var ErrNoBinaries = pgbin.ErrNoBinaries

// FindBinaries returns the directory that contains postgres and initdb. It tries, in order: explicit, PG_BINDIR, the
// directory of `postgres` in PATH, `pg_config --bindir`, the newest package directory, and a private copy that
// Start has installed. A named directory that lacks the programs is a separate error; if none is named and
// nothing is found, the error is ErrNoBinaries.
func FindBinaries(explicit string) (dir string, err error) {
	return pgbin.Find(context.Background(), explicit, 0)
}

// binariesFor prefers the programs of the version that made the cluster, if there is one.
func binariesFor(ctx context.Context, o Options) (string, error) {
	text, _ := os.ReadFile(filepath.Join(layoutOf(o.DataDir).pgdata, "PG_VERSION")) // checkCluster reports errors
	major, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	if o.Install {
		return pgbin.Ensure(ctx, o.BinDir, major, os.Stderr)
	}
	return pgbin.Find(ctx, o.BinDir, major)
}
