// Package overlay starts a PostgreSQL server with a private extension directory, for tests of CREATE EXTENSION.
//
// PostgreSQL locates its directories relative to its executable, so a tree of symbolic links around a copy of the
// executable is sufficient. The package never modifies the installed PostgreSQL.
package overlay

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/prerequisite"
	"regent.local/regent/db/embedded"
)

// Server is a PostgreSQL server that stops when the test ends.
type Server struct {
	// DSN connects as superuser.
	DSN string
	// ExtensionDir is where the server looks for control files and scripts.
	ExtensionDir string
	// BinDir contains the programs of the original installation.
	BinDir string
}

// Start starts a server from the same installation as the one that admin, a superuser, is connected to.
// The test cannot run if that installation is not on this machine or cannot be relocated.
func Start(t *testing.T, admin *pgx.Conn) Server {
	t.Helper()
	bin, share, lib := config(t, admin, "BINDIR"), config(t, admin, "SHAREDIR"), config(t, admin, "PKGLIBDIR")
	if _, err := os.Stat(filepath.Join(bin, "postgres")); err != nil {
		prerequisite.Missing(t, "the server's programs are not on this machine: %v", err)
	}
	root, err := os.MkdirTemp("", "regent-overlay-")
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(root) })
	require.NoError(t, os.Chmod(root, 0o755)) // the server may run as another user
	prefix := commonPrefix(bin, share, lib)
	at := func(dir string) string { return filepath.Join(root, strings.TrimPrefix(dir, prefix)) }
	program, extensions := at(bin), filepath.Join(at(share), "extension")
	tools := bin
	if os.Getenv("REGENT_TEST_DSN") == "" {
		// The programs of a private copy may run only through its scripts, which locate their libraries.
		tools, err = embedded.FindBinaries("")
		require.NoError(t, err)
	}
	linkInto(t, program, tools, "postgres")
	copyProgram(t, filepath.Join(bin, "postgres"), filepath.Join(program, "postgres"))
	linkInto(t, at(share), share, "extension")
	linkInto(t, extensions, filepath.Join(share, "extension"), "")
	linkInto(t, at(lib), lib, "")
	linkLibraries(t, at(filepath.Dir(bin)), filepath.Dir(bin))

	s, err := embedded.Start(t.Context(), embedded.Options{DataDir: filepath.Join(root, "data"), BinDir: program, TCP: true})
	if err != nil {
		prerequisite.Missing(t, "a copy of the server program does not run here: %v", err)
	}
	t.Cleanup(func() { _ = s.Stop(context.Background()) })
	conn, err := pgx.Connect(t.Context(), s.DSN())
	require.NoError(t, err)
	defer conn.Close(t.Context())
	_, err = os.Stat(filepath.Join(prefix, "conda-meta"))
	if (err == nil || os.Getenv("PG_BINDIR") != "") && config(t, conn, "SHAREDIR") == share {
		t.Skip("this build of PostgreSQL has a fixed share directory, as conda-forge's builds do")
	}
	require.Equal(t, at(share), config(t, conn, "SHAREDIR"))
	return Server{DSN: s.DSN(), ExtensionDir: extensions, BinDir: tools}
}

func config(t *testing.T, conn *pgx.Conn, name string) (value string) {
	t.Helper()
	require.NoError(t, conn.QueryRow(t.Context(), `SELECT setting FROM pg_config WHERE name = $1`, name).Scan(&value))
	return value
}

func commonPrefix(dir string, others ...string) string {
	for _, other := range others {
		for !strings.HasPrefix(other+"/", dir+"/") {
			dir = filepath.Dir(dir)
		}
	}
	return dir
}

// linkInto fills the folder with links to the entries of another one, except one. An installed Regent
// extension is left out too, so that a test cannot overwrite it through a link.
func linkInto(t *testing.T, dir, from, except string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(dir, 0o755))
	entries, err := os.ReadDir(from)
	require.NoError(t, err)
	for _, e := range entries {
		to := filepath.Join(dir, e.Name())
		if _, err := os.Lstat(to); e.Name() != except && !strings.HasPrefix(e.Name(), "regent") && os.IsNotExist(err) {
			require.NoError(t, os.Symlink(filepath.Join(from, e.Name()), to))
		}
	}
}

// linkLibraries serves programs that look for their libraries in ../lib.
func linkLibraries(t *testing.T, home, from string) {
	t.Helper()
	if _, err := os.Stat(filepath.Join(from, "lib")); err == nil {
		linkInto(t, filepath.Join(home, "lib"), filepath.Join(from, "lib"), "")
	}
}

func copyProgram(t *testing.T, from, to string) {
	t.Helper()
	data, err := os.ReadFile(from)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(to, data, 0o755))
}
