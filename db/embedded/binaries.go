package embedded

import (
	"context"
	"io"

	"regent.local/regent/db/internal/pgbin"
)

// ErrNoBinaries means that no PostgreSQL server programs were found.
var ErrNoBinaries = pgbin.ErrNoBinaries

// FindBinaries returns the directory that contains postgres and initdb. It tries, in order: explicit, PG_BINDIR, the
// directory of `postgres` in PATH, `pg_config --bindir`, and the newest package directory. A named directory that lacks
// the programs is a separate error; if none is named and nothing is found, the error is ErrNoBinaries.
func FindBinaries(explicit string) (dir string, err error) {
	return pgbin.Find(explicit)
}

// EnsureBinaries is like FindBinaries, but may install the programs. If none are found and the process is root on
// Debian or a derivative, it installs the postgresql package without a default cluster and reports progress to log.
// Otherwise it returns an error that matches ErrNoBinaries and includes the command to run. It never removes anything.
func EnsureBinaries(ctx context.Context, explicit string, log io.Writer) (dir string, err error) {
	return pgbin.Ensure(ctx, explicit, log)
}
